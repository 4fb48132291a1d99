package io.metastore.core.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigInteger;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Certificate as it is handed to the JDK where that is stricter than Go, and so than etcd. It has
 * the original signature. A holder's certificate shows no key usage and no Netscape certificate
 * type, and an authority's no name constraints. Immutable.
 */
final class AdaptedCertificate extends X509Certificate {
  private static final long serialVersionUID = 1L;

  /** Identifiers of the key usage and of the Netscape certificate type. */
  private static final Set<String> HIDDEN = Set.of("2.5.29.15", "2.16.840.1.113730.1.1");

  /** The encoded identifier of name constraints, and an unassigned one, with a byte a character. */
  private static final String NAME_CONSTRAINTS = "\6\3\125\35\36";

  private static final String UNASSIGNED = "\6\3\125\35\0";

  private final X509Certificate read;
  private final boolean authority;
  private final byte[] encoded;

  /**
   * Creates a certificate.
   *
   * @param read the part of the certificate that the JDK can read
   * @param encoded the whole certificate, which this one owns
   */
  AdaptedCertificate(X509Certificate read, byte[] encoded) {
    this(read, encoded, /* authority= */ false);
  }

  private AdaptedCertificate(X509Certificate read, byte[] encoded, boolean authority) {
    this.authority = authority;
    this.read = read;
    this.encoded = encoded;
  }

  /**
   * Returns a chain in which the first certificate is adapted. The key usage of authorities counts
   * in Go too, and so does the extended key usage.
   */
  static X509Certificate[] withoutKeyUsage(X509Certificate[] chain)
      throws CertificateEncodingException {
    X509Certificate[] adapted = chain.clone();
    adapted[0] = new AdaptedCertificate(chain[0], chain[0].getEncoded());
    return adapted;
  }

  /**
   * Returns a chain whose authorities show no name constraints, for a caller that applies {@link
   * NameConstraints} itself. The JDK parses them from the bytes, so the bytes are changed.
   */
  static X509Certificate[] withoutNameConstraints(X509Certificate[] chain)
      throws CertificateEncodingException {
    X509Certificate[] adapted = chain.clone();
    for (int i = 1; i < chain.length; i++) {
      if (chain[i].getExtensionValue(NameConstraints.EXTENSION) != null) {
        String bytes = new String(chain[i].getEncoded(), ISO_8859_1);
        byte[] changed = bytes.replace(NAME_CONSTRAINTS, UNASSIGNED).getBytes(ISO_8859_1);
        adapted[i] = new AdaptedCertificate(chain[i], changed, /* authority= */ true);
      }
    }
    return adapted;
  }

  @Override
  public byte[] getEncoded() {
    return encoded.clone();
  }

  @Override
  public boolean @Nullable [] getKeyUsage() {
    return authority ? read.getKeyUsage() : null;
  }

  @Override
  public byte @Nullable [] getExtensionValue(String identifier) {
    return !authority && HIDDEN.contains(identifier) ? null : read.getExtensionValue(identifier);
  }

  @Override
  public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
    read.checkValidity();
  }

  @Override
  public void checkValidity(Date date)
      throws CertificateExpiredException, CertificateNotYetValidException {
    read.checkValidity(date);
  }

  @Override
  public int getVersion() {
    return read.getVersion();
  }

  @Override
  public BigInteger getSerialNumber() {
    return read.getSerialNumber();
  }

  @Override
  @SuppressWarnings("deprecation") // abstract
  public Principal getIssuerDN() {
    return read.getIssuerDN();
  }

  @Override
  @SuppressWarnings("deprecation") // abstract
  public Principal getSubjectDN() {
    return read.getSubjectDN();
  }

  @Override
  public X500Principal getIssuerX500Principal() {
    return read.getIssuerX500Principal();
  }

  @Override
  public X500Principal getSubjectX500Principal() {
    return read.getSubjectX500Principal();
  }

  @Override
  public Date getNotBefore() {
    return read.getNotBefore();
  }

  @Override
  public Date getNotAfter() {
    return read.getNotAfter();
  }

  @Override
  public byte[] getTBSCertificate() throws CertificateEncodingException {
    return read.getTBSCertificate();
  }

  @Override
  public byte[] getSignature() {
    return read.getSignature();
  }

  @Override
  public String getSigAlgName() {
    return read.getSigAlgName();
  }

  @Override
  public String getSigAlgOID() {
    return read.getSigAlgOID();
  }

  @Override
  public byte[] getSigAlgParams() {
    return read.getSigAlgParams();
  }

  @Override
  public boolean[] getIssuerUniqueID() {
    return read.getIssuerUniqueID();
  }

  @Override
  public boolean[] getSubjectUniqueID() {
    return read.getSubjectUniqueID();
  }

  @Override
  public int getBasicConstraints() {
    return read.getBasicConstraints();
  }

  @Override
  public List<String> getExtendedKeyUsage() throws CertificateParsingException {
    return read.getExtendedKeyUsage();
  }

  @Override
  public Collection<List<?>> getSubjectAlternativeNames() throws CertificateParsingException {
    return read.getSubjectAlternativeNames();
  }

  @Override
  public PublicKey getPublicKey() {
    return read.getPublicKey();
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    return read.hasUnsupportedCriticalExtension();
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    return read.getCriticalExtensionOIDs();
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    return read.getNonCriticalExtensionOIDs();
  }

  @Override
  public String toString() {
    return read.toString();
  }

  @Override
  public void verify(PublicKey key)
      throws CertificateException,
          NoSuchAlgorithmException,
          InvalidKeyException,
          NoSuchProviderException,
          SignatureException {
    read.verify(key);
  }

  @Override
  public void verify(PublicKey key, String provider)
      throws CertificateException,
          NoSuchAlgorithmException,
          InvalidKeyException,
          NoSuchProviderException,
          SignatureException {
    read.verify(key, provider);
  }
}
