package io.metastore.app.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.app.TestServer;
import io.metastore.app.port.Http2Client;
import io.metastore.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the gateway on the port of a server whose store is a fake. */
@ParameterizedClass(name = "HTTP/2: {0}")
@ValueSource(booleans = {false, true})
final class JsonGatewayTest {
  @Parameter private boolean http2;
  private TestServer server;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static String request(String path, String body) {
    return "POST "
        + path
        + " HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  private String post(String path, String body) throws Exception {
    if (http2) {
      try (Http2Client client = Http2Client.connect(server.clientPort())) {
        return client.send("POST", path, body.getBytes(StandardCharsets.UTF_8)).text();
      }
    }
    String response = server.raw(request(path, body));
    return response.substring(9, 13) + response.substring(response.indexOf("\r\n\r\n") + 4);
  }

  @Test
  void aCallIsAnsweredUnderBothPrefixes() throws Exception {
    String put = "{\"key\":\"Zm9v\"}";
    for (String prefix : List.of("/v3", "/v3beta")) {
      String response = post(prefix + "/kv/put", put);
      assertTrue(response.startsWith("200 {\"header\":{"), response);
    }
  }

  @Test
  void anErrorHasTheMembersOfOldAndNewGateways() throws Exception {
    server.node().store().failWith(ErrorCode.LEASE_NOT_FOUND);
    assertEquals(
        "404 {\"error\":\"etcdserver: requested lease not found\","
            + "\"message\":\"etcdserver: requested lease not found\",\"code\":5,\"details\":[]}",
        post("/v3/kv/range", "{\"key\":\"Zm9v\"}"));
  }

  @ParameterizedTest
  @CsvSource({
    "POST,/v3/nope,404,Not Found",
    "POST,/v3/kv/range/,404,Not Found",
    "GET,/v3/kv/range,501,Method Not Allowed"
  })
  void pathsAndMethodsAreChecked(String method, String path, int status, String text)
      throws Exception {
    TestServer.Answer answer = server.http(http2, method, path);
    assertEquals(status, answer.status());
    assertTrue(answer.body().contains("\"message\":\"" + text + "\""), answer.body());
  }

  @Test
  void malformedRequestsAreRefused() throws Exception {
    assertTrue(post("/v3/kv/range", "{").startsWith("400 {\"error\":\"invalid JSON at byte 1: "));
    String watch = post("/v3/watch", "nonsense");
    assertTrue(watch.startsWith("400 {\"error\":{\"grpc_code\":3,\"http_code\":400,"), watch);
  }

  @Test
  void requestsThatAreTooLongAreRefused() throws Exception {
    String long1 = "{\"key\":\"" + "A".repeat(800_000) + "\"}";
    assertTrue(post("/v3/kv/range", long1).startsWith("429 {\"error\":\"grpc: received message"));
    String long2 = "{\"key\":\"" + "A".repeat(14_000_000) + "\"}";
    String head = request("/v3/kv/range", long2).substring(0, 200);
    assertTrue(server.raw(head).startsWith("HTTP/1.1 413 "));
  }

  /** Starts a watch. Closing the result closes the connection. */
  private InputStream watch(String body) throws IOException {
    if (http2) {
      Http2Client.Call call =
          Http2Client.connect(server.clientPort())
              .send("POST", "/v3/watch", body.getBytes(StandardCharsets.UTF_8));
      assertEquals(200, call.status());
      return call;
    }
    Socket socket = server.socket();
    socket.getOutputStream().write(request("/v3/watch", body).getBytes(StandardCharsets.UTF_8));
    InputStream in = socket.getInputStream();
    assertEquals("HTTP/1.1 200 OK", new String(in.readNBytes(15), StandardCharsets.UTF_8));
    return in;
  }

  @Test
  void aStreamLastsUntilTheClientLeaves() throws Exception {
    String body = "{\"create_request\":{\"key\":\"Zm9v\"}}{\"create_request\":{\"key\":\"Zm9v\"}}";
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(watch(body), StandardCharsets.UTF_8))) {
      String line = lines.readLine();
      while (!line.contains("created")) {
        line = lines.readLine();
      }
      assertTrue(line.startsWith("{\"result\":{"), line);
    }
    Await.until("the watch has ended", () -> server.node().store().streams().element().isClosed());
  }

  /** Client of a WebSocket, with short messages. */
  private static final class WebSocket implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;

    WebSocket(TestServer server, String path) throws IOException {
      socket = server.socket();
      in = socket.getInputStream();
      send(
          "GET "
              + path
              + " HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
              + "sec-websocket-version: 13\r\nsec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
              + "sec-websocket-protocol: Bearer, token\r\n\r\n");
      StringBuilder head = new StringBuilder();
      while (!head.toString().endsWith("\r\n\r\n")) {
        head.append((char) in.read());
      }
      assertTrue(head.toString().startsWith("HTTP/1.1 101 "), head.toString());
      assertTrue(head.toString().contains("sec-websocket-protocol: Bearer\r\n"), head.toString());
    }

    private void send(String bytes) throws IOException {
      socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Sends a text message, with a mask of zeros. */
    void message(String text) throws IOException {
      send("\u0081" + (char) (0x80 | text.length()) + "\0\0\0\0" + text);
    }

    /** Returns the next message, or "closed" and the reason. */
    String next() throws IOException {
      int type = in.read();
      int length = in.read();
      if (length == 126) {
        length = (in.read() << 8) | in.read();
      }
      byte[] content = in.readNBytes(length);
      return type == 0x88
          ? "closed " + ((content[0] << 8) | (content[1] & 0xff))
          : new String(content, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void aWebSocketCarriesACall() throws Exception {
    try (WebSocket socket = new WebSocket(server, "/v3/lease/keepalive")) {
      for (int i = 0; i < 2; i++) {
        socket.message("{\"ID\":5}");
        assertTrue(socket.next().startsWith("{\"result\":{"));
      }
      socket.message("nonsense");
      assertTrue(socket.next().startsWith("{\"error\":{"));
      assertEquals("closed 1000", socket.next());
    }
    try (WebSocket socket = new WebSocket(server, "/v3/kv/put")) {
      socket.message("{\"key\":\"Zm9v\"}");
      assertTrue(socket.next().startsWith("{\"header\":{"));
      assertEquals("closed 1000", socket.next());
    }
  }
}
