package io.metastore.raft.maintenance;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.lease.LeaseExpirer;
import io.metastore.core.task.Chore;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.disk.WatchedDisk;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guard against a disk that is slow, or that neither writes nor fails (ADR 41). A leader with a
 * slow disk {@linkplain DiskHandover hands over} if it can. While a disk stalls, the member is not
 * ready for clients, lets no lease expire, and marks its heartbeats.
 *
 * <p>Runs as one task.
 */
public final class DiskGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DiskGuard.class);

  /**
   * Shortest time after which a disk stalls, also with a shorter election timeout. Busy disks take
   * tenths of a second.
   */
  private static final Duration STALL_MIN = Duration.ofSeconds(1);

  /** A leader whose one call has stalled for so many looks has found no successor. */
  private static final int WARNING_LOOKS = 7 * WatchedDisk.LOOKS_IN_LIMIT;

  private final String name;
  private final Duration limit;
  private final GuardedMember parts;
  private final LeaseExpirer leaseExpirer;
  private final DiskHandover handover;
  private final Set<WatchedDisk> probed = new HashSet<>();
  private long lastLook = System.nanoTime();
  // Looks in a row that have found a call which stalls a disk.
  private long blockedLooks;
  private long appliedIndex;
  // Open while the store applies none of the committed entries.
  private WatchedDisk.@Nullable Call standstill;

  /** Creates the guard of a member without starting it. */
  public DiskGuard(
      String name,
      Duration electionTimeout,
      GuardedMember parts,
      LeaseExpirer leaseExpirer,
      DiskHandover handover) {
    this.name = name;
    this.limit = limit(electionTimeout);
    this.parts = parts;
    this.leaseExpirer = leaseExpirer;
    this.handover = handover;
  }

  /** Returns the time after which a disk stalls. */
  static Duration limit(Duration electionTimeout) {
    return electionTimeout.compareTo(STALL_MIN) > 0 ? electionTimeout : STALL_MIN;
  }

  /** Starts the task in a scope. */
  public void start(TaskScope scope) {
    long pauseNanos = limit.toNanos() / WatchedDisk.LOOKS_IN_LIMIT;
    // A platform thread: each wake-up of a virtual one wakes two or three threads of an idle JVM.
    scope.forkPlatformRetrying("disk-guard", Chore.every(() -> pauseNanos, () -> look(scope)));
  }

  private void look(TaskScope scope) throws InterruptedException {
    long now = System.nanoTime();
    parts.disks().all().forEach(disk -> look(disk, now - lastLook));
    lastLook = now;
    leaseExpirer.hold(!parts.disks().work());
    parts.disks().log().lookForSlowWrite();
    ConsensusStatus status = parts.log().status();
    watchCommitStage(status);
    blockedLooks = parts.disks().isBlocked() ? blockedLooks + 1 : 0;
    if (status.isLeader()) {
      handover.consider(limit);
      warnOfStaying(status.term());
    }
    for (WatchedDisk disk : parts.disks().all()) {
      // Most disks never need a probe, so its thread starts with the first one.
      if (disk.isProbeDue() && !probed.contains(disk)) {
        scope.forkRetrying(disk.name() + "-disk-probe", disk::probeLoop);
        probed.add(disk);
      }
    }
  }

  /**
   * Has the store's disk probed while the commit stage stands still. The stage also writes outside
   * the engine's commits, for example when it changes to a snapshot.
   */
  private void watchCommitStage(ConsensusStatus status) {
    boolean stands =
        status.appliedIndex() == appliedIndex && appliedIndex < status.committedIndex();
    appliedIndex = status.appliedIndex();
    if (stands && standstill == null) {
      standstill = parts.disks().store().writeMuch();
    } else if (!stands && standstill != null) {
      standstill.close();
      standstill = null;
    }
  }

  private void warnOfStaying(long term) {
    if (blockedLooks == WARNING_LOOKS) {
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", name)
          .addKeyValue("term", term)
          .log(
              "this leader's disk stalls, but it stays, because too few other voters are up with a"
                  + " working disk to elect a successor");
    }
  }

  private void look(WatchedDisk disk, long sinceLastLook) {
    Duration stalled = disk.stalledFor();
    switch (disk.look()) {
      case STALLS -> {
        long nanos = disk.stalledFor().toNanos();
        parts.metrics().diskStalled(disk.name(), nanos);
        LogLine.warn(LOG)
            .asEvent()
            .addKeyValue("name", name)
            .addKeyValue("disk", disk.name())
            .addKeyValue("path", disk.path())
            .addKeyValue("for-ms", Duration.ofNanos(nanos).toMillis())
            .log("disk stalls, a write does not finish");
      }
      case WORKS_AGAIN ->
          LogLine.info(LOG)
              .asEvent()
              .addKeyValue("name", name)
              .addKeyValue("disk", disk.name())
              .addKeyValue("path", disk.path())
              .addKeyValue("after-ms", stalled.toMillis())
              .log("disk works again");
      case NONE -> {
        if (disk.isBlocked()) {
          parts.metrics().diskStalled(disk.name(), sinceLastLook);
        }
      }
    }
  }
}
