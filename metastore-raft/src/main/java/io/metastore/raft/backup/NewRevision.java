package io.metastore.raft.backup;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.RevisionJump;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.logging.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rule for the revision of a restored store.
 *
 * @param bump revisions that are added to the backup's. If it is not 0, the history is compacted
 * @param jumps true if a {@link RevisionJump} follows
 * @param known highest revision that was given out, if that is known to be above the backup's
 * @param withoutClock size of the jump if the revision is ahead of the clock
 */
public record NewRevision(long bump, boolean jumps, long known, long withoutClock) {
  private static final Logger LOG = LoggerFactory.getLogger(NewRevision.class);

  /** Says that a jump ends the rollback, if it raises the version that a cluster has. */
  public static void warnIfRaised(VersionRecord old) {
    if (old.getNumber() > 0 && old.getNumber() < ClusterVersion.V8.number()) {
      LogLine.warn(LOG)
          .addKeyValue("old-version", old.getNumber())
          .log("the new cluster has a newer cluster version, so earlier releases cannot run it");
    }
  }

  /** Returns the rule for a bump, which may be {@link MemberRestore#JUMP}. */
  public static NewRevision of(long bump) {
    return bump == MemberRestore.JUMP ? jump(0, 1) : new NewRevision(bump, false, 0, 0);
  }

  /**
   * Returns the rule for a backup. Any client may have seen a key that an incomplete one lacks, so
   * none may go on across its gap. A bump to the time of the salvage compacts all their revisions.
   */
  static NewRevision of(long bump, BackupHeader backup) {
    NewRevision rule = of(bump);
    long salvaged = backup.getDescent().getIncompleteMicros();
    if (!rule.jumps || salvaged == 0) {
      return rule;
    }
    long mark = RevisionJump.target(backup.getRevision(), salvaged, rule.withoutClock);
    return new NewRevision(mark - backup.getRevision(), true, 0, rule.withoutClock);
  }

  /**
   * Returns the rule for a jump.
   *
   * @param count number of jumps that the backup lacks, with this one
   */
  static NewRevision jump(long known, int count) {
    return new NewRevision(0, true, known, count * RevisionJump.WITHOUT_CLOCK);
  }

  /** Completes a filled store, and returns its state. */
  StoreState finish(StorageEngine engine, StoreState filled, boolean isOnlyFounder) {
    if (jumps && isOnlyFounder) {
      return jumpNow(engine);
    }
    if (jumps) {
      RevisionJump.atFirstEntry(engine, true);
    }
    return filled;
  }

  /** Lets the store of an only founder jump, durably. Returns its new state. */
  public StoreState jumpNow(StorageEngine engine) {
    boolean knowsGaps;
    try (StorageView view = engine.view()) {
      knowsGaps = StoredVersion.of(view).getNumber() >= ClusterVersion.V8.number();
    }
    return RevisionJump.now(
        engine, known, System.currentTimeMillis() * 1000, withoutClock, knowsGaps);
  }
}
