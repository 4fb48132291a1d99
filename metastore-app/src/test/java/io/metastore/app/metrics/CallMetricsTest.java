package io.metastore.app.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.grpc.stub.KVGrpc;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CallMetricsTest {
  @Test
  void aLongClientVersionGetsNoSeriesOfItsOwn() {
    PrometheusRegistry registry = new PrometheusRegistry();
    CallMetrics.Method method = new CallMetrics(registry).method(KVGrpc.getPutMethod());

    method.started("3.7");
    method.started("9".repeat(60_000));

    assertEquals(
        List.of("3.7", "other"),
        registry.scrape().stream()
            .flatMap(metric -> metric.getDataPoints().stream())
            .filter(point -> point.getLabels().contains("client_api_version"))
            .map(point -> point.getLabels().get("client_api_version"))
            .toList());
  }
}
