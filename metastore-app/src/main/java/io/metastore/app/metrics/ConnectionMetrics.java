package io.metastore.app.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.IntSupplier;

/**
 * Counters of the connections whose clients were asked to reconnect. Thread-safe.
 *
 * @param byAge connections that were too old
 * @param byBalance connections of a member that had more than its share
 */
public record ConnectionMetrics(CounterDataPoint byAge, CounterDataPoint byBalance) {
  /** Registers the counters, and the number of connections. */
  public static ConnectionMetrics register(PrometheusRegistry registry, IntSupplier connections) {
    GaugeWithCallback.builder()
        .name("metastore_client_connections")
        .help("Connections with gRPC calls, except those that were asked to reconnect.")
        .callback(out -> out.call(connections.getAsInt()))
        .register(registry);
    Counter asked =
        Counter.builder()
            .name("metastore_client_reconnects_requested_total")
            .help("Connections whose clients were asked to reconnect.")
            .labelNames("reason")
            .withoutExemplars()
            .register(registry);
    return new ConnectionMetrics(asked.labelValues("age"), asked.labelValues("balance"));
  }
}
