package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.tls.TrialCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that both members say why they cannot talk to each other. */
@Timeout(60)
final class RefusalLogTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String USES_TLS = "the other side uses TLS, and this member does not";
  private static final String USES_NO_TLS = "the other side uses no TLS, and this member does";
  private static final LocalPeer PLAIN = LocalPeer.unsecured(new Greeting(7, 1));

  @TempDir private Path folder;

  /** Returns why the accepting side ends the connection, then why the connecting side does. */
  private static String meet(LocalPeer accepting, LocalPeer connecting) throws Exception {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<String> accepted = new CompletableFuture<>();
      Thread.ofVirtual().start(() -> accepted.complete(outcome(() -> greet(port, accepting))));
      PeerAddress address = PeerAddress.anyMemberAt("127.0.0.1:" + port.getLocalPort());
      String connected =
          outcome(
              () ->
                  Dialer.open(new FrameChannel(connecting), address, connecting, LONG, LONG)
                      .peer());
      return accepted.join() + "; " + connected;
    }
  }

  private static Greeting greet(ServerSocket port, LocalPeer own) throws IOException {
    Socket socket = port.accept();
    IncomingConnection caller =
        new IncomingConnections(own, (from, kind, body) -> new CompletableFuture<>())
            .admit(port.getLocalSocketAddress(), socket.getRemoteSocketAddress(), () -> {})
            .orElseThrow();
    return FramePort.greet(socket, own, caller).peer();
  }

  /** Attempt of one side. */
  @FunctionalInterface
  private interface Attempt {
    Greeting open() throws IOException;
  }

  private static String outcome(Attempt attempt) {
    try {
      var _ = attempt.open();
      return "connected";
    } catch (IOException e) {
      return RefusalLog.reason(e).orElse(e.toString());
    }
  }

  @Test
  void bothSidesSayThatOnlyOneUsesTls() throws Exception {
    try (PeerTls tls = PeerTls.open(PeerTlsTest.mutual(TrialCertificates.create(folder, "a")))) {
      LocalPeer secured = LocalPeer.secured(new Greeting(7, 2), tls);
      assertEquals("connected; connected", meet(secured, secured));
      assertEquals(USES_NO_TLS + "; " + USES_TLS, meet(secured, PLAIN));
      assertEquals(USES_TLS + "; " + USES_NO_TLS, meet(PLAIN, secured));
    }
  }

  @Test
  void bothSidesSayThatTheirClustersDiffer() throws Exception {
    String reason = "the other side is a member of another cluster";
    assertEquals(reason + "; " + reason, meet(PLAIN, LocalPeer.unsecured(new Greeting(8, 1))));
  }

  @Test
  void clientOnThePeerPortIsNoMember() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket client = new Socket(InetAddress.getLoopbackAddress(), port.getLocalPort())) {
      client.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertEquals("the other side is no member", outcome(() -> greet(port, PLAIN)));
    }
  }
}
