package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.Command;
import io.metastore.app.http.HttpConnections;
import io.metastore.app.http.HttpExchange;
import io.metastore.app.http.HttpReply;
import io.metastore.app.port.HttpPort;
import io.metastore.app.port.PortAddresses;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test of the HTTP API with a real browser. A page writes with fetch, watches with EventSource, and
 * reports what it sees to the server that it comes from.
 */
final class BrowserIT {
  private static final List<Path> BROWSERS =
      List.of(Path.of("/usr/bin/chromium-headless-shell"), Path.of("/usr/bin/chromium"));

  private static final long REPORT_SECONDS_MAX = 300;

  /** The address has the URL of the store behind a number sign. */
  private static final String PAGE =
      """
      <!doctype html>
      <title>MetaStore</title>
      <script>
      const store = location.hash.slice(1);
      const report = text => fetch('/report', {method: 'POST', body: text});
      const put = (value, headers) =>
          fetch(store + '/kv/page/a', {method: 'PUT', body: value, headers: headers});

      const events = new EventSource(store + '/kv/page/?watch');
      let written = false;
      events.onopen = async () => {
        if (written) return;
        written = true;
        const first = await put('1', {'If-None-Match': '*'});
        const seen = {'If-Match': first.headers.get('ETag')};
        report([first, await put('2', seen), await put('3', seen)].map(r => r.status).join());
      };
      events.onmessage = event => {
        const change = JSON.parse(event.data);
        report(change.key + '=' + change.value);
      };
      events.onerror = () => {
        if (!written) put('4').then(() => 'permitted', () => 'not permitted').then(report);
      };
      </script>
      """;

  @TempDir private Path folder;
  private final BlockingQueue<String> reports = new LinkedBlockingQueue<>();

  private void servePage(HttpExchange exchange) {
    byte[] body = exchange.call().body();
    if (body.length > 0) {
      reports.add(new String(body, StandardCharsets.UTF_8));
      exchange.reply(HttpReply.empty(204));
    } else {
      exchange.reply(
          new HttpReply(
              200, "text/html; charset=utf-8", PAGE.getBytes(StandardCharsets.UTF_8), Map.of()));
    }
  }

  private Set<String> reports(int count) throws InterruptedException {
    Set<String> received = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      received.add(String.valueOf(reports.poll(REPORT_SECONDS_MAX, TimeUnit.SECONDS)));
    }
    return received;
  }

  /** Opens a page in a browser, until the returned process is destroyed. */
  private Process open(Path browser, String url) throws IOException {
    return new ProcessBuilder(
            browser.toString(),
            "--headless",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-dev-shm-usage",
            "--remote-debugging-port=0", // otherwise it ends when the page is loaded
            "--user-data-dir=" + Files.createTempDirectory(folder, "browser"),
            url)
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("browser.log").toFile())
        .start();
  }

  private static void close(Process browser) {
    browser.descendants().forEach(ProcessHandle::destroyForcibly);
    Command.kill(browser);
  }

  @Test
  void aPageOfAPermittedOriginWritesAndWatches() throws Exception {
    Optional<Path> browser = BROWSERS.stream().filter(Files::isExecutable).findFirst();
    assumeTrue(browser.isPresent(), "no browser (Debian: apt install chromium-headless-shell)");
    InetAddress loopback = InetAddress.getLoopbackAddress();
    int port = FreePorts.next();
    HttpPort pages =
        HttpPort.open(
            PortAddresses.plain("page", new InetSocketAddress(loopback, port)),
            new HttpConnections(this::servePage));
    try (RestServer server =
            new RestServer(
                Files.createDirectory(folder.resolve("data")),
                Map.of("cors", List.of("http://127.0.0.1:" + port)));
        Link link = Link.open(new InetSocketAddress(loopback, 0), server.address())) {
      String page = port + "/#http://127.0.0.1:" + link.address().getPort();
      Process permitted = open(browser.get(), "http://127.0.0.1:" + page);
      try {
        assertEquals(Set.of("201,204,412", "page/a=1", "page/a=2"), reports(3));
        link.setFault(new LinkFault.Cut());
        server.sendText("PUT", "/kv/page/b", "meanwhile");
        link.setFault(new LinkFault.None());
        assertEquals(Set.of("page/b=meanwhile"), reports(1));
      } finally {
        close(permitted);
      }
      Process other = open(browser.get(), "http://localhost:" + page);
      try {
        assertEquals(Set.of("not permitted"), reports(1));
      } finally {
        close(other);
      }
      assertEquals("200 2", server.send("GET", "/kv/page/a").text());
    } finally {
      pages.close(Duration.ZERO);
    }
  }
}
