package io.metastore.raft.disk;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmRequest.AlarmAction;
import io.metastore.core.quota.DiskAlarm;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeper of the {@link DiskAlarm}s. A voter raises its own when a disk has less than its reserve,
 * and disarms it when all have space again. The leader disarms those of members that are stopped or
 * removed: puts do not fill their disks, and nobody else would.
 *
 * <p>If others have filled the disk of one member to the end, deletes cannot help it. It then
 * withdraws its alarm, provided that the cluster can do without it, and stops at a write that
 * fails.
 *
 * <p>Belongs to one task.
 */
public final class SpaceAlarm {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceAlarm.class);

  /** Silence after which a member counts as stopped. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  /** Time in which other members raise their alarms if their disks are full too. */
  static final Duration ALONE_AFTER = Duration.ofSeconds(3);

  /** The cluster as one member sees it. No method blocks. */
  public interface Cluster {
    /** Returns the position of this member. */
    ConsensusStatus status();

    /** Returns the raised alarms. */
    List<AlarmMember> alarms();

    /** Returns the ids of the members that have answered this leader within a time. */
    LongStream answering(Duration within);

    /** Returns true if there are three voters or more, and all members have committed an index. */
    boolean canLoseMember(long committedIndex);

    /** Proposes a change. The result is complete when it is applied here, or has failed. */
    CompletableFuture<?> propose(AlarmRequest request);
  }

  private final String name;
  private final Cluster cluster;
  private CompletableFuture<?> proposed = CompletableFuture.completedFuture(null);
  private long ledTerm = -1;
  private long ledSinceNanos;
  // True while this member is the only one with an exhausted disk.
  private boolean alone;
  private long aloneSinceNanos;
  private long aloneSinceIndex;

  /** Creates the keeper of the member with this name. */
  public SpaceAlarm(String name, Cluster cluster) {
    this.name = name;
    this.cluster = cluster;
  }

  /** Proposes at most one change. One that fails is proposed again by a later call. */
  public void update(List<DiskSpace> disks, long nowNanos) {
    ConsensusStatus status = cluster.status();
    if (status.isLeader() && status.term() != ledTerm) {
      ledTerm = status.term();
      ledSinceNanos = nowNanos;
    }
    if (!proposed.isDone() || !status.hasLeader()) {
      return;
    }
    List<AlarmMember> raised = cluster.alarms();
    AlarmMember own = DiskAlarm.of(status.memberId());
    Optional<DiskSpace> full =
        disks.stream().filter(disk -> disk.freeBytes() < disk.reserveBytes()).findFirst();
    boolean wasAlone = alone;
    boolean withdrawn = isDispensable(disks, raised, status, nowNanos);
    if (raised.contains(own) && alone && !wasAlone) {
      // A new entry shows who runs. A stopped member has committed the old ones too.
      propose(AlarmAction.ACTIVATE, own, () -> {});
    } else if (raised.contains(own) && withdrawn) {
      disarm(own, "only this member's disk is full, its NOSPACE alarm is disarmed and it may stop");
    } else if (!raised.contains(own) && full.isPresent() && !status.learner() && !withdrawn) {
      raise(own, full.get());
    } else if (raised.contains(own)
        && disks.stream().allMatch(disk -> disk.freeBytes() >= disk.resumeBytes())) {
      disarm(own, "the disk has space again, its NOSPACE alarm is disarmed");
    } else if (status.isLeader() && nowNanos - ledSinceNanos >= SILENCE_MAX.toNanos()) {
      raised.stream()
          .filter(alarm -> DiskAlarm.matches(alarm) && !alarm.equals(own))
          .filter(
              alarm ->
                  cluster.answering(SILENCE_MAX).mapToObj(DiskAlarm::of).noneMatch(alarm::equals))
          .findFirst()
          .ifPresent(
              alarm ->
                  disarm(
                      alarm, "a member with a full disk is gone, its NOSPACE alarm is disarmed"));
    }
  }

  private boolean isDispensable(
      List<DiskSpace> disks, List<AlarmMember> raised, ConsensusStatus status, long nowNanos) {
    AlarmMember own = DiskAlarm.of(status.memberId());
    boolean wasAlone = alone;
    alone =
        disks.stream().anyMatch(DiskSpace::isExhausted)
            && raised.stream().filter(DiskAlarm::matches).allMatch(own::equals);
    if (!wasAlone) {
      aloneSinceNanos = nowNanos;
      aloneSinceIndex = status.committedIndex();
    }
    return alone
        && nowNanos - aloneSinceNanos >= ALONE_AFTER.toNanos()
        && cluster.canLoseMember(aloneSinceIndex + 1);
  }

  private void raise(AlarmMember alarm, DiskSpace disk) {
    propose(
        AlarmAction.ACTIVATE,
        alarm,
        () ->
            SpaceWarning.describe(line(LogLine.error(LOG), alarm), disk)
                .addKeyValue("resume-mb", disk.resumeBytes() >> 20)
                .log(Diagnosis.fullDisk().text()));
  }

  private void disarm(AlarmMember alarm, String message) {
    propose(AlarmAction.DEACTIVATE, alarm, () -> line(LogLine.info(LOG), alarm).log(message));
  }

  private LogLine line(LogLine line, AlarmMember alarm) {
    return line.asEvent()
        .addKeyValue("name", name)
        .addKeyValue("alarm-id", Long.toUnsignedString(alarm.getMemberID()));
  }

  private void propose(AlarmAction action, AlarmMember alarm, Runnable report) {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setAlarm(alarm.getAlarm())
            .setMemberID(alarm.getMemberID())
            .build();
    proposed =
        cluster
            .propose(request)
            .whenComplete(
                (response, failure) -> {
                  if (failure == null) {
                    report.run();
                  } else {
                    LOG.debug("alarm of a disk not changed, will be retried", failure);
                  }
                });
  }
}
