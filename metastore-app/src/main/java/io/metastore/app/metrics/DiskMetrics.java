package io.metastore.app.metrics;

import io.metastore.core.quota.Quota;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import java.util.function.LongSupplier;

/** Metrics of a member's disks and of its quota. Thread-safe. */
final class DiskMetrics {
  private final Instruments metrics;
  private final Counter stalls;
  private final Gauge free;
  private final Gauge reserve;

  /** Free space above the reserve of the store's disk; infinite while it is unknown. */
  private volatile double roomBytes = Double.POSITIVE_INFINITY;

  DiskMetrics(Instruments metrics) {
    this.metrics = metrics;
    stalls =
        metrics.counter(
            "metastore_disk_stalled_seconds_total",
            "Time in which a write to a disk did not finish.",
            "disk");
    stalls.initLabelValues("log");
    stalls.initLabelValues("store");
    free = metrics.gauge("metastore_disk_free_bytes", "Free space on a disk.", "disk");
    reserve =
        metrics.gauge(
            "metastore_disk_reserve_bytes", "Free space below which puts are refused.", "disk");
  }

  void stalled(String disk, double seconds) {
    stalls.labelValues(disk).inc(seconds);
  }

  void measured(String disk, long freeBytes, long reserveBytes) {
    free.labelValues(disk).set((double) freeBytes);
    reserve.labelValues(disk).set((double) reserveBytes);
    // A file system that does not tell its size has no reserve.
    if (disk.equals("store") && reserveBytes > 0) {
      roomBytes = (double) Math.max(0, freeBytes - reserveBytes);
    }
  }

  /**
   * Registers the quota. Without one, the metric is the size at which the store would reach the
   * reserve of its disk, because etcd's alerts compare the store's size with it.
   */
  void quota(long bytes, LongSupplier storeBytes) {
    double quota = (double) (bytes == 0 ? Quota.DEFAULT_BYTES : bytes);
    metrics.polledGauge(
        "etcd_server_quota_backend_bytes",
        "Current backend storage quota size in bytes.",
        () -> bytes < 0 ? storeBytes.getAsLong() + roomBytes : quota);
  }
}
