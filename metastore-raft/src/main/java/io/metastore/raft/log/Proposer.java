package io.metastore.raft.log;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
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
import io.metastore.core.task.Burst;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.core.value.ProposalPacking;
import io.metastore.raft.log.ProposalOutcomes.Batch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The propose stage. Any thread queues proposals here. The stage makes one log entry of those that
 * wait, and hands it to the leader: to its own {@link LeaderAppends}, or to another member. It does
 * not wait for the answer, which comes through {@link ProposalOutcomes}.
 *
 * <p>A follower only forwards its entry, which never blocks. So an event loop of a follower does
 * that itself at the end of its {@link Burst}, and the stage sleeps on.
 *
 * <p>Thread-safe. {@link #close()} rejects new proposals, waits for the queued ones for a limited
 * time and fails the rest. After it every outcome is complete.
 */
public final class Proposer implements Consensus.Log {
  private static final Logger LOG = LoggerFactory.getLogger(Proposer.class);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);
  private static final Duration QUORUM_CHECK_INTERVAL = Duration.ofMillis(20);

  /** Time that a close waits for a quorum. A transfer of the leadership takes less. */
  private static final Duration NO_QUORUM_MAX = Duration.ofMillis(300);

  /** Checkpoints of leases are a caller of their own, because a renewal may wait for one. */
  private static final Flow CHECKPOINTS = new Flow("checkpoints", "");

  /**
   * Limits of the queues and of the waits. A single element may exceed a size.
   *
   * @param proposals number of this member's waiting proposals, at least 1
   * @param proposalBytes size of these proposals
   * @param entryBytes size of the entries of all members that wait for this one as the leader
   * @param drainMax longest time that {@link Proposer#close()} waits for queued proposals
   * @param leaderMissedMax longest time between the loss of a leader and the next election
   */
  public record Limits(
      int proposals,
      long proposalBytes,
      long entryBytes,
      Duration drainMax,
      Duration leaderMissedMax) {}

  private final RaftLog log;
  private final Limits limits;
  private final long origin;
  private final ScopeTimer timer;
  private final NodeMetrics metrics;
  private final Wakeup wakeup = new Wakeup(this::isDue);
  // One object each, because a burst recognises them.
  private final Runnable check = wakeup::check;
  private final Runnable endBurst = this::endBurst;
  private final Consumer<StageQueue.Batch<PendingProposal>> submit = this::submit;
  private final LeaseOrder leases = new LeaseOrder();
  private final StageQueue<PendingProposal> queue;
  private final LeaderAppends appends;
  private final ProposalOutcomes outcomes;
  // Held while an entry is made, so that the entries leave in the order of their numbers.
  private final ReentrantLock sending = new ReentrantLock();
  private long lastNumber; // guarded by sending
  private volatile boolean running; // set once, by the stage
  private volatile @Nullable Throwable burstFailure;

  /**
   * Creates a proposer without starting it.
   *
   * @param origin number of this run of the member, not 0
   * @param clockMicros gives each position of the log its time, in microseconds since 1970
   */
  public Proposer(
      RaftLog log,
      Limits limits,
      long origin,
      ScopeTimer timer,
      LongSupplier clockMicros,
      NodeMetrics metrics) {
    this.log = log;
    this.limits = limits;
    this.origin = origin;
    this.timer = timer;
    this.metrics = metrics;
    queue =
        new StageQueue<>(
            limits.proposals(),
            pending -> ProposalPacking.unpackedSize(pending.proposal()),
            limits.proposalBytes(),
            () -> Burst.atEnd(Burst.isRunning() ? endBurst : check));
    appends = new LeaderAppends(log, limits.entryBytes(), leases, timer, clockMicros, check);
    outcomes = new ProposalOutcomes(origin, queue, metrics);
  }

  @Override
  public CompletableFuture<Reply> propose(Proposal proposal, Duration timeout, Ticket ticket) {
    PendingProposal pending = PendingProposal.of(proposal, timeout, ticket, System.nanoTime());
    Flow flow = proposal.hasLeaseCheckpoint() ? CHECKPOINTS : ticket.flow();
    switch (queue.offer(pending, flow, pending.isForLeases())) {
      case ACCEPTED -> outcomes.queued();
      case FULL -> outcomes.fail(pending, ErrorCode.REQUEST_TOO_MANY_REQUESTS);
      case CLOSED -> outcomes.fail(pending, ErrorCode.STOPPED);
    }
    if (queue.hasFullBatch()) {
      // Before the end of the burst, so that the disk writes while further requests are read.
      wakeup.check();
    }
    return pending.outcome();
  }

  /** Runs the stage until interrupted. After a close, a leader still appends others' entries. */
  public void run() throws InterruptedException {
    running = true;
    try {
      while (true) {
        wakeup.await();
        submitWaiting();
        appends.appendWaiting();
      }
    } catch (InterruptedException e) {
      // The apply loop has ended, too, so nothing answers the entries in the log.
      outcomes.close();
      throw e;
    }
  }

  /** The stage runs when a queue has a batch, unless this member is a busy leader. */
  private boolean isDue() {
    boolean busy = appends.isBusy();
    // A full batch gains nothing by waiting.
    boolean full = appends.hasFullBatch() || queue.hasFullBatch();
    return ((queue.isReady() || appends.isReady()) && !busy) || full || burstFailure != null;
  }

  private void submitWaiting() {
    if (burstFailure instanceof RuntimeException exception) {
      throw exception;
    }
    if (burstFailure instanceof Error error) {
      throw error;
    }
    sending.lock();
    try {
      queue.pollBatch().ifPresent(submit);
    } finally {
      sending.unlock();
    }
  }

  /** Ends a burst that has brought proposals. A follower sends them; all else is the stage's. */
  private void endBurst() {
    if (running && !log.leads() && sending.tryLock()) {
      try {
        queue.pollBatch().ifPresent(submit);
      } catch (RuntimeException | Error e) {
        burstFailure = e; // it must end the member, and not the caller's thread
      } finally {
        sending.unlock();
      }
    }
    wakeup.check();
  }

  private void submit(StageQueue.Batch<PendingProposal> taken) {
    Batch batch = new Batch(taken.elements(), taken.answered());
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
    leases.submit(batch.proposals(), log, () -> submitReviewed(batch));
  }

  private void submitReviewed(Batch batch) {
    batch.proposals().removeIf(pending -> pending.outcome().isDone());
    if (batch.proposals().isEmpty()) {
      batch.answered().complete(null);
      return;
    }
    EntryCodec.Header header = new EntryCodec.Header(origin, ++lastNumber);
    List<Proposal> proposals = batch.commands();
    outcomes.expect(header, batch);
    if (outcomes.isClosing()) {
      // close() may have failed the other batches before this one was expected.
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
      submitted = log.leads() ? appends.add(entry) : log.forward(entry);
    } catch (RuntimeException e) {
      // A retry runs on a thread that would drop the exception, and the loop would wait for ever.
      LOG.warn("log entry not submitted, its callers get a timeout", e);
      submitted = CompletableFuture.failedFuture(e);
    }
    var _ =
        submitted.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                batch.answered().complete(null);
              } else if (Failures.cause(failure) instanceof RaftLog.RetryableException
                  && outcomes.isWanted(header)) {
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
    var _ =
        CompletableFuture.anyOf(timer.delay(RETRY_INTERVAL), leaderChange)
            .whenComplete(
                (paused, stopped) -> {
                  if (stopped == null && outcomes.isWanted(header)) {
                    leases.resubmit(batch.proposals(), log, again, giveUp);
                  } else {
                    giveUp.run();
                  }
                });
  }

  private void giveUp(EntryCodec.Header header, Batch batch, ErrorCode code) {
    outcomes.failBatch(header.batch(), code);
    batch.answered().complete(null);
  }

  /**
   * Returns the task that fails proposals after their deadlines. Call this before {@link #run}, so
   * that the task notices every election after the first entry.
   */
  public TaskScope.Task sweeper() {
    TimeoutCodes timeoutCodes = new TimeoutCodes(log, limits.leaderMissedMax());
    return () -> outcomes.sweepLoop(timeoutCodes);
  }

  /** Sets the review of this member's decisions about leases. Call this before it makes any. */
  public void reviewWith(DecisionReview review) {
    leases.reviewWith(review::safePart);
  }

  /** Returns the queue for the entries of all members, while this one leads. */
  public LeaderAppends appends() {
    return appends;
  }

  /** Returns the receiver of the store's replies. */
  public LocalProposals outcomes() {
    return outcomes;
  }

  /** Returns the number of proposals without an outcome, queued ones included. */
  public long pendingCount() {
    return outcomes.pendingCount();
  }

  /** Returns the size of the proposals that wait for the log. */
  public Backlog backlog() {
    return queue.backlog("proposals");
  }

  /**
   * Rejects new proposals and waits for the queued ones, as long as there is a quorum to commit
   * them. Fails the rest: those still in the queue as stopped, those in the log as timed out,
   * because their outcome is unknown. Closing twice is harmless.
   *
   * @throws InterruptedException if interrupted while waiting; the rest then stays open
   */
  public void close() throws InterruptedException {
    if (outcomes.hasMemberFailed()) {
      return;
    }
    queue.close();
    boolean quiet = awaitAnswered(System.nanoTime() + limits.drainMax().toNanos());
    outcomes.close();
    if (!quiet || outcomes.pendingCount() > 0) {
      outcomes.failRest();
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
    while (!outcomes.isClosing() && now - deadlineNanos < 0 && now - quorumDeadline < 0) {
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
    outcomes.memberFailed(reason);
    outcomes.close();
    outcomes.failRest();
  }
}
