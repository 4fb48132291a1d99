package io.metastore.core.tls;

import io.metastore.core.tls.CertificateRequest.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Certificates for trials on one machine: a new authority, a certificate for all members, and one
 * for clients.
 *
 * @param authority file with the certificate of the authority
 * @param member certificate of the members, for clients and for each other
 * @param client certificate of a client
 */
public record TrialCertificates(Path authority, KeyFiles member, KeyFiles client) {
  private static final List<String> HOSTS = List.of("localhost", "127.0.0.1", "::1");
  private static final Duration VALIDITY = Duration.ofDays(365);

  /**
   * Makes the certificates and writes them into a folder. Existing ones are replaced.
   *
   * @param user common name of the client: the user that it is for servers with authentication
   */
  public static TrialCertificates create(Path folder, String user) throws IOException {
    return create(folder, user, CertifiedKey::newKey);
  }

  /** Like {@link #create(Path, String)}, with keys of another kind. */
  public static TrialCertificates create(Path folder, String user, Supplier<KeyPair> keys)
      throws IOException {
    CertifiedKey authority =
        CertifiedKey.selfSigned(keys.get(), request("MetaStore trial", List.of(), Usage.AUTHORITY));
    Files.createDirectories(folder);
    KeyFiles files = files(folder, "ca");
    authority.write(files);
    return new TrialCertificates(
        files.certificate(),
        issue(
            authority,
            keys.get(),
            folder,
            "member",
            request("member", HOSTS, Usage.SERVER, Usage.CLIENT)),
        issue(authority, keys.get(), folder, "client", request(user, List.of(), Usage.CLIENT)));
  }

  private static KeyFiles files(Path folder, String name) {
    return new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  private static CertificateRequest request(String name, List<String> hosts, Usage... usages) {
    return CertificateRequest.of(name, hosts, Set.of(usages), VALIDITY);
  }

  private static KeyFiles issue(
      CertifiedKey authority, KeyPair key, Path folder, String name, CertificateRequest request)
      throws IOException {
    KeyFiles files = files(folder, name);
    authority.issue(key, request).write(files);
    return files;
  }
}
