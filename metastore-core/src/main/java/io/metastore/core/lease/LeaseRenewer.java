package io.metastore.core.lease;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Renewal of leases, and queries for the time left. The leader answers from its own deadlines,
 * every other member forwards them to the leader. Only the removal of a checkpoint goes through the
 * log.
 *
 * <p>Every call passes the read barrier first. So a lease whose grant was acknowledged is known
 * here, and a leader that was deposed without noticing renews nothing.
 *
 * <p>Thread-safe; no method blocks. Futures fail with a {@link MetastoreException}.
 */
public final class LeaseRenewer {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  private final Consensus consensus;
  private final LeaseExpirer expirer;
  private final LeasePeers peers;
  private final ScopeTimer timer;
  private final NodeMetrics metrics;

  /** Creates a renewer that uses the deadlines of a member's expirer. */
  public LeaseRenewer(
      Consensus consensus,
      LeaseExpirer expirer,
      LeasePeers peers,
      ScopeTimer timer,
      NodeMetrics metrics) {
    this.consensus = consensus;
    this.expirer = expirer;
    this.peers = peers;
    this.timer = timer;
    this.metrics = metrics;
  }

  /**
   * Renews a lease. If the lease has expired, the future waits until it is revoked, or until a new
   * leader can renew it.
   *
   * @return the TTL in seconds; 0 if there is no such lease
   */
  public CompletableFuture<Long> renew(long id, Duration timeout) {
    Deadline deadline = Deadline.in(timeout);
    return atLeader(
        deadline,
        leadership -> renewHere(leadership, id, deadline),
        leader -> peers.renew(leader, id, deadline.left()));
  }

  /** Returns the time left of a lease in whole seconds; empty if there is no such lease. */
  public CompletableFuture<OptionalLong> remainingSeconds(long id, Duration timeout) {
    Deadline deadline = Deadline.in(timeout);
    return atLeader(
        deadline,
        leadership ->
            CompletableFuture.completedFuture(
                leadership.deadlines().remainingSeconds(id, expirer.now())),
        leader -> peers.remainingSeconds(leader, id, deadline.left()));
  }

  /** Returns the ids of all leases, in the order in which they end. */
  public CompletableFuture<List<Long>> ids(Duration timeout) {
    Deadline deadline = Deadline.in(timeout);
    return atLeader(
        deadline,
        leadership -> CompletableFuture.completedFuture(leadership.deadlines().ids()),
        leader -> peers.ids(leader, deadline.left()));
  }

  /** Time limit for a sequence of steps. */
  private record Deadline(long nanoTime) {
    static Deadline in(Duration timeout) {
      return new Deadline(System.nanoTime() + timeout.toNanos());
    }

    Duration left() {
      return Duration.ofNanos(Math.max(0, nanoTime - System.nanoTime()));
    }
  }

  private <R> CompletableFuture<R> atLeader(
      Deadline deadline,
      Function<Leadership, CompletableFuture<R>> here,
      Function<Long, CompletableFuture<R>> there) {
    // Obtained before the checks below, so that a change between them and the wait is not missed.
    CompletableFuture<Void> change = expirer.nextChange();
    ConsensusStatus status = consensus.status();
    if (status.hasLeader() && !status.isLeader()) {
      return retryIfLeaderChanged(there.apply(status.leaderId()), change, deadline, here, there);
    }
    Leadership leading = expirer.currentLeadership();
    if (leading == null) {
      return retryLater(change, deadline, here, there);
    }
    return retryIfLeaderChanged(
        consensus
            .readBarrier()
            .await()
            .thenCompose(
                passed ->
                    isCurrent(leading)
                        ? here.apply(leading)
                        // The leadership has ended. Wait until the expirer has noticed that too.
                        : awaitEnd(leading, change, deadline)
                            .thenCompose(ended -> atLeader(deadline, here, there))),
        change,
        deadline,
        here,
        there);
  }

  /** Retries if the called member does not lead any more, or does not answer. */
  private <R> CompletableFuture<R> retryIfLeaderChanged(
      CompletableFuture<R> asked,
      CompletableFuture<Void> change,
      Deadline deadline,
      Function<Leadership, CompletableFuture<R>> here,
      Function<Long, CompletableFuture<R>> there) {
    return asked.exceptionallyCompose(
        failure -> {
          Throwable cause = Failures.cause(failure);
          return cause instanceof MetastoreException refused
                  && refused.code() == ErrorCode.LEADER_CHANGED
              ? retryLater(change, deadline, here, there)
              : CompletableFuture.failedFuture(cause);
        });
  }

  /**
   * Retries after the next change of this member's leadership, or after a pause, because another
   * member may have been elected.
   */
  private <R> CompletableFuture<R> retryLater(
      CompletableFuture<Void> change,
      Deadline deadline,
      Function<Leadership, CompletableFuture<R>> here,
      Function<Long, CompletableFuture<R>> there) {
    if (deadline.left().isZero()) {
      return CompletableFuture.failedFuture(
          MetastoreException.of(
              consensus.status().hasLeader() ? ErrorCode.TIMEOUT : ErrorCode.NO_LEADER));
    }
    Duration pause =
        RETRY_INTERVAL.compareTo(deadline.left()) < 0 ? RETRY_INTERVAL : deadline.left();
    CompletableFuture<Void> paused = timer.delay(pause);
    var unused = change.thenRun(() -> paused.complete(null));
    return paused.thenCompose(looked -> atLeader(deadline, here, there));
  }

  private boolean isCurrent(Leadership leadership) {
    ConsensusStatus status = consensus.status();
    return status.isLeader() && status.term() == leadership.term();
  }

  private CompletableFuture<Void> awaitEnd(
      Leadership leadership, CompletableFuture<Void> change, Deadline deadline) {
    boolean noticed = !leadership.equals(expirer.currentLeadership());
    if (noticed) {
      return CompletableFuture.completedFuture(null);
    }
    expirer.wake();
    return await(change, deadline);
  }

  private CompletableFuture<Void> await(CompletableFuture<Void> event, Deadline deadline) {
    return timer
        .limit(event.copy(), deadline.left())
        .exceptionally(
            late -> {
              throw MetastoreException.of(ErrorCode.TIMEOUT);
            });
  }

  private CompletableFuture<Long> renewHere(Leadership leadership, long id, Deadline deadline) {
    return switch (leadership.deadlines().renew(id, expirer.now())) {
      case Renewal.Renewed renewed -> {
        metrics.leaseRenewed();
        yield CompletableFuture.completedFuture(renewed.ttlSeconds());
      }
      case Renewal.Unknown unknown -> CompletableFuture.completedFuture(0L);
      case Renewal.Expired expired ->
          await(expired.settled(), deadline).thenCompose(over -> renew(id, deadline.left()));
      case Renewal.Checkpointed checkpointed ->
          expirer
              .uncheckpoint(leadership, id, deadline.left())
              .thenCompose(
                  reply ->
                      switch (reply) {
                        case Reply.Done done -> {
                          leadership.deadlines().uncheckpointed(id, checkpointed.sequence());
                          yield renewHere(leadership, id, deadline);
                        }
                        case Reply.Refused refused ->
                            CompletableFuture.failedFuture(
                                MetastoreException.of(
                                    refused.code() == ErrorCode.NOT_LEADER
                                        ? ErrorCode.LEADER_CHANGED
                                        : refused.code()));
                      });
    };
  }
}
