package io.metastore.raft.transport;

import io.metastore.api.net.Urls;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Choice of the peer ports at which a member with a certificate uses TLS. The ports differ while a
 * cluster switches to TLS or back (ADR 110).
 *
 * <p>A member expects the other ports to be like its own. <b>If its own port has TLS, it connects
 * in the clear only to a member that has announced such a URL.</b> That announcement must come over
 * TLS. So neither a failed handshake nor an outdated URL can turn TLS off.
 *
 * <p>Thread-safe.
 */
public final class TlsChoice {
  private final Map<String, Boolean> usedByAddress = new ConcurrentHashMap<>();
  // Set once, before the first connection.
  private volatile boolean usedAtOwnPort = true;

  TlsChoice() {}

  void advertise(List<URI> own) {
    usedAtOwnPort = own.isEmpty() || own.stream().anyMatch(Urls::isSecure);
  }

  /** Records the peer URLs that the member with an address has named as its own. */
  public void announce(String address, List<URI> urls) {
    usedByAddress.put(address, urls.stream().anyMatch(Urls::isSecure));
  }

  /** Learns from a failed greeting what the port at an address expects. */
  void failed(String address, IOException failure) {
    String reason = RefusalLog.reason(failure).orElse("");
    if (reason.equals(Misfits.USES_TLS)) {
      usedByAddress.put(address, true);
    } else if (reason.equals(Misfits.USES_NO_TLS)) {
      usedByAddress.remove(address, true);
    }
  }

  boolean isUsedAtOwnPort() {
    return usedAtOwnPort;
  }

  boolean isUsedAt(String address) {
    return usedByAddress.getOrDefault(address, usedAtOwnPort);
  }
}
