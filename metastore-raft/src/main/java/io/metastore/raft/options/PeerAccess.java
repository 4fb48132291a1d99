package io.metastore.raft.options;

import io.metastore.core.tls.TlsOptions;
import java.util.Optional;

/**
 * Settings that decide who may use a member's peer port.
 *
 * @param tls TLS between members; empty for connections in the clear
 * @param guardsClients true if the member's settings make its clients show a credential. The
 *     members then prove a key to each other, as they do while authentication is on
 * @param password lets a member without that key show the password of root
 */
public record PeerAccess(Optional<TlsOptions> tls, boolean guardsClients, RootPassword password) {
  /** Creates the settings of a member that has no password, and demands nothing of its clients. */
  public PeerAccess(Optional<TlsOptions> tls) {
    this(tls, false, RootPassword.NONE);
  }

  /** Returns the same settings with TLS. */
  public PeerAccess withTls(TlsOptions other) {
    return new PeerAccess(Optional.of(other), guardsClients, password);
  }
}
