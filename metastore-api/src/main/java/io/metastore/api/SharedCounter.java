package io.metastore.api;

import io.metastore.api.Additions.Addition;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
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
public final class SharedCounter {
  /** Counters with the same identity can share a write. */
  record Identity(Bytes wholeKey, Duration timeout) {}

  private final Metastore store;
  private final String key;
  private final Identity identity;
  private final Additions additions;

  SharedCounter(Metastore store, String key) {
    this.store = store;
    this.key = Arguments.notEmpty(key, "key");
    identity =
        new Identity(Namespace.wholeKey(store, Bytes.of(key)), RecipeSession.timeoutOf(store));
    additions = RecipeSession.of(store).additions();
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
    return additions.add(this, delta);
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

  Identity identity() {
    return identity;
  }

  /** Writes the sum of some calls, and ends them. Returns false if another write came first. */
  boolean tryAdd(List<Addition> batch) {
    List<Runnable> answers = new ArrayList<>();
    boolean written =
        UpdateLoop.attempt(
                store,
                Bytes.of(key),
                old -> {
                  additions.answered();
                  batch.removeIf(call -> !call.enter(Additions.Stage.IN_WRITE));
                  if (batch.isEmpty()) {
                    throw Additions.notSent();
                  }
                  long number = old.map(value -> parse(value.utf8())).orElse(0L);
                  return Bytes.of(Long.toString(addAll(number, batch, answers)));
                })
            .isPresent();
    additions.answered();
    if (written) {
      answers.forEach(Runnable::run);
    }
    return written;
  }

  /** Returns the last sum. A call that would overflow is left out, and fails alone. */
  private long addAll(long first, List<Addition> batch, List<Runnable> answers) {
    long number = first;
    for (Addition call : batch) {
      try {
        long sum = sum(number, call.delta());
        answers.add(() -> call.sum().complete(sum));
        number = sum;
      } catch (ArithmeticException e) {
        answers.add(() -> call.sum().completeExceptionally(e));
      }
    }
    return number;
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
