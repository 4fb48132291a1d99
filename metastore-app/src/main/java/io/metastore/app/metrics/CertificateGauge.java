package io.metastore.app.metrics;

import io.metastore.protocol.Diagnosis;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Metric of the time until the certificates of the server expire. Thread-safe. */
public final class CertificateGauge {
  private final Map<String, Supplier<Map<Path, Instant>>> certificates = new ConcurrentHashMap<>();

  /** Registers the metric, which has no value before the first certificate. */
  public CertificateGauge(PrometheusRegistry registry) {
    new Instruments(registry)
        .polledGauges(
            "metastore_tls_certificate_expiry_seconds",
            "Seconds until a certificate of this server, or a CA that it trusts, expires.",
            this::report,
            "for",
            "file");
  }

  /**
   * Adds certificates.
   *
   * @param purpose who is at the other end: {@code clients} or {@code peers}
   * @param expiries returns the end of the validity of each certificate, by file
   * @param authorities returns the same for the trusted CAs
   */
  public void add(
      String purpose,
      Supplier<Map<Path, Instant>> expiries,
      Supplier<Map<Path, Instant>> authorities) {
    certificates.put(purpose, expiries);
    certificates.put(purpose + Diagnosis.OF_AUTHORITY, authorities);
  }

  private void report(GaugeWithCallback.Callback out) {
    Instant now = Instant.now();
    certificates.forEach(
        (purpose, expiries) ->
            expiries
                .get()
                .forEach(
                    (file, end) ->
                        out.call(
                            (double) Duration.between(now, end).toSeconds(),
                            purpose,
                            file.toString())));
  }
}
