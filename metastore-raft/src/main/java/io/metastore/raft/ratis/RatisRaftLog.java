package io.metastore.raft.ratis;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.LastEntry;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.log.Followers;
import io.metastore.raft.log.RaftLog;
import io.metastore.raft.log.RaftLog.Appended;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.ratis.PublishedState.State;
import io.metastore.raft.ratis.peer.LastEntries;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.read.Confirmation;
import io.metastore.raft.ratis.rpc.UnwrittenLeader;
import io.metastore.raft.transport.Frame;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.impl.FollowerLog;
import org.apache.ratis.server.impl.LeaderLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link RaftLog} by Apache Ratis. Entries and requests for read indexes are sent to the leader.
 *
 * <p>Thread-safe.
 */
public final class RatisRaftLog implements RaftLog {
  private static final Logger LOG = LoggerFactory.getLogger(RatisRaftLog.class);

  /** Largest group that a frame can bring to the followers, with room for its request. */
  private static final int GROUP_BYTES_MAX = Frame.BODY_BYTES_MAX - (64 << 10);

  private final RatisServer ratis;
  private final LeaderLinks links;
  private final ScopeTimer timer;
  private final Connections connections;
  private final Duration electionTimeout;
  private final PublishedState state;
  // Members that apply entries in Ratis' own way need a client and a call that no other entry has.
  private final ByteString client = ClientId.randomId().toByteString();
  private final AtomicLong calls = new AtomicLong();

  /**
   * Creates the log of a member. It works when the server runs.
   *
   * @param timeout timeout of requests to the leader
   * @param electionTimeout silence after which a member counts as lost
   */
  public RatisRaftLog(
      RatisServer ratis, ScopeTimer timer, Duration timeout, Duration electionTimeout) {
    this.ratis = ratis;
    this.electionTimeout = electionTimeout;
    this.connections = new Connections(System.nanoTime(), electionTimeout.toMillis());
    this.timer = timer;
    this.state = new PublishedState(ratis::division, timer);
    this.links = new LeaderLinks(ratis, state, timeout);
  }

  /** Adds a listener for changes of term, leader, role and configuration. It must not block. */
  public void onChange(Runnable listener) {
    state.onChange(listener);
  }

  /** Called when the term, the leader, the role or the configuration may have changed. */
  public void stateChanged() {
    var _ = state.get();
  }

  @Override
  public boolean leads() {
    return ratis.leads() && ratis.peerId().equals(info().getLeaderId());
  }

  @Override
  public CompletableFuture<Void> forward(byte[] entry) {
    RaftPeerId leader = state.get().leader();
    if (leader == null || leader.equals(ratis.peerId())) {
      return noLeader();
    }
    // If this fails, the entry may be in the log all the same. A repeated one is applied once.
    return links.propose(leader, entry).thenAccept(appended -> {});
  }

  /** A leader that was just elected keeps the group until it is ready, which is soon. */
  @Override
  public Appended append(byte[] group) {
    State now = state.get();
    if (now.ready() || !now.leads()) {
      return appendNow(group);
    }
    return Appended.of(
        CompletableFuture.anyOf(now.replaced(), timer.delay(electionTimeout))
            .handle((ready, stopped) -> appendNow(group)));
  }

  private Appended appendNow(byte[] group) {
    if (group.length > GROUP_BYTES_MAX) {
      return Appended.refused(
          new IOException("an entry of " + group.length + " bytes is too large"));
    }
    try {
      LeaderLog.Position position =
          LeaderLog.append(
              ratis.division(),
              StateMachineLogEntryProto.newBuilder()
                  .setClientId(client)
                  .setCallId(calls.incrementAndGet())
                  .setLogData(UnsafeByteOperations.unsafeWrap(group))
                  .build());
      return position == null
          ? Appended.refused(notLeading())
          : new Appended(position.written(), appliedInItsTerm(position));
    } catch (RuntimeException e) {
      return Appended.refused(new RetryableException("the log is not open", e));
    }
  }

  private CompletableFuture<Void> appliedInItsTerm(LeaderLog.Position position) {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    Predicate<State> leads = now -> now.leads() && now.term() == position.term();
    var _ =
        applied(position.index())
            .whenComplete(
                (done, failure) -> {
                  // In a later term, another entry may have taken the position.
                  if (failure == null && leads.test(state.get())) {
                    outcome.complete(null);
                  } else {
                    outcome.completeExceptionally(notLeading());
                  }
                });
    state.failUnless(leads, outcome);
    return outcome;
  }

  private static RetryableException notLeading() {
    return new RetryableException("this member does not lead, or is not ready to", null);
  }

  @Override
  public CompletableFuture<Void> leaderChange() {
    return state.get().replaced();
  }

  private static CompletableFuture<Void> noLeader() {
    return CompletableFuture.failedFuture(new RetryableException("there is no leader", null));
  }

  @Override
  public CompletableFuture<Void> readIndex() {
    DivisionInfo info = info();
    RaftPeerId leader = info.getLeaderId();
    if (leader == null) {
      return noLeader();
    }
    Confirmation own = new Confirmation(ratis.identity().memberId(), info.getCurrentTerm());
    if (ratis.identity().replica()) {
      return readAsReplica(leader, own);
    }
    CompletableFuture<ReadIndex> asked =
        leader.equals(ratis.peerId())
            ? ratis.peers().reads().next(ratis.division(), own)
            : links.readIndex(leader, own);
    return asked.thenCompose(this::catchUp);
  }

  /**
   * Catches up with the read index, and checks that it belongs to this replica's log.
   *
   * <p>Voters that start on older copies of their directories need no replica to elect a leader.
   * That leader uses indexes again that the replica has applied with other entries. A true read
   * index is not below an earlier commit, and its entry is of the leader's term.
   */
  private CompletableFuture<Void> readAsReplica(RaftPeerId leader, Confirmation own) {
    long committed = ratis.division().getRaftLog().getLastCommittedIndex();
    return links
        .readIndex(leader, own)
        .thenCompose(answer -> catchUp(answer).thenApply(applied -> answer.index()))
        .thenCompose(
            index ->
                index >= committed && LastEntries.of(ratis.division()).getTerm() >= own.term()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(
                        new RetryableException("the leader lacks committed entries", null)));
  }

  private CompletableFuture<Void> catchUp(ReadIndex answer) {
    CompletableFuture<Void> applied = applied(answer.index());
    // The reads that follow must not hold up the apply thread.
    return applied.isDone() ? applied : applied.thenRunAsync(() -> {}, timer);
  }

  /**
   * Removes old entries in the background, by whole segments. The last entry stays, so that a log
   * without entries can be recognised as a lost one.
   *
   * @param index highest log index that may be removed
   */
  public void purge(long index) {
    var log = ratis.division().getRaftLog();
    var _ =
        log.purge(Math.min(index, log.getNextIndex() - 2))
            .whenComplete(
                (purged, failure) -> {
                  if (failure != null) {
                    LOG.warn("log not purged up to {}, the next flush tries again", index, failure);
                  }
                });
  }

  /**
   * Returns the lowest commit index of the members in the configuration, as far as this one knows.
   * Replicas do not count, and a replica keeps no log for others.
   */
  public long lowestCommitIndex() {
    if (ratis.identity().replica()) {
      return ratis.division().getRaftLog().getLastCommittedIndex();
    }
    return ratis.division().getCommitInfos().stream()
        .filter(info -> !ratis.isReplica(RatisIds.member(info.getServer())))
        .mapToLong(CommitInfoProto::getCommitIndex)
        .min()
        .orElse(-1);
  }

  /**
   * Returns the index up to which all members that answer this one as the leader have its log, also
   * new ones, but not replicas; {@code Long.MAX_VALUE} if there are none.
   */
  public long lowestMatchIndexOfActiveFollowers() {
    Followers followers = ratis.followers();
    return followers.matchIndex().entrySet().stream()
        .filter(member -> followers.isActive(member.getKey(), electionTimeout))
        .filter(member -> !ratis.isReplica(member.getKey()))
        .mapToLong(Map.Entry::getValue)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the same for the replicas that answer, and that catch up by a snapshot. */
  public long lowestMatchIndexOfRecoveringReplicas() {
    return ratis.peers().senders().lowestMatchIndexOfRecoveringReplicas();
  }

  /** Returns true if this member leads a cluster with replicas. */
  public boolean leadsReplicas() {
    return ratis.peers().senders().hasReplica();
  }

  /** Returns the index of the last entry of this member's log, committed or not; -1 for none. */
  public long lastIndex() {
    return ratis.division().getRaftLog().getNextIndex() - 1;
  }

  /** Returns the term and index of the last entry of this member's log. */
  public LastEntry lastEntry() {
    return LastEntries.of(ratis.division());
  }

  /** Tells Ratis the commit index of an earlier run, which it does not store. May be repeated. */
  public void restoreCommit(long index) {
    if (info().isAlive()) {
      FollowerLog.commit(ratis.division(), index);
    }
  }

  /** Waits until the store has all entries up to an index. Fails if the node stops before. */
  public CompletableFuture<Void> applied(long index) {
    return ratis.applied().await(index);
  }

  @Override
  public boolean hasQuorum() {
    State now = state.get();
    if (now.leads()) {
      Followers followers = ratis.followers();
      List<Long> others = otherVoters();
      long active = others.stream().filter(m -> followers.isActive(m, electionTimeout)).count();
      return 1 + active > (others.size() + 1) / 2;
    }
    return now.leader() != null;
  }

  /** Returns the ids of the voters except this member. */
  public List<Long> otherVoters() {
    return ratis.configuration().getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .filter(id -> !id.equals(ratis.peerId()))
        .map(RatisIds::member)
        .toList();
  }

  @Override
  public boolean isConnectedSince(long nanos) {
    State now = state.get();
    if (now.leads()) {
      return connections.majoritySince(otherVoters(), nanos);
    }
    long leader = now.leaderId();
    return leader != 0
        && connections.since(leader, nanos)
        && ratis.target(leader).filter(address -> !links.isFailedSince(address, nanos)).isPresent();
  }

  @Override
  public void observeConnections() {
    DivisionInfo info = info();
    long now = System.nanoTime();
    if (info.isLeader()) {
      ratis
          .followers()
          .silentMillis()
          .forEach((member, silent) -> connections.heard(member, silent, now));
      return;
    }
    ServerRpcProto leader = info.getRoleInfoProto().getFollowerInfo().getLeaderInfo();
    if (!leader.getId().getId().isEmpty()) {
      connections.heard(RatisIds.member(leader.getId()), leader.getLastRpcElapsedTimeMs(), now);
    }
  }

  /** Ratis makes a learner a follower if the log at its start does not have that learner yet. */
  private boolean lacksVote(State now) {
    return now.role() == RaftPeerRole.LISTENER
        || now.configuration().getPeer(ratis.peerId(), RaftPeerRole.FOLLOWER) == null;
  }

  @Override
  public ConsensusStatus status() {
    State now = state.get();
    // A new voter that restarts before it has its vote is a listener too.
    boolean learner = ratis.identity().replica() || (ratis.identity().learner() && lacksVote(now));
    // Ratis forgets a silent leader only in an election, which a learner never begins.
    boolean cutOff = learner && ratis.peers().requests().isLeaderSilent();
    UnwrittenLeader later =
        ratis.peers().requests().unwrittenLeader(now.term(), now.leaderId()).orElse(null);
    long leader = later == null ? now.leaderId() : later.member();
    return new ConsensusStatus(
        ratis.identity().clusterId(),
        ratis.identity().memberId(),
        cutOff ? 0 : leader,
        later == null ? now.term() : later.term(),
        ratis.division().getRaftLog().getLastCommittedIndex(),
        info().getLastAppliedIndex(),
        learner);
  }

  private DivisionInfo info() {
    return ratis.division().getInfo();
  }
}
