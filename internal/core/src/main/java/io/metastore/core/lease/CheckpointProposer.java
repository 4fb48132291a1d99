package io.metastore.core.lease;

import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.LeaseCheckpoint;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.Proposal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/** Proposes the checkpoints of leases, and their removals. Thread-safe. */
final class CheckpointProposer {
  private static final int CHECKPOINTS_PER_PROPOSAL_MAX = 1000;

  /** Enough for the first checkpoints of 40,000 grants in a second. */
  private static final int PROPOSALS_PER_CHECK_MAX = 20;

  private static final Duration PROPOSE_TIMEOUT = Duration.ofSeconds(5);

  private final Consensus consensus;
  private final LongSupplier clock;

  /** Completes when all checkpoints so far have their outcome. */
  private final AtomicReference<CompletableFuture<Void>> allAnswered =
      new AtomicReference<>(CompletableFuture.allOf());

  CheckpointProposer(Consensus consensus, LongSupplier clock) {
    this.consensus = consensus;
    this.clock = clock;
  }

  /** Proposes the checkpoints that are due. Does not wait. */
  void writeDue(Leadership leadership) {
    boolean more = true;
    for (int i = 0; more && i < PROPOSALS_PER_CHECK_MAX; i++) {
      more = propose(leadership);
    }
  }

  /** Records all fixed-term leases, one proposal at a time. Returns false if the time runs out. */
  boolean writeAll(Leadership leadership, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    leadership.deadlines().hurryCheckpoints();
    boolean more = true;
    while (more) {
      more = propose(leadership);
      CountDownLatch answered = new CountDownLatch(1);
      var _ = allAnswered.get().thenRun(answered::countDown);
      if (!answered.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
    return true;
  }

  /** Makes at most one proposal. Returns true if the proposal is full. */
  private boolean propose(Leadership leadership) {
    CompletableFuture<Void> answered = new CompletableFuture<>();
    // Before the leases are marked, because a renewal may find the mark at once.
    var _ = allAnswered.updateAndGet(earlier -> CompletableFuture.allOf(earlier, answered));
    List<LeaseCheckpoint> due =
        leadership.deadlines().takeCheckpoints(clock.getAsLong(), CHECKPOINTS_PER_PROPOSAL_MAX);
    if (due.isEmpty()) {
      answered.complete(null);
    } else {
      // If this checkpoint is lost, the next one replaces it.
      var _ =
          consensus
              .log()
              .propose(proposal(leadership, due), PROPOSE_TIMEOUT)
              .whenComplete((reply, failure) -> answered.complete(null));
    }
    return due.size() == CHECKPOINTS_PER_PROPOSAL_MAX;
  }

  /**
   * Removes the checkpoint of a lease. It waits for the checkpoints in flight, which it could
   * otherwise overtake (ADR 13).
   */
  CompletableFuture<Reply> remove(Leadership leadership, long id, Duration timeout) {
    Proposal removal =
        proposal(leadership, List.of(LeaseCheckpoint.newBuilder().setID(id).build()));
    return allAnswered.get().thenCompose(answered -> consensus.log().propose(removal, timeout));
  }

  private static Proposal proposal(Leadership leadership, List<LeaseCheckpoint> checkpoints) {
    return Proposal.newBuilder()
        .setOnlyInTerm(leadership.term())
        .setLeaseCheckpoint(LeaseCheckpointRequest.newBuilder().addAllCheckpoints(checkpoints))
        .build();
  }
}
