package io.metastore.core.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/** Reader of certificates and of lists of revoked certificates. */
final class Certificates {
  private static final String CERTIFICATE = "CERTIFICATE";

  /** Types of blocks with authorities. etcd looks at the content only. */
  private static final Set<String> AUTHORITY =
      Set.of(CERTIFICATE, "X509 " + CERTIFICATE, "TRUSTED " + CERTIFICATE);

  private static final Pattern LIST_END = Pattern.compile("^[^#]*-END [^-]*CRL-");

  private static final byte[] STAND_IN_NAME = new X500Principal("CN=unreadable").getEncoded();

  private static final String UNNAMED_CURVE =
      "has a certificate whose key gives the parameters of its curve instead of its name, which"
          + " neither Java nor etcd accepts. LibreSSL, as on macOS, makes such keys by default;"
          + " make a new key and certificate with its option -pkeyopt ec_param_enc:named_curve";

  private Certificates() {}

  /**
   * Returns the certificates that this process shows, at least one. The JDK need not be able to
   * read more of them than key and validity, because only the other side checks them.
   *
   * @throws TlsException if there is none, or one is damaged
   */
  static List<X509Certificate> readOwn(Path file, FileContents contents, Flaws flaws)
      throws TlsException {
    List<X509Certificate> found = new ArrayList<>();
    for (PemBlock block : blocks(file, contents, Set.of(CERTIFICATE), flaws)) {
      try {
        found.add(parse(block.content()));
      } catch (CertificateException e) {
        found.add(new AdaptedCertificate(essentials(file, block, e), block.content()));
        flaws.serious(unreadable(file, e));
      }
    }
    return found;
  }

  /**
   * Returns the certificates of the authorities in a file that the JDK can read, at least one.
   *
   * @throws TlsException if there is none, or one is damaged
   */
  static List<X509Certificate> readAuthorities(Path file, FileContents contents, Flaws flaws)
      throws TlsException {
    List<X509Certificate> found = new ArrayList<>();
    TlsException reason = none(file);
    for (PemBlock block : blocks(file, contents, AUTHORITY, flaws)) {
      try {
        X509Certificate authority = parse(block.content());
        // After the certificate, OpenSSL may have written what it is not trusted for.
        if (block.type().equals(CERTIFICATE)
            || authority.getEncoded().length == block.content().length) {
          found.add(authority);
        }
      } catch (CertificateException e) {
        var _ = essentials(file, block, e);
        reason = unreadable(file, e);
        flaws.serious(reason);
      }
    }
    if (found.isEmpty()) {
      throw reason;
    }
    return found;
  }

  private static List<PemBlock> blocks(
      Path file, FileContents contents, Set<String> types, Flaws flaws) throws TlsException {
    List<PemBlock> blocks = contents.blocks(file, types::contains, flaws);
    if (blocks.isEmpty()) {
      throw none(file);
    }
    return blocks;
  }

  private static TlsException none(Path file) {
    return new TlsException(file, "contains no certificate in PEM format");
  }

  private static X509Certificate parse(byte[] encoded) throws CertificateException {
    return (X509Certificate) factory().generateCertificate(new ByteArrayInputStream(encoded));
  }

  /**
   * Returns a certificate without its names and extensions, about which the JDK is stricter than
   * Go.
   *
   * @throws TlsException if the rest cannot be read either
   */
  private static X509Certificate essentials(Path file, PemBlock block, CertificateException refusal)
      throws TlsException {
    try {
      List<byte[]> outer = Der.parts(block.content());
      List<byte[]> fields = outer.size() == 3 ? Der.parts(outer.getFirst()) : List.of();
      // Version, if it is not 1; serial number, algorithm, issuer, validity, subject, key.
      int serial = fields.isEmpty() || (fields.getFirst()[0] & Der.CONTEXT) == 0 ? 0 : 1;
      if (fields.size() > serial + 5) {
        if (KeyAlgorithm.spellsCurveOut(fields.get(serial + 5))) {
          throw new TlsException(file, UNNAMED_CURVE);
        }
        byte[] content =
            Der.sequence(
                fields.get(serial),
                fields.get(serial + 1),
                STAND_IN_NAME,
                fields.get(serial + 3),
                STAND_IN_NAME,
                fields.get(serial + 5));
        return parse(Der.sequence(content, outer.get(1), outer.get(2)));
      }
    } catch (CertificateException | IOException e) {
      refusal.addSuppressed(e);
    }
    throw new TlsException(file, "has a damaged certificate: " + refusal.getMessage());
  }

  private static TlsException unreadable(Path file, CertificateException refusal) {
    return new TlsException(
        file,
        "has a certificate that Java cannot read, so members and Java clients refuse it ("
            + refusal.getMessage()
            + "); issue a new certificate that follows RFC 5280, with a subject such as a"
            + " common name (cert-manager: commonName). Its CA needs a subject too");
  }

  /**
   * Returns the lists of revoked certificates in a PEM or DER file, at least one. Unlike a lost
   * authority, a lost list lets clients in, so no damage is passed over.
   *
   * @throws TlsException if there is none, or one is damaged
   */
  static List<X509CRL> readRevocations(Path file, FileContents contents) throws TlsException {
    List<X509CRL> found = new ArrayList<>();
    try {
      for (byte[] list : revocationLists(file, contents)) {
        found.add((X509CRL) factory().generateCRL(new ByteArrayInputStream(list)));
      }
    } catch (CRLException | CertificateException | IOException e) {
      throw new TlsException(file, "is not a certificate revocation list: " + e.getMessage());
    }
    if (found.isEmpty()) {
      throw new TlsException(file, "contains no certificate revocation list");
    }
    return found;
  }

  private static List<byte[]> revocationLists(Path file, FileContents contents)
      throws TlsException, IOException {
    byte[] bytes = contents.bytes(file);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    // The signature of a list in DER has a zero byte, and so has every text in UTF-16.
    if (text.indexOf(0) >= 0) {
      if (bytes[0] != Der.SEQUENCE) {
        throw new TlsException(file, "is in UTF-16 or DER, or partly so; save it as ASCII text");
      }
      return Der.parts(Der.sequence(bytes));
    }
    List<byte[]> lists = new ArrayList<>();
    for (PemBlock block : contents.blocks(file)) {
      if (block.type().endsWith("CRL")) {
        lists.add(block.content());
      }
    }
    if (text.lines().filter(LIST_END.asPredicate()).count() > lists.size()) {
      throw new TlsException(file, "has a list without its BEGIN line; copy the list again");
    }
    return lists;
  }

  private static CertificateFactory factory() throws CertificateException {
    return CertificateFactory.getInstance("X.509");
  }

  /** Returns the time after which the first of some certificates is no longer valid. */
  static Instant earliestExpiry(Collection<X509Certificate> certificates) {
    return certificates.stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }
}
