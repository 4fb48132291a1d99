package io.metastore.testkit;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Wait of a test for a condition. */
public final class Await {
  /** Longest wait. It allows for a slow machine, so that only a failing test reaches it. */
  private static final Duration DEADLINE = Duration.ofMinutes(3);

  private static final Duration PAUSE_MIN = Duration.ofMillis(2);
  private static final Duration PAUSE_MAX = Duration.ofMillis(40);

  /** Ratio of a pause to the attempt before it. Costly attempts would slow down what they await. */
  private static final int PAUSE_FACTOR = 10;

  private Await() {}

  /**
   * Waits until a condition is true. Fails the test after 180 s.
   *
   * @param what description of the condition, for the failure
   */
  public static void until(String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    long attempt = start;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > DEADLINE.toNanos()) {
        fail("not within " + DEADLINE.toSeconds() + " s: " + what);
      }
      pause(what, attempt);
      attempt = System.nanoTime();
    }
  }

  /**
   * Repeats a call until it does not fail, and returns its result. Fails the test after 180 s.
   *
   * <p>A cluster may hold an election at any time, for example after a pause of the machine, and
   * then some calls fail. The call must be one that may happen twice.
   *
   * @param what description of the call, for the failure
   */
  public static <T> T answer(String what, Supplier<T> call) {
    long start = System.nanoTime();
    long attempt = start;
    while (true) {
      try {
        return call.get();
      } catch (RuntimeException e) {
        if (System.nanoTime() - start > DEADLINE.toNanos()) {
          return fail("not answered within " + DEADLINE.toSeconds() + " s: " + what, e);
        }
      }
      pause(what, attempt);
      attempt = System.nanoTime();
    }
  }

  private static void pause(String what, long attemptStartNanos) {
    long nanos = PAUSE_FACTOR * (System.nanoTime() - attemptStartNanos);
    try {
      TimeUnit.NANOSECONDS.sleep(Math.clamp(nanos, PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail("interrupted while waiting for: " + what, e);
    }
  }
}
