package io.metastore.app.cli;

import io.metastore.api.file.ShellWords;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.TlsException;
import io.metastore.core.tls.TrialCertificates;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;

/**
 * Security of the connections of a cluster on this machine. With TLS, members and clients prove who
 * they are by certificates that were made for this cluster. Immutable.
 *
 * @param tls certificates; empty for connections in the clear
 */
record DevSecurity(Optional<Tls> tls) {
  /** Connections in the clear. */
  static final DevSecurity NONE = new DevSecurity(Optional.empty());

  /** User whose certificate is made. It may do everything if authentication is enabled. */
  private static final String USER = "root";

  /**
   * Certificates of a cluster.
   *
   * @param files their files
   * @param client TLS of this process as a client of the members
   */
  record Tls(TrialCertificates files, ClientTls client) {}

  /** Makes certificates in a folder. */
  static DevSecurity withTls(Path folder) throws IOException {
    TrialCertificates files = TrialCertificates.create(folder, USER);
    try {
      ClientTls client =
          ClientTls.read(
              new ClientTls.Files(Optional.of(files.authority()), Optional.of(files.client())));
      return new DevSecurity(Optional.of(new Tls(files, client)));
    } catch (TlsException e) {
      throw new IllegalStateException("new certificates cannot be used", e);
    }
  }

  /** Returns the URL of a port on this machine. */
  String url(int port) {
    return (tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + port;
  }

  /** Returns the flags of a member. */
  List<String> memberFlags() {
    return tls.map(Tls::files)
        .map(
            files ->
                List.of(
                    "--trusted-ca-file=" + files.authority(),
                    "--cert-file=" + files.member().certificate(),
                    "--key-file=" + files.member().key(),
                    "--client-cert-auth",
                    "--peer-trusted-ca-file=" + files.authority(),
                    "--peer-cert-file=" + files.member().certificate(),
                    "--peer-key-file=" + files.member().key(),
                    "--peer-client-cert-auth"))
        .orElse(List.of());
  }

  /** Returns the flags of a client, each with a space behind it. */
  String clientFlags() {
    return tls.map(Tls::files)
        .map(
            files ->
                "--cacert=%s --cert=%s --key=%s "
                    .formatted(
                        ShellWords.quoted(files.authority().toString()),
                        ShellWords.quoted(files.client().certificate().toString()),
                        ShellWords.quoted(files.client().key().toString())))
        .orElse("");
  }

  /** Sets the certificates of a connection to a member. */
  void secure(HttpURLConnection connection) {
    if (tls.isPresent() && connection instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls.get().client().sockets());
    }
  }
}
