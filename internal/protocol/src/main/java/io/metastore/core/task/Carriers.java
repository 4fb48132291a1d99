package io.metastore.core.task;

import java.time.Duration;

/**
 * Decides whether tasks run on virtual threads (ADR 56). All virtual threads of a JVM share its
 * carrier threads, and none is preempted. So tasks are virtual in MetaStore's own processes. In
 * another program they get platform threads, because that program may compute on all carriers.
 *
 * <p>Thread-safe.
 */
public final class Carriers {
  private static final String PARALLELISM = "jdk.virtualThreadScheduler.parallelism";
  private static final String POOL_SIZE_MAX = "jdk.virtualThreadScheduler.maxPoolSize";

  /**
   * Carriers beyond the number of processors. A stalled disk pins the carrier of each task that
   * waits for it in native code. This is more than a member has such tasks. The JVM starts a
   * carrier only when it needs one.
   *
   * <p>With two processors there are 32 carriers. One more would double the scheduler's table of
   * queues, which each carrier scans before it sleeps.
   */
  private static final int SPARE = 30;

  private static final int PLATFORM_POOL_MAX = 4;

  private static volatile boolean owned;

  private Carriers() {}

  /**
   * Claims the carriers of this JVM for MetaStore. A main method calls this first, because the JVM
   * reads the settings when it creates its first virtual thread.
   */
  public static void claim() {
    int needed = Runtime.getRuntime().availableProcessors() + SPARE;
    int parallelism = Math.max(needed, Integer.getInteger(PARALLELISM, 0));
    System.setProperty(PARALLELISM, Integer.toString(parallelism));
    System.clearProperty(POOL_SIZE_MAX); // it would limit the parallelism
    owned = true;
  }

  /** Returns a builder of the threads on which tasks run in this JVM. */
  public static Thread.Builder threads() {
    // A platform thread needs no carrier of the program. The caller's scope owns either kind.
    return owned ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
  }

  /** Returns the number of tasks for a pool that computes. In another program they are few. */
  public static int poolSize(int processors) {
    return Math.clamp(processors, 2, owned ? Integer.MAX_VALUE : PLATFORM_POOL_MAX);
  }

  /** Returns how long an idle thread of that kind is worth keeping for further work. */
  static Duration keepAlive() {
    return owned ? Duration.ZERO : Duration.ofSeconds(1);
  }
}
