package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.TestServer;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.server.Server;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.core.tls.TlsOptions;
import io.metastore.raft.options.StartException;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of a server with an address of each kind: TLS, plain text, and Unix sockets. */
final class SecurePortTest {
  private static final String REQUEST =
      "GET /version HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n";

  private static final String HTTP_2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  @TempDir private Path folder;
  private ServerConfig config;
  private Server server;
  private TlsCredentials client;

  private static ServerConfig config(Path folder) throws Exception {
    Path socket = folder.resolve("s");
    return ServerConfig.of(
        Map.of(
            "data-dir", List.of(folder.resolve("data").toString()),
            "listen-client-urls",
                List.of(
                    "https://127.0.0.1:"
                        + FreePorts.next()
                        + ",http://127.0.0.1:"
                        + FreePorts.next()
                        + ",unix://"
                        + socket
                        + ",unixs://"
                        + socket
                        + "s"),
            "listen-peer-urls", List.of("http://127.0.0.1:" + FreePorts.next()),
            "listen-metrics-urls", List.of("https://127.0.0.1:" + FreePorts.next()),
            "auto-tls", List.of("true")),
        Map.of());
  }

  @BeforeEach
  void start() throws Exception {
    config = config(folder);
    server = TestServer.start(config);
    KeyFiles own = config.service().tls().clients().tls().orElseThrow().identity().orElseThrow();
    client =
        TlsCredentials.open(
            "test",
            TlsOptions.ofClient(
                new ClientTls.Files(Optional.of(own.certificate()), Optional.empty())));
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private Socket plain(int url) throws IOException {
    int port = config.member().clientUrls().get(url).getPort();
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    return socket;
  }

  private SSLSocket secure(Socket plain, String... protocols) throws IOException {
    SSLSocket socket =
        (SSLSocket) client.context().getSocketFactory().createSocket(plain, "127.0.0.1", 1, true);
    SSLParameters parameters = client.clientParameters();
    parameters.setApplicationProtocols(protocols);
    socket.setSSLParameters(parameters);
    return socket;
  }

  private static String answer(Socket socket, String request) throws IOException {
    try (socket) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  @Test
  void httpIsServedWithAndWithoutTls() throws Exception {
    assertTrue(answer(secure(plain(0)), REQUEST).startsWith("HTTP/1.1 200 OK"));
    assertTrue(answer(plain(1), REQUEST).startsWith("HTTP/1.1 200 OK"));
  }

  @Test
  void metricsAreServedWithTls() throws Exception {
    int port = config.member().metricsUrls().getFirst().getPort();
    String metrics =
        answer(
            secure(new Socket(InetAddress.getLoopbackAddress(), port)),
            REQUEST.replace("version", "metrics"));
    assertTrue(metrics.contains("metastore_tls_certificate_expiry_seconds{file="), metrics);
    try (Http2Client http2 =
        new Http2Client(secure(new Socket(InetAddress.getLoopbackAddress(), port), "h2"))) {
      assertTrue(http2.get("/metrics").text().contains("metastore_tls_certificate_expiry"));
    }
  }

  @Test
  void clientsThatKnowBothProtocolsGetHttp2() throws Exception {
    try (SSLSocket both = secure(plain(0), "h2", "http/1.1");
        SSLSocket grpc = secure(plain(0), "h2")) {
      both.startHandshake();
      assertEquals("h2", both.getApplicationProtocol());
      assertEquals(200, new Http2Client(both).get("/version").status());
      grpc.startHandshake();
      assertEquals("h2", grpc.getApplicationProtocol());
      grpc.getOutputStream().write(HTTP_2.getBytes(StandardCharsets.ISO_8859_1));
      byte[] settings = grpc.getInputStream().readNBytes(4);
      assertEquals(4, settings[3], "a frame with settings");
    }
  }

  @Test
  void clientWithoutTlsIsToldThatItIsNeeded() throws Exception {
    assertTrue(answer(plain(0), REQUEST).contains("This port needs TLS; use https://"));
    String http2 = answer(plain(0), HTTP_2);
    assertEquals("\0\0\0\4", http2.substring(0, 4));
    assertTrue(http2.endsWith("This port needs TLS; use https://"), http2);
  }

  @Test
  void clientWithTlsIsToldThatThereIsNone() throws Exception {
    assertTrue(answer(plain(1), "\26\3\1\0").contains("This port has no TLS; use http://"));
  }

  @Test
  void unixSocketsAreServedAndTheirFilesReplaced() throws Exception {
    Path file = folder.resolve("s");
    assertTrue(overFile(file).startsWith("HTTP/1.1 200 OK"));
    assertTrue(Files.exists(folder.resolve("ss")));
    StartException refused =
        assertThrows(StartException.class, () -> TestServer.start(config(folder)));
    assertTrue(String.valueOf(refused.getMessage()).contains("the socket is in use"));
    server.close();
    server = TestServer.start(config(folder));
    assertTrue(overFile(file).startsWith("HTTP/1.1 200 OK"));
  }

  private static String overFile(Path file) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(file));
        InputStream in = Channels.newInputStream(channel)) {
      channel.write(ByteBuffer.wrap(REQUEST.getBytes(StandardCharsets.US_ASCII)));
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
