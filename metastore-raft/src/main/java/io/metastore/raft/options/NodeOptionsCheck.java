package io.metastore.raft.options;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/** Check of a node's options before anything is opened. Stateless. */
public final class NodeOptionsCheck {
  private NodeOptionsCheck() {}

  /**
   * Checks options.
   *
   * @throws StartException if the node cannot start with them; names the setting by its flag
   */
  public static void check(NodeOptions options) throws StartException {
    SystemText.check(options.member().dataDirectory());
    require(!options.member().name().isBlank(), "name: must not be empty");
    require(
        options.tuning().limits().proposalQueueMax() >= 1,
        "proposal-queue-max: must be at least 1, is "
            + options.tuning().limits().proposalQueueMax());
    require(
        options.tuning().limits().requestBytesMax() >= 1,
        "max-request-bytes: must be at least 1, is " + options.tuning().limits().requestBytesMax());
    require(
        options.tuning().limits().keyBytesMax() >= 0,
        "max-key-bytes: must be at least 0, is " + options.tuning().limits().keyBytesMax());
    require(
        options.tuning().electionTimeout().toNanos()
            >= 5 * options.tuning().heartbeatInterval().toNanos(),
        "election-timeout: must be at least 5 times heartbeat-interval, is "
            + options.tuning().electionTimeout().toMillis()
            + " ms against "
            + options.tuning().heartbeatInterval().toMillis()
            + " ms");
    checkMemory(options.tuning().memoryBytes());
    DescriptorShares descriptors = DescriptorShares.ofProcess();
    require(
        descriptors.limit() >= DescriptorShares.LIMIT_MIN,
        "the process may open "
            + descriptors.limit()
            + " files (ulimit -n), but a member needs "
            + DescriptorShares.LIMIT_MIN
            + ", and more for clients: raise the limit");
    checkCluster(options);
    for (InetSocketAddress address : options.member().peerPorts()) {
      checkPeerPort(address);
    }
    if (options.member().peerSockets().isEmpty()) {
      require(
          options.cluster().initialCluster().size() == 1,
          "initial-cluster: a member without a port for peers must be the only member,"
              + " but the list has "
              + options.cluster().initialCluster().size());
    }
  }

  private static void checkMemory(long bytes) throws StartException {
    try {
      var _ = new MemoryBudget(bytes);
    } catch (IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private static void checkCluster(NodeOptions options) throws StartException {
    require(
        !options.cluster().forceNew() || !options.cluster().entry().isReplica(),
        "force-new-cluster: makes this member a voter, so leave out --replica");
    List<URI> own =
        options.cluster().initialCluster().getOrDefault(options.member().name(), List.of());
    require(
        !own.isEmpty(),
        "initial-cluster: has no member named "
            + options.member().name()
            + ", only "
            + options.cluster().initialCluster().keySet().stream().sorted().toList());
    require(
        options.cluster().joining()
            || new HashSet<>(own).equals(new HashSet<>(options.member().advertisePeerUrls())),
        "initial-cluster: gives \""
            + options.member().name()
            + "\" the peer URLs "
            + own
            + ", initial-advertise-peer-urls says "
            + options.member().advertisePeerUrls());
    for (Map.Entry<String, List<URI>> member : options.cluster().initialCluster().entrySet()) {
      for (URI url : member.getValue()) {
        require(
            PeerUrls.isValid(url) || HostPort.in(url).filter(at -> at.port() > 0).isPresent(),
            "initial-cluster: member "
                + member.getKey()
                + " has the peer URL "
                + url
                + ", which lacks a host or a port");
        checkScheme(options.member(), member.getKey(), url);
      }
    }
  }

  /** Checks that a member's peer URL is one to which this member can connect. */
  private static void checkScheme(MemberOptions own, String member, URI url) throws StartException {
    String scheme = own.peerTls().isPresent() ? "https" : "http";
    require(
        own.peerSockets().isEmpty()
            || (PeerUrls.isValid(url) && (own.peerTls().isPresent() || !Urls.isSecure(url))),
        "initial-cluster: member "
            + member
            + " has the peer URL "
            + url
            + ", which must begin with "
            + scheme
            + ":// because this member has "
            + (own.peerTls().isPresent() ? "a" : "no")
            + " certificate for the others");
  }

  private static void checkPeerPort(InetSocketAddress address) throws StartException {
    // Ratis reports a port in use only after it has opened the log, and without an exception.
    try {
      PortCheck.awaitFree(address);
    } catch (IOException e) {
      throw new StartException(
          "listen-peer-urls",
          address.getHostString() + ":" + address.getPort(),
          "cannot be listened on (" + e.getMessage() + "): name a free port of this host",
          e);
    }
  }

  private static void require(boolean condition, String message) throws StartException {
    if (!condition) {
      throw new StartException(message);
    }
  }
}
