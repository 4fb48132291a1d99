package io.metastore.raft.log;

import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.Backlog;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's queue for the entries of all members. It appends those that have come while the
 * leader was busy as one position of the log, whose cost they share. It never waits for the
 * followers.
 *
 * <p>Thread-safe. Only {@link #appendWaiting} may block, and only the propose stage calls it.
 */
public final class LeaderAppends {
  private static final Duration REFUSAL_PAUSE = Duration.ofMillis(250);

  /** Entry that waits for the log. */
  private static final class Entry {
    private final byte[] bytes;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();

    Entry(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  private final RaftLog log;
  private final LeaseOrder leases;
  private final ScopeTimer timer;
  private final LongSupplier clockMicros;
  private final Runnable changed;
  private final StageQueue<Entry> entries;
  private volatile boolean diskWrites;
  private volatile boolean storeApplies;

  /**
   * Creates an empty queue.
   *
   * @param changed called when the stage may have become due
   */
  LeaderAppends(
      RaftLog log,
      long bytesMax,
      LeaseOrder leases,
      ScopeTimer timer,
      LongSupplier clockMicros,
      Runnable changed) {
    this.log = log;
    this.leases = leases;
    this.timer = timer;
    this.clockMicros = clockMicros;
    this.changed = changed;
    entries = new StageQueue<>(Integer.MAX_VALUE, entry -> entry.bytes.length, bytesMax, changed);
  }

  /**
   * Queues an entry of any member for the log of this one. If nothing is committed for long,
   * members send their entries again and again, so the queue has a limit.
   *
   * @return completes when the entry is applied here; fails with a {@link RetryableException} if
   *     this member does not lead, or too much waits
   */
  public CompletableFuture<Void> add(byte[] bytes) {
    Entry entry = new Entry(bytes);
    leases.arrives(bytes, entry.outcome);
    if (entries.offer(entry) != Offer.ACCEPTED) {
      // After a pause, because its member sends it again at once.
      var _ =
          timer
              .delay(REFUSAL_PAUSE)
              .whenComplete(
                  (paused, stopped) ->
                      entry.outcome.completeExceptionally(
                          new RetryableException("too many entries wait for the log", null)));
    }
    return entry.outcome;
  }

  /** Appends the next batch of entries, if there is one. */
  void appendWaiting() {
    entries.pollBatch().ifPresent(this::append);
  }

  private void append(Batch<Entry> group) {
    List<byte[]> joined = new ArrayList<>(group.elements().size());
    group.elements().forEach(entry -> joined.add(entry.bytes));
    diskWrites = true;
    Appended appended = log.append(EntryGroup.join(joined, clockMicros.getAsLong()));
    var _ =
        CompletableFuture.anyOf(appended.written(), group.answered())
            .whenComplete(
                (done, failure) -> {
                  diskWrites = false;
                  changed.run();
                });
    var _ = appended.applied().handle((done, failure) -> answer(group, failure));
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

  boolean isReady() {
    return entries.isReady();
  }

  boolean hasFullBatch() {
    return entries.hasFullBatch();
  }

  /** A follower's store may never be idle, so only that of a leader counts. */
  boolean isBusy() {
    return diskWrites || (storeApplies && log.leads());
  }

  /** Called when the commit stage begins or ceases to apply entries. */
  public void storeApplies(boolean applies) {
    storeApplies = applies;
    changed.run();
  }

  /** Called when this member may have lost the leadership. */
  public void leadershipChanged() {
    changed.run();
  }

  /** Returns the size of the entries of all members that wait for this one as the leader. */
  public Backlog backlog() {
    return entries.backlog("entries");
  }
}
