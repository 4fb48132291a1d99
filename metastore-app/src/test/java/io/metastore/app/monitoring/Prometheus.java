package io.metastore.app.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;

/** Real Prometheus on loopback, with the {@code prometheus.yml} of a folder. */
final class Prometheus implements AutoCloseable {
  private final String address = "127.0.0.1:" + FreePorts.next();
  private final Process process;

  Prometheus(Path folder) throws IOException {
    process =
        Programs.start(
            folder.resolve("prometheus.log"),
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=samples",
            "--web.listen-address=" + address);
  }

  /** Returns the data of an answer of the HTTP API. */
  Document get(String path) {
    try (InputStream in =
        URI.create("http://" + address + "/api/v1/" + path).toURL().openStream()) {
      return Document.parse(new String(in.readAllBytes(), UTF_8)).at("data");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the present series of an expression. */
  List<Document> query(String expression) {
    String path = "query?query=" + URLEncoder.encode(expression, UTF_8);
    return Await.answer(expression, () -> get(path)).list("result");
  }

  /** Waits until an expression has a finite value. */
  void awaitNumber(String expression) {
    Await.until(
        "a number for " + expression,
        () -> query(expression).stream().anyMatch(one -> one.text("value", 1).matches("-?\\d.*")));
  }

  @Override
  public void close() {
    Command.kill(process);
  }
}
