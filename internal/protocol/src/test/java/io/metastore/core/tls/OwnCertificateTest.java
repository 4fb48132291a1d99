package io.metastore.core.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.tls.CertificateRequest.Usage;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the formats of keys, and of the refusals of unusable files. */
final class OwnCertificateTest {
  private static final int RSA_BITS = 1024;

  @TempDir private Path folder;
  private TestFiles files;

  @BeforeEach
  void useFolder() {
    files = new TestFiles(folder);
  }

  private KeyFiles selfSigned(KeyPair keys) throws Exception {
    return files.write(
        keys.getPublic().getAlgorithm(),
        CertifiedKey.selfSigned(keys, TestFiles.request("x", Set.of(Usage.SERVER))));
  }

  private static KeyPair keys(String algorithm) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("RSA")) {
      generator.initialize(RSA_BITS);
    }
    return generator.generateKeyPair();
  }

  private static PrivateKey read(KeyFiles keys) throws TlsException {
    FileContents contents = FileContents.read(List.of(keys.certificate(), keys.key()));
    Flaws flaws = new Flaws();
    PrivateKey key = OwnCertificate.read(keys, contents, Instant.now(), flaws).key();
    flaws.requireNoneBut(new Flaws());
    return key;
  }

  private static String pem(String type, byte[] content) {
    return "-----BEGIN "
        + type
        + "-----\n"
        + Base64.getMimeEncoder().encodeToString(content)
        + "\n-----END "
        + type
        + "-----\n";
  }

  @Test
  void keysOfEveryAlgorithmAreRead() throws Exception {
    for (String algorithm : List.of("RSA", "EC", "Ed25519")) {
      KeyPair keys = keys(algorithm);
      assertEquals(keys.getPrivate(), read(selfSigned(keys)));
    }
  }

  @Test
  void olderFormatsAreRead() throws Exception {
    KeyPair rsa = keys("RSA");
    KeyFiles rsaFiles = selfSigned(rsa);
    RSAPrivateCrtKey key = (RSAPrivateCrtKey) rsa.getPrivate();
    byte[] pkcs1 =
        Der.sequence(
            Der.integer(BigInteger.ZERO),
            Der.integer(key.getModulus()),
            Der.integer(key.getPublicExponent()),
            Der.integer(key.getPrivateExponent()),
            Der.integer(key.getPrimeP()),
            Der.integer(key.getPrimeQ()),
            Der.integer(key.getPrimeExponentP()),
            Der.integer(key.getPrimeExponentQ()),
            Der.integer(key.getCrtCoefficient()));
    Files.writeString(rsaFiles.key(), pem("RSA PRIVATE KEY", pkcs1));
    assertEquals(rsa.getPrivate(), read(rsaFiles));

    KeyPair ec = CertifiedKey.newKey();
    KeyFiles ecFiles = selfSigned(ec);
    byte[] number = number(ec.getPrivate()).toByteArray();
    byte[] sec1 = Der.sequence(Der.integer(BigInteger.ONE), Der.value(Der.OCTET_STRING, number));
    // openssl ecparam writes the parameters in front.
    Files.writeString(
        ecFiles.key(), pem("EC PARAMETERS", new byte[2]) + pem("EC PRIVATE KEY", sec1));
    assertEquals(number(ec.getPrivate()), number(read(ecFiles)));
  }

  private static BigInteger number(PrivateKey key) {
    return ((ECPrivateKey) key).getS();
  }

  private void assertRefused(String reason, KeyFiles keys) {
    TlsException refused = assertThrows(TlsException.class, () -> read(keys));
    String message = String.valueOf(refused.getMessage()).replace(folder + "/", "");
    assertEquals(reason, message.replaceAll("at 20.*Z", "at T"));
  }

  @Test
  void unusableFilesAreNamed() throws Exception {
    KeyFiles good = selfSigned(CertifiedKey.newKey());
    Path certificate = good.certificate();
    assertRefused("no.key: there is no such file", new KeyFiles(certificate, files.path("no.key")));
    assertRefused("empty.crt: is empty", new KeyFiles(files.text("empty.crt", ""), good.key()));
    assertRefused(
        "text.crt: contains no certificate in PEM format",
        new KeyFiles(files.text("text.crt", "hello"), good.key()));
    String whole = Files.readString(certificate);
    assertRefused(
        "cut.crt: has a truncated block: there is no END line for -----BEGIN CERTIFICATE-----",
        new KeyFiles(files.text("cut.crt", whole.substring(0, 100)), good.key()));
    assertRefused(
        "EC.crt: contains no private key in PEM format", new KeyFiles(certificate, certificate));
    assertRefused(
        "locked.key: must be a key without a password;"
            + " remove the password where OpenSSL is installed: openssl pkey -in ... -out ...",
        new KeyFiles(
            certificate, files.text("locked.key", pem("ENCRYPTED PRIVATE KEY", new byte[9]))));
    String old = "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nAAAA\n";
    assertRefused(
        "old.key: must be a key without a password;"
            + " remove the password where OpenSSL is installed: openssl pkey -in ... -out ...",
        new KeyFiles(
            certificate,
            files.text(
                "old.key",
                "-----BEGIN RSA PRIVATE KEY-----\n" + old + "-----END RSA PRIVATE KEY-----\n")));
    assertRefused(
        "folder: is a directory, not a file", new KeyFiles(folderOf("folder"), good.key()));
  }

  private Path folderOf(String name) throws Exception {
    return Files.createDirectory(files.path(name));
  }

  @Test
  void keyMustBelongToTheCertificate() throws Exception {
    KeyFiles first = selfSigned(CertifiedKey.newKey());
    CertifiedKey second =
        CertifiedKey.selfSigned(CertifiedKey.newKey(), TestFiles.request("y", Set.of()));
    Path other = files.write("other", second).key();
    assertRefused(
        "other.key: is not the key of the certificate in EC.crt",
        new KeyFiles(first.certificate(), other));
    assertRefused(
        "RSA.key: is not the key of the certificate in EC.crt, or is damaged: an ECDSA key is"
            + " needed",
        new KeyFiles(first.certificate(), selfSigned(keys("RSA")).key()));
  }

  @Test
  void expiredCertificateIsRefused() throws Exception {
    Instant start = Instant.parse("2020-01-01T00:00:00Z");
    CertificateRequest request =
        new CertificateRequest("old", List.of(), Set.of(), start, start.plusSeconds(60));
    KeyFiles old = files.write("old", CertifiedKey.selfSigned(CertifiedKey.newKey(), request));
    assertRefused("old.crt: the certificate expired at T", old);
  }

  @Test
  void commentsAroundBlocksAreIgnored() throws Exception {
    KeyFiles good = selfSigned(CertifiedKey.newKey());
    String text = Files.readString(good.certificate());
    Files.writeString(
        good.certificate(), "subject: CN=x\r\n" + text.replace("\n", "\r\n") + "the end\r\n");
    read(good);
    assertEquals(1, Pattern.compile("BEGIN").matcher(text).results().count());
  }
}
