package io.metastore.app.server;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.net.Urls;
import io.metastore.app.config.ClientSecurity;
import io.metastore.app.config.PeerSecurity;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.metrics.CertificateGauge;
import io.metastore.app.port.PortSecurity;
import io.metastore.core.tls.AutoCertificate;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.core.tls.TlsException;
import io.metastore.core.tls.TlsOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Opener of the certificates for the ports of a server. Stateless. */
final class ServerCertificates {
  private static final String PURPOSE = "clients";

  private ServerCertificates() {}

  /**
   * Opens the TLS of the ports for clients and metrics. It first makes a certificate if the server
   * needs one and has none.
   *
   * @param gauge gets the certificates, to report when they expire
   * @return empty if no URL uses TLS
   * @throws StartException if a file cannot be used; the message names it
   */
  static Optional<PortSecurity> open(ServerConfig config, CertificateGauge gauge)
      throws StartException {
    ClientSecurity security = config.service().tls().clients();
    List<URI> secured =
        Stream.of(
                config.member().clientUrls(),
                config.service().http().urls(),
                config.member().metricsUrls())
            .flatMap(List::stream)
            .filter(Urls::isSecure)
            .toList();
    if (secured.isEmpty()) {
      return Optional.empty();
    }
    TlsOptions options = security.tls().orElseThrow();
    if (security.autoValidity().isPresent()) {
      make(options, secured, security.autoValidity().get());
    }
    try {
      TlsCredentials credentials = TlsCredentials.openForServer(PURPOSE, options);
      gauge.add(PURPOSE, credentials::expiries, credentials::authorityExpiries);
      return Optional.of(new PortSecurity(credentials, security.identifiesUsers()));
    } catch (TlsException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns the TLS between members, and first makes a certificate if the server needs one.
   *
   * @return empty if the peer URL has no TLS
   * @throws StartException if a certificate cannot be written
   */
  static Optional<TlsOptions> ofPeers(ServerConfig config) throws StartException {
    PeerSecurity security = config.service().tls().peers();
    if (security.port().options().isEmpty()) {
      return Optional.empty();
    }
    TlsOptions options = security.port().options().get();
    if (security.port().autoValidity().isPresent()) {
      make(options, config.member().advertisePeerUrls(), security.port().autoValidity().get());
    }
    return Optional.of(options);
  }

  private static void make(TlsOptions options, List<URI> urls, Duration validity)
      throws StartException {
    Path certificate = options.identity().orElseThrow().certificate().toAbsolutePath();
    Path folder = Objects.requireNonNull(certificate.getParent(), "a file is in a folder");
    List<String> hosts =
        urls.stream().filter(url -> !Urls.isSocketFile(url)).map(Urls::host).distinct().toList();
    try {
      // The folder is fixtures/<purpose> in the data directory, which may not exist yet.
      ClosedFolders.createNamed(folder.resolveSibling("").resolveSibling(""));
      AutoCertificate.in(folder, hosts, validity);
    } catch (IOException e) {
      throw new StartException(folder + ": a certificate cannot be written: " + e, e);
    }
  }
}
