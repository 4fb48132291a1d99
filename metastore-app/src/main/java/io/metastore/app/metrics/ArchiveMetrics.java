package io.metastore.app.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;

/** Metrics of the archive. Thread-safe. */
final class ArchiveMetrics {
  private static final double MILLIS_PER_SECOND = 1e3;

  private final Gauge complete;
  private final Gauge failing;
  private final Counter damaged;
  private final Gauge snapshotTime;
  private final Gauge snapshotBytes;

  ArchiveMetrics(Instruments metrics) {
    complete =
        metrics.gauge(
            "metastore_archive_complete_timestamp_seconds",
            "Unix time up to which the cluster can be restored from the archive. 0 if unknown.");
    failing =
        metrics.gauge(
            "metastore_archive_failing",
            "1 if this member cannot write to the archive in time, cannot delete its old files, or is not the cluster that a restore would choose.");
    damaged =
        metrics.counter(
            "metastore_archive_damaged_files_total",
            "Number of times that this member has found a damaged file in the archive.");
    snapshotTime =
        metrics.gauge(
            "metastore_archive_snapshot_timestamp_seconds",
            "Unix time of the last snapshot that this member has archived. 0 if there is none.");
    snapshotBytes = metrics.gauge("metastore_archive_snapshot_bytes", "Size of that snapshot.");
  }

  void complete(long timeMillis) {
    complete.set(timeMillis / MILLIS_PER_SECOND);
  }

  void damaged() {
    damaged.inc();
  }

  void failing(boolean fails) {
    failing.set(fails ? 1 : 0);
  }

  void snapshot(long bytes, long timeMillis) {
    snapshotBytes.set((double) bytes);
    snapshotTime.set(timeMillis / MILLIS_PER_SECOND);
  }
}
