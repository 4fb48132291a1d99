package io.metastore.raft.simulation;

import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.CommittedLog;
import io.metastore.raft.log.Proposer;
import io.metastore.raft.log.RaftLog;
import io.metastore.raft.ratis.LogParts;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Log of one member, with what the member knows of the cluster. */
final class MemberLog implements RaftLog, CommittedLog {
  private static final int NOBODY = -1;

  /** Two large entries wait, and a third one is refused. */
  private static final Proposer.Limits LIMITS =
      new Proposer.Limits(
          1 << 10,
          Long.MAX_VALUE,
          40_000,
          Member.TIMEOUT,
          Duration.ofNanos(2 * Cluster.ELECTION_NANOS));

  /** Time for which the leader's disk is busy with a group. */
  private static final Duration WRITE = Duration.ofNanos(200_000);

  final Proposer proposer;
  private final ScopeTimer timer;
  private final Cluster cluster;
  private final int member;
  private final Machine machine;
  private final Runnable leadershipChanged;
  private final LogParts parts;
  private final long id;

  private int leader = NOBODY;
  private long term;
  private @Nullable Reign reign;
  private long committed;
  private long delivered;
  private boolean applying;
  private final List<Reign.Entry> drain = new ArrayList<>();
  private Runnable wakeCommitStage = () -> {};

  /**
   * Creates the log of a member that runs.
   *
   * @param applied index of the last entry in the member's store
   */
  MemberLog(
      Cluster cluster,
      int member,
      Machine machine,
      ScopeTimer timer,
      long applied,
      long origin,
      Runnable leadershipChanged) {
    this.cluster = cluster;
    this.member = member;
    this.machine = machine;
    this.leadershipChanged = leadershipChanged;
    this.id = cluster.identities.id(member);
    this.committed = applied;
    this.delivered = applied;
    this.parts = new LogParts(applied);
    this.timer = timer;
    this.proposer = new Proposer(this, LIMITS, origin, timer, () -> 0, NodeMetrics.NONE);
  }

  private static <T> CompletableFuture<T> refused(String why) {
    return CompletableFuture.failedFuture(new RetryableException(why, null));
  }

  @Override
  public boolean leads() {
    return reign != null;
  }

  @Override
  public CompletableFuture<Void> forward(byte[] entry) {
    return leads()
        ? refused("this member leads")
        : atLeader(log -> log.proposer.appends().add(entry));
  }

  @Override
  public CompletableFuture<Void> readIndex() {
    return atLeader(MemberLog::confirmedIndex).thenCompose(parts::await);
  }

  private <T> CompletableFuture<T> atLeader(Function<MemberLog, CompletableFuture<T>> request) {
    if (leader == NOBODY) {
      return refused("there is no leader");
    }
    if (leader == member) {
      return request.apply(this);
    }
    CompletableFuture<T> outcome = new CompletableFuture<>();
    var _ =
        cluster
            .network
            .ask(member, machine, leader, target -> request.apply(target.log))
            .whenComplete(
                (value, failure) -> {
                  if (failure == null) {
                    outcome.complete(value);
                  } else {
                    outcome.completeExceptionally(
                        new RetryableException("the leader did not answer", failure));
                  }
                });
    return outcome;
  }

  @Override
  public Appended append(byte[] group) {
    return new Appended(timer.delay(WRITE), appendGroup(group));
  }

  private CompletableFuture<Void> appendGroup(byte[] group) {
    Reign mine = reign;
    return mine == null || !isReady(mine)
        ? refused("not the leader")
        : cluster.append(mine, new Reign.Entry(mine.term, group, List.of()));
  }

  private CompletableFuture<Long> confirmedIndex() {
    Reign mine = reign;
    if (mine == null || !isReady(mine)) {
      return refused("not the leader");
    }
    long index = committed;
    return cluster.replication.confirm(mine, machine).thenApply(leads -> index);
  }

  /** Sends entries to a follower, and waits. Returns true if its copy counts. */
  boolean send(int follower) {
    try {
      Hooks.get(
          cluster.network.ask(
              member, machine, follower, to -> CompletableFuture.completedFuture(true)));
      return true;
    } catch (ExecutionException | InterruptedException e) {
      return false;
    }
  }

  /** Returns the reign in which this member believes to lead; null if it follows. */
  @Nullable Reign reign() {
    return reign;
  }

  boolean isLeaderReady() {
    return reign != null && isReady(reign);
  }

  private boolean isReady(Reign mine) {
    return delivered >= mine.startIndex;
  }

  /** Returns true if this member knows the leader of a reign, and can serve if it leads itself. */
  boolean isSettledIn(Reign present) {
    return term == present.term
        && leader == present.leader
        && (leader != member || (reign == present && isReady(present)));
  }

  /** Returns true if this member knows of a reign, and of no later one. */
  boolean isIn(Reign present) {
    return term == present.term;
  }

  /** Called when this member hears of a leader, which may be itself. */
  void follow(Reign next) {
    if (next.term < term || (next.term == term && leader == next.leader)) {
      return;
    }
    term = next.term;
    leader = next.leader;
    Reign before = reign;
    reign = next.leader == member ? next : null;
    endReign(before);
  }

  /** Called when this member has heard of no leader, or of no majority, for an election timeout. */
  void loseLeader() {
    leader = NOBODY;
    Reign before = reign;
    reign = null;
    endReign(before);
  }

  private void endReign(@Nullable Reign before) {
    leadershipChanged.run();
    proposer.appends().leadershipChanged();
    if (before != null) {
      before.end();
    }
  }

  /** Called when this member hears how far the log is committed. */
  void committed(long index) {
    if (index > committed) {
      committed = index;
      wakeCommitStage.run();
    }
  }

  /** Lets a commit stage take the committed entries. */
  void feed(ApplyLoop applyLoop) {
    wakeCommitStage = applyLoop::wake;
    applyLoop.follow(this);
  }

  @Override
  public boolean isDue() {
    return applying || delivered < committed;
  }

  @Override
  public List<Commit> next() {
    List<Commit> commits = new ArrayList<>();
    while (delivered < committed && !cluster.replication.entry(delivered + 1).isEmpty()) {
      Reign.Entry entry = cluster.replication.entry(++delivered);
      drain.add(entry);
      commits.add(
          new Commit(delivered, entry.term, EntryGroup.split(ByteBuffer.wrap(entry.group))));
    }
    if (commits.isEmpty() && delivered < committed) {
      long index = delivered + 1;
      parts.advance(index);
      delivered = index;
      applied(cluster.replication.entry(index));
      leadershipChanged.run();
    }
    setApplying(!commits.isEmpty());
    return commits;
  }

  @Override
  public void applied(Commit last) {
    parts.advance(last.index());
    drain.forEach(this::applied);
    drain.clear();
    setApplying(delivered < committed);
  }

  private void applied(Reign.Entry entry) {
    if (reign != null) {
      reign.applied(entry);
    }
  }

  @Override
  public void end() {
    parts.end();
    setApplying(false);
  }

  private void setApplying(boolean now) {
    applying = now;
    proposer.appends().storeApplies(now);
  }

  @Override
  public boolean hasQuorum() {
    return leader != NOBODY;
  }

  @Override
  public boolean isConnectedSince(long nanos) {
    return true;
  }

  @Override
  public void observeConnections() {}

  @Override
  public ConsensusStatus status() {
    long leaderId = leader == NOBODY ? 0 : cluster.identities.id(leader);
    return new ConsensusStatus(1, id, leaderId, term, committed, delivered, false);
  }
}
