package io.metastore.app.config;

import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting;
import io.metastore.core.tls.TrustOptions;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/**
 * TLS between members.
 *
 * @param port certificates and rules; if the peer URL has no TLS, they only serve to reach members
 *     with TLS
 */
public record PeerSecurity(PortTls port) {
  /**
   * Resolves the settings.
   *
   * @param dataDirectory directory for a certificate that the server makes for itself
   * @param listen URL on which this member listens for others
   */
  static PeerSecurity of(Resolution found, Path dataDirectory, URI listen) throws ConfigException {
    PortTls port =
        PortTls.of(found, TlsFlags.PEERS, dataDirectory.resolve("fixtures").resolve("peer"));
    port.check(TlsFlags.PEERS, found.value(Settings.LISTEN_PEER_URLS), List.of(listen));
    // The authorities also serve to verify members with TLS, while a cluster switches to it.
    if (!Urls.isSecure(listen)
        && found.get(TlsFlags.PEERS.required)
        && !hasPeerKey(found, dataDirectory)) {
      throw found
          .value(TlsFlags.PEERS.required)
          .refuse(
              "checks nobody at %s, which has no TLS; leave it out until the peer URLs have https://"
                  .formatted(listen));
    }
    if (found.get(TlsFlags.PEERS.clientCertificate).isEmpty()) {
      // Members show the certificate that they have as servers. So the same authority can issue
      // certificates for clients, who are no members.
      port = port.withTrust(TrustOptions::withServersOnly);
    }
    if (!found.get(TlsSettings.PEER_SKIP_CLIENT_SAN_VERIFICATION)) {
      port = port.withTrust(TrustOptions::withSourceChecked);
    }
    return new PeerSecurity(port);
  }

  /** Returns true if clients need a credential, so that the peer key keeps strangers out. */
  private static boolean hasPeerKey(Resolution found, Path dataDirectory) throws ConfigException {
    return found.present(AuthSettings.ROOT_PASSWORD_FILE)
        || ClientSecurity.of(found, dataDirectory).demandsCertificates();
  }

  /**
   * Checks that URLs of members have the same scheme as a URL of this member.
   *
   * @throws ConfigException if one has another scheme
   */
  static void check(Value setting, List<URI> urls, Setting<?> ownSetting, URI own)
      throws ConfigException {
    boolean secure = Urls.isSecure(own);
    for (URI url : urls) {
      if (Urls.isSecure(url) != secure) {
        throw setting.refuse(
            "must have %s:// like %s".formatted(secure ? "https" : "http", ownSetting.flag()));
      }
    }
  }
}
