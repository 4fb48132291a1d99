package io.metastore.raft.options;

import io.metastore.api.net.Urls;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Identity and addresses of a member.
 *
 * @param name this member's name, one of those in {@link ClusterOptions#initialCluster}
 * @param dataDirectory directory of the member's log and store; created if it does not exist
 * @param peerSockets addresses of the port for the other members: hosts and ports, or files of Unix
 *     sockets. None for a cluster that will never have other members
 * @param advertisePeerUrls URLs under which the other members reach this one
 * @param advertiseClientUrls URLs that clients get in the member list
 * @param security who may use the peer port. The own port has TLS only if an advertised URL says so
 * @param log place, durability and transport of the Raft log
 */
public record MemberOptions(
    String name,
    Path dataDirectory,
    List<SocketAddress> peerSockets,
    List<URI> advertisePeerUrls,
    List<URI> advertiseClientUrls,
    PeerAccess security,
    RaftLogOptions log) {
  public MemberOptions {
    peerSockets = List.copyOf(peerSockets);
    advertisePeerUrls = List.copyOf(advertisePeerUrls);
    advertiseClientUrls = List.copyOf(advertiseClientUrls);
  }

  /** Returns the TLS between members; empty for connections in the clear. */
  public Optional<TlsOptions> peerTls() {
    return security.tls();
  }

  /** Returns true if the peer port accepts only members with a trusted certificate. */
  public boolean demandsCertificates() {
    return advertisePeerUrls.stream().anyMatch(Urls::isSecure)
        && peerTls()
            .filter(tls -> tls.trust().verified() == TrustOptions.Verified.BOTH)
            .isPresent();
  }

  /**
   * Returns the level for the lines about a start, an election and a stop. They tell nothing new if
   * only the member's own program can reach it.
   */
  public Level routineLevel() {
    return peerSockets.isEmpty() && advertiseClientUrls.isEmpty() ? Level.DEBUG : Level.INFO;
  }

  /** Returns the {@link #peerSockets} that are a host and a port. */
  public List<InetSocketAddress> peerPorts() {
    return peerSockets.stream()
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Returns the options of a member with a port for the other members, without TLS. */
  public static MemberOptions of(
      String name,
      Path dataDirectory,
      InetSocketAddress peerListen,
      List<URI> advertisePeerUrls,
      List<URI> advertiseClientUrls) {
    return new MemberOptions(
        name,
        dataDirectory,
        List.of(peerListen),
        advertisePeerUrls,
        advertiseClientUrls,
        new PeerAccess(Optional.empty()),
        RaftLogOptions.DEFAULT);
  }

  /** Returns the same options with TLS between members. */
  public MemberOptions withPeerTls(TlsOptions tls) {
    return withSecurity(security.withTls(tls));
  }

  /** Returns the same options with other rules for the peer port. */
  public MemberOptions withSecurity(PeerAccess other) {
    return new MemberOptions(
        name, dataDirectory, peerSockets, advertisePeerUrls, advertiseClientUrls, other, log);
  }

  /** Returns the same options with another transport between members, by its name. */
  public MemberOptions withPeerTransport(String transport) {
    return new MemberOptions(
        name,
        dataDirectory,
        peerSockets,
        advertisePeerUrls,
        advertiseClientUrls,
        security,
        new RaftLogOptions(log.directory(), log.synced(), transport));
  }

  /** Returns the same options without a port for other members. */
  public MemberOptions withoutPeers() {
    return new MemberOptions(
        name,
        dataDirectory,
        List.of(),
        advertisePeerUrls,
        advertiseClientUrls,
        new PeerAccess(Optional.empty()),
        log);
  }
}
