package io.metastore.transport.grpc;

import static io.metastore.transport.grpc.Ends.CLIENT;
import static io.metastore.transport.grpc.Ends.LONG;
import static io.metastore.transport.grpc.Ends.SERVER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.TlsSource;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import io.metastore.support.RevocationList;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules for certificates, and the reasons for members whose TLS or transports differ. */
@Timeout(60)
@Tag("long")
final class GrpcTlsTest {
  private static final String HERE = "127.0.0.1";
  private static final String ELSEWHERE = "127.0.0.2";

  @TempDir private Path folder;
  private final Ends ends = new Ends();
  private final CertifiedKey authority = authority();
  private final AtomicInteger served = new AtomicInteger();
  private int issued;

  @BeforeEach
  void writeAuthority() throws IOException {
    authority.write(files("ca"));
  }

  @AfterEach
  void close() throws Exception {
    ends.close();
  }

  private static CertifiedKey authority() {
    return CertifiedKey.selfSigned(CertifiedKey.newKey(), request(List.of(), Usage.AUTHORITY));
  }

  private static CertificateRequest request(List<String> hosts, Usage... usages) {
    return CertificateRequest.of("test" + hosts.size(), hosts, Set.of(usages), Duration.ofDays(90));
  }

  private KeyFiles files(String name) {
    return new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  /** Returns the options of a member, with the default rules. */
  private TlsOptions issue(CertifiedKey issuer, String host, Usage... usages) throws IOException {
    KeyFiles own = files("member" + ++issued);
    issuer.issue(CertifiedKey.newKey(), request(List.of(host), usages)).write(own);
    TrustOptions trust = TrustOptions.of(TrustOptions.Verified.BOTH, files("ca").certificate());
    return TlsOptions.of(own, trust.withSourceChecked().withServersOnly());
  }

  private TlsOptions member(String host) throws IOException {
    return issue(authority, host, Usage.SERVER, Usage.CLIENT);
  }

  private PeerListener listen(LocalPeer own) throws IOException {
    return ends.listen(
        own,
        (from, kind, body) -> {
          served.incrementAndGet();
          return CompletableFuture.completedFuture(body);
        });
  }

  private static void assertServed(SerialConnection connection) throws IOException {
    assertArrayEquals(new byte[] {1}, connection.ask(RequestKind.QUESTION, new byte[] {1}));
  }

  private IOException refusal(LocalPeer own) {
    return assertThrows(IOException.class, () -> assertServed(ends.connect(own)));
  }

  /** Waits for a reason. One attempt may end before the other side's last bytes are read. */
  private void awaitReason(LocalPeer own, String reason) {
    Await.until(reason, () -> reason.equals(refusal(own).getMessage()));
    assertEquals(0, served.get());
  }

  @Test
  void onlyAMemberAtItsOwnHostIsServed() throws Exception {
    listen(ends.grpc(SERVER, member(HERE)));
    refusal(ends.grpc(CLIENT, issue(authority(), HERE, Usage.SERVER, Usage.CLIENT)));
    refusal(ends.grpc(CLIENT, issue(authority, HERE, Usage.CLIENT)));
    refusal(ends.grpc(CLIENT, member(ELSEWHERE)));
    assertEquals(0, served.get());
    assertServed(ends.connect(ends.grpc(CLIENT, member(HERE))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void contextOfTheProgramServesOnlyAMemberAtItsOwnHost(boolean grpc) throws Exception {
    TlsOptions rules = member(HERE);
    // This context knows nothing of the rules for members.
    SSLContext context =
        ClientTls.read(new ClientTls.Files(rules.trust().authorities(), rules.identity()))
            .context();
    TlsOptions given = TlsOptions.of(TlsSource.of(context), TrustOptions.Verified.BOTH);
    given = given.withTrust(given.trust().withSourceChecked().withServersOnly());
    listen(grpc ? ends.grpc(SERVER, given) : ends.builtIn(SERVER, given));
    for (TlsOptions other : List.of(issue(authority, HERE, Usage.CLIENT), member(ELSEWHERE))) {
      refusal(grpc ? ends.grpc(CLIENT, other) : ends.builtIn(CLIENT, other));
    }
    assertEquals(0, served.get());
    assertServed(ends.connect(grpc ? ends.grpc(CLIENT, given) : ends.builtIn(CLIENT, given)));
  }

  /** Returns the options of a member with a certificate, and further rules for the others. */
  private TlsOptions member(CertifiedKey own, Optional<Path> revocations, List<String> names)
      throws IOException {
    KeyFiles files = files("member" + ++issued);
    own.write(files);
    Optional<Path> trusted = Optional.of(files("ca").certificate());
    return TlsOptions.of(
        files,
        new TrustOptions(TrustOptions.Verified.BOTH, trusted, revocations, names, List.of()));
  }

  private CertifiedKey named(String name) {
    return authority.issue(
        CertifiedKey.newKey(),
        CertificateRequest.of(
            name, List.of(HERE), Set.of(Usage.SERVER, Usage.CLIENT), Duration.ofDays(90)));
  }

  private LocalPeer allowing(Greeting own, String name, String allowed) throws Exception {
    return ends.grpc(own, member(named(name), Optional.empty(), List.of(allowed)));
  }

  @Test
  void bothEndsNeedAnAllowedName() throws Exception {
    listen(allowing(SERVER, "first", "second"));
    refusal(allowing(CLIENT, "guest", "first"));
    refusal(allowing(CLIENT, "second", "third"));
    assertEquals(0, served.get());
    assertServed(ends.connect(allowing(CLIENT, "second", "first")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRevocationAtEitherEndEndsAnOpenConnection(boolean atPort) throws Exception {
    Path list = folder.resolve("revoked.crl");
    Files.write(
        list,
        RevocationList.of(authority.certificate(), authority.key(), named("old").certificate()));
    CertifiedKey revoked = named("revoked");
    TlsOptions judge = member(named("judge"), Optional.of(list), List.of());
    TlsOptions other = member(revoked, Optional.empty(), List.of());
    listen(ends.grpc(SERVER, atPort ? judge : other));
    LocalPeer own = ends.grpc(CLIENT, atPort ? other : judge);
    SerialConnection connection = ends.connect(own);
    assertServed(connection);
    Files.write(
        list, RevocationList.of(authority.certificate(), authority.key(), revoked.certificate()));
    Await.until("the connection has ended", () -> hasEnded(connection));
    refusal(own);
  }

  private static boolean hasEnded(SerialConnection connection) {
    try {
      assertServed(connection);
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  @Test
  void thePortNeedsACertificateForTheHostInItsUrl() throws Exception {
    listen(ends.grpc(SERVER, member("localhost")));
    LocalPeer own = ends.grpc(CLIENT, member(HERE));
    IOException byAddress = refusal(own);
    assertTrue(byAddress instanceof SSLException, byAddress::toString);
    PeerAddress byName = new PeerAddress(SERVER.member(), "localhost:" + ends.port());
    assertServed(ends.keep(new SerialConnection(byName, own, LONG, LONG)));
  }

  @Test
  void thePortNeedsATrustedCertificate() throws Exception {
    listen(ends.grpc(SERVER, issue(authority(), HERE, Usage.SERVER, Usage.CLIENT)));
    IOException refusal = refusal(ends.grpc(CLIENT, member(HERE)));
    assertTrue(refusal instanceof SSLException, refusal::toString);
    assertEquals(0, served.get());
  }

  @Test
  void aMemberLearnsThatOnlyOneUsesTls() throws Exception {
    PeerListener secured = listen(ends.grpc(SERVER, member(HERE)));
    awaitReason(ends.grpc(CLIENT), "the other side uses TLS, and this member does not");
    secured.close();
    listen(ends.grpc(SERVER));
    awaitReason(
        ends.grpc(CLIENT, member(HERE)), "the other side uses no TLS, and this member does");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWithGrpcLearnsOfTheBuiltInTransport(boolean tls) throws Exception {
    listen(tls ? ends.builtIn(SERVER, member(HERE)) : LocalPeer.unsecured(SERVER));
    awaitReason(
        tls ? ends.grpc(CLIENT, member(HERE)) : ends.grpc(CLIENT),
        "the other side has --peer-transport=builtin, and this member has --peer-transport=grpc;"
            + " start all members with the same transport");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWithTheBuiltInTransportLearnsOfGrpc(boolean tls) throws Exception {
    listen(tls ? ends.grpc(SERVER, member(HERE)) : ends.grpc(SERVER));
    awaitReason(
        tls ? ends.builtIn(CLIENT, member(HERE)) : LocalPeer.unsecured(CLIENT),
        "the other side has --peer-transport=grpc, and this member has --peer-transport=builtin;"
            + " start all members with the same transport");
  }
}
