package io.metastore.raft.archive;

import io.metastore.api.backup.BackupPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Judges a schedule of snapshots by its result. A snapshot is overdue when it has been due for one
 * more period of the schedule, but for at least half a minute and at most an hour. A store whose
 * snapshots take long gets three times as long as the last one took.
 *
 * <p>The time since a snapshot became due is counted by the monotonic clock, so a jump of the
 * system's clock raises no alarm. One thread calls {@link #overdue}, and another one the rest.
 */
final class SnapshotDeadline {
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final Duration GRACE_MIN = Duration.ofSeconds(30);
  private static final Duration GRACE_MAX = Duration.ofHours(1);
  private static final int SLOWDOWN_MAX = 3;

  private final BackupPlan plan;

  private volatile boolean responsible;
  private volatile Instant due = Instant.MIN;
  private volatile Duration lastDuration = Duration.ZERO;
  private volatile boolean reported;

  // Belong to the checking thread: the due time that it has seen pass, and when it first did.
  private @Nullable Instant passed;
  private long passedNanos;

  SnapshotDeadline(BackupPlan plan) {
    this.plan = plan;
  }

  /** Records whether the snapshots are this member's work. */
  void setResponsible(boolean own) {
    responsible = own;
    if (!own) {
      reported = false;
    }
  }

  /**
   * Records that the target has a recent snapshot.
   *
   * @param next when the next snapshot is due
   * @param took how long this member took for the snapshot; zero if it has found one
   */
  void met(Instant next, Duration took) {
    if (took.isPositive()) {
      lastDuration = took;
    }
    due = next;
    reported = false;
  }

  /** Records that the failure of the due snapshot is known already, with its cause. */
  void failureReported() {
    reported = true;
  }

  /** Returns for how long a snapshot has been due, once, when it becomes overdue. */
  Optional<Duration> overdue(Instant now, long nowNanos) {
    Instant next = due;
    if (!responsible || now.isBefore(next)) {
      passed = null;
      return Optional.empty();
    }
    if (!next.equals(passed)) {
      passed = next;
      passedNanos = nowNanos;
    }
    Duration late = Duration.ofNanos(nowNanos - passedNanos);
    if (reported || late.toSeconds() < graceSeconds(now)) {
      return Optional.empty();
    }
    reported = true;
    return Optional.of(late);
  }

  private long graceSeconds(Instant now) {
    Instant following = plan.snapshotAfter(now);
    long period = Duration.between(following, plan.snapshotAfter(following)).toSeconds();
    return Math.max(
        Math.clamp(period, GRACE_MIN.toSeconds(), GRACE_MAX.toSeconds()),
        SLOWDOWN_MAX * lastDuration.toSeconds());
  }
}
