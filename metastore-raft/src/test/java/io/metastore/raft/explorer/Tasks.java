package io.metastore.raft.explorer;

import io.metastore.raft.Nodes;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Threads of the explorer itself during one schedule. The failure of one is a defect of the
 * explorer, and {@link #close} throws it. Thread-safe.
 */
final class Tasks implements AutoCloseable {
  /** Body of a thread. */
  @FunctionalInterface
  interface Body {
    void run() throws Exception;
  }

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  /** Starts a thread, which belongs to no member. After the close it is interrupted at once. */
  Thread fork(Body body) {
    return start(Thread.ofVirtual(), body);
  }

  /** Starts a thread for long work. On a virtual thread it would hold up the frames of all. */
  void forkPlatform(Body body) {
    start(Thread.ofPlatform().daemon(), body);
  }

  private Thread start(Thread.Builder builder, Body body) {
    Thread thread = builder.inheritInheritableThreadLocals(false).unstarted(() -> run(body));
    thread.setContextClassLoader(Tasks.class.getClassLoader());
    threads.add(thread);
    thread.start();
    if (closed) {
      thread.interrupt();
    }
    return thread;
  }

  private void run(Body body) {
    try {
      body.run();
    } catch (Exception | Error e) {
      if (!closed) {
        failures.add(e);
      }
    } finally {
      threads.remove(Thread.currentThread());
    }
  }

  /** Waits for a condition. Returns false if it does not hold within {@link Plan#PATIENCE}. */
  boolean await(Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + Plan.PATIENCE.toNanos();
    while (!condition.call()) {
      requireNoFailure();
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
    return true;
  }

  private void requireNoFailure() {
    if (!failures.isEmpty()) {
      throw new IllegalStateException("a thread of the explorer failed", failures.peek());
    }
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        if (!thread.join(Nodes.TIMEOUT.multipliedBy(5))) {
          throw new IllegalStateException("not ended: " + List.of(thread.getStackTrace()));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    requireNoFailure();
  }
}
