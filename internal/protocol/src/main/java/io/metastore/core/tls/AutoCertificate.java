package io.metastore.core.tls;

import io.metastore.api.file.ClosedFolders;
import io.metastore.core.tls.CertificateRequest.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * Self-signed certificate that a server makes for itself, for {@code --auto-tls}. It encrypts the
 * connections. A client knows the server only if it trusts the file with the certificate.
 */
public final class AutoCertificate {
  /** A certificate with less time left is replaced. */
  private static final Duration TIME_LEFT_MIN = Duration.ofDays(30);

  private AutoCertificate() {}

  /**
   * Returns the certificate in a folder, in etcd's files {@code cert.pem} and {@code key.pem}. It
   * is made if there is none, if it expires soon, or if it is not for all hosts.
   *
   * @param hosts host names and IP addresses of the server
   * @throws IOException if a file cannot be written
   */
  public static KeyFiles in(Path folder, List<String> hosts, Duration validity) throws IOException {
    KeyFiles files = new KeyFiles(folder.resolve("cert.pem"), folder.resolve("key.pem"));
    if (!isUsable(files, hosts)) {
      ClosedFolders.create(folder);
      CertificateRequest request =
          CertificateRequest.of(
              "metastore", hosts, Set.of(Usage.SERVER, Usage.CLIENT, Usage.AUTHORITY), validity);
      CertifiedKey.selfSigned(CertifiedKey.newKey(), request).write(files);
    }
    return files;
  }

  private static boolean isUsable(KeyFiles files, List<String> hosts) {
    FileContents contents = FileContents.read(List.of(files.certificate(), files.key()));
    try {
      Flaws flaws = new Flaws();
      OwnCertificate own =
          OwnCertificate.read(files, contents, Instant.now().plus(TIME_LEFT_MIN), flaws);
      flaws.requireNoneBut(new Flaws());
      return hosts.stream()
          .allMatch(host -> CertificateNames.matches(own.chain().getFirst(), host));
    } catch (TlsException e) {
      return false; // missing, damaged or about to expire
    }
  }
}
