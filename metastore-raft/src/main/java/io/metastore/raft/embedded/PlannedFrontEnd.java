package io.metastore.raft.embedded;

import io.metastore.api.OpenOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.task.Failures;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.raft.InstalledEngines;
import io.metastore.raft.Node;
import io.metastore.raft.embedded.FrontEndProvider.FrontEnd;
import io.metastore.raft.options.PortCheck;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.LoggerFactory;

/**
 * Port for etcd's clients that opens when its node has started. Its address is fixed before,
 * because the node publishes it in the member list.
 */
record PlannedFrontEnd(FrontEndProvider provider, InetSocketAddress address) {
  // Below the ports that the system gives to outgoing connections, any of which could take the port
  // before it is opened.
  private static final int PORT_MIN = 10_000;
  private static final int PORT_MAX = 32_000;
  private static final int TRIES_MAX = 100;

  /**
   * Plans a front end at an address. Replaces port 0 by a free port.
   *
   * @throws RefusedException if no front end is installed, or no port is free
   */
  static PlannedFrontEnd at(InetSocketAddress address) {
    return new PlannedFrontEnd(
        installed("a port for clients"), address.getPort() == 0 ? withFreePort(address) : address);
  }

  /** Returns the provider, or refuses what needs it. */
  static FrontEndProvider installed(String need) {
    try {
      return ServiceLoader.load(FrontEndProvider.class)
          .findFirst()
          .or(
              () ->
                  ServiceLoader.load(FrontEndProvider.class, PlannedFrontEnd.class.getClassLoader())
                      .findFirst())
          .orElseThrow(
              () ->
                  refused(
                      need
                          + " needs the artifact metastore-embedded in place of metastore-raft,"
                          + " or metastore-app beside it"));
    } catch (ServiceConfigurationError e) {
      throw Failures.withCause(
          refused(need + " needs code that cannot be loaded: " + InstalledEngines.reason(e)), e);
    }
  }

  /** Returns a monitor of the installed provider. A node without a port also runs without one. */
  static NodeMonitor monitor() {
    try {
      return installed("a monitor").monitor();
    } catch (RefusedException | LinkageError e) {
      LoggerFactory.getLogger(PlannedFrontEnd.class).debug("this member has no metrics", e);
      return NodeMonitor.NONE;
    }
  }

  private static InetSocketAddress withFreePort(InetSocketAddress wanted) {
    String reason = "";
    for (int i = 0; i < TRIES_MAX; i++) {
      int port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
      InetSocketAddress address = new InetSocketAddress(wanted.getAddress(), port);
      try {
        PortCheck.requireFree(address);
        return address;
      } catch (IOException e) {
        reason = String.valueOf(e.getMessage());
      }
    }
    throw refused(wanted + ": no free port in " + TRIES_MAX + " tries (" + reason + ")");
  }

  private static RefusedException refused(String message) {
    return new RefusedException(ErrorCode.OTHER, message);
  }

  /** Returns the URL for clients. */
  URI url(OpenOptions options) {
    String scheme = options.tls().isPresent() ? "https" : "http";
    String host = address.getHostString();
    return URI.create(
        scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort());
  }

  /** Opens the port. */
  FrontEnd open(Node node, NodeMonitor monitor, OpenOptions options) throws StartException {
    return provider.serve(
        node,
        monitor,
        new FrontEndProvider.Port(
            address,
            options.tls().map(source -> TlsOptions.of(source, TrustOptions.Verified.BOTH))),
        options.electionTimeout(),
        options.requestTimeout());
  }
}
