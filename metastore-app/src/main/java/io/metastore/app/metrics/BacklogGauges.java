package io.metastore.app.metrics;

import io.metastore.core.consensus.Backlog;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Metrics of the queues in memory: their sizes and their limits. */
public final class BacklogGauges {
  private BacklogGauges() {}

  /** Registers the metrics. The backlogs are read at each scrape. */
  public static void register(PrometheusRegistry registry, Supplier<List<Backlog>> backlogs) {
    gauge(registry, "metastore_backlog_bytes", "What waits in memory.", backlogs, Backlog::bytes);
    gauge(
        registry,
        "metastore_backlog_limit_bytes",
        "How much may wait in memory.",
        backlogs,
        Backlog::bytesMax);
  }

  private static void gauge(
      PrometheusRegistry registry,
      String name,
      String help,
      Supplier<List<Backlog>> backlogs,
      ToLongFunction<Backlog> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("name")
        .callback(
            out ->
                backlogs
                    .get()
                    .forEach(
                        backlog -> out.call((double) value.applyAsLong(backlog), backlog.name())))
        .register(registry);
  }
}
