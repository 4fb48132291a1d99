package io.metastore.app.metrics;

import io.metastore.app.version.Versions;
import io.metastore.core.message.MemberReport;
import io.metastore.raft.StoreStatistics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Fields of a member's report that come from its metrics, so that both always agree. */
public final class ReportFigures {
  private static final String DISK = "metastore_disk_";
  private static final String BACKUP = "metastore_backup_";
  private static final String ARCHIVE = "metastore_archive_";
  private static final String CERTIFICATES = "metastore_tls_certificate_expiry_seconds";
  private static final String SYNCS = "etcd_disk_wal_fsync_duration_seconds";
  private static final String READ_WAITS = "metastore_read_barrier_duration_seconds";
  private static final List<String> WANTED =
      List.of(DISK, BACKUP, ARCHIVE, CERTIFICATES, SYNCS, READ_WAITS);
  private static final double MICROS_PER_SECOND = 1e6;

  private final MetricSnapshots metrics;

  private ReportFigures(MetricSnapshots metrics) {
    this.metrics = metrics;
  }

  /** Returns the figures of a member. Those without a metric in the registry are left out. */
  public static MemberReport of(PrometheusRegistry registry, StoreStatistics store) {
    ReportFigures figures =
        new ReportFigures(registry.scrape(name -> WANTED.stream().anyMatch(name::startsWith)));
    MemberReport.Builder report =
        MemberReport.newBuilder()
            .setVersion(Versions.metastore())
            .addAllDisks(figures.disks())
            .addAllCertificates(figures.certificates())
            .setActivity(figures.activity(store.operations()));
    figures.snapshots().ifPresent(report::setSnapshots);
    figures.archive().ifPresent(report::setArchive);
    return report.build();
  }

  private <T> Stream<T> points(String name, Class<T> type) {
    return metrics.stream()
        .filter(metric -> metric.getMetadata().getName().equals(name))
        .flatMap(metric -> metric.getDataPoints().stream())
        .map(type::cast);
  }

  private Stream<GaugeDataPointSnapshot> gauges(String name) {
    return points(name, GaugeDataPointSnapshot.class);
  }

  private Optional<Double> gauge(String name) {
    return gauges(name).findFirst().map(GaugeDataPointSnapshot::getValue);
  }

  private static String label(DataPointSnapshot point, String name) {
    return String.valueOf(point.getLabels().get(name));
  }

  private List<MemberReport.Disk> disks() {
    return gauges(DISK + "free_bytes")
        .map(
            free ->
                MemberReport.Disk.newBuilder()
                    .setName(label(free, "disk"))
                    .setFreeBytes((long) free.getValue())
                    .setReserveBytes(
                        gauges(DISK + "reserve_bytes")
                            .filter(reserve -> reserve.getLabels().equals(free.getLabels()))
                            .mapToLong(reserve -> (long) reserve.getValue())
                            .sum())
                    .build())
        .toList();
  }

  private List<MemberReport.Certificate> certificates() {
    return gauges(CERTIFICATES)
        .map(
            left ->
                MemberReport.Certificate.newBuilder()
                    .setPurpose(label(left, "for"))
                    .setFile(label(left, "file"))
                    .setSecondsLeft((long) left.getValue())
                    .build())
        .toList();
  }

  private Optional<MemberReport.Backup> snapshots() {
    long failures =
        points(BACKUP + "failures", CounterDataPointSnapshot.class)
            .mapToLong(point -> (long) point.getValue())
            .sum();
    return gauge(BACKUP + "age_seconds")
        .map(age -> backup(age.isInfinite() ? -1 : Math.max(0, age.longValue()), failures))
        .map(
            backup ->
                backup.toBuilder().setFailing(gauge(BACKUP + "failing").orElse(0.0) > 0).build());
  }

  private Optional<MemberReport.Backup> archive() {
    long complete = gauge(ARCHIVE + "complete_timestamp_seconds").orElse(0.0).longValue();
    long failing = gauge(ARCHIVE + "failing").orElse(0.0).longValue();
    long age = complete == 0 ? -1 : Math.max(0, Instant.now().getEpochSecond() - complete);
    return complete == 0 && failing == 0 ? Optional.empty() : Optional.of(backup(age, failing));
  }

  private static MemberReport.Backup backup(long ageSeconds, long failures) {
    return MemberReport.Backup.newBuilder().setAgeSeconds(ageSeconds).setFailures(failures).build();
  }

  private MemberReport.Activity activity(StoreStatistics.Operations operations) {
    MemberReport.Activity.Builder activity =
        MemberReport.Activity.newBuilder()
            .setReads(operations.ranges())
            .setWrites(operations.puts() + operations.deletes());
    points(SYNCS, HistogramDataPointSnapshot.class)
        .forEach(times -> activity.setSyncs(times.getCount()).setSyncMicros(micros(times)));
    points(READ_WAITS, HistogramDataPointSnapshot.class)
        .forEach(times -> activity.setReadWaits(times.getCount()).setReadWaitMicros(micros(times)));
    return activity.build();
  }

  private static long micros(HistogramDataPointSnapshot times) {
    return (long) (times.getSum() * MICROS_PER_SECOND);
  }
}
