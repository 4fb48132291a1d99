package io.metastore.app.config;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * TLS of the ports for clients and metrics.
 *
 * @param port certificates and rules
 * @param identifiesUsers true if a client without a token is the user that its certificate names
 */
public record ClientSecurity(PortTls port, boolean identifiesUsers) {
  /**
   * Resolves the settings.
   *
   * @param dataDirectory directory for a certificate that the server makes for itself
   */
  static ClientSecurity of(Resolution found, Path dataDirectory) throws ConfigException {
    // etcd has the same folder, so that scripts find the certificate.
    Path folder = dataDirectory.resolve("fixtures").resolve("client");
    return new ClientSecurity(
        PortTls.of(found, TlsFlags.CLIENTS, folder), found.get(TlsFlags.CLIENTS.required));
  }

  /**
   * Refuses a URL without TLS, on which anybody could go around the check of certificates.
   *
   * @throws ConfigException for the first such URL
   */
  void requireChecked(Resolution found, ListenAddresses listen) throws ConfigException {
    if (!demandsCertificates()) {
      return;
    }
    List<URI> urls = Stream.concat(listen.clients().stream(), listen.http().stream()).toList();
    boolean someChecked =
        Stream.concat(urls.stream(), listen.metrics().stream()).anyMatch(Urls::isSecure);
    if (someChecked && found.present(AuthSettings.ROOT_PASSWORD_FILE)) {
      return; // a client without a certificate needs a password
    }
    for (URI url : urls) {
      // Installers name such a URL for their own commands. The default URL is nobody's choice.
      boolean local =
          Urls.isSocketFile(url)
              || (found.value(Settings.LISTEN_CLIENT_URLS).given()
                  && HostPort.of(url).isLoopback());
      if (!Urls.isSecure(url) && !(local && someChecked)) {
        Setting<?> check =
            identifiesUsers ? TlsFlags.CLIENTS.required : TlsFlags.CLIENTS.authorities;
        throw found
            .value(check)
            .refuse(
                "checks nobody at %s, which has no TLS; use https:// there, or %s"
                    .formatted(
                        url,
                        someChecked
                            ? "demand passwords with " + AuthSettings.ROOT_PASSWORD_FILE.flag()
                            : "remove the checks of certificates"));
      }
    }
  }

  /** Returns certificates and rules; empty if the server has no certificate. */
  public Optional<TlsOptions> tls() {
    return port.options();
  }

  /** Returns true if a client with TLS must show a certificate. */
  public boolean demandsCertificates() {
    return tls().filter(tls -> tls.trust().verified() == TrustOptions.Verified.BOTH).isPresent();
  }

  /** See {@link PortTls#autoValidity}. */
  public Optional<Duration> autoValidity() {
    return port.autoValidity();
  }
}
