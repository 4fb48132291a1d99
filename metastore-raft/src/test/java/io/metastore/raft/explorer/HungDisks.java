package io.metastore.raft.explorer;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Disks that hang until the schedule {@linkplain #release releases} them, also across restarts. As
 * in the kernel, an interrupt does not end the wait. Thread-safe.
 */
final class HungDisks {
  /** Part of a member's data whose disk hangs. */
  enum Part {
    /** The log, the term, the vote and the record of the incarnation. */
    LOG,
    /** All other files. The engine commits nothing, as RocksDB does once its buffers are full. */
    STORE,
    /** All files. The engine still commits into its buffers. */
    DIRECTORY
  }

  /**
   * A slow sync takes this part of the election timeout, so a vote takes a little more than one.
   */
  private static final double SLOW_SYNC = 0.52;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Stage stage;
  private final Map<String, Part> parts = new ConcurrentHashMap<>();
  private volatile boolean othersSlow;

  HungDisks(Stage stage) {
    this.stage = stage;
  }

  void hang(String member, Part part) {
    if (parts.putIfAbsent(member, part) == null) {
      stage.trace.event("the disk of " + member + " hangs: " + part);
      stage.trace.count("hung disks");
    }
  }

  /** Makes each sync on the other disks slow. */
  void slowOthers() {
    othersSlow = true;
  }

  boolean areOthersSlow() {
    return othersSlow;
  }

  void release() {
    parts.clear();
    othersSlow = false;
  }

  Set<String> members() {
    return Set.copyOf(parts.keySet());
  }

  /** Called before a run syncs a file or folder. */
  void syncing(Run run, Path file) {
    Part spared = file.startsWith(run.logFolder()) ? Part.STORE : Part.LOG;
    if (othersSlow) {
      long nanos = (long) (stage.scaled(Plan.ELECTION).toNanos() * SLOW_SYNC);
      long end = System.nanoTime() + nanos;
      waitWhile(() -> System.nanoTime() - end < 0, nanos / 20);
    }
    waitWhile(() -> run.isOn() && parts.getOrDefault(run.name(), spared) != spared, POLL_NANOS);
  }

  /** Called before the engine of a run commits. */
  void committing(Run run) {
    waitWhile(() -> run.isOn() && parts.get(run.name()) == Part.STORE, POLL_NANOS);
  }

  private static void waitWhile(BooleanSupplier blocked, long pollNanos) {
    boolean interrupted = false;
    while (blocked.getAsBoolean()) {
      interrupted |= Thread.interrupted();
      LockSupport.parkNanos(pollNanos);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
