package io.metastore.app.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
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
    Instruments metrics = new Instruments(registry);
    metrics.polledGauge(
        "metastore_client_connections",
        "Connections with gRPC calls, except those that were asked to reconnect.",
        connections::getAsInt);
    Counter asked =
        metrics.counter(
            "metastore_client_reconnects_requested_total",
            "Connections whose clients were asked to reconnect.",
            "reason");
    return new ConnectionMetrics(asked.labelValues("age"), asked.labelValues("balance"));
  }
}
