package io.metastore.core.tls;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Files of a certificate and its private key, in PEM format.
 *
 * @param certificate the certificate, followed by those of intermediate authorities
 * @param key the key as PKCS#8, PKCS#1 or SEC1
 * @param password password of an encrypted key in PKCS#8, which {@link #toString()} leaves out
 */
public record KeyFiles(Path certificate, Path key, Optional<String> password) {
  /** Creates the files of a key without a password. */
  public KeyFiles(Path certificate, Path key) {
    this(certificate, key, Optional.empty());
  }

  @Override
  public String toString() {
    return "KeyFiles[certificate=" + certificate + ", key=" + key + "]";
  }
}
