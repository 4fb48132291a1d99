package io.metastore.app.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Metrics of the archive. Thread-safe. */
final class ArchiveMetrics {
  private static final double MILLIS_PER_SECOND = 1e3;

  private final Gauge complete;
  private final Gauge failing;
  private final Counter damaged;
  private final Gauge snapshotTime;
  private final Gauge snapshotBytes;

  ArchiveMetrics(PrometheusRegistry registry) {
    complete =
        gauge(
            registry,
            "metastore_archive_complete_timestamp_seconds",
            "Unix time up to which the cluster can be restored from the archive. 0 if unknown.");
    failing =
        gauge(
            registry,
            "metastore_archive_failing",
            "1 if this member cannot write to the archive, or finds another cluster in the way.");
    damaged =
        Counter.builder()
            .name("metastore_archive_damaged_files_total")
            .help("Number of times that this member has found a damaged file in the archive.")
            .withoutExemplars()
            .register(registry);
    snapshotTime =
        gauge(
            registry,
            "metastore_archive_snapshot_timestamp_seconds",
            "Unix time of the last snapshot that this member has archived. 0 if there is none.");
    snapshotBytes = gauge(registry, "metastore_archive_snapshot_bytes", "Size of that snapshot.");
  }

  static Gauge gauge(PrometheusRegistry registry, String name, String help) {
    return Gauge.builder().name(name).help(help).withoutExemplars().register(registry);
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
