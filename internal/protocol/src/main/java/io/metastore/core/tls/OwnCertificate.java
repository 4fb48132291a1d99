package io.metastore.core.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Certificate of this process, with those of intermediate authorities, and its private key.
 *
 * @param file file of the certificate
 * @param expiry end of the validity of the certificate, or of an authority in the chain that
 *     expires next
 */
record OwnCertificate(Path file, List<X509Certificate> chain, PrivateKey key, Instant expiry) {
  /**
   * Reads and checks a certificate and its key.
   *
   * @throws TlsException if a file cannot be used, or the key does not belong to the certificate
   */
  static OwnCertificate read(KeyFiles files, FileContents contents, Instant now, Flaws flaws)
      throws TlsException {
    Path file = files.certificate();
    List<X509Certificate> chain = Certificates.readOwn(file, contents, flaws);
    PrivateKey key = key(files, contents, chain.getFirst(), flaws);
    List<X509Certificate> counted = new ArrayList<>(List.of(chain.getFirst()));
    for (X509Certificate authority : chain.subList(1, chain.size())) {
      if (authority.getNotAfter().toInstant().isBefore(now)) {
        // The other side may have another path to an authority that it trusts.
        flaws.slight(
            file,
            "the certificate of "
                + authority.getSubjectX500Principal()
                + " in it has expired; remove or renew it");
      } else {
        counted.add(authority);
      }
    }
    Instant expiry = Certificates.earliestExpiry(counted);
    if (expiry.isBefore(now)) {
      flaws.serious(new TlsException(file, "the certificate expired at " + expiry));
    }
    return new OwnCertificate(file, chain, key, expiry);
  }

  private static PrivateKey key(
      KeyFiles files, FileContents contents, X509Certificate certificate, Flaws flaws)
      throws TlsException {
    Path file = files.key();
    KeyAlgorithm algorithm =
        KeyAlgorithm.of(certificate.getPublicKey())
            .orElseThrow(
                () ->
                    new TlsException(
                        files.certificate(),
                        "must have an RSA, ECDSA or Ed25519 key, not "
                            + certificate.getPublicKey().getAlgorithm()));
    List<PemBlock> keys = contents.blocks(file, type -> type.endsWith("PRIVATE KEY"), flaws);
    if (keys.isEmpty()) {
      throw new TlsException(file, "contains no private key in PEM format");
    }
    PemBlock block = keys.getFirst();
    if (block.encrypted() && files.password().isPresent()) {
      block = EncryptedKey.decrypt(file, block, files.password().get());
    }
    return key(files, block, algorithm, certificate);
  }

  private static PrivateKey key(
      KeyFiles files, PemBlock block, KeyAlgorithm algorithm, X509Certificate certificate)
      throws TlsException {
    if (block.encrypted()) {
      throw new TlsException(
          files.key(),
          "must be a key without a password; remove the password where OpenSSL is installed:"
              + " openssl pkey -in ... -out ...");
    }
    String misfit = "is not the key of the certificate in " + files.certificate();
    try {
      byte[] encoded = algorithm.pkcs8(block, KeyAlgorithm.curve(certificate.getPublicKey()));
      PrivateKey key =
          KeyFactory.getInstance(algorithm.jdkName())
              .generatePrivate(new PKCS8EncodedKeySpec(encoded));
      if (algorithm.fit(key, certificate.getPublicKey())) {
        return key;
      }
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException(
          files.key(), misfit + ", or is damaged: an " + algorithm + " key is needed");
    }
    throw new TlsException(files.key(), misfit);
  }
}
