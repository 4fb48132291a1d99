package io.metastore.compatibility;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Routes, gRPC methods and metrics, as a running server shows them. */
final class ServerOffers {
  private static final Duration DEADLINE = Duration.ofMinutes(3);

  private final HttpClient http;
  private final String url;
  private final Set<String> offers;

  private ServerOffers(HttpClient http, String url, Set<String> offers) {
    this.http = http;
    this.url = url;
    this.offers = offers;
  }

  /** Starts a server with its files in a folder, asks it, and ends it. */
  static void addTo(Set<String> offers, Path folder) throws Exception {
    String url = "http://127.0.0.1:" + FreePorts.next();
    List<String> arguments =
        List.of(
            "io.metastore.app.Main",
            "--storage=memory",
            "--listen-client-urls=" + url,
            "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next(),
            // These flags add metrics.
            "--metrics=extensive",
            "--snapshot-dir=snapshots",
            "--archive-dir=archive");
    Files.createDirectories(folder.resolve("snapshots"));
    Files.createDirectories(folder.resolve("archive"));
    try (Jvm server = Jvm.start(folder, List.of(), arguments);
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      Await.until("the server serves", () -> !server.isAlive() || server.output().contains("Try "));
      if (!server.isAlive()) {
        throw new IllegalStateException("the server has ended: " + server.output());
      }
      ServerOffers asked = new ServerOffers(http, url, offers);
      Await.until(
          "the server is ready", () -> asked.send("GET", "/readyz", "").statusCode() == 200);
      asked.addMonitoring();
      asked.addGateway();
      asked.addRest();
      asked.addMetrics();
    }
  }

  private void addMonitoring() {
    List<String> paths = new ArrayList<>(List.of("/health", "/version", "/metrics", "/debug/vars"));
    for (String probe : List.of("/livez", "/readyz")) {
      paths.add(probe);
      matches("(?m)^\\[.\\](\\w+)", send("GET", probe + "?verbose", "").body())
          .forEach(check -> paths.add(probe + "/" + check.group(1)));
    }
    for (String path : paths) {
      if (!Set.of(404, 405).contains(send("GET", path, "").statusCode())) {
        offers.add("route GET " + path);
      }
    }
  }

  private void addGateway() throws ReflectiveOperationException {
    // An answer to a request that has been done, for the metrics that appear with the first call.
    if (send("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}").statusCode() == 404) {
      return;
    }
    Method table =
        Class.forName("io.metastore.app.gateway.GatewayPaths").getDeclaredMethod("methods");
    table.setAccessible(true);
    for (Object path : ((Map<?, ?>) table.invoke(null)).keySet()) {
      for (String prefix : List.of("/v3", "/v3beta")) {
        // A malformed request reaches the method and changes nothing.
        if (send("POST", prefix + path, "!").statusCode() == 400) {
          offers.add("route POST " + prefix + path);
        }
      }
    }
  }

  /** Reads the server's description; a test of metastore-app compares it with the routes. */
  private void addRest() {
    HttpResponse<String> description = send("GET", "/openapi.json", "");
    if (description.statusCode() == 200
        && new Load(LoadSettings.builder().build()).loadFromString(description.body())
            instanceof Map<?, ?> api
        && api.get("paths") instanceof Map<?, ?> paths) {
      paths.forEach(
          (path, item) ->
              ((Map<?, ?>) item)
                  .keySet().stream()
                      .map(key -> key.toString().toUpperCase(Locale.ROOT))
                      .filter(Set.of("GET", "HEAD", "PUT", "POST", "PATCH", "DELETE")::contains)
                      .forEach(method -> offers.add("route " + method + " " + path)));
    }
  }

  private void addMetrics() {
    String page = send("GET", "/metrics", "").body();
    // The metrics of the JVM depend on the Java runtime.
    matches("(?m)^# TYPE (?!jvm_)(\\S+ \\S+)", page)
        .forEach(type -> offers.add("metric " + type.group(1)));
    matches(
            "(?m)^grpc_server_started_total\\{grpc_method=\"(\\w+)\",grpc_service=\"([\\w.]+)\"",
            page)
        .forEach(method -> offers.add("grpc " + method.group(2) + "/" + method.group(1)));
  }

  private static List<MatchResult> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  private HttpResponse<String> send(String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(DEADLINE)
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(method + " " + path, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted in " + method + " " + path, e);
    }
  }
}
