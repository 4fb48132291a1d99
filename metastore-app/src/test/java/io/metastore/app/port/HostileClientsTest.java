package io.metastore.app.port;

import static io.metastore.app.port.Http2Bytes.frame;
import static io.metastore.app.port.Http2Bytes.join;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.metastore.app.TestServer;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import io.metastore.app.logging.Logging;
import io.metastore.core.tls.AutoCertificate;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.core.tls.TrustOptions.Verified;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of clients that spend little and make the server spend much. It must end their connections,
 * and serve others.
 */
@Tag("long")
final class HostileClientsTest {
  private static final String PATH = "/etcdserverpb.KV/Range";

  /** Number of frames that are sent together. */
  private static final int BATCH = 1000;

  /**
   * A client that does not read lets the answers fill the buffers of the operating system first.
   */
  private static final int BATCHES_MAX = 3000;

  private static final int RECEIVE_BYTES = 4096;

  @TempDir private static Path folder;
  private static ClientPort port;

  @BeforeAll
  static void open() throws Exception {
    Logging.start(
        LogLevel.ERROR,
        LogFormat.CONSOLE,
        List.of("stderr"),
        null); // gRPC's default log has a trace for each frame
    port = BarePort.open(ConnectionLimits.defaults(), 100, Optional.empty());
  }

  @AfterAll
  static void close() {
    port.close();
  }

  private static Socket connect(ClientPort to) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(RECEIVE_BYTES);
    socket.setSoTimeout(60_000);
    socket.connect(to.addresses().getFirst());
    return socket;
  }

  /** Sends frames and reads nothing, until the server ends the connection. */
  private static void flood(byte[] first, IntFunction<byte[]> frames) throws IOException {
    try (Socket socket = connect(port)) {
      socket.getOutputStream().write(join(Http2Bytes.preface(), first));
      for (int batch = 0; batch < BATCHES_MAX; batch++) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < BATCH; i++) {
          bytes.writeBytes(frames.apply(batch * BATCH + i));
        }
        try {
          socket.getOutputStream().write(bytes.toByteArray());
        } catch (IOException disconnected) {
          assertServed();
          return;
        }
      }
    }
    fail("the server has taken " + BATCHES_MAX * BATCH + " frames");
  }

  private static void assertServed() throws IOException {
    int number = port.addresses().getFirst().getPort();
    assertEquals(200, TestServer.http(number, "GET", "/").status());
  }

  private static byte[] call(int number) {
    return frame(
        Http2Bytes.HEADERS, Http2Bytes.END_HEADERS, 2 * number + 1, Http2Bytes.headers(PATH));
  }

  /** Returns a request with an empty body. Its stream ends before its response is sent. */
  private static byte[] post(int number) {
    byte[] headers =
        join(
            Http2Bytes.header(":method", "POST"),
            Http2Bytes.header(":scheme", "http"),
            Http2Bytes.header(":path", "/"));
    return join(
        frame(Http2Bytes.HEADERS, Http2Bytes.END_HEADERS, 2 * number + 1, headers),
        frame(Http2Bytes.DATA, Http2Bytes.END_STREAM, 2 * number + 1));
  }

  private static DynamicTest floodOf(String what, byte[] first, IntFunction<byte[]> frames) {
    return DynamicTest.dynamicTest(what, () -> flood(first, frames));
  }

  @TestFactory
  Stream<DynamicTest> floodsOfFramesEndTheConnection() {
    byte[] nothing = {};
    byte[] unfinished = frame(Http2Bytes.HEADERS, 0, 1, Http2Bytes.headers(PATH));
    byte[] header = Http2Bytes.header("a", "b");
    return Stream.of(
        floodOf(
            "calls that are reset at once",
            nothing,
            i -> join(call(i), frame(Http2Bytes.RESET, 0, 2 * i + 1, Http2Bytes.number(8)))),
        floodOf(
            "calls that the server must reset",
            nothing,
            i ->
                join(call(i), frame(Http2Bytes.WINDOW_UPDATE, 0, 2 * i + 1, Http2Bytes.number(0)))),
        floodOf("requests of HTTP whose responses are not read", nothing, HostileClientsTest::post),
        floodOf("settings", nothing, i -> frame(Http2Bytes.SETTINGS, 0, 0)),
        floodOf("pings", nothing, i -> frame(Http2Bytes.PING, 0, 0, new byte[8])),
        floodOf(
            "headers without an end",
            unfinished,
            i -> frame(Http2Bytes.CONTINUATION, 0, 1, header)),
        floodOf("empty parts of headers", unfinished, i -> frame(Http2Bytes.CONTINUATION, 0, 1)));
  }

  /** Returns limits with a short time for the begin of a connection. */
  private static ConnectionLimits impatient() {
    ConnectionLimits usual = ConnectionLimits.defaults();
    return new ConnectionLimits(
        usual.pings(),
        Duration.ofMillis(100),
        usual.callsMax(),
        usual.connectionsMax(),
        usual.addressConnectionsMax(),
        usual.spreading());
  }

  @Test
  void clientsThatDoNotGoOnAreDisconnected() throws Exception {
    KeyFiles own = AutoCertificate.in(folder, List.of("127.0.0.1"), Duration.ofDays(100));
    TrustOptions nobody = TrustOptions.of(Verified.NONE);
    PortSecurity tls =
        new PortSecurity(TlsCredentials.open("test", TlsOptions.of(own, nobody)), false);
    ClientPort secure = BarePort.open(impatient(), 100, Optional.of(tls));
    ClientPort plain = BarePort.open(impatient(), 100, Optional.empty());
    try {
      // Silence, a part of a record of TLS, a part of HTTP/2's preface.
      assertDisconnected(secure, "");
      assertDisconnected(secure, "\26\3\1\0\100\1");
      assertDisconnected(plain, "");
      assertDisconnected(plain, "PR");
    } finally {
      secure.close();
      plain.close();
      tls.close();
    }
  }

  private static void assertDisconnected(ClientPort from, String sent) throws IOException {
    try (Socket socket = connect(from)) {
      socket.getOutputStream().write(Http2Bytes.bytes(sent));
      // The end, or an error of HTTP/2 and then the end, but no timeout.
      assertTrue(socket.getInputStream().readAllBytes().length < 100);
    } catch (SocketException reset) {
      // This ends the connection as well.
    }
  }
}
