package io.metastore.app.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/** Creates metrics in a registry. The polled ones ask for their values at each scrape. */
public record Instruments(PrometheusRegistry registry) {
  /** Registers a counter, whose name must end with {@code _total}. */
  public Counter counter(String name, String help, String... labels) {
    return Counter.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .withoutExemplars()
        .register(registry);
  }

  Gauge gauge(String name, String help, String... labels) {
    return Gauge.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .withoutExemplars()
        .register(registry);
  }

  Histogram histogram(String name, String help, double[] bounds, String... labels) {
    return Histogram.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .classicOnly()
        .classicUpperBounds(bounds)
        .withoutExemplars()
        .register(registry);
  }

  void polledCounter(String name, String help, DoubleSupplier value) {
    polledCounters(name, help, out -> out.call(value.getAsDouble()));
  }

  void polledCounters(
      String name, String help, Consumer<CounterWithCallback.Callback> series, String... labels) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .callback(series)
        .register(registry);
  }

  void polledGauge(String name, String help, DoubleSupplier value) {
    polledGauges(name, help, out -> out.call(value.getAsDouble()));
  }

  void polledGauges(
      String name, String help, Consumer<GaugeWithCallback.Callback> series, String... labels) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .callback(series)
        .register(registry);
  }

  /** Returns bounds of buckets, each twice the one before. */
  static double[] doubling(double first, int count) {
    double[] bounds = new double[count];
    for (int i = 0; i < count; i++) {
      bounds[i] = i == 0 ? first : bounds[i - 1] * 2;
    }
    return bounds;
  }
}
