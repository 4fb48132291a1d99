package io.metastore.app.rest;

import io.metastore.app.differential.OurNode;
import io.metastore.app.port.Http2Client;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Server over a member with the memory engine, and a client for HTTP. */
final class RestServer implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;

  private final int port = FreePorts.next();
  private final OurNode server;
  private final boolean http2;

  /** Response. The names of its headers are in lower case. */
  @SuppressWarnings("ArrayRecordComponent") // answers are compared by text()
  record Answer(int status, Map<String, String> headers, byte[] body) {
    /** Returns the status and the body, one character for each byte. */
    String text() {
      return status + " " + new String(body, StandardCharsets.ISO_8859_1);
    }

    String header(String name) {
      return headers.getOrDefault(name, "");
    }
  }

  /** Starts a server with its data in a folder. */
  RestServer(Path folder) throws Exception {
    this(folder, Map.of());
  }

  /** Starts a server with its data in a folder, and with more settings. */
  RestServer(Path folder, Map<String, List<String>> more) throws Exception {
    this(folder, more, false);
  }

  /** Starts a server whose client uses either version of HTTP, except for raw bytes. */
  RestServer(Path folder, Map<String, List<String>> more, boolean http2) throws Exception {
    this.http2 = http2;
    Map<String, String> settings = new HashMap<>();
    more.forEach((name, values) -> settings.put(name, String.join(",", values)));
    settings.put("listen-client-urls", "http://127.0.0.1:" + port);
    settings.put("data-dir", folder.toString());
    // A new member has the newest cluster version only when it is ready.
    server =
        settings.containsKey("initial-cluster")
            ? OurNode.start(folder, "memory", settings)
            : OurNode.startReady(folder, "memory", settings);
  }

  /**
   * Starts a member that founds or joins a cluster, with one more setting. Waits until it serves,
   * so that the next member finds a running cluster.
   */
  static RestServer member(Path folder, String url, String cluster, String setting, String value)
      throws Exception {
    Map<String, List<String>> settings =
        Map.of(
            "name",
            List.of(String.valueOf(folder.getFileName())),
            "initial-cluster-state",
            List.of("auto"),
            "listen-peer-urls",
            List.of(url),
            "initial-advertise-peer-urls",
            List.of(url),
            "initial-cluster",
            List.of(cluster),
            setting,
            List.of(value));
    RestServer server = new RestServer(folder, settings);
    server.awaitText("/health", "\"true\"");
    return server;
  }

  /** Returns the address of the client port. */
  InetSocketAddress address() {
    return server.address();
  }

  /** Returns the URL of the server. */
  String url() {
    return "http://127.0.0.1:" + port;
  }

  /** Sends a request without a body. Headers are names and values in turn. */
  Answer send(String method, String target, String... headers) throws IOException {
    return send(method, target, new byte[0], headers);
  }

  /** Sends a request with text. */
  Answer sendText(String method, String target, String body, String... headers) throws IOException {
    return send(method, target, body.getBytes(StandardCharsets.UTF_8), headers);
  }

  /** Sends a request. */
  Answer send(String method, String target, byte[] body, String... headers) throws IOException {
    if (http2) {
      // HttpURLConnection has the same defaults.
      String path = target.startsWith("?") ? "/" + target : target;
      String[] all =
          Stream.concat(
                  Stream.of("content-type", "application/x-www-form-urlencoded"),
                  Stream.of(headers))
              .toArray(String[]::new);
      try (Http2Client.Call call = Http2Client.connect(port).send(method, path, body, all)) {
        return new Answer(call.status(), call.headers(), call.readAllBytes());
      }
    }
    HttpURLConnection connection = connect(method, target, headers);
    if (body.length > 0 || method.equals("PUT")) {
      connection.setDoOutput(true);
      connection.setFixedLengthStreamingMode(body.length);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body);
      }
    }
    int status = connection.getResponseCode();
    Map<String, String> received = new TreeMap<>();
    connection
        .getHeaderFields()
        .forEach(
            (name, values) -> {
              if (name != null) {
                received.put(name.toLowerCase(Locale.ROOT), String.join(", ", values));
              }
            });
    try (InputStream in =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      return new Answer(status, received, in == null ? new byte[0] : in.readAllBytes());
    }
  }

  /** Waits until the response to a GET contains a text. */
  void awaitText(String target, String text) {
    Await.until(target + " has " + text, () -> sendUnchecked("GET", target).text().contains(text));
  }

  private HttpURLConnection connect(String method, String target, String... headers)
      throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url() + target).toURL().openConnection();
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestMethod(method);
    connection.setRequestProperty("accept", "*/*");
    for (int i = 0; i < headers.length; i += 2) {
      connection.setRequestProperty(headers[i], headers[i + 1]);
    }
    return connection;
  }

  /** Opens a response that does not end. */
  BufferedReader lines(String target, String... headers) throws IOException {
    InputStream body =
        http2
            ? Http2Client.connect(port).get(target, headers)
            : connect("GET", target, headers).getInputStream();
    return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
  }

  /** Sends a request without a body. */
  Answer sendUnchecked(String method, String target) {
    try {
      return send(method, target);
    } catch (IOException e) {
      throw new UncheckedIOException(method + " " + target, e);
    }
  }

  /** Sends bytes on a new connection. */
  Socket open(String bytes) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    return socket;
  }

  /** Sends bytes, and returns all that arrives until the server closes the connection. */
  String raw(String bytes) throws IOException {
    try (Socket socket = open(bytes)) {
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
