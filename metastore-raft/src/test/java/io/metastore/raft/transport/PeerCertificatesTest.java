package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.ProtocolOptions;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.core.tls.TrustOptions.Verified;
import io.metastore.support.RevocationList;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which certificates a member accepts: every kind of certificate, in both directions, and for
 * each of the ways in which a member can use TLS.
 */
@Timeout(60)
@Tag("long")
final class PeerCertificatesTest {
  private static final String HERE = "127.0.0.1";
  private static final String ELSEWHERE = "192.0.2.1";
  private static final Duration DAY = Duration.ofDays(1);

  /** Certificate of the other side. */
  private enum Shown {
    ECDSA,
    RSA,
    ED25519,
    EXPIRED("has expired"),
    EARLY("is not valid yet"),
    UNKNOWN_AUTHORITY("was not issued by a trusted authority"),
    REVOKED("is revoked"),
    OTHER_HOST("does not name the host that presented it", "No subject alternative names matching"),
    OTHER_NAME("has none of the allowed common names"),
    FOR_SERVERS("does not permit use for TLS client", ""),
    FOR_CLIENTS("is for clients only", "does not permit use for TLS server");

    private final String refusedClient;
    private final String refusedServer;

    Shown() {
      this("");
    }

    Shown(String refusal) {
      this(refusal, refusal);
    }

    /**
     * Creates a kind of certificate.
     *
     * @param refusedClient why a member refuses another one that connects with it; empty if it does
     *     not
     * @param refusedServer why a member does not connect to another one that has it
     */
    Shown(String refusedClient, String refusedServer) {
      this.refusedClient = refusedClient;
      this.refusedServer = refusedServer;
    }

    private Set<Usage> usages() {
      return switch (this) {
        case FOR_SERVERS -> Set.of(Usage.SERVER);
        case FOR_CLIENTS -> Set.of(Usage.CLIENT);
        default -> Set.of(Usage.SERVER, Usage.CLIENT);
      };
    }
  }

  @TempDir private static Path folder;
  private static final Map<Shown, CertifiedKey> CERTIFICATES = new EnumMap<>(Shown.class);
  private static final Map<Verified, PeerTls> MEMBERS = new EnumMap<>(Verified.class);

  @BeforeAll
  static void makeCertificates() throws Exception {
    CertifiedKey authority = authority("own");
    KeyFiles authorityFiles = write("authority", authority);
    Instant now = Instant.now();
    for (Shown shown : Shown.values()) {
      CertificateRequest right =
          new CertificateRequest(
              shown == Shown.OTHER_NAME ? "guest" : "member",
              List.of(shown == Shown.OTHER_HOST ? ELSEWHERE : HERE),
              shown.usages(),
              shown == Shown.EARLY ? now.plus(DAY) : now.minus(DAY).minus(DAY),
              shown == Shown.EXPIRED ? now.minus(DAY) : now.plus(DAY).plus(DAY));
      CertifiedKey issuer = shown == Shown.UNKNOWN_AUTHORITY ? authority("other") : authority;
      CERTIFICATES.put(shown, issuer.issue(key(shown), right));
    }
    KeyFiles own = write("member", certificate(Shown.ECDSA));
    Path revocations =
        Files.write(
            folder.resolve("revoked.crl"),
            RevocationList.of(
                authority.certificate(),
                authority.key(),
                certificate(Shown.REVOKED).certificate()));
    for (Verified verified : Verified.values()) {
      TrustOptions trust =
          new TrustOptions(
              verified,
              Optional.of(authorityFiles.certificate()),
              Optional.of(revocations),
              List.of("member"),
              List.of(),
              true,
              true);
      MEMBERS.put(
          verified,
          PeerTls.open(
              new TlsOptions(Optional.of(own), Optional.empty(), trust, ProtocolOptions.DEFAULT)));
    }
  }

  @AfterAll
  static void close() {
    MEMBERS.values().forEach(PeerTls::close);
  }

  private static CertifiedKey authority(String name) {
    return CertifiedKey.selfSigned(
        CertifiedKey.newKey(),
        CertificateRequest.of(name, List.of(), Set.of(Usage.AUTHORITY), DAY));
  }

  private static KeyFiles write(String name, CertifiedKey key) throws IOException {
    KeyFiles files = new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
    key.write(files);
    return files;
  }

  private static KeyPair key(Shown shown) throws GeneralSecurityException {
    return switch (shown) {
      case RSA -> KeyPairGenerator.getInstance("RSA").generateKeyPair();
      case ED25519 -> KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
      default -> CertifiedKey.newKey();
    };
  }

  private static CertifiedKey certificate(Shown shown) {
    return Optional.ofNullable(CERTIFICATES.get(shown)).orElseThrow();
  }

  @TestFactory
  Stream<DynamicTest> onlyTheRightCertificateIsAccepted() {
    return MEMBERS.entrySet().stream()
        .flatMap(
            member ->
                Stream.of(Shown.values())
                    .flatMap(
                        shown ->
                            Stream.of(true, false)
                                .map(
                                    connects ->
                                        test(
                                            member.getKey(), member.getValue(), shown, connects))));
  }

  /** Returns the test of a connection that the other side opens or accepts. */
  private static DynamicTest test(
      Verified verified, PeerTls member, Shown shown, boolean connects) {
    boolean judged = connects ? verified == Verified.BOTH : verified != Verified.NONE;
    String refusal = connects ? shown.refusedClient : shown.refusedServer;
    return DynamicTest.dynamicTest(
        "%s %s a member that verifies %s"
            .formatted(shown, connects ? "connects to" : "is connected by", verified),
        () -> {
          Meeting meeting = meet(member, certificate(shown), connects);
          // The refusal is lost if the other side still writes. Members connect again.
          while (meeting.other().contains("SocketException")) {
            meeting = meet(member, certificate(shown), connects);
          }
          if (!judged || refusal.isEmpty()) {
            assertEquals(new Meeting("", ""), meeting);
          } else {
            assertTrue(
                meeting.member().matches("certificate \\w+ of CN=\\w+ .*" + refusal + ".*"),
                meeting.toString());
            assertTrue(
                meeting.other().startsWith("the other side does not accept this member: "),
                meeting.toString());
          }
        });
  }

  /**
   * End of a connection for each side.
   *
   * @param member what the log of the member says; empty if both sides have got a byte
   * @param other what the log of the other side would say if it were a member
   */
  private record Meeting(String member, String other) {}

  private static Meeting meet(PeerTls member, CertifiedKey shown, boolean connects)
      throws Exception {
    SSLContext context = OtherSide.with(shown);
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket connecting = new Socket(InetAddress.getLoopbackAddress(), port.getLocalPort());
        Socket accepted = port.accept()) {
      CompletableFuture<String> other = new CompletableFuture<>();
      Thread.ofVirtual()
          .start(
              () ->
                  other.complete(
                      outcome(
                          () -> secure(context, connects ? connecting : accepted, connects),
                          connects)));
      String own =
          outcome(
              () -> member.secure(connects ? accepted : connecting, connects ? null : HERE),
              !connects);
      return new Meeting(own, other.join());
    }
  }

  private static Socket secure(SSLContext context, Socket plain, boolean connects)
      throws IOException {
    SSLSocket secured =
        (SSLSocket) context.getSocketFactory().createSocket(plain, HERE, plain.getPort(), true);
    secured.setUseClientMode(connects);
    secured.startHandshake();
    return secured;
  }

  /** Handshake of one side. */
  @FunctionalInterface
  private interface Side {
    Socket secure() throws IOException;
  }

  /**
   * Lets a side connect and exchange a byte, the one that has connected last, as in {@link
   * FrameSocket}. Returns why it cannot.
   */
  private static String outcome(Side side, boolean connects) {
    try {
      Socket secured = side.secure();
      if (!connects) {
        secured.getOutputStream().write(1);
      }
      int read = secured.getInputStream().read();
      if (connects) {
        secured.getOutputStream().write(1);
      }
      return read == 1 ? "" : "disconnected";
    } catch (IOException e) {
      return RefusalLog.reason(e).orElse(e.toString());
    }
  }
}
