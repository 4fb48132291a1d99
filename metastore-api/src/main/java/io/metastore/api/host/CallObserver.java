package io.metastore.api.host;

import java.util.function.Supplier;

/**
 * Meter of the calls that are built on a store's basic ones: those of transactions, typed keys and
 * work queues. The default methods measure nothing. Thread-safe.
 */
public interface CallObserver {
  /** Makes a call, and measures it under the name of its operation. */
  default <T> T observe(String operation, Supplier<T> call) {
    return call.get();
  }

  /** Counts a run of a transaction's function. */
  default void countRun() {}

  /** Counts a run that was in vain, because another write came first. */
  default void countConflict() {}
}
