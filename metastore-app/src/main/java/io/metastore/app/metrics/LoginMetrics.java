package io.metastore.app.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Counters of logins that did not succeed. Thread-safe. */
public final class LoginMetrics {
  private final Counter failed;
  private final Counter refused;

  /** Registers the counters. */
  public LoginMetrics(PrometheusRegistry registry) {
    Instruments metrics = new Instruments(registry);
    failed =
        metrics.counter("metastore_logins_failed_total", "Logins with a wrong name or password.");
    refused =
        metrics.counter(
            "metastore_logins_refused_total", "Logins refused because of too many failed ones.");
  }

  /** Counts a login with a wrong name or password. */
  public void failed() {
    failed.inc();
  }

  /** Counts a login that was refused without a look at the password. */
  public void refused() {
    refused.inc();
  }
}
