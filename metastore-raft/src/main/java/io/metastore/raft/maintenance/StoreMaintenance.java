package io.metastore.raft.maintenance;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.MetadataStore;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.compact.AutoCompaction;
import io.metastore.core.compact.PeriodicCompaction;
import io.metastore.core.compact.RevisionCompaction;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.quota.ContentSize;
import io.metastore.core.quota.Quota;
import io.metastore.core.task.Chore;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.MaintenanceOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintenance of the store's size: automatic compaction by the leader, and the end of a NOSPACE
 * alarm when the store is below its quota again. The leader also raises that alarm for the writes
 * that come through replicas. Each job is optional, and changes the store by proposals only.
 *
 * <p>One task compacts, and one looks after the alarm. They share no mutable state.
 */
public final class StoreMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(StoreMaintenance.class);

  private static final Duration ALARM_INTERVAL = Duration.ofSeconds(1);
  private static final Duration QUOTA_INTERVAL = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  /** Soon, for members that run only briefly, but after watchers have had time to reconnect. */
  private static final Duration FIRST_COMPACTION_CHECK = Duration.ofSeconds(30);

  private final MetadataStore store;
  private final Supplier<ConsensusStatus> consensus;
  private final PublishedViews views;
  private final Quota quota;
  private final NodeMetrics metrics;
  private final PeriodicCompaction.Past past;

  /** Creates the maintenance without starting it. */
  public StoreMaintenance(
      MetadataStore store,
      Supplier<ConsensusStatus> consensus,
      PublishedViews views,
      Quota quota,
      NodeMetrics metrics,
      PeriodicCompaction.Past past) {
    this.past = past;
    this.store = store;
    this.consensus = consensus;
    this.views = views;
    this.quota = quota;
    this.metrics = metrics;
  }

  /**
   * Starts the maintenance that the options enable, as tasks of a scope.
   *
   * @param leadsReplicas returns true while this member leads a cluster with replicas
   * @param instance true with automatic membership
   */
  public void start(
      MaintenanceOptions options,
      ContentSize contents,
      BooleanSupplier leadsReplicas,
      boolean instance,
      TaskScope scope) {
    if (quota.bytes() > 0) {
      // A platform thread, because its scans are long native calls.
      scope.forkPlatformRetrying("content-size", () -> contents.run(quota));
    }
    // A platform thread, because it searches the engine for old revisions.
    policy(options)
        .ifPresent(
            policy -> scope.forkPlatformRetrying("auto-compaction", () -> compactLoop(policy)));
    if (quota.bytes() > 0 || options.disarmNoSpace() || instance) {
      scope.forkRetrying(
          "quota", () -> new Chore().repeat(0, () -> watchQuota(options, leadsReplicas, instance)));
    }
  }

  private Optional<AutoCompaction> policy(MaintenanceOptions options) {
    if (options.compactionPeriod().isPositive()) {
      return Optional.of(
          new PeriodicCompaction(
              options.compactionPeriod(), views.state().revision(), System.nanoTime(), past));
    }
    return options.compactionRevisions() > 0
        ? Optional.of(
            new RevisionCompaction(
                options.compactionRevisions(), () -> views.query(RevisionGaps::of)))
        : Optional.empty();
  }

  private void compactLoop(AutoCompaction policy) throws InterruptedException {
    long first = Math.min(policy.interval().toNanos(), FIRST_COMPACTION_CHECK.toNanos());
    new Chore().repeat(first, () -> compactIfDue(policy));
  }

  private long compactIfDue(AutoCompaction policy) throws InterruptedException {
    OptionalLong due =
        policy.tick(views.state().revision(), consensus.get().isLeader(), System.nanoTime());
    if (due.isPresent()) {
      compact(policy, due.getAsLong());
    }
    return policy.interval().toNanos();
  }

  private void compact(AutoCompaction policy, long compactRevision) throws InterruptedException {
    Optional<ErrorCode> error =
        error(
            store.compact(
                CompactionRequest.newBuilder().setRevision(compactRevision).build(), TIMEOUT));
    if (error.isEmpty()) {
      metrics.autoCompacted(compactRevision);
    }
    if (error.isEmpty() || error.get() == ErrorCode.COMPACTED) {
      policy.compacted(compactRevision, System.nanoTime());
      LogLine.info(LOG).addKeyValue("revision", compactRevision).log("automatic compaction done");
    } else if (error.get() != ErrorCode.MIRROR) { // a mirror is compacted with its source
      LogLine.warn(LOG)
          .addKeyValue("revision", compactRevision)
          .addKeyValue("code", error.get())
          .log("automatic compaction failed, will be retried");
    }
  }

  private long watchQuota(
      MaintenanceOptions options, BooleanSupplier leadsReplicas, boolean instance)
      throws InterruptedException {
    // The writes that come through replicas have met no quota.
    boolean guardsReplicas = quota.bytes() > 0 && leadsReplicas.getAsBoolean();
    if (guardsReplicas) {
      raiseIfAboveQuota();
    }
    if (options.disarmNoSpace() || instance) {
      disarmIfBelowQuota(options.disarmNoSpace());
    }
    return Ticks.untilNext(guardsReplicas ? QUOTA_INTERVAL : ALARM_INTERVAL);
  }

  private void raiseIfAboveQuota() throws InterruptedException {
    if (!quota.admits(1) && !isOwnAlarmRaised()) {
      Optional<ErrorCode> error =
          changeAlarm(AlarmRequest.AlarmAction.ACTIVATE, consensus.get().memberId());
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("outcome", error.map(ErrorCode::name).orElse("ok"))
          .log("store above its quota, raising the NOSPACE alarm");
    }
  }

  private boolean isOwnAlarmRaised() {
    long member = consensus.get().memberId();
    return store
        .alarms()
        .contains(AlarmMember.newBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE).build());
  }

  private Optional<ErrorCode> changeAlarm(AlarmRequest.AlarmAction action, long member)
      throws InterruptedException {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(member)
            .setAlarm(AlarmType.NOSPACE)
            .build();
    return error(store.alarm(request, TIMEOUT));
  }

  /** The leader ends the alarms of removed members, which cannot do that themselves. */
  private void disarmIfBelowQuota(boolean ownToo) throws InterruptedException {
    for (AlarmMember alarm : store.alarms()) {
      long member = alarm.getMemberID();
      ConsensusStatus status = consensus.get();
      boolean responsible =
          member == status.memberId() ? ownToo : status.isLeader() && isRemoved(member);
      if (alarm.getAlarm() == AlarmType.NOSPACE && responsible && quota.hasRoomAgain()) {
        Optional<ErrorCode> error = changeAlarm(AlarmRequest.AlarmAction.DEACTIVATE, member);
        LogLine.info(LOG)
            .asEvent()
            .addKeyValue("outcome", error.map(ErrorCode::name).orElse("ok"))
            .addKeyValue("alarm-id", Long.toUnsignedString(member))
            .log("store below its quota, disarming the NOSPACE alarm");
      }
    }
  }

  private boolean isRemoved(long member) {
    return views.query(view -> MemberTable.isRemoved(view, member));
  }

  /** Waits for a call. Returns its error, or nothing if it succeeded. */
  private static Optional<ErrorCode> error(CompletableFuture<?> call) throws InterruptedException {
    try {
      call.get();
      return Optional.empty();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MetastoreException refused) {
        return Optional.of(refused.code());
      }
      throw new IllegalStateException("a maintenance request failed", e);
    }
  }
}
