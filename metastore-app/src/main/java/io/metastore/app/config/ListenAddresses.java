package io.metastore.app.config;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting;
import java.net.URI;
import java.util.List;

/**
 * URLs that a server listens on. No two of them use the same port of the same host.
 *
 * @param http URLs for clients that serve only HTTP; may be empty
 * @param metrics additional URLs for health and metrics; may be empty
 */
record ListenAddresses(List<URI> clients, List<URI> http, List<URI> peers, List<URI> metrics) {

  /**
   * Returns all listen addresses, with a free port in place of port 0. It does not resolve host
   * names.
   *
   * @throws ConfigException if two addresses collide
   */
  static ListenAddresses of(Resolution found) throws ConfigException {
    Value clients = found.value(Settings.LISTEN_CLIENT_URLS);
    Value peers = found.value(Settings.LISTEN_PEER_URLS);
    Value http = found.value(HttpSettings.LISTEN_CLIENT_HTTP_URLS);
    Value metrics = found.value(Settings.LISTEN_METRICS_URLS);
    ListenAddresses all;
    try (PortChoice ports = new PortChoice()) {
      all =
          new ListenAddresses(
              ports.choose(found.get(Settings.LISTEN_CLIENT_URLS)),
              optional(found, HttpSettings.LISTEN_CLIENT_HTTP_URLS, ports),
              ports.choose(found.get(Settings.LISTEN_PEER_URLS)),
              optional(found, Settings.LISTEN_METRICS_URLS, ports));
    }
    checkDistinct(clients, all.clients);
    checkDistinct(http, all.http);
    checkDistinct(peers, all.peers);
    checkDistinct(metrics, all.metrics);
    checkApart(clients, all.clients, http, all.http);
    checkApart(http, all.http, peers, all.peers);
    checkApart(http, all.http, metrics, all.metrics);
    checkApart(clients, all.clients, peers, all.peers);
    checkApart(clients, all.clients, metrics, all.metrics);
    checkApart(peers, all.peers, metrics, all.metrics);
    return all;
  }

  private static List<URI> optional(Resolution found, Setting<List<URI>> setting, PortChoice ports)
      throws ConfigException {
    return found.value(setting).text().isEmpty() ? List.of() : ports.choose(found.get(setting));
  }

  private static void checkDistinct(Value value, List<URI> urls) throws ConfigException {
    for (int i = 0; i < urls.size(); i++) {
      for (URI earlier : urls.subList(0, i)) {
        URI url = urls.get(i);
        if (collide(earlier, url)) {
          if (Urls.isSecure(earlier) != Urls.isSecure(url)) {
            throw value.refuse(
                "must not name one address with and without TLS: give %s and %s a port each"
                    .formatted(earlier, url));
          }
          boolean includes = Urls.isWildcard(url) && !Urls.isWildcard(earlier);
          String which = includes ? url + " includes " + earlier : earlier + " includes " + url;
          throw value.refuse("must not name one address twice: " + which);
        }
      }
    }
  }

  private static void checkApart(Value one, List<URI> urls, Value another, List<URI> others)
      throws ConfigException {
    for (URI url : others) {
      if (urls.stream().anyMatch(first -> collide(first, url))) {
        // The message blames a value that the operator wrote, not a default.
        Value wrong = another.given() || !one.given() ? another : one;
        Value right = wrong.equals(another) ? one : another;
        throw wrong.refuse(
            "is also an address of " + right.spelled() + "; each needs a port of its own");
      }
    }
  }

  private static boolean collide(URI one, URI other) {
    if (Urls.isSocketFile(one) || Urls.isSocketFile(other)) {
      return Urls.isSocketFile(one) && Urls.isSocketFile(other) && Urls.isSameFile(one, other);
    }
    HostPort first = HostPort.of(one);
    HostPort second = HostPort.of(other);
    return first.isSpellingOf(second)
        || (first.port() == second.port() && (first.isWildcard() || second.isWildcard()));
  }
}
