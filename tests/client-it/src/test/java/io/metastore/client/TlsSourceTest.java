package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests of clients and embedded members with key stores, contexts and encrypted keys. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class TlsSourceTest {
  private static final String SECRET = "s3cret";
  private static final String HERE = "127.0.0.1";

  private final char[] password = SECRET.toCharArray();
  private final CertifiedKey authority = authority();

  private static CertifiedKey authority() {
    return CertifiedKey.selfSigned(
        CertifiedKey.newKey(),
        CertificateRequest.of("ca", List.of(), Set.of(Usage.AUTHORITY), Duration.ofDays(90)));
  }

  private static CertifiedKey issue(CertifiedKey issuer, String host) {
    Set<Usage> usages = Set.of(Usage.SERVER, Usage.CLIENT);
    return issuer.issue(
        CertifiedKey.newKey(),
        CertificateRequest.of("own", List.of(host), usages, Duration.ofDays(90)));
  }

  private static KeyStore emptyStore() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private KeyStore keys(CertifiedKey issuer, String host) throws Exception {
    CertifiedKey own = issue(issuer, host);
    KeyStore store = emptyStore();
    store.setKeyEntry("own", own.key(), password, new X509Certificate[] {own.certificate()});
    return store;
  }

  private static KeyStore trust(CertifiedKey issuer) throws Exception {
    KeyStore store = emptyStore();
    store.setCertificateEntry("ca", issuer.certificate());
    return store;
  }

  private TlsSource stores(CertifiedKey issuer) throws Exception {
    return TlsSource.of(keys(issuer, HERE), password, trust(issuer));
  }

  private TlsSource context(String host) throws Exception {
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(keys(authority, host), password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trust(authority));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return TlsSource.of(context);
  }

  private static Metastore serve(TlsSource source) {
    return Patient.inMemory()
        .withTls(source)
        .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .open();
  }

  private static Metastore connect(Metastore server, TlsSource source) {
    String url = "https://" + HERE + ":" + server.endpoints().getFirst().getPort();
    return Patient.to(url).withTls(source).connect();
  }

  private static void assertServed(Metastore server, TlsSource source) {
    try (Metastore client = connect(server, source)) {
      assertEquals(client.put("k", "v").revision(), server.get("k").orElseThrow().modRevision());
    }
  }

  private static void awaitRefusal(Metastore client, String reason) {
    Metastore hasty = client.withTimeout(Duration.ofMillis(200));
    Await.until(
        "the client says: " + reason,
        () -> assertThrows(UnavailableException.class, hasty::status).toString().contains(reason));
  }

  private static void assertRefused(Metastore server, TlsSource source, String reason) {
    try (Metastore client = connect(server, source)) {
      awaitRefusal(client, reason);
    }
  }

  @Test
  void memberWithKeyStoresServesOnlyClientsOfItsAuthority() throws Exception {
    try (Metastore server = serve(stores(authority))) {
      assertServed(server, stores(authority));
      assertServed(server, context(HERE));
      assertRefused(server, TlsSource.trusting(trust(authority)), "certificate");
      assertRefused(server, stores(authority()), "was not issued by a trusted authority");
    }
  }

  @Test
  void everySourceChecksTheHostOfTheServer() throws Exception {
    try (Metastore server = serve(context("127.0.0.2"))) {
      assertRefused(server, stores(authority), "No subject alternative names matching");
      assertRefused(server, context(HERE), "No subject alternative names matching");
    }
  }

  @Test
  void bothSidesTakeNewKeysAndKeepThemWhenTheSupplierFails() throws Exception {
    AtomicReference<TlsSource> ofMember = new AtomicReference<>(stores(authority));
    AtomicReference<TlsSource> ofClient = new AtomicReference<>(stores(authority()));
    AtomicBoolean broken = new AtomicBoolean();
    AtomicInteger failures = new AtomicInteger();
    TlsSource failing =
        TlsSource.changing(
            () -> {
              if (broken.get()) {
                if (failures.incrementAndGet() == 1) {
                  throw new NoClassDefFoundError("the first failure");
                }
                throw new IllegalStateException("a later failure");
              }
              return ofMember.get();
            });
    try (Metastore server = serve(failing);
        Metastore client = connect(server, TlsSource.changing(ofClient::get))) {
      awaitRefusal(client, "certificate");
      broken.set(true);
      Await.until("the supplier fails twice", () -> failures.get() > 1);
      assertServed(server, stores(authority));
      CertifiedKey next = authority();
      ofMember.set(stores(next));
      broken.set(false);
      ofClient.set(stores(next));
      assertEquals(client.put("k", "v").revision(), server.get("k").orElseThrow().modRevision());
    }
  }

  private static void assertFails(Class<? extends Exception> type, String reason, Executable call) {
    String message = String.valueOf(assertThrows(type, call).getMessage());
    assertTrue(message.contains(reason), message);
  }

  @Test
  void unusableSourcesAreRefusedAtOnce() throws Exception {
    KeyStore keys = keys(authority, HERE);
    KeyStore trust = trust(authority);
    var wrong = IllegalArgumentException.class;
    assertFails(wrong, "password", () -> TlsSource.of(keys, "other".toCharArray(), trust));
    assertFails(wrong, "no private key", () -> TlsSource.of(trust, password, trust));
    assertFails(wrong, "no certificate", () -> TlsSource.trusting(emptyStore()));
    assertFails(wrong, "cannot be used", () -> TlsSource.trusting(KeyStore.getInstance("JKS")));
    assertFails(wrong, "not initialized", () -> TlsSource.of(SSLContext.getInstance("TLS")));
    RemoteSetup options = Metastore.remote("https://" + HERE + ":1");
    Path file = Path.of("file");
    TlsSource pem = TlsSource.ofPem(file, file, password);
    assertFails(wrong, "not https", () -> Metastore.remote("http://" + HERE + ":1").withTls(pem));
    assertFalse(options.withTls(pem).options().toString().contains(SECRET));
    assertFails(wrong, "trusted CAs", () -> serve(pem));
    assertFails(
        RefusedException.class, "no trusted CAs", () -> serve(TlsSource.of(keys, password)));
    assertFails(RefusedException.class, "no private key", () -> serve(TlsSource.trusting(trust)));
  }

  private static Path encrypt(Path key, String secret, String how) throws Exception {
    Path openssl = Path.of("/usr/bin/openssl");
    Installed.require(openssl, "openssl");
    Path encrypted = key.resolveSibling(how.replace(" ", "") + ".key");
    ProcessBuilder command = new ProcessBuilder(openssl.toString());
    command.command().addAll(List.of(how.split(" ", -1)));
    command.command().addAll(List.of("-passout", "pass:" + secret));
    command.command().addAll(List.of("-in", key.toString(), "-out", encrypted.toString()));
    assertEquals(0, command.start().waitFor());
    return encrypted;
  }

  @Test
  void keysThatOpensslHasEncryptedAreUsed(@TempDir Path folder) throws Exception {
    KeyFiles ca = new KeyFiles(folder.resolve("ca.crt"), folder.resolve("ca.key"));
    authority.write(ca);
    KeyFiles own = new KeyFiles(folder.resolve("own.crt"), folder.resolve("own.key"));
    issue(authority, HERE).write(own);
    Path certificate = own.certificate();
    Path aes = encrypt(own.key(), SECRET, "pkey -aes256");
    try (Metastore server = serve(TlsSource.ofPem(certificate, aes, password, ca.certificate()))) {
      for (String how : List.of("pkey -des3", "pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1")) {
        Path key = encrypt(own.key(), SECRET, how);
        assertServed(server, TlsSource.ofPem(certificate, key, password, ca.certificate()));
      }
      assertFails(
          RefusedException.class,
          aes + ": cannot be decrypted with the given password",
          () -> connect(server, TlsSource.ofPem(certificate, aes, "other".toCharArray())));
      for (String how : List.of("pkcs8 -topk8 -scrypt", "pkey -traditional -aes256")) {
        Path key = encrypt(own.key(), SECRET, how);
        assertFails(
            RefusedException.class,
            "openssl pkcs8 -topk8",
            () -> connect(server, TlsSource.ofPem(certificate, key, password)));
      }
    }
  }
}
