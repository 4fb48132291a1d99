package io.metastore.app.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.consensus.NodeMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The metric by which etcd's alerts divide the size of the store, which is 1000 bytes here. */
final class DiskMetricsTest {
  @ParameterizedTest
  @CsvSource({
    "-1, 9100, 100, 10000",
    "-1, 140, 100, 1040",
    "-1, 50, 100, 1000",
    "-1, 0, 0, Infinity",
    "0, 140, 100, 2147483648",
    "5000, 140, 100, 5000"
  })
  void withoutAQuotaTheDiskIsTheLimit(long quota, long free, long reserve, double expected) {
    PrometheusRegistry registry = new PrometheusRegistry();
    ServerMetrics metrics = new ServerMetrics(registry, NodeMetrics.NONE);
    metrics.quota(quota, () -> 1000);

    metrics.diskMeasured("store", free, reserve);
    metrics.diskMeasured("log", 7, 5);

    GaugeSnapshot gauge =
        (GaugeSnapshot) registry.scrape("etcd_server_quota_backend_bytes"::equals).get(0);
    assertEquals(expected, gauge.getDataPoints().getFirst().getValue());
  }
}
