package io.metastore.raft.ratis;

import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.log.Batcher;
import io.metastore.raft.log.HandoverQueue.Offer;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Appender of entries to the log of a leading member. The entries of all members that arrive while
 * the leader is busy share the next position in the log, and so its cost. The leader is busy while
 * its disk writes or its store applies. It does not wait for the followers, so the time on the
 * network is filled with further positions.
 *
 * <p>Each member has a limited number of entries under way. But if nothing is committed for long,
 * members send them again and again. So there is a limit for the waiting entries.
 *
 * <p>Thread-safe.
 */
final class GroupAppender {
  private static final Duration REFUSAL_PAUSE = Duration.ofMillis(250);

  /**
   * Group that was given to the log.
   *
   * @param written completes when it is on this member's disk
   * @param applied completes when it is applied here; fails with a {@link RetryableException} if
   *     this member does not lead
   */
  record Appended(CompletableFuture<?> written, CompletableFuture<Void> applied) {
    /** Returns the outcome of a group that the log has not taken. */
    static Appended refused(Throwable reason) {
      CompletableFuture<Void> failed = CompletableFuture.failedFuture(reason);
      return new Appended(failed, failed);
    }

    /** Returns the outcome of a group that is given to the log later. */
    static Appended of(CompletableFuture<Appended> later) {
      return new Appended(
          later.thenCompose(Appended::written), later.thenCompose(Appended::applied));
    }
  }

  /** Entry that waits for the log. */
  private static final class Waiting {
    private final byte[] entry;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();

    Waiting(byte[] entry) {
      this.entry = entry;
    }
  }

  private final Function<byte[], Appended> log;
  private final ScopeTimer timer;
  private final LongSupplier clockMicros;
  private final Trigger trigger = new Trigger();

  private final Batcher<Waiting> queue;

  /**
   * Creates an appender.
   *
   * @param log appends a group to the log; throws nothing
   * @param waitingBytesMax maximum size of the waiting entries; a single one may exceed it
   * @param clockMicros gives each position its time, in microseconds since 1970
   */
  GroupAppender(
      Function<byte[], Appended> log,
      ScopeTimer timer,
      long waitingBytesMax,
      LongSupplier clockMicros) {
    this.clockMicros = clockMicros;
    this.log = log;
    this.timer = timer;
    this.queue =
        new Batcher<>(trigger, Integer.MAX_VALUE, waiting -> waiting.entry.length, waitingBytesMax);
  }

  /** Returns the trigger that says when to {@link #flush}. */
  Trigger trigger() {
    return trigger;
  }

  Backlog backlog() {
    return queue.backlog("entries");
  }

  /**
   * Queues an entry for the log. Does not block.
   *
   * @return completes when it is applied here; fails with a {@link RetryableException} if this
   *     member does not lead, or too much waits
   */
  CompletableFuture<Void> append(byte[] entry) {
    Waiting added = new Waiting(entry);

    if (queue.offer(added, false) != Offer.ACCEPTED) {
      // After a pause, because its member sends it again at once.
      var unused =
          timer
              .delay(REFUSAL_PAUSE)
              .whenComplete(
                  (paused, stopped) ->
                      added.outcome.completeExceptionally(
                          new RetryableException("too many entries wait for the log", null)));
    }
    return added.outcome;
  }

  /** Appends the waiting entries as one position, if the window has room. */
  void flush() {
    queue.poll().ifPresent(this::appendGroup);
  }

  private void appendGroup(Batcher.Batch<Waiting> group) {
    List<byte[]> entries = new ArrayList<>(group.elements().size());
    group.elements().forEach(waiting -> entries.add(waiting.entry));
    Appended appended = log.apply(EntryGroup.join(entries, clockMicros.getAsLong()));
    trigger.pauseUntil(CompletableFuture.anyOf(appended.written(), group.answered()));
    var unused =
        appended
            .applied()
            .whenComplete(
                (done, failure) -> {
                  group.answered().complete(null);
                  for (Waiting waiting : group.elements()) {
                    if (failure == null) {
                      waiting.outcome.complete(null);
                    } else {
                      waiting.outcome.completeExceptionally(Failures.cause(failure));
                    }
                  }
                });
  }
}
