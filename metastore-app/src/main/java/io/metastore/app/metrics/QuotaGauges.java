package io.metastore.app.metrics;

import io.metastore.core.message.QuotaStatus;
import io.metastore.protocol.QuotaFigures;
import io.metastore.tools.terminal.SafeText;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Gauges of the quotas of prefixes. One reading serves all of them, so a use and its limit are of
 * the same moment. Thread-safe.
 *
 * @param quotas reads the member's quotas
 */
record QuotaGauges(Supplier<List<QuotaStatus>> quotas) implements MultiCollector {
  private static final List<Figure> FIGURES =
      List.of(
          new Figure("used_bytes", "Size of a prefix with its history.", QuotaStatus::getBytes),
          new Figure("history_bytes", "Size of its history.", QuotaStatus::getHistoryBytes),
          new Figure("limit_bytes", "Limit of the size of a prefix.", QuotaStatus::getBytesMax),
          new Figure("used_keys", "Number of the keys of a prefix.", QuotaStatus::getKeys),
          new Figure("limit_keys", "Limit of the keys of a prefix.", QuotaStatus::getKeysMax));

  private record Figure(String ending, String help, ToLongFunction<QuotaStatus> value) {
    String name() {
      return "metastore_quota_" + ending;
    }

    /** A limit that a quota lacks has no series, so that no rule divides by zero. */
    boolean exists(QuotaStatus quota) {
      return !ending.startsWith("limit") || value.applyAsLong(quota) > 0;
    }
  }

  @Override
  public MetricSnapshots collect() {
    List<QuotaStatus> all = quotas.get();
    return new MetricSnapshots(FIGURES.stream().map(figure -> gauge(figure, all)).toList());
  }

  private static MetricSnapshot gauge(Figure figure, List<QuotaStatus> all) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(figure.name()).help(figure.help());
    for (QuotaStatus quota : all) {
      if (figure.exists(quota)) {
        // A label must be UTF-8, and two prefixes with the same label would fail the scrape.
        String prefix = SafeText.key(QuotaFigures.use(quota).quota().prefix());
        gauge.dataPoint(
            GaugeDataPointSnapshot.builder()
                .labels(Labels.of("prefix", prefix))
                .value((double) figure.value().applyAsLong(quota))
                .build());
      }
    }
    return gauge.build();
  }
}
