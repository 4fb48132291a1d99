package io.metastore.raft.archive;

import io.metastore.core.consensus.NodeMetrics;
import java.io.IOException;
import java.time.Duration;

/**
 * Judges the archive's log by its result: the alarm rises when no member has added to it for a
 * while, also if no attempt has reported a failure. Thread-safe.
 */
final class ArchiveProgress {
  /** A member stands in for a silent leader after half as many intervals. */
  private static final int INTERVALS_MAX = 6;

  /** Time for an election, and for the choice of a series. */
  private static final Duration ALLOWANCE = Duration.ofSeconds(30);

  private final Duration silenceMax;
  private final ArchiveAlarm alarm;
  private final NodeMetrics metrics;

  // When the log last advanced, on the clock of System.nanoTime().
  private volatile long sinceNanos = System.nanoTime();

  ArchiveProgress(Duration interval, ArchiveAlarm alarm, NodeMetrics metrics) {
    silenceMax = interval.multipliedBy(INTERVALS_MAX).plus(ALLOWANCE);
    this.alarm = alarm;
    this.metrics = metrics;
  }

  /** Records that the archive is complete up to a later time than before. */
  void archived(long timeMillis) {
    sinceNanos = System.nanoTime();
    metrics.archived(timeMillis);
    alarm.succeeded(ArchiveAlarm.Work.PROGRESS);
  }

  /**
   * Raises the alarm if the log is overdue.
   *
   * @param hasWork false while the member has nothing to archive
   */
  void check(boolean hasWork, long nowNanos) {
    Duration silence = Duration.ofNanos(nowNanos - sinceNanos);
    if (!hasWork) {
      sinceNanos = nowNanos;
    } else if (silence.compareTo(silenceMax) > 0 && !alarm.isFailing(ArchiveAlarm.Work.LOG)) {
      alarm.failed(
          ArchiveAlarm.Work.PROGRESS,
          new IOException("no member has added to the archive for " + silence.toSeconds() + " s"));
    }
  }
}
