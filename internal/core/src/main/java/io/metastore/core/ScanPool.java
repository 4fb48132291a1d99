package io.metastore.core;

import io.metastore.core.reply.CallerQueue;
import io.metastore.core.task.ThreadPool;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Threads for scans, which serve the waiting callers in rotation. The threads' own queue has one
 * task for each waiting scan, which runs whichever scan is next. Thread-safe.
 */
public final class ScanPool implements Executor {
  record WaitingScan(Object caller, Runnable work) {}

  private final ThreadPool threads;
  private final Runnable next = this::runNext;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock.
  private final CallerQueue<WaitingScan> waiting = new CallerQueue<>(WaitingScan::caller);

  /** Creates a pool on threads that the caller closes. */
  public ScanPool(ThreadPool threads) {
    this.threads = threads;
  }

  boolean isBusy() {
    return !threads.getQueue().isEmpty() || threads.getActiveCount() >= threads.getCorePoolSize();
  }

  /** Runs work that has no known caller. All such work shares one place in the rotation. */
  @Override
  public void execute(Runnable work) {
    add(new WaitingScan(this, work));
  }

  void add(WaitingScan scan) {
    lock.lock();
    try {
      threads.execute(next); // first, because it may refuse
      waiting.add(scan);
    } finally {
      lock.unlock();
    }
  }

  /** Takes a scan out of the queue. Returns false if it has begun. */
  boolean remove(WaitingScan scan) {
    lock.lock();
    try {
      boolean waited = waiting.remove(scan);
      if (waited) {
        threads.remove(next);
      }
      return waited;
    } finally {
      lock.unlock();
    }
  }

  private void runNext() {
    WaitingScan scan;
    lock.lock();
    try {
      scan = waiting.peek(any -> true);
      if (scan == null) {
        return;
      }
      waiting.remove(scan);
    } finally {
      lock.unlock();
    }
    scan.work().run();
  }
}
