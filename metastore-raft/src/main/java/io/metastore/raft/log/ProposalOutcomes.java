package io.metastore.raft.log;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Proposal;
import io.metastore.core.task.Signals;
import io.metastore.core.task.Ticks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Gives each proposal of this member its outcome: the reply of the store, or a failure.
 *
 * <p>The apply loop reports the replies, so that a caller with an answer can read its own write.
 * The log reports failures only. A task fails the proposals whose deadline has passed.
 *
 * <p>Thread-safe.
 */
final class ProposalOutcomes implements LocalProposals {
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(100);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  /**
   * Proposals of one log entry.
   *
   * @param answered completes when the log has answered the submission
   * @param committedNanos time at which this member began to apply the entry; null before that
   */
  record Batch(
      List<PendingProposal> proposals,
      CompletableFuture<Void> answered,
      long submittedNanos,
      AtomicReference<@Nullable Long> committedNanos) {
    Batch(List<PendingProposal> proposals, CompletableFuture<Void> answered) {
      this(proposals, answered, System.nanoTime(), new AtomicReference<>());
    }

    List<Proposal> commands() {
      List<Proposal> commands = new ArrayList<>(proposals.size());
      proposals.forEach(pending -> commands.add(pending.proposal()));
      return commands;
    }

    /** Tells the caller of a proposal where its time went, just before its outcome. */
    void account(PendingProposal pending, long nowNanos) {
      long committed = Objects.requireNonNullElse(committedNanos.get(), nowNanos);
      pending.ticket().replicated(committed - submittedNanos, nowNanos - committed);
    }

    /** Returns true if a caller still waits. */
    boolean isWanted() {
      return proposals().stream().anyMatch(p -> !p.outcome().isDone());
    }
  }

  private final long origin;
  private final StageQueue<PendingProposal> queue;
  private final NodeMetrics metrics;
  // By batch number. A batch stays until its proposals are answered or failed.
  private final Map<Long, Batch> batches = new ConcurrentHashMap<>();
  private final CountDownLatch closing = new CountDownLatch(1);
  // Has a permit if something was proposed since the last sweep.
  private final Semaphore proposed = new Signals();
  // Description for clients of the failure that ends the member.
  private final AtomicReference<@Nullable String> memberFailure = new AtomicReference<>();

  /**
   * Creates the outcomes of one run of a member.
   *
   * @param queue has the proposals that are in no entry yet
   */
  ProposalOutcomes(long origin, StageQueue<PendingProposal> queue, NodeMetrics metrics) {
    this.origin = origin;
    this.queue = queue;
    this.metrics = metrics;
  }

  /** Called when the queue has accepted a proposal. */
  void queued() {
    if (proposed.availablePermits() == 0) {
      proposed.release();
    }
  }

  /** Keeps the proposals of an entry until they have their outcomes. */
  void expect(EntryCodec.Header entry, Batch batch) {
    batches.put(entry.batch(), batch);
  }

  /** Returns true if an entry should be submitted again: a caller still waits for it. */
  boolean isWanted(EntryCodec.Header header) {
    Batch batch = batches.get(header.batch());
    return !isClosing() && batch != null && batch.isWanted();
  }

  /** Returns the number of proposals without an outcome, queued ones included. */
  long pendingCount() {
    return queue.waiting().size()
        + batches.values().stream().mapToLong(batch -> batch.proposals().size()).sum();
  }

  @Override
  public Optional<List<Proposal>> find(EntryCodec.Header entry) {
    if (entry.origin() != origin) {
      return Optional.empty();
    }
    Batch batch = batches.get(entry.batch());
    if (batch == null) {
      return Optional.empty();
    }
    batch.committedNanos().compareAndSet(null, System.nanoTime());
    return Optional.of(batch.commands());
  }

  @Override
  public void replied(EntryCodec.Header entry, List<Reply> replies) {
    Batch batch = batches.remove(entry.batch());
    if (batch != null) {
      long now = System.nanoTime();
      batch.proposals().forEach(pending -> batch.account(pending, now));
      PendingProposal.answer(batch.proposals(), replies);
    }
  }

  void failBatch(long number, ErrorCode code) {
    Batch batch = batches.remove(number);
    if (batch != null) {
      batch.proposals().forEach(pending -> fail(pending, code));
    }
  }

  void fail(PendingProposal pending, ErrorCode code) {
    if (pending.outcome().completeExceptionally(failure(code))) {
      metrics.proposalFailed();
    }
  }

  private MetastoreException failure(ErrorCode code) {
    String reason = memberFailure.get();
    if (reason == null) {
      return MetastoreException.of(code);
    }
    String text = ErrorCode.STOPPED.text() + ": " + reason;
    return code == ErrorCode.STOPPED
        ? new UnavailableException(ErrorCode.STOPPED, text)
        : new UnknownOutcomeException(ErrorCode.STOPPED, text);
  }

  /** Fails proposals after their deadline. Those in the log may still be applied. */
  void sweepLoop(TimeoutCodes timeoutCodes) throws InterruptedException {
    while (!closing.await(Ticks.untilNext(SWEEP_INTERVAL), TimeUnit.NANOSECONDS)) {
      long now = System.nanoTime();
      timeoutCodes.observe();
      List<PendingProposal> expired = new ArrayList<>();
      queue.waiting().forEach(pending -> addIfExpired(pending, now, expired));
      for (Batch batch : batches.values()) {
        int before = expired.size();
        batch.proposals().forEach(pending -> addIfExpired(pending, now, expired));
        expired.subList(before, expired.size()).forEach(pending -> batch.account(pending, now));
      }
      expired.forEach(pending -> fail(pending, timeoutCodes.codeOf(pending)));
      // An entry that came with a snapshot is never applied here, so replied() does not remove it.
      batches.values().removeIf(batch -> batch.answered().isDone() && !batch.isWanted());
      if (proposed.drainPermits() == 0 && pendingCount() == 0) {
        // An idle member still observes its leader, but less often.
        var _ = proposed.tryAcquire(Ticks.untilNext(IDLE_INTERVAL), TimeUnit.NANOSECONDS);
      }
    }
  }

  private static void addIfExpired(
      PendingProposal pending, long nowNanos, List<PendingProposal> expired) {
    if (pending.isExpired(nowNanos) && !pending.outcome().isDone()) {
      expired.add(pending);
    }
  }

  /** Ends the sweeps, and lets no further entry be submitted. */
  void close() {
    closing.countDown();
  }

  boolean isClosing() {
    return closing.getCount() == 0;
  }

  /** Names the failure of the member in all further errors. The first reason stays. */
  void memberFailed(String reason) {
    memberFailure.compareAndSet(null, reason);
  }

  boolean hasMemberFailed() {
    return memberFailure.get() != null;
  }

  /** Fails queued proposals as stopped, and those in the log as timed out. */
  void failRest() {
    queue.closeAndDrain().forEach(pending -> fail(pending, ErrorCode.STOPPED));
    batches.keySet().forEach(number -> failBatch(number, ErrorCode.TIMEOUT));
  }
}
