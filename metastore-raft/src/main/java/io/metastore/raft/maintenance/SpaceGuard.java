package io.metastore.raft.maintenance;

import io.metastore.api.blob.BlobFileEngine;
import io.metastore.api.blob.SpaceLimits;
import io.metastore.backup.DiskReserve;
import io.metastore.core.MetadataStore;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.LogRetention;
import io.metastore.raft.disk.DiskSpace;
import io.metastore.raft.disk.EarlyFlushes;
import io.metastore.raft.disk.SpaceAlarm;
import io.metastore.raft.disk.SpaceWarning;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.log.Followers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Guard against a full disk (ADR 12). As free space shrinks, it warns, ends backups, keeps the log
 * short, and at last has puts refused, so that there is still room for deletes and compaction.
 *
 * <p>Runs as one task.
 */
public final class SpaceGuard implements SpaceAlarm.Cluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(20).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private final String name;
  private final GuardedMember parts;
  private final MetadataStore store;
  private final BlobFileEngine engine;
  private final long quotaBytes;
  private final Flusher flusher;
  private final LongSupplier freeRoom;

  /**
   * Creates the guard of a member without starting it.
   *
   * @param quotaBytes limit of the store's size; negative for none
   * @param freeRoom deletes a replaced store, and returns the bytes that a replacement has borrowed
   */
  public SpaceGuard(
      String name,
      GuardedMember parts,
      MetadataStore store,
      BlobFileEngine engine,
      long quotaBytes,
      Flusher flusher,
      LongSupplier freeRoom) {
    this.freeRoom = freeRoom;
    this.name = name;
    this.parts = parts;
    this.store = store;
    this.engine = engine;
    this.quotaBytes = quotaBytes;
    this.flusher = flusher;
  }

  /** Starts the task in a scope. */
  public void start(TaskScope scope) {
    // A platform thread: a network's file system may take long to tell its free space.
    scope.forkPlatformRetrying("space-guard", this::run);
  }

  private void run() throws InterruptedException {
    try (DiskReserve store = DiskReserve.open(parts.disks().store().path());
        DiskReserve log = DiskReserve.open(parts.disks().log().path())) {
      watch(store, log);
    }
  }

  /** Measures a disk after backups have given way to its reserve. */
  private static DiskSpace measure(WatchedDisk disk, long storeBytes, DiskReserve reserve) {
    reserve.keep(DiskSpace.of(disk, storeBytes).reserveBytes());
    return DiskSpace.of(disk, storeBytes);
  }

  private void watch(DiskReserve store, DiskReserve log) throws InterruptedException {
    SpaceWarning warning = new SpaceWarning(name, System.nanoTime());
    SpaceAlarm alarm = new SpaceAlarm(name, this);
    AlarmLog alarmLog = new AlarmLog(name);
    EarlyFlushes flushes = new EarlyFlushes(LogRetention.FLUSHES_MAX, System.nanoTime());
    while (true) {
      long borrowedBytes =
          parts.disks().areScarce(engine.sizes().totalBytes()) ? freeRoom.getAsLong() : 0;
      List<DiskSpace> disks =
          List.of(
              measure(parts.disks().store(), engine.sizes().totalBytes(), store),
              measure(parts.disks().log(), 0, log));
      engine.limitSpace(new SpaceLimits(disks.getFirst().shortLogBytes(), quotaBytes));
      long now = System.nanoTime();
      warning.update(disks, now);
      // A second store on one member must not stop the puts of the whole cluster.
      alarm.update(
          disks.stream().map(disk -> disk.after(disks.getFirst(), borrowedBytes)).toList(), now);
      alarmLog.update(alarms());
      if (flushes.isDue(disks, flusher.loggedBytes(), flusher.unflushedBytes(), now)) {
        flusher.request();
      }
      long distanceBytes = Long.MAX_VALUE;
      for (DiskSpace disk : disks) {
        parts.metrics().diskMeasured(disk.disk(), disk.freeBytes(), disk.reserveBytes());
        if (disk.totalBytes() > 0) {
          distanceBytes = Math.min(distanceBytes, Math.abs(disk.freeBytes() - disk.reserveBytes()));
        }
      }
      // At one byte in a nanosecond, 1 GB/s, no disk passes its reserve before the next look.
      TaskScope.pause(Math.clamp(distanceBytes, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
    }
  }

  @Override
  public ConsensusStatus status() {
    return parts.log().status();
  }

  @Override
  public List<AlarmMember> alarms() {
    return store.alarms();
  }

  @Override
  public LongStream answering(Duration within) {
    Followers followers = parts.ratis().followers();
    return followers.silentMillis().keySet().stream()
        .mapToLong(Long::longValue)
        .filter(member -> followers.isActive(member, within));
  }

  @Override
  public boolean canLoseMember(long committedIndex) {
    long voters =
        parts.views().query(MemberTable::list).stream().filter(one -> !one.getIsLearner()).count();
    return voters >= 3 && parts.log().lowestCommitIndex() >= committedIndex;
  }

  @Override
  public CompletableFuture<?> propose(AlarmRequest request) {
    return store.alarm(request, TIMEOUT);
  }
}
