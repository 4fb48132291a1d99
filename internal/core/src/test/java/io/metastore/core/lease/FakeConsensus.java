package io.metastore.core.lease;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Proposal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Consensus of a single member. It applies proposals at once on the caller's thread, unless the
 * test holds them back. The test decides who leads, and in which term.
 */
final class FakeConsensus implements LocalProposals {
  private static final long SELF = 7;
  private static final long OTHER = 8;

  private record Pending(Proposal proposal, CompletableFuture<Reply> outcome) {}

  private final Queue<Pending> held = new ArrayDeque<>();
  private final List<Proposal> proposed = new ArrayList<>();
  private Optional<StateMachine> stateMachine = Optional.empty();
  private List<Pending> applying = List.of();
  private long batch;
  // Also read by calls that look for a leader from time to time.
  private volatile long leader = SELF;
  private final AtomicLong term = new AtomicLong(1);
  private boolean holding;
  private boolean impatient;
  private Runnable duringBarrier = () -> {};
  private boolean throwsOnce;
  private Optional<ErrorCode> barrierFailure = Optional.empty();
  private Optional<ErrorCode> proposalFailure = Optional.empty();

  void applyTo(StateMachine to) {
    stateMachine = Optional.of(to);
  }

  /** Returns everything that was proposed. */
  List<Proposal> proposed() {
    return proposed;
  }

  /** Makes this member the leader, in a new term. */
  void lead() {
    term.incrementAndGet();
    leader = SELF;
  }

  /** Makes another member the leader, in a new term. */
  void follow() {
    term.incrementAndGet();
    leader = OTHER;
  }

  /** Leaves the group without a known leader. */
  void loseLeader() {
    leader = 0;
  }

  void failBarrier(boolean fail) {
    barrierFailure = fail ? Optional.of(ErrorCode.NO_LEADER) : Optional.empty();
  }

  /** Runs an action in every further read barrier, before the barrier is passed. */
  void duringBarrier(Runnable action) {
    duringBarrier = action;
  }

  /** Makes the member's request timeout shorter than a read barrier takes. */
  void shortenRequestTimeout() {
    impatient = true;
  }

  void failProposals(boolean fail) {
    proposalFailure = fail ? Optional.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS) : Optional.empty();
  }

  void throwAtNextProposal() {
    throwsOnce = true;
  }

  /** Holds all further proposals back until {@link #release}. */
  void hold() {
    holding = true;
  }

  /** Lets further proposals overtake those that are held back. */
  void letOvertake() {
    holding = false;
  }

  /** Applies the proposals that were held back, each in an entry of the current term. */
  void release() {
    holding = false;
    while (!held.isEmpty()) {
      apply(held.remove());
    }
  }

  Consensus ports() {
    Consensus.Barrier barrier =
        new Consensus.Barrier() {
          @Override
          public CompletableFuture<Void> await() {
            return impatient
                ? CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.TIMEOUT))
                : readBarrier();
          }

          @Override
          public CompletableFuture<Void> await(Duration timeout) {
            return readBarrier();
          }
        };
    return new Consensus(
        (proposal, timeout, ticket) -> propose(proposal, timeout),
        barrier,
        this::status,
        InstantSource.system());
  }

  CompletableFuture<Reply> propose(Proposal proposal, Duration timeout) {
    if (throwsOnce) {
      throwsOnce = false;
      throw new IllegalStateException("of this test");
    }
    if (proposalFailure.isPresent()) {
      return CompletableFuture.failedFuture(MetastoreException.of(proposalFailure.get()));
    }
    proposed.add(proposal);
    Pending pending = new Pending(proposal, new CompletableFuture<>());
    if (holding) {
      held.add(pending);
    } else {
      apply(pending);
    }
    return pending.outcome();
  }

  private void apply(Pending pending) {
    applying = List.of(pending);
    byte[] entry =
        EntryCodec.encode(new EntryCodec.Header(1, ++batch), List.of(pending.proposal()));
    long index = stateMachine.orElseThrow().state().appliedIndex() + 1;
    stateMachine
        .orElseThrow()
        .apply(List.of(new Commit(index, term.get(), List.of(ByteBuffer.wrap(entry)))));
  }

  @Override
  public Optional<List<Proposal>> find(EntryCodec.Header entry) {
    return Optional.of(applying.stream().map(Pending::proposal).toList());
  }

  @Override
  public void replied(EntryCodec.Header entry, List<Reply> replies) {
    List<Pending> answered = applying;
    for (int i = 0; i < replies.size(); i++) {
      answered.get(i).outcome().complete(replies.get(i));
    }
  }

  CompletableFuture<Void> readBarrier() {
    duringBarrier.run();
    return barrierFailure
        .<CompletableFuture<Void>>map(
            code -> CompletableFuture.failedFuture(MetastoreException.of(code)))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  ConsensusStatus status() {
    long applied = stateMachine.orElseThrow().state().appliedIndex();
    return new ConsensusStatus(1, SELF, leader, term.get(), applied, applied, false);
  }
}
