package io.metastore.core.tls;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Open connections with the certificates of their other sides, so that they can end when these are
 * revoked. Thread-safe.
 */
final class OpenConnections {
  private static final int CLEANING_MIN = 64;

  private final Map<TlsConnection, List<X509Certificate>> certificates = new ConcurrentHashMap<>();

  /** Number of connections at which closed ones are removed: twice the number that stayed last. */
  private final AtomicInteger cleaningSize = new AtomicInteger(CLEANING_MIN);

  void add(List<X509Certificate> chain, TlsConnection connection) {
    certificates.put(connection, chain);
    if (certificates.size() >= cleaningSize.get()) {
      certificates.keySet().removeIf(known -> !known.isOpen());
      cleaningSize.set(Math.max(CLEANING_MIN, 2 * certificates.size()));
    }
  }

  /** Ends the connections whose certificates are revoked. Returns their number. */
  int endRevoked(Predicate<X509Certificate> revoked) {
    List<TlsConnection> ended = new ArrayList<>();
    certificates.forEach(
        (connection, chain) -> {
          if (connection.isOpen() && chain.stream().anyMatch(revoked)) {
            ended.add(connection);
          }
        });
    ended.forEach(TlsConnection::end);
    return ended.size();
  }
}
