package io.metastore.raft.maintenance;

import io.metastore.api.storage.StorageEngine;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.LogRetention;
import io.metastore.raft.archive.Archiver;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.log.Followers;
import io.metastore.raft.ratis.RatisRaftLog;
import io.metastore.raft.ratis.RatisServer;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Demand of other members, of a repair and of the archive for this member's log. */
public record LogDemand(
    RatisServer ratis,
    RatisRaftLog log,
    Flusher flusher,
    StorageEngine engine,
    @Nullable Archiver archiver,
    MemberDisks disks,
    LongSupplier repair) {
  /** Silence after which an erasure leaves a member to catch up by a snapshot. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

  /** Returns the rule for the part of the log that the store no longer needs. */
  public LogRetention retention() {
    return new LogRetention(
        log::purge,
        flusher::loggedBytes,
        this::neededElsewhere,
        new LogRetention.Answering(this::neededByAnswering, this::answeringBytesMax),
        this::isSpaceScarce);
  }

  /** Returns true if each member or replica that answers, and a repair, are beyond an index. */
  boolean areMembersBeyond(long index) {
    Followers followers = ratis.followers();
    return repair.getAsLong() > index
        && followers.silentMillis().keySet().stream()
            .filter(member -> followers.isActive(member, SILENCE_MAX))
            .allMatch(member -> followers.matchIndex().getOrDefault(member, -1L) > index);
  }

  /**
   * Returns the log index up to which no member that answers needs the log. A replica counts only
   * while it catches up by a snapshot, and the archive only while this member copies into it. Both
   * count only while the disks have enough room.
   */
  private long neededByAnswering() {
    long followers = Math.min(log.lowestMatchIndexOfActiveFollowers(), repair.getAsLong());
    long others = log.lowestMatchIndexOfRecoveringReplicas();
    if (archiver != null && archiver.isCopying() && hasRoomForPart()) {
      others = Math.min(others, archiver.archivedIndex());
    }
    return others < followers && !isSpaceScarce() ? others : followers;
  }

  /**
   * Returns the size of the log that may be kept for members that answer: as much as for silent
   * ones, or as much as the store has. Beyond that, a snapshot is the shorter way to catch up.
   */
  private long answeringBytesMax() {

    return Math.min(
        Math.max(LogRetention.BYTES_MAX, engine.sizes().totalBytes()),
        disks.log().path().toFile().getUsableSpace());
  }

  /** Returns the log index up to which neither another member nor the archive needs the log. */
  private long neededElsewhere() {
    long members = log.lowestCommitIndex();

    return archiver == null ? members : Math.min(members, archiver.archivedIndex());
  }

  /** After a restart, all that the archive lacks is one part, which is collected on this disk. */
  private boolean hasRoomForPart() {
    return disks.store().path().toFile().getUsableSpace() > 2 * engine.sizes().totalBytes();
  }

  private boolean isSpaceScarce() {
    return disks.areScarce(engine.sizes().totalBytes());
  }
}
