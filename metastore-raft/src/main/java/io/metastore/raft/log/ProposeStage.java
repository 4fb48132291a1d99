package io.metastore.raft.log;

import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.task.Burst;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.log.RaftLog.Appended;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.StageQueue.Batch;
import io.metastore.raft.log.StageQueue.Offer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The propose stage, with its two queues and the {@linkplain #isDue rule} for when it runs. It lets
 * the {@link Proposer} make one entry of this member's proposals. On the leader it then appends the
 * entries of all members as one position, whose cost they share. It never waits for the followers.
 *
 * <p>A follower only forwards its entry, which never blocks. So an event loop of a follower does
 * that itself at the end of its {@link Burst}, and the stage sleeps on.
 *
 * <p>Thread-safe. Only {@link #run} blocks.
 */
public final class ProposeStage {
  private static final Duration REFUSAL_PAUSE = Duration.ofMillis(250);

  /**
   * Limits of the queues. A single element may exceed a size.
   *
   * @param proposals number of this member's waiting proposals, at least 1
   * @param proposalBytes size of these proposals
   * @param entryBytes size of the entries of all members that wait for this one as the leader
   */
  public record Limits(int proposals, long proposalBytes, long entryBytes) {}

  /** Entry that waits for the log. */
  private static final class Entry {
    private final byte[] bytes;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();

    Entry(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  private final BooleanSupplier leads;
  private final ScopeTimer timer;
  private final LongSupplier clockMicros;
  private final Wakeup wakeup = new Wakeup(this::isDue);
  private final StageQueue<PendingProposal> proposals;
  private final StageQueue<Entry> entries;
  private final LeaseOrder leases = new LeaseOrder();
  // Held while an entry is made, so that the entries leave in the order of their numbers.
  private final ReentrantLock sending = new ReentrantLock();
  // One object each, because a burst recognises them.
  private final Runnable check = wakeup::check;
  private final Runnable forward = this::forward;
  // Null until the stage runs.
  private volatile @Nullable Consumer<Batch<PendingProposal>> sender;
  private volatile boolean diskWrites;
  private volatile boolean storeApplies;
  private volatile @Nullable Throwable forwardFailure;

  /**
   * Creates the stage without starting it.
   *
   * @param leads returns true while this member is the leader
   * @param clockMicros gives each position its time, in microseconds since 1970
   */
  public ProposeStage(
      Limits limits, BooleanSupplier leads, ScopeTimer timer, LongSupplier clockMicros) {
    this.leads = leads;
    this.timer = timer;
    this.clockMicros = clockMicros;
    this.proposals =
        new StageQueue<>(
            limits.proposals(),
            pending -> pending.proposal().getSerializedSize(),
            limits.proposalBytes(),
            () -> Burst.atEnd(Burst.isRunning() ? forward : check));
    this.entries =
        new StageQueue<>(
            Integer.MAX_VALUE, entry -> entry.bytes.length, limits.entryBytes(), check);
  }

  /** Runs the stage until interrupted. After a close, a leader still appends others' entries. */
  void run(Consumer<Batch<PendingProposal>> proposer, RaftLog log) throws InterruptedException {
    sender = proposer;
    while (true) {
      wakeup.await();
      sendProposals(proposer);
      entries.pollBatch().ifPresent(group -> append(group, log));
    }
  }

  /**
   * The stage runs when a queue has a batch, unless this member is a busy leader. A follower's
   * store may never be idle, so its proposals do not wait for that.
   */
  private boolean isDue() {
    boolean busy = diskWrites || (storeApplies && leads.getAsBoolean());
    // A full batch gains nothing by waiting.
    boolean full = entries.hasFullBatch() || proposals.hasFullBatch();
    return ((proposals.isReady() || entries.isReady()) && !busy) || full || forwardFailure != null;
  }

  /** Called when the commit stage begins or ceases to apply entries. */
  public void storeApplies(boolean applies) {
    storeApplies = applies;
    wakeup.check();
  }

  /** Called when this member may have lost the leadership. */
  public void leadershipChanged() {
    wakeup.check();
  }

  StageQueue<PendingProposal> proposals() {
    return proposals;
  }

  LeaseOrder leases() {
    return leases;
  }

  ScopeTimer timer() {
    return timer;
  }

  private void sendProposals(Consumer<Batch<PendingProposal>> proposer) {
    if (forwardFailure instanceof RuntimeException exception) {
      throw exception;
    }
    if (forwardFailure instanceof Error error) {
      throw error;
    }
    sending.lock();
    try {
      proposals.pollBatch().ifPresent(proposer);
    } finally {
      sending.unlock();
    }
  }

  /** Ends a burst that has brought proposals. A follower sends them; all else is the stage's. */
  private void forward() {
    Consumer<Batch<PendingProposal>> proposer = sender;
    if (proposer != null && !leads.getAsBoolean() && sending.tryLock()) {
      try {
        proposals.pollBatch().ifPresent(proposer);
      } catch (RuntimeException | Error e) {
        forwardFailure = e; // it must end the member, and not the caller's thread
      } finally {
        sending.unlock();
      }
    }
    wakeup.check();
  }

  /**
   * Queues an entry of any member for the log of this one. If nothing is committed for long,
   * members send their entries again and again, so the queue has a limit.
   *
   * @return completes when the entry is applied here; fails with a {@link RetryableException} if
   *     this member does not lead, or too much waits
   */
  public CompletableFuture<Void> append(byte[] bytes) {
    Entry entry = new Entry(bytes);
    leases.arrives(bytes, entry.outcome);
    if (entries.offer(entry) != Offer.ACCEPTED) {
      // After a pause, because its member sends it again at once.
      var unused =
          timer
              .delay(REFUSAL_PAUSE)
              .whenComplete(
                  (paused, stopped) ->
                      entry.outcome.completeExceptionally(
                          new RetryableException("too many entries wait for the log", null)));
    }
    return entry.outcome;
  }

  private void append(Batch<Entry> group, RaftLog log) {
    List<byte[]> joined = new ArrayList<>(group.elements().size());
    group.elements().forEach(entry -> joined.add(entry.bytes));
    diskWrites = true;
    Appended appended = log.append(EntryGroup.join(joined, clockMicros.getAsLong()));
    var unused =
        CompletableFuture.anyOf(appended.written(), group.answered())
            .whenComplete(
                (done, failure) -> {
                  diskWrites = false;
                  wakeup.check();
                });
    unused = appended.applied().handle((done, failure) -> answer(group, failure));
  }

  private static boolean answer(Batch<Entry> group, @Nullable Throwable failure) {
    group.answered().complete(null);
    for (Entry entry : group.elements()) {
      if (failure == null) {
        entry.outcome.complete(null);
      } else {
        entry.outcome.completeExceptionally(Failures.cause(failure));
      }
    }
    return failure == null;
  }

  /** Returns the size of the entries of all members that wait for this one as the leader. */
  public Backlog backlog() {
    return entries.backlog("entries");
  }
}
