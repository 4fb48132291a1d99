package io.metastore.raft.ratis.rpc;

import io.metastore.raft.address.PeerLocator;
import io.metastore.raft.ratis.peer.PeerSettings;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * The other voters and learners in the log's configuration. Replicas are left out, because only a
 * leader calls them. For a learner, other learners are left out too. Thread-safe.
 */
record OtherMembers(PeerServer peers) {
  /** Returns the targets of connections to them; none while this member stops. */
  List<PeerAddress> targets() {
    RaftServer.Division division;
    try {
      division = peers.division();
    } catch (IOException | NoSuchElementException stopping) {
      return List.of();
    }
    RaftConfiguration configuration = division.getRaftConf();
    return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        .filter(role -> role == RaftPeerRole.FOLLOWER || !division.getInfo().isListener())
        .flatMap(role -> configuration.getAllPeers(role).stream())
        .map(RaftPeer::getId)
        .filter(id -> !id.equals(division.getId()) && !peers.senders().isReplica(id))
        .flatMap(id -> peers.findTarget(id).stream())
        .toList();
  }

  /** Returns true if this member cannot call one of them, or none of them calls this member. */
  boolean isAnyMissed() {
    boolean called = !peers.connectedSince().isEmpty();
    return targets().stream().anyMatch(other -> !called || !peers.link().isConnected(other));
  }

  /**
   * Returns true if this member knows no others, but a member of its cluster demands the peer key.
   * That member sends no introduction, which would show that this directory is an older copy. A
   * known replica shows only that this member has lost its key file.
   */
  boolean isAloneByMistake() {
    PeerSettings settings = peers.settings();
    return settings
        .own()
        .key()
        .demander()
        .filter(other -> !settings.member().removals().isRemoved(other.member()))
        .filter(other -> !peers.senders().isReplica(RatisIds.peer(other.member())))
        .filter(other -> targets().isEmpty())
        .isPresent();
  }

  PeerLocator.Members known() {
    return new PeerLocator.Members(
        this::targets,
        member -> peers.address(RatisIds.peer(member)),
        peers.settings().member().addresses().seeds());
  }
}
