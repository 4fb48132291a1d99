package io.metastore.raft.log;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.Burst;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Barrier that makes reads linearizable: a read that has passed it sees every write that was
 * acknowledged before the read arrived.
 *
 * <p>A round asks the leader for the read index once. It must begin after a read arrives, so all
 * reads that arrive during a round share the next one. The only voter of a cluster needs rounds
 * too, because a learner may apply a write, and acknowledge it, before the voter.
 *
 * <p>The first caller begins a round, at the end of its {@link Burst}. The thread that brings a
 * prompt answer ends the round, and begins the next one. A task ends any other round. All callers
 * share one alarm for their timeouts, so a round that succeeds wakes no further thread.
 *
 * <p>If there is no leader, or it changes, the round asks the next one. A caller fails with {@code
 * request timed out} when its own timeout has passed, and a round ends with its last caller. (In
 * etcd it also fails with {@code leader changed}. But clients that repeat a call once may have done
 * so already, because the lost leader was their server.)
 *
 * <p>Thread-safe; no public method blocks.
 */
public final class ReadBarrier implements Consensus.Barrier, AutoCloseable {
  /** Pause before a round asks again, and the shortest time until a sweep for late callers. */
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

  /** Longest time until a sweep. It bounds how long a replaced alarm stays in the timer. */
  private static final Duration SWEEP_DELAY_MAX = Duration.ofSeconds(5);

  /** Time that a close gives to running rounds. A round with a leader takes much less. */
  private static final Duration CLOSING_MAX = Duration.ofMillis(500);

  /** Number of reads whose replies leave together. Each read may have to wait for the disk. */
  private static final int BURST_READS_MAX = 32;

  private record Caller(CompletableFuture<Void> passed, long startedNanos, long timeoutNanos) {
    long nanosLeft(long nowNanos) {
      return timeoutNanos - (nowNanos - startedNanos);
    }

    void fail(ErrorCode code) {
      passed.completeExceptionally(MetastoreException.of(code));
    }
  }

  /**
   * Callers that share a read index.
   *
   * @param index completes when the read index is applied here; fails if the round is given up
   */
  private record Round(List<Caller> callers, long startedNanos, CompletableFuture<Void> index) {}

  private final RaftLog log;
  private final ScopeTimer timer;
  private final int callersMax;
  private final Duration timeout;
  private final Duration closingMax;
  private final NodeMetrics metrics;

  @SuppressWarnings("UnnecessaryLambda") // One object serves all rounds.
  private final Runnable rounds = () -> serve(next());

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below: callers that came after the start of the last round.
  private List<Caller> waiting = new ArrayList<>();
  private @Nullable Round running;
  // Time of the next sweep; in the past if none is planned.
  private long sweepNanos = System.nanoTime();
  private volatile boolean closed; // written under the lock

  /**
   * Creates a barrier.
   *
   * @param callersMax maximum number of callers that wait for the next round, at least 1
   * @param timeout timeout of callers that name none
   */
  public ReadBarrier(
      RaftLog log, ScopeTimer timer, int callersMax, Duration timeout, NodeMetrics metrics) {
    this(log, timer, callersMax, timeout, CLOSING_MAX, metrics);
  }

  /** Creates a barrier whose close gives another time to running rounds. */
  ReadBarrier(
      RaftLog log,
      ScopeTimer timer,
      int callersMax,
      Duration timeout,
      Duration closingMax,
      NodeMetrics metrics) {
    this.log = log;
    this.timer = timer;
    this.callersMax = callersMax;
    this.timeout = timeout;
    this.closingMax = closingMax;
    this.metrics = metrics;
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public CompletableFuture<Void> await(Duration limit) {
    long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(limit));
    Caller caller = new Caller(new CompletableFuture<>(), System.nanoTime(), timeoutNanos);
    lock.lock();
    try {
      if (closed) {
        return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.STOPPED));
      }
      if (waiting.size() >= callersMax) {
        return CompletableFuture.failedFuture(
            MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
      }
      waiting.add(caller);
    } finally {
      lock.unlock();
    }
    Burst.atEnd(rounds);
    sweepWithin(timeoutNanos);
    return caller.passed();
  }

  /** Runs rounds until one must wait for its answer, or no caller waits. */
  private void serve(@Nullable Round first) {
    Round round = first;
    while (round != null && round.index().state() == Future.State.SUCCESS) {
      // An only voter needs no answer. Callers that come during these reads run their own rounds.
      boolean callersWait = release();
      pass(round);
      round = callersWait ? next() : null;
    }
    Round asked = round;
    if (asked != null) {
      var _ = asked.index().whenComplete((applied, failure) -> answered(asked, failure));
    }
  }

  private void answered(Round round, @Nullable Throwable failure) {
    if (failure != null) {
      timer.execute(() -> end(round, closed ? ErrorCode.STOPPED : ErrorCode.TIMEOUT));
    } else if (System.nanoTime() - round.startedNanos() < RETRY_INTERVAL.toNanos()) {
      end(round, null);
    } else {
      // This thread may be behind with its own work, such as the answers to heartbeats.
      timer.execute(() -> end(round, null));
    }
  }

  private void end(Round round, @Nullable ErrorCode failure) {
    serve(release() ? next() : null); // before the callers go on with their reads
    if (failure == null) {
      pass(round);
    } else {
      metrics.readBarrierFailed();
      round.callers().forEach(caller -> caller.fail(failure));
    }
  }

  /** Lets any thread begin the next round. Returns true if callers wait for it already. */
  private boolean release() {
    lock.lock();
    try {
      running = null;
      return !waiting.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Begins a round for the waiting callers; null if there are none, or another round runs. */
  private @Nullable Round next() {
    Round round;
    lock.lock();
    try {
      if (running != null || waiting.isEmpty()) {
        return null;
      }
      round = new Round(waiting, System.nanoTime(), new CompletableFuture<>());
      waiting = new ArrayList<>();
      running = round;
    } finally {
      lock.unlock();
    }
    ask(round.index());
    return round;
  }

  /** Asks for a round's read index, until there is one or the round is given up. */
  private void ask(CompletableFuture<Void> index) {
    if (index.isDone()) {
      return;
    }
    var _ =
        CompletableFuture.completedFuture(null)
            .thenCompose(now -> log.readIndex())
            .whenComplete(
                (applied, failure) -> {
                  if (failure == null) {
                    index.complete(null);
                  } else if (!closed
                      && Failures.cause(failure) instanceof RaftLog.RetryableException) {
                    after(RETRY_INTERVAL, () -> ask(index));
                  } else {
                    index.completeExceptionally(failure);
                  }
                });
  }

  /** Runs an action after a delay. If the timer ends first, all callers fail instead. */
  private void after(Duration delay, Runnable action) {
    var _ =
        timer
            .delay(delay)
            .whenComplete(
                (paused, stopped) -> {
                  if (stopped == null) {
                    timer.execute(action); // this future would hide a failure
                  } else {
                    failAll(ErrorCode.STOPPED);
                  }
                });
  }

  private void pass(Round round) {
    List<Caller> callers = round.callers();
    metrics.readBarrierPassed(callers.size(), System.nanoTime() - round.startedNanos());
    for (int from = 0; from < callers.size(); from += BURST_READS_MAX) {
      var part = callers.subList(from, Math.min(callers.size(), from + BURST_READS_MAX));
      Burst.run(() -> part.forEach(caller -> caller.passed().complete(null)));
    }
  }

  /** Sets the alarm for a sweep, unless it is early enough. */
  private void sweepWithin(long nanos) {
    long delay = Math.clamp(nanos, RETRY_INTERVAL.toNanos(), SWEEP_DELAY_MAX.toNanos());
    lock.lock();
    try {
      long now = System.nanoTime();
      if (sweepNanos - now > 0 && sweepNanos - now <= delay && !timer.hasEnded()) {
        return;
      }
      sweepNanos = now + delay;
    } finally {
      lock.unlock();
    }
    after(Duration.ofNanos(delay), this::sweep);
  }

  /** Fails the callers whose time is over, and sets the alarm for the others. */
  private void sweep() {
    long now = System.nanoTime();
    // First, because the dependents of a failed caller may block.
    callers().stream()
        .mapToLong(caller -> caller.nanosLeft(now))
        .filter(left -> left > 0)
        .min()
        .ifPresent(this::sweepWithin);
    fail(caller -> caller.nanosLeft(now) <= 0, ErrorCode.TIMEOUT);
  }

  /** Returns the callers of the running round, and of the next one. */
  private List<Caller> callers() {
    lock.lock();
    try {
      List<Caller> all = new ArrayList<>(running == null ? List.of() : running.callers());
      all.addAll(waiting);
      return all;
    } finally {
      lock.unlock();
    }
  }

  /** Fails callers, and gives up the running round if it has no other caller. */
  private void fail(Predicate<Caller> chosen, ErrorCode code) {
    List<Caller> failed;
    Round round;
    lock.lock();
    try {
      failed = callers().stream().filter(chosen.and(caller -> !caller.passed().isDone())).toList();
      waiting.removeIf(chosen);
      round = running;
    } finally {
      lock.unlock();
    }
    failed.forEach(caller -> caller.fail(code));
    if (round != null && round.callers().stream().allMatch(caller -> caller.passed().isDone())) {
      round.index().cancel(false);
    }
  }

  /** Accepts no more callers. The waiting ones get their answers, or fail after a moment. */
  @Override
  public void close() {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      if (running == null && waiting.isEmpty()) {
        return;
      }
    } finally {
      lock.unlock();
    }
    after(closingMax, () -> failAll(ErrorCode.STOPPED));
  }

  /** Fails all callers that wait now. */
  public void failAll(ErrorCode code) {
    fail(caller -> true, code);
  }
}
