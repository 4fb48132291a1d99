package io.metastore.raft.ratis;

import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.log.Proposer;
import io.metastore.raft.log.RaftLog.RetryableException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Appender of entries to the log of a leading member. While an entry of the log is replicated and
 * applied, the entries of all members wait here, and then go into the log as one. So the cost of an
 * entry, most of which does not depend on its size, is shared by all members that write.
 *
 * <p>Callers that were just answered often write again at once. So the next group waits for as many
 * entries as the last one had, in addition to those that are there, for at most the time that a
 * group takes. One caller alone never waits.
 *
 * <p>Each member has at most a few entries under way. But if nothing is committed for long, members
 * send them again and again. So there is a limit for the waiting entries.
 *
 * <p>Thread-safe; nothing but {@link #run} blocks.
 */
final class GroupAppender {
  /**
   * Minimum size in bytes of waiting entries that follow when the entry before is committed. Fewer
   * wait until it is applied, so that more entries share the cost of a group.
   */
  private static final int EARLY_BYTES_MIN = 256 << 10;

  /** Minimum size in bytes of waiting entries that do not wait for callers to write again. */
  private static final int LARGE_BYTES_MIN = 16 << 10;

  /**
   * The same for a member alone. Behind so many proposals it makes no further entry to wait for.
   */
  private static final int LARGE_ALONE_BYTES_MIN = 2 << 10;

  /** Longest wait for callers to write again, also when a group takes long, as on a slow disk. */
  private static final long GATHER_NANOS_MAX = Duration.ofMillis(3).toNanos();

  private static final Duration REFUSAL_PAUSE = Duration.ofMillis(250);

  /** Entry that waits for the log. */
  private static final class Waiting {
    private final byte[] entry;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();

    Waiting(byte[] entry) {
      this.entry = entry;
    }
  }

  private final Function<byte[], CompletableFuture<Void>> log;
  private final ScopeTimer timer;
  private final long waitingBytesMax;
  private final long earlyBytesMin;
  private final LongSupplier nanoTime;
  private final BooleanSupplier alone;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition gathering = lock.newCondition();
  // Guarded by lock.
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long groups;
  // The last group is not applied yet, or not even committed.
  private boolean applying;
  private boolean replicating;
  private int lastSize;
  private long lastNanos;
  // How long groups take, as a moving average.
  private long groupNanos;
  // Entries that the next group waits for, and until when.
  private int expected;
  private long gatherUntil;
  // True while the loop sleeps until it is woken.
  private boolean idle;

  /**
   * Creates an appender.
   *
   * @param log appends a group to the log; completes when it is applied
   * @param waitingBytesMax maximum size of the waiting entries; a single one may exceed it
   */
  GroupAppender(
      Function<byte[], CompletableFuture<Void>> log, ScopeTimer timer, long waitingBytesMax) {
    this(log, timer, waitingBytesMax, System::nanoTime, () -> false);
  }

  /** Creates an appender with a clock, and a test for whether this member is the only voter. */
  GroupAppender(
      Function<byte[], CompletableFuture<Void>> log,
      ScopeTimer timer,
      long waitingBytesMax,
      LongSupplier nanoTime,
      BooleanSupplier alone) {
    this.log = log;
    this.timer = timer;
    this.waitingBytesMax = waitingBytesMax;
    // Entries follow early long before further ones are refused.
    this.earlyBytesMin = Math.min(EARLY_BYTES_MIN, waitingBytesMax / 8);
    this.nanoTime = nanoTime;
    this.alone = alone;
  }

  /** Creates the appender to the log of a Ratis server. */
  static GroupAppender of(
      RatisServer ratis, ScopeTimer timer, long waitingBytesMax, BooleanSupplier alone) {
    ClientId client = ClientId.randomId();
    AtomicLong calls = new AtomicLong();
    return new GroupAppender(
        group ->
            submit(
                ratis,
                RaftClientRequest.newBuilder()
                    .setClientId(client)
                    .setServerId(ratis.peerId())
                    .setGroupId(ratis.groupId())
                    .setCallId(calls.incrementAndGet())
                    .setType(RaftClientRequest.writeRequestType())
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(group)))
                    .build()),
        timer,
        waitingBytesMax,
        System::nanoTime,
        alone);
  }

  Backlog backlog() {
    lock.lock();
    try {
      return new Backlog("entries", waitingBytes, waitingBytesMax);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Appends an entry.
   *
   * @return completes when it is applied here; fails with a {@link RetryableException} if this
   *     member does not lead, or too much waits
   */
  CompletableFuture<Void> append(byte[] entry) {
    Waiting added = new Waiting(entry);
    lock.lock();
    try {
      if (!waiting.isEmpty() && waitingBytes + entry.length > waitingBytesMax) {
        return refusal();
      }
      waiting.add(added);
      waitingBytes += entry.length;
    } finally {
      lock.unlock();
    }
    appendNext();
    return added.outcome;
  }

  /** Refuses an entry after a pause, because its member sends it again at once. */
  private CompletableFuture<Void> refusal() {
    CompletableFuture<Void> refused = new CompletableFuture<>();
    var unused =
        timer
            .delay(REFUSAL_PAUSE)
            .whenComplete(
                (paused, stopped) ->
                    refused.completeExceptionally(
                        new RetryableException("too many entries wait for the log", null)));
    return refused;
  }

  private void appendNext() {
    List<Waiting> group = new ArrayList<>();
    long number = takeNext(group);
    if (group.isEmpty()) {
      return;
    }
    CompletableFuture<Void> unused =
        log.apply(EntryGroup.join(group.stream().map(added -> added.entry).toList()))
            .whenComplete(
                (applied, failure) -> {
                  done(number);
                  for (Waiting entry : group) {
                    if (failure == null) {
                      entry.outcome.complete(null);
                    } else {
                      entry.outcome.completeExceptionally(failure);
                    }
                  }
                });
  }

  /** Takes the entries that go into the log together, if any may; returns the group's number. */
  private long takeNext(List<Waiting> group) {
    lock.lock();
    try {
      long now = nanoTime.getAsLong();
      boolean free = applying ? !replicating && waitingBytes >= earlyBytesMin : isGathered(now);
      long bytes = 0;
      while (free
          && !waiting.isEmpty()
          && (group.isEmpty()
              || bytes + waiting.getFirst().entry.length <= Proposer.BATCH_BYTES_MAX)) {
        bytes += waiting.getFirst().entry.length;
        group.add(waiting.removeFirst());
      }
      if (!group.isEmpty()) {
        applying = true;
        replicating = true;
        waitingBytes -= bytes;
        groups++;
        lastSize = group.size();
        lastNanos = now;
      }
      return groups;
    } finally {
      lock.unlock();
    }
  }

  /** Returns true if the next group need not wait for more entries. Wakes the loop if it must. */
  private boolean isGathered(long now) {
    int largeBytesMin = alone.getAsBoolean() ? LARGE_ALONE_BYTES_MIN : LARGE_BYTES_MIN;
    if (waiting.size() >= expected || waitingBytes >= largeBytesMin || now - gatherUntil >= 0) {
      return true;
    }
    if (idle && !waiting.isEmpty()) {
      gathering.signal();
    }
    return false;
  }

  /** Called when an entry of the log is committed, before it is applied. */
  void committed() {
    lock.lock();
    try {
      replicating = false;
    } finally {
      lock.unlock();
    }
    appendNext();
  }

  /** A group was applied, or has failed. The next one may have followed earlier. */
  private void done(long group) {
    lock.lock();
    try {
      if (group == groups) {
        applying = false;
        long now = nanoTime.getAsLong();
        groupNanos += (now - lastNanos - groupNanos) / 4;
        expected = lastSize + waiting.size();
        gatherUntil = now + Math.min(groupNanos, GATHER_NANOS_MAX);
      }
    } finally {
      lock.unlock();
    }
    appendNext();
  }

  /** Appends groups for which too few entries came in time, until interrupted. */
  void run() throws InterruptedException {
    while (true) {
      lock.lockInterruptibly();
      try {
        while (applying || waiting.isEmpty()) {
          idle = true;
          gathering.await();
          idle = false;
        }
        long left = gatherUntil - nanoTime.getAsLong();
        while (left > 0) {
          left = gathering.awaitNanos(left);
        }
      } finally {
        idle = false;
        lock.unlock();
      }
      appendNext();
    }
  }

  /**
   * Appends a group to the log of this member.
   *
   * @return completes when it is applied here; fails with a {@link RetryableException} if there is
   *     no leader at present
   */
  private static CompletableFuture<Void> submit(RatisServer ratis, RaftClientRequest group) {
    CompletableFuture<RaftClientReply> reply;
    try {
      // Not through the server, which hands each request to a thread of its own and waits for it.
      reply = ((RaftClientAsynchronousProtocol) ratis.division()).submitClientRequestAsync(group);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
    // A chain of stages would wrap the failure.
    CompletableFuture<Void> applied = new CompletableFuture<>();
    CompletableFuture<RaftClientReply> unused =
        reply.whenComplete(
            (answer, failure) -> {
              Throwable refusal = failure != null ? failure : answer.getException();
              if (refusal == null) {
                applied.complete(null);
              } else {
                applied.completeExceptionally(retryable(refusal));
              }
            });
    return applied;
  }

  /** Returns a {@link RetryableException} if there is no leader at present, else the failure. */
  private static Throwable retryable(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    return switch (cause) {
      case NotLeaderException e -> new RetryableException("not the leader", e);
      case LeaderNotReadyException e -> new RetryableException("the leader is not ready", e);
      case LeaderSteppingDownException e -> new RetryableException("the leader steps down", e);
      case ServerNotReadyException e -> new RetryableException("the member is not ready", e);
      default -> cause;
    };
  }
}
