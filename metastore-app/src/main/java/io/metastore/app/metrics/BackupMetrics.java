package io.metastore.app.metrics;

import io.prometheus.metrics.core.metrics.Gauge;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Metrics of the snapshots that a member saves by itself, or sends to clients. Thread-safe. */
final class BackupMetrics {
  private static final double MILLIS_PER_SECOND = 1000;

  private final Instruments metrics;
  private final Gauge sentBytes;
  private final Gauge sentTime;
  private final AtomicBoolean registered = new AtomicBoolean();
  private final AtomicLong failures = new AtomicLong();
  // Of the newest snapshot; 0 without one. One thread writes them.
  private volatile long bytes;
  private volatile long timeMillis;
  private volatile boolean failing;

  BackupMetrics(Instruments metrics) {
    this.metrics = metrics;
    sentBytes =
        metrics.gauge(
            "metastore_snapshot_sent_bytes",
            "Size of the last snapshot that a client has received from this member.");
    sentTime =
        metrics.gauge(
            "metastore_snapshot_sent_timestamp_seconds",
            "Unix time at which a client had received it. 0 if there is none.");
  }

  /** The metrics appear with the first call, so a member without a schedule raises no alert. */
  void newest(long newBytes, long newTimeMillis) {
    failing = false;
    bytes = newBytes;
    timeMillis = newTimeMillis;
    if (registered.compareAndSet(false, true)) {
      register();
    }
  }

  void sent(long size) {
    sentBytes.set((double) size);
    sentTime.set(System.currentTimeMillis() / MILLIS_PER_SECOND);
  }

  void failed() {
    failing = true;
    var _ = failures.incrementAndGet();
  }

  private void register() {
    metrics.polledGauge(
        "metastore_backup_age_seconds",
        "Age of the newest snapshot that this member has saved by itself; +Inf if none.",
        this::age);
    metrics.polledGauge(
        "metastore_backup_size_bytes",
        "Size of the newest snapshot that this member has saved by itself.",
        () -> (double) bytes);
    metrics.polledGauge(
        "metastore_backup_failing",
        "1 if a snapshot of this member has failed or is overdue, or old ones cannot be deleted.",
        () -> failing ? 1 : 0);
    metrics.polledCounter(
        "metastore_backup_failures_total",
        "Number of times that this member could not save a snapshot, or delete old ones.",
        () -> (double) failures.get());
  }

  private double age() {
    return timeMillis == 0
        ? Double.POSITIVE_INFINITY
        : Math.max(0, System.currentTimeMillis() - timeMillis) / MILLIS_PER_SECOND;
  }
}
