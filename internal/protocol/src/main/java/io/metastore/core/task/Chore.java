package io.metastore.core.task;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Periodic work. Each step returns the pause before the next one, and {@link #wake} ends that
 * pause. Thread-safe; one task calls {@link #repeat}.
 */
public final class Chore {
  /** One step of the work. */
  @FunctionalInterface
  public interface Step<E extends Exception> {
    /** Returns the pause in nanoseconds, such as {@link Ticks#untilNext}. */
    long run() throws E, InterruptedException;
  }

  private final Semaphore woken = new Signals();

  /** Returns a task that runs a body at each {@linkplain Ticks tick} of an interval. */
  public static TaskScope.Task atTicks(Duration interval, TaskScope.Task body) {
    return every(() -> Ticks.untilNext(interval), body);
  }

  /** Returns a task that nobody wakes. Each run of its body follows a positive pause. */
  public static TaskScope.Task every(LongSupplier pauseNanos, TaskScope.Task body) {
    return () -> {
      while (true) {
        // A sleep, because a wait for a signal may ignore interrupts on a full heap.
        TaskScope.pause(pauseNanos.getAsLong());
        body.run();
      }
    };
  }

  /** Ends the present pause, or the next one if a step is running. */
  public void wake() {
    woken.release();
  }

  /** Pauses, and runs the steps until one fails or the task is cancelled. */
  public <E extends Exception> void repeat(long firstNanos, Step<E> step)
      throws E, InterruptedException {
    for (long nanos = firstNanos; ; nanos = step.run()) {
      if (woken.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
        woken.drainPermits();
      }
    }
  }
}
