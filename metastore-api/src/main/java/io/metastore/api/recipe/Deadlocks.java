package io.metastore.api.recipe;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Waits for a callback without a limit, unless it is certain that the callback cannot return. Java
 * tells only who holds a lock and whom a thread joins, and only for platform threads. A callback
 * that waits for a future or a pool looks like one that is still at work. Thread-safe.
 */
final class Deadlocks {
  /** For each thread in {@link #await}, the thread that it waits for. */
  private static final Map<Thread, Thread> AWAITED = new ConcurrentHashMap<>();

  private Deadlocks() {}

  /** Waits for a step of another thread. Returns false if that wait would never end. */
  static boolean await(CountDownLatch step, Thread other) throws InterruptedException {
    Thread caller = Thread.currentThread();
    AWAITED.put(caller, other);
    try {
      while (!step.await(1, TimeUnit.SECONDS)) {
        if (isStuck(other, caller)) {
          return false;
        }
      }
      return true;
    } finally {
      AWAITED.remove(caller);
    }
  }

  /** {@link System#exit} waits for the shutdown hooks, and never returns. */
  static boolean isInExit(StackTraceElement[] stack) {
    return Arrays.stream(stack)
        .anyMatch(
            frame ->
                frame.getClassName().equals(Runtime.class.getName())
                    && frame.getMethodName().equals("exit"));
  }

  private static boolean isStuck(Thread other, Thread caller) {
    Set<Thread> seen = new HashSet<>();
    for (Thread next = other; next != null && seen.add(next); next = AWAITED.get(next)) {
      if (next.equals(caller)) {
        return true;
      }
    }
    try {
      return needsCallerOrExitingThread(other, caller);
    } catch (LinkageError noManagement) {
      // The module java.management is optional.
      return false;
    }
  }

  private static boolean needsCallerOrExitingThread(Thread other, Thread caller) {
    ThreadInfo wait = ManagementFactory.getThreadMXBean().getThreadInfo(other.threadId());
    if (wait == null || wait.getThreadState() == Thread.State.TIMED_WAITING) {
      return false;
    }
    LockInfo lock = wait.getLockInfo();
    return lock != null
        && Thread.getAllStackTraces().entrySet().stream()
            .filter(thread -> thread.getKey().equals(caller) || isInExit(thread.getValue()))
            .map(Map.Entry::getKey)
            .anyMatch(thread -> thread.threadId() == wait.getLockOwnerId() || isJoin(lock, thread));
  }

  /** {@link Thread#join} waits on the monitor of the thread. */
  private static boolean isJoin(LockInfo lock, Thread thread) {
    return lock.getIdentityHashCode() == System.identityHashCode(thread)
        && lock.getClassName().equals(thread.getClass().getName());
  }
}
