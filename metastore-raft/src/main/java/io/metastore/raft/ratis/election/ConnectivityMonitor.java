package io.metastore.raft.ratis.election;

import io.metastore.raft.ratis.peer.LastEntries;
import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that looks, once in each election timeout, for two faults that no election ends.
 *
 * <p><b>No leader calls this member.</b> It may have been removed. A learner, or a member that
 * lacks entries, asks for no votes, and the peers may not have known of the removal when they met
 * it. So it introduces itself to the voters again.
 *
 * <p><b>The leader calls, but cannot be called.</b> Its port refuses connections, or packets to it
 * are lost. This member then cannot forward requests. If it can connect to a majority instead, its
 * answers to heartbeats say that the contact is <i>one-way</i>. A leader that hears this from a
 * majority transfers the leadership. No heartbeat of its successor reaches it, so it abstains from
 * elections for a while. It would otherwise depose a successor that is slow to send its first
 * entry.
 *
 * <p>Thread-safe; one task calls {@link #check}.
 */
public final class ConnectivityMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectivityMonitor.class);

  /** Number of the field, unknown to Ratis, that marks an answer. */
  private static final int ONE_WAY_FIELD = 1001;

  static final UnknownFieldSet ONE_WAY =
      UnknownFieldSet.newBuilder()
          .addField(ONE_WAY_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  private static final long NO_TERM = -1;

  private final Peers peers;
  // Only the task uses this: the term whose leader was unreachable at the last check.
  private long suspectTerm = NO_TERM;
  // Written by the task: the same, if that was also so at the check before. A proxy may restart.
  private volatile long oneWayTerm = NO_TERM;
  // Written by the tasks of the heartbeats.
  private volatile long abstentionEndNanos = System.nanoTime();

  public ConnectivityMonitor(Peers peers) {
    this.peers = peers;
  }

  /** Returns true if the sender of an answer cannot connect to its leader. */
  public static boolean isOneWay(AppendEntriesReplyProto reply) {
    return reply.getUnknownFields().hasField(ONE_WAY_FIELD);
  }

  /** Records the answer of a follower to this member's heartbeat. */
  public void answered(AppendEntriesReplyProto reply) {
    if (isOneWay(reply)) {
      abstentionEndNanos = System.nanoTime() + 2 * peers.settings().silenceMax().toNanos();
    }
  }

  /** Returns true while this member must not stand by itself. */
  public boolean abstains() {
    return System.nanoTime() - abstentionEndNanos < 0;
  }

  /** Returns the answer to a leader, with the mark if the contact is one-way. */
  public AppendEntriesReplyProto marked(AppendEntriesReplyProto reply) {
    return reply.getTerm() == oneWayTerm
        ? reply.toBuilder().mergeUnknownFields(ONE_WAY).build()
        : reply;
  }

  /** Looks once. */
  public void check(RaftServer.Division division) throws InterruptedException {
    // Until its admission, a member introduces itself in every round.
    if (division.getInfo().isLeader() || !peers.settings().member().incarnation().isAdmitted()) {
      return;
    }
    long term = division.getInfo().getCurrentTerm();
    RaftPeerId leader = callingLeader(division.getInfo());
    if (leader == null && !asksForVotes(division)) {
      var _ = reachesMajority(division, null);
    }
    if (leader != null && peers.isConnected(leader) && hangs(division, leader)) {
      suspectTerm = term;
      oneWayTerm = term;
      return;
    }
    boolean suspect =
        leader != null
            && !peers.isConnected(leader)
            && !reaches(leader)
            && reachesMajority(division, leader);
    oneWayTerm = suspect && suspectTerm == term ? term : NO_TERM;
    suspectTerm = suspect ? term : NO_TERM;
  }

  /**
   * Returns true if the leader keeps calling, but for an election timeout gives no answer on an
   * open connection, while a majority does. A connection that loses its packets would end only
   * after several timeouts of requests.
   */
  private boolean hangs(RaftServer.Division division, RaftPeerId leader)
      throws InterruptedException {
    Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
    if (voters.stream().noneMatch(voter -> voter.getId().equals(division.getId()))) {
      return false;
    }
    long halfMillis = division.properties().minRpcTimeout().toLong(TimeUnit.MILLISECONDS) / 2;
    CompletableFuture<byte[]> ofLeader = ping(leader);
    if (endsWithin(ofLeader, halfMillis)) {
      return false;
    }
    List<CompletableFuture<byte[]>> ofOthers =
        voters.stream()
            .map(RaftPeer::getId)
            .filter(id -> !id.equals(leader) && !id.equals(division.getId()))
            .map(this::ping)
            .toList();
    if (endsWithin(ofLeader, halfMillis) || silentMillis(division.getInfo()) > halfMillis) {
      return false;
    }
    long answered = ofOthers.stream().filter(ping -> ping.state() == Future.State.SUCCESS).count();
    return 2 * (answered + 1) > voters.size();
  }

  /** Sends a request that a member answers without its disk. */
  private CompletableFuture<byte[]> ping(RaftPeerId member) {
    try {
      return peers
          .connection(member, Lane.CONTROL)
          .ask(RequestKind.TERM, new byte[0], peers.settings().silenceMax());
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static boolean endsWithin(Future<byte[]> ping, long millis) throws InterruptedException {
    try {
      var _ = ping.get(millis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("no answer from the leader", e);
    }
    return ping.isDone();
  }

  /** Returns true if the answers to its own requests would tell this member of its removal. */
  boolean asksForVotes(RaftServer.Division division) {
    // A new voter has the role of a follower before it has its vote.
    return !division.getInfo().isListener()
        && division.getRaftConf().getCurrentPeers().stream()
            .anyMatch(voter -> voter.getId().equals(division.getId()))
        && !peers.settings().member().incarnation().isBelowFloor(LastEntries.of(division));
  }

  /** Returns the leader, unless it is silent. Only a candidate forgets a silent leader. */
  private @Nullable RaftPeerId callingLeader(DivisionInfo info) {
    return silentMillis(info) > peers.settings().silenceMax().toMillis()
        ? null
        : info.getLeaderId();
  }

  private static long silentMillis(DivisionInfo info) {
    return info.getRoleInfoProto().getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs();
  }

  /** Introduces this member to all voters but one. Returns true if they make a majority. */
  private boolean reachesMajority(RaftServer.Division division, @Nullable RaftPeerId without) {
    Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
    long reached =
        voters.stream()
            .map(RaftPeer::getId)
            .filter(id -> id.equals(division.getId()) || (!id.equals(without) && reaches(id)))
            .count();
    return 2 * reached > voters.size();
  }

  /** Tries a new connection, because an open one repeats no introduction and may be broken. */
  private boolean reaches(RaftPeerId member) {
    try (SerialConnection probe = peers.probe(member)) {
      var _ = probe.peer();
      return true;
    } catch (IOException | RuntimeException e) {
      // The handshake reads the store, which may be closed already.
      LOG.debug("no connection to {}", member, e);
      return false;
    }
  }
}
