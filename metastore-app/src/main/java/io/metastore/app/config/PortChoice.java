package io.metastore.app.config;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Choice of free ports for URLs with port 0. It is made before anything else uses the URLs, so that
 * the log and the member list have the real ports. Not thread-safe.
 */
final class PortChoice implements AutoCloseable {
  // Held until all ports are chosen, so that none is chosen twice.
  private final List<ServerSocket> held = new ArrayList<>();

  /** Returns the URLs with a free port in place of port 0. A repeated URL counts once. */
  List<URI> choose(List<URI> urls) {
    return urls.stream().map(url -> port(url) == 0 ? choose(url) : url).distinct().toList();
  }

  /**
   * Returns the URLs for others with the port of the first listen URL in place of port 0, because
   * nobody could connect to port 0.
   */
  static List<URI> advertised(List<URI> urls, List<URI> listenUrls) {
    int port =
        listenUrls.stream().mapToInt(PortChoice::port).filter(p -> p > 0).findFirst().orElse(0);
    return urls.stream().map(url -> port(url) == 0 ? withPort(url, port) : url).toList();
  }

  private static int port(URI url) {
    return Urls.isSocketFile(url) ? -1 : HostPort.of(url).port();
  }

  private static URI withPort(URI url, int port) {
    return new HostPort(Urls.host(url), port).url(url.getScheme());
  }

  private URI choose(URI url) {
    try {
      ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(Urls.host(url)));
      held.add(socket);
      return withPort(url, socket.getLocalPort());
    } catch (IOException e) {
      return url; // the start fails on this address, and reports it with its setting
    }
  }

  @Override
  public void close() {
    for (ServerSocket socket : held) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new IllegalStateException("cannot close a socket that was never used", e);
      }
    }
  }
}
