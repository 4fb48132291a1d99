package io.metastore.raft.ratis.peer;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.transport.LocalPeer;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Settings and collaborators that all exchanges with other members share.
 *
 * @param own this member's end of connections, without a handshake
 * @param electable returns false while this member must not lead
 */
public record PeerSettings(
    LocalPeer own,
    LocalMember member,
    MemberDisks disks,
    BooleanSupplier electable,
    NodeMetrics metrics,
    ScopeTimer timer,
    Intervals intervals) {
  /**
   * Times of the exchanges.
   *
   * @param heartbeat between heartbeats to a follower
   * @param silenceMax after which a member that does not answer counts as lost
   */
  public record Intervals(Duration heartbeat, Duration silenceMax) {}

  public Duration heartbeatInterval() {
    return intervals.heartbeat();
  }

  public Duration silenceMax() {
    return intervals.silenceMax();
  }

  public List<SocketAddress> listen() {
    return member.addresses().listen();
  }
}
