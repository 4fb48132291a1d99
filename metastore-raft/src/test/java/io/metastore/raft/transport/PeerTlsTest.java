package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.ProtocolOptions;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.core.tls.TrustOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a member serves nobody without the right certificate. */
@Timeout(60)
final class PeerTlsTest {
  private static final Greeting CLIENT = new Greeting(7, 2);
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir private static Path folder;
  private static TrialCertificates own;
  private static TrialCertificates foreign;
  private static PeerListener listener;
  private static PeerTls serving;
  private static final List<RequestKind> SERVED = new CopyOnWriteArrayList<>();

  /** Returns the options of a member that demands a certificate of the same authority. */
  static TlsOptions mutual(TrialCertificates certificates) {
    return options(Optional.of(certificates.member()), certificates.authority());
  }

  private static TlsOptions options(Optional<KeyFiles> identity, Path authority) {
    TrustOptions trust =
        new TrustOptions(
            TrustOptions.Verified.BOTH,
            Optional.of(authority),
            Optional.empty(),
            List.of(),
            List.of(),
            true,
            true);
    return new TlsOptions(identity, Optional.empty(), trust, ProtocolOptions.DEFAULT);
  }

  @BeforeAll
  static void listen() throws Exception {
    own = TrialCertificates.create(folder.resolve("own"), "client");
    foreign = TrialCertificates.create(folder.resolve("foreign"), "client");
    serving = PeerTls.open(mutual(own));
    listener =
        PeerListener.open(
            "test",
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            LocalPeer.secured(new Greeting(7, 1), serving),
            (from, kind, body) -> {
              SERVED.add(kind);
              return CompletableFuture.completedFuture(body);
            });
  }

  @AfterAll
  static void close() throws IOException {
    listener.close();
    serving.close();
  }

  private static byte[] send(RequestKind kind, LocalPeer client) throws IOException {
    PeerAddress address = PeerAddress.anyMemberAt("127.0.0.1:" + listener.address().getPort());
    try (PeerChannel channel = client.transport().channel(address, client)) {
      var _ = Dialer.open(channel, address, client, LONG, LONG);
      channel.setReadTimeout(LONG);
      if (!kind.isAnswered()) {
        channel.write(Frame.request(kind, 1, new byte[0]));
      }
      RequestKind asked = kind.isAnswered() ? kind : RequestKind.QUESTION;
      channel.write(Frame.request(asked, 2, new byte[] {1}));
      return channel.read().answer();
    }
  }

  private static void refused(RequestKind kind, TlsOptions options) throws Exception {
    try (PeerTls tls = PeerTls.open(options)) {
      LocalPeer client = LocalPeer.secured(CLIENT, tls);
      assertThrows(IOException.class, () -> send(kind, client));
    }
  }

  @ParameterizedTest
  @EnumSource
  void noRequestOfAStrangerIsHandled(RequestKind kind) throws Exception {
    assertThrows(IOException.class, () -> send(kind, LocalPeer.unsecured(CLIENT)), "in the clear");
    refused(kind, options(Optional.empty(), own.authority()));
    refused(kind, options(Optional.of(foreign.member()), own.authority()));
    refused(kind, options(Optional.of(own.client()), own.authority()));
    refused(kind, mutual(foreign));
    assertEquals(List.of(), SERVED);
  }

  @ParameterizedTest
  @EnumSource(names = "KEY", mode = EnumSource.Mode.EXCLUDE) // the transport answers that kind
  void everyRequestOfAMemberIsHandled(RequestKind kind) throws Exception {
    try (PeerTls tls = PeerTls.open(mutual(own))) {
      assertArrayEquals(new byte[] {1}, send(kind, LocalPeer.secured(CLIENT, tls)));
      assertEquals(kind, SERVED.getFirst());
    } finally {
      SERVED.clear();
    }
  }

  @Test
  void aNewNodeWithAPortInTheClearDoesNotGetIn() throws Exception {
    try (PeerTls tls = PeerTls.open(mutual(own))) {
      LocalPeer node = LocalPeer.secured(Greeting.STRANGER, tls);
      node.routes().advertise(List.of(URI.create("http://127.0.0.1:1")));
      for (int attempt = 0; attempt < 3; attempt++) {
        assertThrows(IOException.class, () -> send(RequestKind.QUESTION, node));
      }
    } finally {
      SERVED.clear();
    }
  }
}
