package io.metastore.api;

import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import java.util.function.Function;

/**
 * Counter in one key, as a decimal number. A missing key counts as 0.
 *
 * <p>Each change is an {@linkplain Metastore#update(Bytes, Function) update}: it takes effect once
 * if the method returns, and at most once if it throws an {@link UnknownOutcomeException}. Repeat
 * the call after that exception if a gap is harmless, as for ids.
 *
 * <p>Thread-safe. Concurrent additions through one store share a write, so a watch of the key does
 * not see every number.
 */
public abstract class SharedCounter {

  /** For MetaStore's own implementation. */
  protected SharedCounter() {}

  /**
   * Returns the current number.
   *
   * @throws RefusedException if the key has a value that is not a number
   */
  public abstract long get();

  /** Adds one and returns the new number; see {@link #add}. */
  public abstract long increment();

  /**
   * Adds a number, which may be negative, and returns the sum.
   *
   * @throws RefusedException if the key has a value that is not a number
   * @throws ArithmeticException if the sum does not fit a {@code long}; nothing is written then
   */
  public abstract long add(long delta);

  /**
   * Sets the number if it is the expected one, and returns true in that case.
   *
   * @throws RefusedException if the key has a value that is not a number
   */
  public abstract boolean compareAndSet(long expected, long number);
}
