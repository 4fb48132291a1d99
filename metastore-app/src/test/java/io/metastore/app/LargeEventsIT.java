package io.metastore.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several watchers get a revision that just fits into one response of their member. */
@Tag("loads")
final class LargeEventsIT {
  private static final int WATCHERS = 6;
  private static final int VALUES = 18;
  private static final String VALUE = "AAAA".repeat((1 << 20) / 3);
  private static final String ALL_KEYS = "'key':'AA==','range_end':'AA=='";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Test
  void watchersOfTheGatewayGetItWhole(@TempDir Path folder) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerProcess server = ServerProcess.start(folder, "--memory-limit=384MiB")) {
      for (int i = 0; i < VALUES; i++) {
        post(server, "kv/put", "{'key':'" + (1000 + i) + "','value':'" + VALUE + "'}").close();
      }
      List<Future<Long>> lines = new ArrayList<>();
      for (int i = 0; i < WATCHERS; i++) {
        InputStream watch =
            post(server, "watch", "{'create_request':{" + ALL_KEYS + ",'prev_kv':true}}");
        assertTrue(lineBytes(watch) > 0);
        lines.add(threads.submit(() -> lineBytes(watch)));
      }
      post(server, "kv/deleterange", "{" + ALL_KEYS + "}").close();

      for (Future<Long> line : lines) {
        assertEquals(VALUES, line.get() / VALUE.length());
      }
    } finally {
      http.shutdownNow();
    }
  }

  @Test
  void aLargerRevisionEndsTheWatchOfAClientThatMayNotJoinFragments(@TempDir Path folder)
      throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, "--memory-limit=384MiB")) {
      for (int i = 0; i < 2 * VALUES; i++) {
        post(server, "kv/put", "{'key':'" + (1000 + i) + "','value':'" + VALUE + "'}").close();
      }
      InputStream watch =
          post(server, "watch", "{'create_request':{" + ALL_KEYS + ",'prev_kv':true}}");
      assertTrue(lineBytes(watch) > 0);
      post(server, "kv/deleterange", "{" + ALL_KEYS + "}").close();

      String next = new BufferedReader(new InputStreamReader(watch, UTF_8)).readLine();
      assertTrue(next.contains("compact_revision"), () -> next.length() + " characters");
    } finally {
      http.shutdownNow();
    }
  }

  private InputStream post(ServerProcess server, String path, String body) throws Exception {
    HttpResponse<InputStream> response =
        http.send(
            HttpRequest.newBuilder(URI.create("http://" + server.endpoint() + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build(),
            HttpResponse.BodyHandlers.ofInputStream());
    assertEquals(200, response.statusCode());
    return response.body();
  }

  /** Reads a line after which the server sends nothing, and returns its length. */
  private static long lineBytes(InputStream in) throws IOException {
    byte[] buffer = new byte[64 << 10];
    long bytes = 0;
    for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
      bytes += read;
      if (buffer[read - 1] == '\n') {
        break;
      }
    }
    return bytes;
  }
}
