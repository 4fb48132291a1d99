package io.metastore.client;

import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Self-signed certificate for 127.0.0.1, with its key.
 *
 * @param certificate file in PEM format
 * @param key file in PEM format
 */
record Certificate(Path certificate, Path key) {
  /** Makes a certificate in a folder, for servers and clients. */
  static Certificate make(Path folder, String name) throws IOException {
    KeyFiles files = new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
    CertifiedKey.selfSigned(
            CertifiedKey.newKey(),
            CertificateRequest.of(
                name, List.of("127.0.0.1"), Set.of(Usage.SERVER, Usage.CLIENT), Duration.ofDays(2)))
        .write(files);
    return new Certificate(files.certificate(), files.key());
  }
}
