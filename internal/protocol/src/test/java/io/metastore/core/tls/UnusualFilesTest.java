package io.metastore.core.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.tls.TrustOptions.Verified;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificate files with which etcd serves, although the JDK or RFC 5280 would not. */
@Tag("long")
final class UnusualFilesTest {
  private static final String LOCALHOST = "551d11=300b82096c6f63616c686f7374";
  private static final String AUTHORITY = "551d13!=30030101ff";

  private final CertifiedKey authority = TestFiles.authority("authority");
  private final KeyPair keys = CertifiedKey.newKey();

  @TempDir private Path folder;
  private TestFiles files;
  private Path trusted;
  private KeyFiles usual;
  private Instant now = Instant.now();
  private Instant end = now.plus(Duration.ofDays(50));

  @BeforeEach
  void writeFiles() throws Exception {
    files = new TestFiles(folder);
    trusted = files.trust(authority);
    usual = files.write("usual", TestFiles.member(authority, "usual"));
  }

  /**
   * Returns a certificate for {@link #keys} that the authority has signed.
   *
   * @param extensions each as {@code identifier=value} in hexadecimal, with {@code !} if critical
   */
  private byte[] certificate(String issuer, String subject, String... extensions) throws Exception {
    List<byte[]> encoded = new ArrayList<>();
    for (String extension : extensions) {
      String[] parts = extension.split("!?=", -1);
      encoded.add(
          Der.sequence(
              Der.identifier(parts[0]),
              HexFormat.of().parseHex(extension.contains("!") ? "0101ff" : ""),
              Der.value(Der.OCTET_STRING, HexFormat.of().parseHex(parts[1]))));
    }
    byte[] algorithm = KeyAlgorithm.ECDSA.signatureIdentifier();
    byte[] content =
        Der.sequence(
            Der.value(Der.CONTEXT | Der.CONSTRUCTED, Der.integer(BigInteger.TWO)),
            Der.integer(BigInteger.TEN),
            algorithm,
            new X500Principal(issuer).getEncoded(),
            Der.sequence(Der.time(now.minus(Duration.ofDays(9))), Der.time(end)),
            new X500Principal(subject).getEncoded(),
            keys.getPublic().getEncoded(),
            Der.value(
                Der.CONTEXT | Der.CONSTRUCTED | 3, Der.sequence(encoded.toArray(byte[][]::new))));
    return Der.sequence(
        content, algorithm, Der.bits(KeyAlgorithm.ECDSA.sign(authority.key(), content)));
  }

  private static String pem(String type, byte[] content) {
    String base64 = Base64.getMimeEncoder().encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
  }

  private KeyFiles write(byte[] certificate) throws IOException {
    return new KeyFiles(
        files.text("own.crt", pem("CERTIFICATE", certificate)),
        files.text("own.key", pem("PRIVATE KEY", keys.getPrivate().getEncoded())));
  }

  private static void append(Path file, String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.APPEND);
  }

  private TlsOptions options(KeyFiles own) {
    return TlsOptions.of(own, TrustOptions.of(Verified.BOTH, trusted));
  }

  private TlsCredentials load(KeyFiles own) throws TlsException {
    return TlsCredentials.load("tests", options(own), () -> now);
  }

  private String flaws(KeyFiles own) throws TlsException {
    TlsOptions options = options(own);
    return String.join(
        "\n", TlsMaterial.of(options, FileContents.read(options.files()), now).flaws().all());
  }

  private void assertFlaw(String expected, KeyFiles own) throws TlsException {
    String flaws = flaws(own);
    assertTrue(flaws.contains(expected), flaws);
  }

  private void assertConnectsBothWays(KeyFiles own) throws Exception {
    Handshake.run(load(own), load(usual), "localhost");
    Handshake.run(load(usual), load(own), "localhost");
  }

  private void assertRefused(String reason, TlsCredentials server, KeyFiles client)
      throws Exception {
    TlsCredentials caller = load(client);
    IOException refused =
        assertThrows(IOException.class, () -> Handshake.run(server, caller, "localhost"));
    assertTrue(refused.toString().contains(reason), refused::toString);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "key usage for encryption only, 551d0f=03020430",
    "critical key usage for key agreement, 551d0f!=03020308",
    "key usage of an authority, 551d0f!=03020106",
    "Netscape type for servers, 6086480186f8420101=03020640",
    "Netscape type for clients, 6086480186f8420101=03020780",
    "critical policy with a qualifier, 551d20!=3019301706022a033011300f06082b060105050702011603612e62"
  })
  void extensionsThatGoIgnoresAreIgnored(String name, String extension) throws Exception {
    KeyFiles own = write(certificate("CN=authority", "CN=own", LOCALHOST, extension));
    assertConnectsBothWays(own);
    // With a certificate that is not on the path, the JDK searches for the path.
    append(own.certificate(), pem("CERTIFICATE", certificate("CN=x", "CN=y", AUTHORITY)));
    assertConnectsBothWays(own);
    assertEquals("", flaws(own), name);
  }

  @ParameterizedTest
  @CsvSource({
    "551d25=300a06082b06010505070301, does not permit use for TLS client",
    "2a0304!=0500, critical"
  })
  void extensionsThatGoChecksStillCount(String extension, String reason) throws Exception {
    assertRefused(reason, load(usual), write(certificate("CN=authority", "CN=own", extension)));
  }

  @Test
  void aForgedCertificateIsStillRefused() throws Exception {
    byte[] forged = certificate("CN=authority", "CN=own", "551d0f=03020430");
    forged[forged.length - 1]++;
    assertRefused("CN=own", load(usual), write(forged));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "no issuer, '', '', 551d11!=300b82096c6f63616c686f7374",
    "no subject and names that are not critical, CN=authority, '', " + LOCALHOST,
    "critical names with a relative URI, CN=authority, CN=own, 551d11!=3003860161"
  })
  void aCertificateThatJavaCannotReadIsShownAsItIs(
      String name, String issuer, String subject, String names) throws Exception {
    byte[] certificate = certificate(issuer, subject, names);
    KeyFiles own = write(certificate);
    X509Certificate shown =
        OwnCertificate.read(own, FileContents.read(options(own).files()), now, new Flaws())
            .chain()
            .getFirst();
    assertArrayEquals(certificate, shown.getEncoded(), name);
    assertEquals(keys.getPublic(), shown.getPublicKey());
    assertFlaw("with a subject", own);
    TlsCredentials.openForServer("tests", options(own)).close();
    assertThrows(TlsException.class, () -> TlsCredentials.open("tests", options(own)));
  }

  @Test
  void anAuthorityThatJavaCannotReadIsLeftOut() throws Exception {
    String unreadable = pem("CERTIFICATE", certificate("", "", AUTHORITY));
    append(trusted, unreadable);
    assertConnectsBothWays(usual);
    assertFlaw("ca.crt: has a certificate that Java cannot read", usual);
    Files.writeString(trusted, unreadable);
    TlsException refused = assertThrows(TlsException.class, () -> load(usual));
    assertTrue(refused.toString().contains("with a subject"), refused::toString);
  }

  @Test
  void aCurveWithoutItsNameIsNamedAsTheCause() throws Exception {
    List<byte[]> outer = Der.parts(certificate("CN=authority", "CN=own", LOCALHOST));
    List<byte[]> fields = new ArrayList<>(Der.parts(outer.getFirst()));
    List<byte[]> key = Der.parts(fields.get(6));
    byte[] parameters = Der.sequence(Der.integer(BigInteger.ONE));
    fields.set(
        6,
        Der.sequence(Der.sequence(Der.parts(key.getFirst()).getFirst(), parameters), key.get(1)));
    byte[] spelledOut =
        Der.sequence(Der.sequence(fields.toArray(byte[][]::new)), outer.get(1), outer.get(2));

    TlsException own = assertThrows(TlsException.class, () -> load(write(spelledOut)));
    assertTrue(own.toString().contains("ec_param_enc:named_curve"), own::toString);
    Files.writeString(trusted, pem("CERTIFICATE", spelledOut));
    TlsException ofAuthority = assertThrows(TlsException.class, () -> load(usual));
    assertTrue(ofAuthority.toString().contains("ec_param_enc:named_curve"), ofAuthority::toString);
  }

  @Test
  void everyBeginningOfACertificateIsCalledDamaged() throws Exception {
    byte[] whole = certificate("", "", LOCALHOST);
    for (int length = 0; length < whole.length; length += length < 20 ? 1 : 20) {
      KeyFiles own = write(Arrays.copyOf(whole, length));
      TlsException refused = assertThrows(TlsException.class, () -> load(own));
      assertTrue(refused.toString().contains("damaged"), refused::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-----BEGIN CERTIFICATE-----\nMIIB\n",
        "-----BEGIN CERTIFICATE-----\n<paste here>\n-----END CERTIFICATE-----\n"
      })
  void aDamagedBlockBesideGoodOnesIsLeftOut(String block) throws Exception {
    for (Path file : List.of(trusted, usual.certificate(), usual.key())) {
      Files.writeString(file, block + Files.readString(file) + block);
      assertFlaw(file + ": has a ", usual);
    }
    assertConnectsBothWays(usual);
  }

  @Test
  void aBlockThatIsCommentedOutDoesNotCount() throws Exception {
    CertifiedKey former = TestFiles.authority("former");
    String block = pem("CERTIFICATE", former.certificate().getEncoded());
    append(trusted, "#" + block + block.replaceAll("(?m)^", "# "));
    assertEquals("", flaws(usual));
    assertRefused(
        "not issued by a trusted", load(usual), files.write("x", TestFiles.member(former, "x")));
  }

  @ParameterizedTest
  @CsvSource({"EC PRIVATE KEY, X509 CERTIFICATE", "RSA PRIVATE KEY, TRUSTED CERTIFICATE"})
  void theContentOfABlockCountsNotItsType(String keyType, String authorityType) throws Exception {
    KeyFiles own = write(certificate("CN=authority", "CN=own", LOCALHOST));
    Files.writeString(own.key(), pem(keyType, keys.getPrivate().getEncoded()));
    Files.writeString(trusted, pem(authorityType, authority.certificate().getEncoded()));
    assertConnectsBothWays(own);
  }

  @Test
  void anExpiredCertificateThatThePathDoesNotNeedIsNoObstacle() throws Exception {
    end = now.minus(Duration.ofDays(1));
    append(
        usual.certificate(), pem("CERTIFICATE", certificate("CN=old", "CN=authority", AUTHORITY)));
    assertConnectsBothWays(usual);
    assertFlaw("CN=authority in it has expired", usual);
    assertTrue(load(usual).expiries().values().stream().allMatch(now::isBefore));
  }

  @Test
  void anExpiredCertificateReplacesNoValidOne() throws Exception {
    byte[] valid = certificate("CN=authority", "CN=own", LOCALHOST);
    TlsCredentials server = load(write(valid));
    end = now.minus(Duration.ofDays(1));
    assertFlaw("expired at", write(certificate("CN=authority", "CN=own", LOCALHOST)));
    server.follow();
    server.follow();
    assertArrayEquals(valid, Handshake.run(server, load(usual), "localhost").getEncoded());
  }

  @Test
  void nobodyIsTrustedAfterTheLastAuthorityHasExpired() throws Exception {
    Instant start = now;
    TlsCredentials server = load(usual);
    now = start.plus(Duration.ofDays(101));
    server.follow();
    assertFlaw("every certificate in it has expired", usual);
    now = start;
    assertRefused("not issued by a trusted", server, usual);
  }

  @Test
  void aCommonNameStandsForMissingHostsWithAWarning() throws Exception {
    KeyFiles own = write(certificate("CN=authority", "CN=localhost", "551d13=3000"));
    assertConnectsBothWays(own);
    assertFlaw("has no subject alternative name", own);
  }
}
