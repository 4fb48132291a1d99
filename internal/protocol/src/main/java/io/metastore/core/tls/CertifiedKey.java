package io.metastore.core.tls;

import io.metastore.api.file.PrivateFiles;
import io.metastore.core.tls.CertificateRequest.Usage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * Key with a certificate that this process has made. It can issue certificates for other keys if it
 * is an authority. The format is that of RFC 5280.
 */
public record CertifiedKey(X509Certificate certificate, PrivateKey key) {
  private static final int SERIAL_BITS = 120;

  // Identifiers of extensions and usages.
  private static final String SUBJECT_KEY = "551d0e";
  private static final String KEY_USAGE = "551d0f";
  private static final String ALTERNATIVE_NAMES = "551d11";
  private static final String BASIC_CONSTRAINTS = "551d13";
  private static final String AUTHORITY_KEY = "551d23";
  private static final String EXTENDED_KEY_USAGE = "551d25";
  private static final String SERVER_USAGE = "2b06010505070301";
  private static final String CLIENT_USAGE = "2b06010505070302";

  private static final byte[] TRUE = Der.value(Der.BOOLEAN, new byte[] {(byte) 0xff});
  private static final int DIGITAL_SIGNATURE = 0x80;
  private static final int SIGNS_CERTIFICATES_AND_REVOCATIONS = 0x06;

  /** Returns a new ECDSA key for {@link #selfSigned} and {@link #issue}. */
  public static KeyPair newKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot make an ECDSA key", e);
    }
  }

  /** Returns a key with a certificate that it has signed itself. */
  public static CertifiedKey selfSigned(KeyPair keys, CertificateRequest request) {
    return new CertifiedKey(
        certificate(keys.getPublic(), request, principal(request.name()), keys), keys.getPrivate());
  }

  /** Returns a key with a certificate that this key has signed. */
  public CertifiedKey issue(KeyPair keys, CertificateRequest request) {
    KeyPair own = new KeyPair(certificate.getPublicKey(), key);
    return new CertifiedKey(
        certificate(keys.getPublic(), request, certificate.getSubjectX500Principal(), own),
        keys.getPrivate());
  }

  private static X500Principal principal(String name) {
    return new X500Principal("CN=" + Rdn.escapeValue(name));
  }

  private static X509Certificate certificate(
      PublicKey key, CertificateRequest request, X500Principal issuer, KeyPair issuerKey) {
    KeyAlgorithm algorithm = KeyAlgorithm.of(issuerKey.getPublic()).orElseThrow();
    byte[] signature = algorithm.signatureIdentifier();
    try {
      byte[] content =
          Der.sequence(
              explicit(0, Der.integer(BigInteger.TWO)), // version 3
              Der.integer(new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS)),
              signature,
              issuer.getEncoded(),
              Der.sequence(Der.time(request.start()), Der.time(request.end())),
              principal(request.name()).getEncoded(),
              key.getEncoded(),
              explicit(3, Der.sequence(extensions(request, key, issuerKey.getPublic()))));
      byte[] signed = algorithm.sign(issuerKey.getPrivate(), content);
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(
                  new ByteArrayInputStream(Der.sequence(content, signature, Der.bits(signed))));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the JDK does not accept the certificate", e);
    }
  }

  private static byte[] explicit(int number, byte[] value) {
    return Der.value(Der.CONTEXT | Der.CONSTRUCTED | number, value);
  }

  private static byte[][] extensions(CertificateRequest request, PublicKey key, PublicKey issuerKey)
      throws GeneralSecurityException, IOException {
    Set<Usage> usages = request.usages();
    boolean authority = usages.contains(Usage.AUTHORITY);
    int authorityUsage = authority ? SIGNS_CERTIFICATES_AND_REVOCATIONS : 0;
    List<byte[]> extensions = new ArrayList<>();
    extensions.add(
        extension(BASIC_CONSTRAINTS, TRUE, authority ? Der.sequence(TRUE) : Der.sequence()));
    extensions.add(extension(KEY_USAGE, TRUE, Der.flags(DIGITAL_SIGNATURE | authorityUsage)));
    extensions.add(extension(SUBJECT_KEY, Der.value(Der.OCTET_STRING, digest(key))));
    extensions.add(
        extension(AUTHORITY_KEY, Der.sequence(Der.value(Der.CONTEXT, digest(issuerKey)))));
    List<byte[]> extended = new ArrayList<>();
    if (usages.contains(Usage.SERVER)) {
      extended.add(Der.identifier(SERVER_USAGE));
    }
    if (usages.contains(Usage.CLIENT)) {
      extended.add(Der.identifier(CLIENT_USAGE));
    }
    if (!extended.isEmpty()) {
      extensions.add(extension(EXTENDED_KEY_USAGE, Der.sequence(extended.toArray(byte[][]::new))));
    }
    List<byte[]> names = new ArrayList<>();
    for (String host : request.hosts()) {
      names.add(
          CertificateNames.isAddress(host)
              ? Der.value(Der.CONTEXT | 7, InetAddress.getByName(host).getAddress())
              : Der.value(Der.CONTEXT | 2, host.getBytes(StandardCharsets.US_ASCII)));
    }
    if (!names.isEmpty()) {
      extensions.add(extension(ALTERNATIVE_NAMES, Der.sequence(names.toArray(byte[][]::new))));
    }
    return extensions.toArray(byte[][]::new);
  }

  /** Returns an extension. The last part is its value, after {@code TRUE} if it is critical. */
  private static byte[] extension(String identifier, byte[]... parts) {
    parts[parts.length - 1] = Der.value(Der.OCTET_STRING, parts[parts.length - 1]);
    return Der.sequence(Der.identifier(identifier), Der.join(parts));
  }

  /** Returns a short name of a key, by which clients tell authorities of the same name apart. */
  private static byte[] digest(PublicKey key) throws GeneralSecurityException {
    return MessageDigest.getInstance("SHA-1").digest(key.getEncoded());
  }

  /**
   * Writes the certificate and the key, which only the owner may read. Existing files are replaced.
   */
  public void write(KeyFiles files) throws IOException {
    Files.deleteIfExists(files.key());
    PrivateFiles.open(files.key(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE).close();
    Files.writeString(
        files.key(), pem("PRIVATE KEY", key.getEncoded()), StandardOpenOption.TRUNCATE_EXISTING);
    Files.writeString(files.certificate(), pem("CERTIFICATE", encoded()));
  }

  private byte[] encoded() {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("the JDK read a certificate that it cannot write", e);
    }
  }

  private static String pem(String type, byte[] content) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
  }
}
