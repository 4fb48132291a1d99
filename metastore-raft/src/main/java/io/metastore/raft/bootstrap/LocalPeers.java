package io.metastore.raft.bootstrap;

import io.metastore.api.net.Urls;
import io.metastore.core.tls.TlsException;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.peerkey.PeerKeyFile;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerTls;
import io.metastore.raft.transport.PeerTransport;
import io.metastore.raft.transport.PeerTransportProvider;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Factory of a member's end of connections to the other members, with or without TLS. Stateless.
 */
public final class LocalPeers {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPeers.class);

  private LocalPeers() {}

  /**
   * Opens the member's transport, and reads its certificates if it has any. Writes a warning if
   * anybody can connect from another machine.
   *
   * @param closing gets the steps that close the transport and the certificates
   * @throws StartException if the transport or a file cannot be used
   */
  public static LocalPeer open(NodeOptions options, BiConsumer<String, AutoCloseable> closing)
      throws StartException {
    Optional<PeerTransportProvider> provider = InstalledTransports.chosenBy(options);
    LocalPeer peer = open(options.member(), closing);
    Path directory = options.member().dataDirectory();
    peer.keys().setMember(options.member(), () -> BlankDirectory.isOfFounder(directory));
    PeerKeyFile.load(directory, peer.keys());
    peer.routes().advertise(options.member().advertisePeerUrls());
    options.cluster().initialCluster().values().forEach(peer.routes()::addUrls);
    if (provider.isEmpty() || options.member().peerSockets().isEmpty()) {
      return peer;
    }
    PeerTransport transport = provider.get().open(options.member().name());
    closing.accept("peer transport", transport);
    return peer.transport(transport);
  }

  private static LocalPeer open(MemberOptions member, BiConsumer<String, AutoCloseable> closing)
      throws StartException {
    if (!member.demandsCertificates()) {
      member.peerPorts().stream()
          .filter(address -> !address.getAddress().isLoopbackAddress())
          .forEach(LocalPeers::warn);
    }
    if (member.peerTls().isEmpty()) {
      return LocalPeer.unsecured(Greeting.STRANGER);
    }
    boolean plainPort = member.advertisePeerUrls().stream().noneMatch(Urls::isSecure);
    if (plainPort) {
      LogLine.warn(LOG)
          .addKeyValue("peer-urls", member.advertisePeerUrls())
          .log(
              "the peer port has no TLS; the certificate is only used to reach members with https://");
    }
    try {
      PeerTls tls = PeerTls.open(member.peerTls().get());
      closing.accept("peer certificates", tls);
      return LocalPeer.secured(Greeting.STRANGER, tls);
    } catch (TlsException e) {
      if (plainPort) {
        LogLine.warn(LOG)
            .addKeyValue("because", e.getMessage())
            .log("the certificate cannot be used, so members with https:// cannot be reached");
        return LocalPeer.unsecured(Greeting.STRANGER);
      }
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private static void warn(InetSocketAddress address) {
    LogLine.warn(LOG)
        .addKeyValue("address", address)
        .log(
            "other members need no certificate: whoever can intercept their traffic can read and"
                + " change all data, and so can whoever connects while clients need no credential;"
                + " use --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, or keep the"
                + " port in a network that you trust");
  }
}
