package io.metastore.core.task;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Semaphore without permits at first, for waking a task. If a wait of the JDK's semaphore begins on
 * a full heap, it ignores its timeout and all interrupts, so the task cannot be cancelled. This one
 * allocates first, and so nearly always fails instead. Thread-safe.
 */
public final class Signals extends Semaphore {
  private static final long serialVersionUID = 1;

  /** More than the node with which a thread waits. */
  private static final int PROBE_BYTES = 256;

  @SuppressWarnings("UnusedVariable") // The write keeps the compiler from removing an allocation.
  private transient volatile byte @Nullable [] probe;

  /** Creates the semaphore. */
  public Signals() {
    super(0);
  }

  @Override
  public void acquire() throws InterruptedException {
    probeHeap();
    super.acquire();
  }

  @Override
  public boolean tryAcquire(long timeout, TimeUnit unit) throws InterruptedException {
    probeHeap();
    return super.tryAcquire(timeout, unit);
  }

  private void probeHeap() {
    probe = new byte[PROBE_BYTES];
    probe = null;
  }
}
