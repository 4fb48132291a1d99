package io.metastore.raft.log;

import io.metastore.core.task.Signals;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Lets a stage sleep until its rule says that it has work. The thread that changes an input of the
 * rule checks the rule, so the stage is not woken in vain.
 *
 * <p>Thread-safe. One thread calls {@link #await}; nothing else blocks.
 */
public final class Wakeup {
  private final BooleanSupplier due;
  private final Semaphore signals = new Signals();

  /**
   * Creates the wake-up of a stage.
   *
   * @param due the stage's rule; any thread calls it, and it must not wait
   */
  public Wakeup(BooleanSupplier due) {
    this.due = due;
  }

  /** Waits until the stage has work. */
  public void await() throws InterruptedException {
    // A stage that always has work must end with its scope, too.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    while (!due.getAsBoolean()) {
      signals.acquire();
    }
  }

  /**
   * Wakes the stage if it has work. Call this after each change of an input of the rule, and
   * without a lock that the stage needs: the woken stage may take the caller's processor.
   */
  public void check() {
    if (signals.availablePermits() == 0 && due.getAsBoolean()) {
      signals.release();
    }
  }
}
