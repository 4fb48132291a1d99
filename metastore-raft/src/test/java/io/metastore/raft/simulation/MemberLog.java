package io.metastore.raft.simulation;

import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.log.RaftLog;
import io.metastore.raft.log.Trigger;
import io.metastore.raft.ratis.LogParts;
import io.metastore.raft.simulation.Scheduler.Task;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Log of one member, with what the member knows of the cluster. */
final class MemberLog implements RaftLog {
  private static final int NOBODY = -1;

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
  private @Nullable Task updater;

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
      Runnable leadershipChanged) {
    this.cluster = cluster;
    this.member = member;
    this.machine = machine;
    this.leadershipChanged = leadershipChanged;
    this.id = cluster.identities.id(member);
    this.committed = applied;
    this.delivered = applied;
    this.parts = new LogParts(this::appendGroup, timer, applied);
  }

  private static <T> CompletableFuture<T> refused(String why) {
    return CompletableFuture.failedFuture(new RetryableException(why, null));
  }

  @Override
  public CompletableFuture<Void> submit(byte[] entry) {
    return atLeader(log -> log.parts.append(entry));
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
    var unused =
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
    end(before);
  }

  /** Called when this member has heard of no leader, or of no majority, for an election timeout. */
  void loseLeader() {
    leader = NOBODY;
    Reign before = reign;
    reign = null;
    end(before);
  }

  private void end(@Nullable Reign before) {
    leadershipChanged.run();
    if (before != null) {
      before.end();
    }
  }

  /** Called when this member hears how far the log is committed. */
  void committed(long index) {
    if (index > committed) {
      committed = index;
      if (updater != null) {
        Scheduler.current().wake(updater);
      }
    }
  }

  /** Hands over committed entries, as Ratis does. */
  void updateLoop(ApplyLoop applyLoop) throws InterruptedException {
    updater = Scheduler.current().running();
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    while (true) {
      while (delivered >= committed) {
        Scheduler.current().park();
      }
      long index = delivered + 1;
      Reign.Entry entry = cluster.replication.entry(index);
      if (entry.isEmpty()) {
        Hooks.join(last);
        parts.advance(index);
        delivered = index;
        applied(entry);
        leadershipChanged.run();
      } else {
        last = deliver(applyLoop, index, entry);
        delivered = index;
      }
    }
  }

  private CompletableFuture<Void> deliver(ApplyLoop applyLoop, long index, Reign.Entry entry) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    CompletableFuture<Void> finished =
        done.thenAccept(
            visible -> {
              if (visible) {
                parts.advance(index);
                applied(entry);
              } else {
                parts.end();
              }
            });
    if (reign != null) {
      trigger().pauseUntil(done);
    }
    applyLoop.commit(
        new Commit(index, entry.term, EntryGroup.split(ByteBuffer.wrap(entry.group))), done);
    return finished;
  }

  private void applied(Reign.Entry entry) {
    if (reign != null) {
      reign.applied(entry);
    }
  }

  @Override
  public void flush() {
    parts.flush();
  }

  @Override
  public Trigger trigger() {
    return parts.trigger();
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
