package io.metastore.support;

/**
 * Maker of threads for the load of a test. They are platform threads, because all virtual threads
 * of a process take turns on a few of these: while some of them compute, those of a server in the
 * same process do not run, and its clients get timeouts.
 */
public final class TestThread {
  private TestThread() {}

  /** Starts a task on a thread of its own, which does not keep the process from ending. */
  public static Thread start(Runnable task) {
    // A virtual thread that computes would hold up those of a server in the same process.
    return Thread.ofPlatform().daemon().start(task);
  }
}
