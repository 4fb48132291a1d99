package io.metastore.raft.log;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Ticket;
import io.metastore.core.lease.DecisionReview;
import io.metastore.core.message.Proposal;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposals of this member, from their callers to their outcomes. Any thread puts them into the
 * queue of the {@link ProposeStage}. The proposer makes one log entry of each batch, and does not
 * wait for the log's answer.
 *
 * <p>The apply loop reports the outcome of a proposal, through {@link LocalProposals}, so that a
 * caller with an answer can read its own write. The log reports failures only.
 *
 * <p>Thread-safe. {@link #close()} rejects new proposals, waits for the queued ones for a limited
 * time and fails the rest. After it every outcome is complete.
 */
public final class Proposer implements Consensus.Log, LocalProposals {
  private static final Logger LOG = LoggerFactory.getLogger(Proposer.class);

  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(100);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);
  private static final Duration QUORUM_CHECK_INTERVAL = Duration.ofMillis(20);

  /** Time that a close waits for a quorum. A transfer of the leadership takes less. */
  private static final Duration NO_QUORUM_MAX = Duration.ofMillis(300);

  /** Checkpoints of leases are a caller of their own, because a renewal may wait for one. */
  private static final Flow CHECKPOINTS = new Flow("checkpoints", "");

  /**
   * Proposals of one log entry.
   *
   * @param answered completes when the log has answered the submission
   * @param committedNanos time at which this member began to apply the entry; null before that
   */
  private record Batch(
      List<PendingProposal> proposals,
      CompletableFuture<Void> answered,
      long submittedNanos,
      AtomicReference<@Nullable Long> committedNanos) {
    Batch(List<PendingProposal> proposals, CompletableFuture<Void> answered) {
      this(proposals, answered, System.nanoTime(), new AtomicReference<>());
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

  private final RaftLog log;
  private final long origin;
  private final NodeMetrics metrics;
  private final Duration drainMax;
  private final Duration leaderMissedMax;
  private final ProposeStage stage;
  private final ScopeTimer timer;
  private final StageQueue<PendingProposal> queue;
  // By batch number. A batch stays until its proposals are answered or failed.
  private final Map<Long, Batch> batches = new ConcurrentHashMap<>();
  private final CountDownLatch closing = new CountDownLatch(1);
  // Has a permit if something was proposed since the last sweep.
  private final Semaphore proposed = new Signals();

  // The stage submits one batch at a time.
  private long lastNumber;
  // Description for clients of the failure that ends the member.
  private final AtomicReference<@Nullable String> memberFailure = new AtomicReference<>();

  /**
   * Creates a proposer without starting it.
   *
   * @param origin number of this run of the member, not 0
   * @param drainMax longest time that {@link #close()} waits for queued proposals
   * @param leaderMissedMax longest time between the loss of a leader and the next election
   */
  public Proposer(
      RaftLog log,
      ProposeStage stage,
      long origin,
      Duration drainMax,
      Duration leaderMissedMax,
      NodeMetrics metrics) {
    this.log = log;
    this.origin = origin;
    this.leaderMissedMax = leaderMissedMax;
    this.stage = stage;
    this.timer = stage.timer();
    this.queue = stage.proposals();
    this.drainMax = drainMax;
    this.metrics = metrics;
  }

  /**
   * Returns the task that fails proposals after their deadlines. Call this before {@link #run}, so
   * that the task notices every election after the first entry.
   */
  public TaskScope.Task sweeper() {
    TimeoutCodes timeoutCodes = new TimeoutCodes(log, leaderMissedMax);
    return () -> sweepLoop(timeoutCodes);
  }

  @Override
  public CompletableFuture<Reply> propose(Proposal proposal, Duration timeout) {
    return propose(proposal, timeout, Ticket.MEMBER);
  }

  @Override
  public CompletableFuture<Reply> propose(Proposal proposal, Duration timeout, Ticket ticket) {
    PendingProposal pending = PendingProposal.of(proposal, timeout, ticket, System.nanoTime());
    Flow flow = proposal.hasLeaseCheckpoint() ? CHECKPOINTS : ticket.flow();
    switch (queue.offer(pending, flow, pending.isForLeases())) {
      case ACCEPTED -> {
        if (proposed.availablePermits() == 0) {
          proposed.release();
        }
      }
      case FULL -> fail(pending, ErrorCode.REQUEST_TOO_MANY_REQUESTS);
      case CLOSED -> fail(pending, ErrorCode.STOPPED);
    }
    return pending.outcome();
  }

  /** Sets the review of this member's decisions about leases. Call this before it makes any. */
  public void reviewWith(DecisionReview review) {
    stage.leases().reviewWith(review::safePart);
  }

  /** Returns the number of proposals without an outcome, queued ones included. */
  public long pendingCount() {
    return queue.waiting().size()
        + batches.values().stream().mapToLong(batch -> batch.proposals().size()).sum();
  }

  /** Returns the size of the proposals that wait for the log. */
  public Backlog backlog() {
    return queue.backlog("proposals");
  }

  /** Runs the {@link ProposeStage} until interrupted. */
  public void run() throws InterruptedException {
    try {
      stage.run(taken -> submit(new Batch(taken.elements(), taken.answered())), log);
    } catch (InterruptedException e) {
      // The apply loop has ended, too, so nothing answers the entries in the log.
      closing.countDown();
      throw e;
    }
  }

  private void submit(Batch batch) {
    long now = batch.submittedNanos();
    for (PendingProposal pending : batch.proposals()) {
      pending.ticket().waited(now - pending.proposedNanos());
      if (pending.isAbandoned(now)) {
        pending
            .outcome()
            .completeExceptionally(
                new RefusedException(ErrorCode.CANCELED, ErrorCode.CANCELED.text()));
      }
    }
    stage.leases().submit(batch.proposals(), log, () -> submitReviewed(batch));
  }

  private void submitReviewed(Batch batch) {
    batch.proposals().removeIf(pending -> pending.outcome().isDone());
    if (batch.proposals().isEmpty()) {
      batch.answered().complete(null);
      return;
    }
    EntryCodec.Header header = new EntryCodec.Header(origin, ++lastNumber);
    List<Proposal> proposals = proposals(batch);
    batches.put(header.batch(), batch);
    if (isClosing()) {
      // close() may have failed the other batches before this one was in the map.
      giveUp(header, batch, ErrorCode.STOPPED);
      return;
    }
    metrics.proposed(proposals.size());
    trySubmit(header, batch, EntryCodec.encode(header, proposals));
  }

  private void trySubmit(EntryCodec.Header header, Batch batch, byte[] entry) {
    CompletableFuture<Void> leaderChange = log.leaderChange();
    CompletableFuture<Void> submitted;
    try {
      submitted = log.submit(entry);
    } catch (RuntimeException e) {
      // A retry runs on a thread that would drop the exception, and the loop would wait for ever.
      LOG.warn("log entry not submitted, its callers get a timeout", e);
      submitted = CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Void> unused =
        submitted.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                batch.answered().complete(null);
              } else if (Failures.cause(failure) instanceof RaftLog.RetryableException
                  && isWanted(header)) {
                retry(header, batch, entry, leaderChange);
              } else {
                giveUp(header, batch, ErrorCode.TIMEOUT);
              }
            });
  }

  /** Submits an entry again after a pause, or as soon as there is another leader. */
  private void retry(
      EntryCodec.Header header, Batch batch, byte[] entry, CompletableFuture<Void> leaderChange) {
    Runnable again = () -> trySubmit(header, batch, entry);
    Runnable giveUp = () -> giveUp(header, batch, ErrorCode.TIMEOUT);
    // Later proposals wait, and then share an entry.
    queue.pauseUntil(CompletableFuture.anyOf(batch.answered(), leaderChange));
    var unused =
        CompletableFuture.anyOf(timer.delay(RETRY_INTERVAL), leaderChange)
            .whenComplete(
                (paused, stopped) -> {
                  if (stopped == null && isWanted(header)) {
                    stage.leases().resubmit(batch.proposals(), log, again, giveUp);
                  } else {
                    giveUp.run();
                  }
                });
  }

  private void giveUp(EntryCodec.Header header, Batch batch, ErrorCode code) {
    failBatch(header.batch(), code);
    batch.answered().complete(null);
  }

  private boolean isClosing() {
    return closing.getCount() == 0;
  }

  /** Returns true if an entry should be submitted again: a caller still waits for it. */
  private boolean isWanted(EntryCodec.Header header) {
    Batch batch = batches.get(header.batch());
    return !isClosing() && batch != null && batch.isWanted();
  }

  private void failBatch(long number, ErrorCode code) {
    Batch batch = batches.remove(number);
    if (batch != null) {
      batch.proposals().forEach(pending -> fail(pending, code));
    }
  }

  private void fail(PendingProposal pending, ErrorCode code) {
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
  private void sweepLoop(TimeoutCodes timeoutCodes) throws InterruptedException {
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
        boolean unused = proposed.tryAcquire(Ticks.untilNext(IDLE_INTERVAL), TimeUnit.NANOSECONDS);
      }
    }
  }

  private static void addIfExpired(
      PendingProposal pending, long nowNanos, List<PendingProposal> expired) {
    if (pending.isExpired(nowNanos) && !pending.outcome().isDone()) {
      expired.add(pending);
    }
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
    return Optional.of(proposals(batch));
  }

  private static List<Proposal> proposals(Batch batch) {
    List<Proposal> proposals = new ArrayList<>(batch.proposals().size());
    batch.proposals().forEach(pending -> proposals.add(pending.proposal()));
    return proposals;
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

  /**
   * Rejects new proposals and waits for the queued ones, as long as there is a quorum to commit
   * them. Fails the rest: those still in the queue as stopped, those in the log as timed out,
   * because their outcome is unknown. Closing twice is harmless.
   *
   * @throws InterruptedException if interrupted while waiting; the rest then stays open
   */
  public void close() throws InterruptedException {
    if (memberFailure.get() != null) {
      return;
    }
    queue.close();
    boolean quiet = awaitAnswered(System.nanoTime() + drainMax.toNanos());
    closing.countDown();
    if (!quiet || !batches.isEmpty() || !queue.waiting().isEmpty()) {
      failRest();
    }
  }

  /**
   * Waits until the queue is empty and the log has answered.
   *
   * @return false if the deadline passes, the quorum is missing for too long, or the loops have
   *     ended
   */
  private boolean awaitAnswered(long deadlineNanos) throws InterruptedException {
    long now = System.nanoTime();
    long quorumDeadline = now + NO_QUORUM_MAX.toNanos();
    while (!isClosing() && now - deadlineNanos < 0 && now - quorumDeadline < 0) {
      long wait = Math.min(QUORUM_CHECK_INTERVAL.toNanos(), deadlineNanos - now);
      if (queue.awaitAnswered(wait)) {
        return true;
      }
      now = System.nanoTime();
      if (log.hasQuorum()) {
        quorumDeadline = now + NO_QUORUM_MAX.toNanos();
      }
    }
    return false;
  }

  /**
   * Fails all waiting and all further proposals at once, because the member has failed. Clients
   * must get the reason before their connections end.
   *
   * @param reason description of the failure for clients. The first one stays, because later
   *     failures are usually its consequences
   */
  public void abandon(String reason) {
    memberFailure.compareAndSet(null, reason);
    closing.countDown();
    failRest();
  }

  private void failRest() {
    queue.closeAndDrain().forEach(pending -> fail(pending, ErrorCode.STOPPED));
    batches.keySet().forEach(number -> failBatch(number, ErrorCode.TIMEOUT));
  }
}
