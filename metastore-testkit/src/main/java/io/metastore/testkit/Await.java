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

  private static final int POLL_MILLIS = 2;

  private Await() {}

  /**
   * Waits until a condition is true. Fails the test after 180 s.
   *
   * @param what description of the condition, for the failure
   */
  public static void until(String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > DEADLINE.toNanos()) {
        fail("not within " + DEADLINE.toSeconds() + " s: " + what);
      }
      pause(what);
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
    while (true) {
      try {
        return call.get();
      } catch (RuntimeException e) {
        if (System.nanoTime() - start > DEADLINE.toNanos()) {
          return fail("not answered within " + DEADLINE.toSeconds() + " s: " + what, e);
        }
      }
      pause(what);
    }
  }

  private static void pause(String what) {
    try {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail("interrupted while waiting for: " + what, e);
    }
  }
}
