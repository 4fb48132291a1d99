package io.metastore.app.http;

import io.metastore.app.metrics.ProcessVariables;
import io.metastore.app.version.Versions;
import io.metastore.protocol.text.JsonText;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Endpoints {@code /version}, {@code /debug/vars} and {@code /metrics}. */
public final class InfoEndpoints {
  private static final HttpReply VERSION =
      HttpReply.json(
          200,
          JsonText.object(
              json -> {
                json.writeStringField("etcdserver", Versions.ETCD_SERVER);
                json.writeStringField("etcdcluster", Versions.ETCD_CLUSTER);
                json.writeStringField("storage", Versions.ETCD_STORAGE);
              }));

  private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();
  private final PrometheusRegistry registry;
  private final Executor scraping;
  private final Object oneScrape = new Object();

  /** Result of the scrape that has not begun yet; null if no request waits for one. */
  private final AtomicReference<@Nullable CompletableFuture<HttpReply>> next =
      new AtomicReference<>();

  /**
   * Creates the endpoints of a server.
   *
   * @param registry registry with all metrics
   * @param scraping runs scrapes, which take milliseconds because they read the engine's statistics
   */
  public InfoEndpoints(PrometheusRegistry registry, Executor scraping) {
    this.registry = registry;
    this.scraping = scraping;
  }

  /** Returns the endpoints for the version and for the variables of the process, by path. */
  public Map<String, Endpoint> process() {
    return Map.of(
        "/version",
        Router.readOnly(exchange -> exchange.reply(VERSION)),
        "/debug/vars",
        Router.readOnly(exchange -> exchange.reply(HttpReply.json(200, ProcessVariables.json()))));
  }

  /** Returns the endpoint for metrics, by path. */
  public Map<String, Endpoint> metrics() {
    return Map.of("/metrics", Router.readOnly(exchange -> exchange.reply(nextScrape())));
  }

  /**
   * Returns a scrape that begins after this call. Requests that wait together share it, because one
   * connection with HTTP/2 can send thousands of them at once.
   */
  private CompletableFuture<HttpReply> nextScrape() {
    CompletableFuture<HttpReply> own = new CompletableFuture<>();
    CompletableFuture<HttpReply> waiting = next.compareAndExchange(null, own);
    return waiting == null ? own.completeAsync(this::scrape, scraping) : waiting;
  }

  private HttpReply scrape() {
    synchronized (oneScrape) {
      next.set(null);
      return new HttpReply(200, WRITER.getContentType(), text(registry), Map.of());
    }
  }

  /** Returns the metrics in Prometheus' text format. */
  public static byte[] text(PrometheusRegistry registry) {
    try {
      ByteArrayOutputStream text = new ByteArrayOutputStream(64 * 1024);
      WRITER.write(text, registry.scrape());
      return text.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write metrics to a byte array", e);
    }
  }
}
