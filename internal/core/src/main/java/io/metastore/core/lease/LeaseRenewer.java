package io.metastore.core.lease;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.UserRenewal;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Renewal of leases, and queries for the time left. The leader answers from its own deadlines,
 * every other member forwards them to the leader. Only the removal of a checkpoint goes through the
 * log.
 *
 * <p>Every call passes the read barrier first. So a lease whose grant was acknowledged is known
 * here, and a leader that was deposed without noticing renews nothing.
 *
 * <p>All calls may be repeated. So a call goes to a new leader as soon as this member knows one,
 * whether or not the old leader has answered.
 *
 * <p>Thread-safe; no method blocks. Futures fail with a {@link MetastoreException}.
 */
public final class LeaseRenewer {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  /** Time for this member's store to catch up, before the leader checks a permission instead. */
  private static final Duration OWN_CHECK_WAIT = Duration.ofSeconds(1);

  private final Consensus consensus;
  private final LeaseExpirer expirer;
  private final LeasePeers peers;
  private final ScopeTimer timer;
  private final NodeMetrics metrics;
  private final LeaseListings listings;

  // If two threads replace it at once, each has a tick of its own, which is harmless.
  private volatile CompletableFuture<Void> tick = CompletableFuture.completedFuture(null);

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
    this.listings = new LeaseListings(this::ids, timer);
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

  /**
   * Renews a lease if a user may do that. The permission is always checked in a current store: in
   * this member's, or in the leader's if this one stands still, as it does while a disk stalls.
   *
   * @param check checks the permission in this member's store
   */
  public CompletableFuture<Long> renew(
      UserRenewal renewal, Supplier<CompletableFuture<?>> check, Duration timeout) {
    CompletableFuture<Void> current = consensus.readBarrier().await(timeout);
    CompletableFuture<Long> renewed =
        current
            .thenCompose(passed -> check.get())
            .thenCompose(permitted -> renew(renewal.getLease(), timeout));
    askLeaderUntil(current, renewal, Deadline.in(timeout), renewed);
    return renewed;
  }

  /** Only a success of the leader counts. Otherwise this member's own attempt has the last word. */
  private void askLeaderUntil(
      CompletableFuture<Void> current,
      UserRenewal renewal,
      Deadline deadline,
      CompletableFuture<Long> renewed) {
    if (current.isDone() || renewed.isDone()) {
      return;
    }
    var _ =
        timer
            .limit(current.copy(), OWN_CHECK_WAIT)
            .whenComplete(
                (passed, late) -> {
                  if (!(late instanceof TimeoutException) || renewed.isDone()) {
                    return;
                  }
                  ConsensusStatus status = consensus.status();
                  if (status.hasLeader() && !status.isLeader()) {
                    var ignored =
                        peers
                            .renew(status.leaderId(), renewal, deadline.left())
                            .thenAccept(renewed::complete);
                  }
                  if (deadline.left().isPositive()) {
                    askLeaderUntil(current, renewal, deadline, renewed);
                  }
                });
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

  /**
   * Passes the {@link #ids} to work that keeps them for a while. Concurrent callers share a list.
   */
  public <R> CompletableFuture<R> withIds(
      Duration timeout, Function<List<Long>, CompletableFuture<R>> work) {
    return listings.read(timeout, work);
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
    Call<R> call = new Call<>(deadline, here, there);
    call.attempt();
    return call.result;
  }

  /** Call that is repeated until a leader answers. It keeps nothing of its earlier attempts. */
  private final class Call<R> {
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Deadline deadline;
    private final Function<Leadership, CompletableFuture<R>> here;
    private final Function<Long, CompletableFuture<R>> there;

    Call(
        Deadline deadline,
        Function<Leadership, CompletableFuture<R>> here,
        Function<Long, CompletableFuture<R>> there) {
      this.deadline = deadline;
      this.here = here;
      this.there = there;
    }

    void attempt() {
      ConsensusStatus status = consensus.status();
      Leadership leading = expirer.currentLeadership();
      if (status.hasLeader() && !status.isLeader()) {
        CompletableFuture<R> answer = there.apply(status.leaderId()).copy();
        awaitAnswer(answer);
        abandonIfReplaced(status.leaderId(), answer);
      } else if (leading == null) {
        retry();
      } else {
        CompletableFuture<R> answer =
            consensus
                .readBarrier()
                .await(deadline.left())
                .thenCompose(passed -> answerHere(leading));
        awaitAnswer(answer);
        // The barrier of a replaced leader never passes while its disk stalls.
        abandonIfReplaced(status.memberId(), answer);
      }
    }

    private CompletableFuture<R> answerHere(Leadership leading) {
      if (isCurrent(leading)) {
        return here.apply(leading);
      }
      expirer.wake();
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.LEADER_CHANGED));
    }

    private void awaitAnswer(CompletableFuture<R> answer) {
      failWith(
          answer
              .thenAccept(result::complete)
              .exceptionallyCompose(
                  failure -> {
                    if (Failures.cause(failure) instanceof MetastoreException refused
                        && refused.code() == ErrorCode.LEADER_CHANGED) {
                      retry();
                      return CompletableFuture.completedFuture(null);
                    }
                    return CompletableFuture.failedFuture(failure);
                  }));
    }

    private void abandonIfReplaced(long leader, CompletableFuture<R> answer) {
      if (answer.isDone()) {
        return;
      }
      ConsensusStatus status = consensus.status();
      if (status.hasLeader() && status.leaderId() != leader) {
        answer.completeExceptionally(MetastoreException.of(ErrorCode.LEADER_CHANGED));
      } else {
        failWith(nextTick().thenRun(() -> abandonIfReplaced(leader, answer)));
      }
    }

    private void retry() {
      if (deadline.left().isZero()) {
        result.completeExceptionally(
            MetastoreException.of(
                consensus.status().hasLeader() ? ErrorCode.TIMEOUT : ErrorCode.NO_LEADER));
      } else {
        failWith(nextTick().thenRun(this::attempt));
      }
    }

    /** Makes the failure of a step the failure of the call. */
    private void failWith(CompletableFuture<Void> step) {
      var _ =
          step.exceptionally(
              failure -> {
                result.completeExceptionally(Failures.cause(failure));
                return null;
              });
    }
  }

  /**
   * Returns a future that completes at the next change of this member's leadership, or after a
   * pause, because another member may have been elected. All waiting calls share it.
   */
  private CompletableFuture<Void> nextTick() {
    CompletableFuture<Void> current = tick;
    if (!current.isDone()) {
      return current;
    }
    CompletableFuture<Void> next = timer.delay(RETRY_INTERVAL);
    var _ = expirer.nextChange().thenRun(() -> next.complete(null));
    tick = next;
    return next;
  }

  private boolean isCurrent(Leadership leadership) {
    ConsensusStatus status = consensus.status();
    return status.isLeader() && status.term() == leadership.term();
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
