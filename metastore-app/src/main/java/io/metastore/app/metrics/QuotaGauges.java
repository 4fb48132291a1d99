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
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Gauges of the quotas of prefixes. One reading serves all of them, so a use and its limit are of
 * the same moment. Thread-safe.
 *
 * <p>Metrics need no credential, but a prefix names a team, and its exact size tells the lengths of
 * values. So while clients need a credential, the gauges show only the fullest limit of each kind,
 * without a label. Its use is rounded down to whole percent.
 *
 * @param quotas reads the member's quotas
 * @param secret returns true while clients need a credential
 */
record QuotaGauges(Supplier<List<QuotaStatus>> quotas, BooleanSupplier secret)
    implements MultiCollector {
  private static final Figure USED_BYTES =
      new Figure("used_bytes", "Size of a prefix with its history.", QuotaStatus::getBytes);
  private static final Figure HISTORY_BYTES =
      new Figure("history_bytes", "Size of its history.", QuotaStatus::getHistoryBytes);
  private static final Figure LIMIT_BYTES =
      new Figure("limit_bytes", "Limit of the size of a prefix.", QuotaStatus::getBytesMax);
  private static final Figure USED_KEYS =
      new Figure("used_keys", "Number of the keys of a prefix.", QuotaStatus::getKeys);
  private static final Figure LIMIT_KEYS =
      new Figure("limit_keys", "Limit of the keys of a prefix.", QuotaStatus::getKeysMax);

  private record Figure(String ending, String help, ToLongFunction<QuotaStatus> value) {
    GaugeSnapshot.Builder gauge() {
      return GaugeSnapshot.builder().name("metastore_quota_" + ending).help(help);
    }

    double of(QuotaStatus quota) {
      return (double) value.applyAsLong(quota);
    }

    MetricSnapshot unnamed(double amount) {
      return gauge().dataPoint(GaugeDataPointSnapshot.builder().value(amount).build()).build();
    }

    /** A limit that a quota lacks has no series, so that no rule divides by zero. */
    boolean exists(QuotaStatus quota) {
      return !ending.startsWith("limit") || value.applyAsLong(quota) > 0;
    }
  }

  @Override
  public MetricSnapshots collect() {
    List<QuotaStatus> all = quotas.get();
    Stream<MetricSnapshot> gauges =
        secret.getAsBoolean()
            ? Stream.concat(
                fullest(USED_BYTES, LIMIT_BYTES, all), fullest(USED_KEYS, LIMIT_KEYS, all))
            : Stream.of(USED_BYTES, HISTORY_BYTES, LIMIT_BYTES, USED_KEYS, LIMIT_KEYS)
                .map(figure -> gauge(figure, all));
    return new MetricSnapshots(gauges.toList());
  }

  private static Stream<MetricSnapshot> fullest(Figure use, Figure limit, List<QuotaStatus> all) {
    ToDoubleFunction<QuotaStatus> share = quota -> use.of(quota) / limit.of(quota);
    return all.stream().filter(limit::exists).max(Comparator.comparingDouble(share)).stream()
        .flatMap(
            quota -> {
              long percent = QuotaFigures.percent(share.applyAsDouble(quota));
              return Stream.of(
                  use.unnamed(limit.of(quota) * percent / 100), limit.unnamed(limit.of(quota)));
            });
  }

  private static MetricSnapshot gauge(Figure figure, List<QuotaStatus> all) {
    GaugeSnapshot.Builder gauge = figure.gauge();
    for (QuotaStatus quota : all) {
      if (figure.exists(quota)) {
        // A label must be UTF-8, and two prefixes with the same label would fail the scrape.
        String prefix = SafeText.key(QuotaFigures.use(quota).quota().prefix());
        gauge.dataPoint(
            GaugeDataPointSnapshot.builder()
                .labels(Labels.of("prefix", prefix))
                .value(figure.of(quota))
                .build());
      }
    }
    return gauge.build();
  }
}
