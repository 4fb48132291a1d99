package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Counter in one key, as a decimal number. A missing key counts as 0.
 *
 * <p>Each change is an {@linkplain Metastore#update(Bytes, Function) update}: it takes effect once
 * if the method returns, and at most once if it throws an {@link UnknownOutcomeException}. Repeat
 * the call after that exception if a gap is harmless, as for ids. Thread-safe.
 */
public final class SharedCounter {
  private final Metastore store;
  private final String key;

  SharedCounter(Metastore store, String key) {
    this.store = store;
    this.key = Arguments.notEmpty(key, "key");
  }

  /**
   * Returns the current number.
   *
   * @throws RefusedException if the key has a value that is not a number
   */
  public long get() {
    return store.get(key).map(entry -> parse(entry.valueText())).orElse(0L);
  }

  /** Adds one and returns the new number; see {@link #add}. */
  public long increment() {
    return add(1);
  }

  /**
   * Adds a number, which may be negative, and returns the sum.
   *
   * @throws RefusedException if the key has a value that is not a number
   * @throws ArithmeticException if the sum does not fit a {@code long}; nothing is written then
   */
  public long add(long delta) {
    KeyValue written =
        store.update(key, old -> Long.toString(sum(old.map(this::parse).orElse(0L), delta)));
    return parse(written.valueText());
  }

  /**
   * Sets the number if it is the expected one, and returns true in that case.
   *
   * @throws RefusedException if the key has a value that is not a number
   */
  public boolean compareAndSet(long expected, long number) {
    AtomicBoolean matched = new AtomicBoolean();
    store.update(
        key,
        old -> {
          String present = old.orElse("0");
          matched.set(parse(present) == expected);
          return matched.get() ? Long.toString(number) : present;
        });
    return matched.get();
  }

  private long sum(long number, long delta) {
    try {
      return Math.addExact(number, delta);
    } catch (ArithmeticException e) {
      throw new ArithmeticException(
          "delta " + delta + " overflows the counter " + key + ", which is " + number);
    }
  }

  private long parse(String text) {
    try {
      // A value from a shell often ends with a line break.
      return Long.parseLong(text.strip());
    } catch (NumberFormatException e) {
      throw new RefusedException(
          ErrorCode.OTHER,
          "the value of the counter "
              + key
              + " is not a decimal number of 64 bits: put a number, or delete the key");
    }
  }
}
