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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Barrier that makes reads linearizable: a read that has passed it sees every write that was
 * acknowledged before the read arrived.
 *
 * <p>A round asks the leader for the read index once. It must begin after a read arrives, so all
 * reads that arrive during a round share the next one. The only voter of a cluster needs rounds
 * too, because a learner may apply a write, and acknowledge it, before the voter.
 *
 * <p>There is no task for that, because each hand-over between threads costs more than a read. The
 * first caller begins a round, at the end of its {@link Burst}, and the thread with its outcome
 * begins the next one.
 *
 * <p>If there is no leader, or it changes, the round asks the next one. A caller fails with {@code
 * request timed out} when its own timeout has passed, and a round ends with its last caller. (In
 * etcd it also fails with {@code leader changed}. But clients that repeat a call once may have done
 * so already, because the lost leader was their server.)
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class ReadBarrier implements Consensus.Barrier, AutoCloseable {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

  /** Interval at which a round without an outcome looks for callers whose time is over. */
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(50);

  /** Time that a close gives to running rounds. A round with a leader takes much less. */
  private static final Duration CLOSING_MAX = Duration.ofMillis(500);

  /** Number of reads whose replies leave together. Each read may have to wait for the disk. */
  private static final int BURST_READS_MAX = 32;

  private record Caller(CompletableFuture<Void> passed, long startedNanos, long timeoutNanos) {
    boolean isLate(long nowNanos) {
      return nowNanos - startedNanos >= timeoutNanos;
    }

    void fail(ErrorCode code) {
      passed.completeExceptionally(failure(code));
    }
  }

  /**
   * Callers that share a read index.
   *
   * @param outcome fails with a {@link MetastoreException}
   */
  private record Round(List<Caller> callers, long startedNanos, CompletableFuture<Void> outcome) {}

  private final RaftLog log;
  private final ScopeTimer timer;
  private final int callersMax;
  private final Duration timeout;
  private final Duration closingMax;
  private final NodeMetrics metrics;
  private final Runnable rounds = this::runRounds;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below: callers that came after the start of the last round.
  private List<Caller> waiting = new ArrayList<>();
  private @Nullable Round running;
  private boolean closed;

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
  public CompletableFuture<Void> await() {
    return await(timeout);
  }

  @Override
  public CompletableFuture<Void> await(Duration limit) {
    Caller caller =
        new Caller(
            new CompletableFuture<>(), System.nanoTime(), TimeUnit.NANOSECONDS.convert(limit));
    lock.lock();
    try {
      if (closed) {
        return CompletableFuture.failedFuture(failure(ErrorCode.STOPPED));
      }
      if (waiting.size() >= callersMax) {
        return CompletableFuture.failedFuture(failure(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
      }
      waiting.add(caller);
    } finally {
      lock.unlock();
    }
    Burst.atEnd(rounds);
    return caller.passed();
  }

  /** Runs rounds until one must wait for its outcome, or no caller waits. */
  private void runRounds() {
    for (Round round = next(); round != null; round = next()) {
      Round begun = round;
      ask(begun);
      boolean later = !begun.outcome().isDone();
      CompletableFuture<Void> unused =
          begun
              .outcome()
              .whenComplete(
                  (passed, failure) -> {
                    end();
                    if (later) {
                      // Before the callers go on with their reads.
                      runRounds();
                    }
                    answer(begun, failure);
                  });
      if (later) {
        sweepLater(begun);
        return;
      }
    }
  }

  /** Returns a round for the waiting callers; null if there are none, or another round runs. */
  private @Nullable Round next() {
    lock.lock();
    try {
      if (running != null || waiting.isEmpty()) {
        return null;
      }
      running = new Round(waiting, System.nanoTime(), new CompletableFuture<>());
      waiting = new ArrayList<>();
      return running;
    } finally {
      lock.unlock();
    }
  }

  private void end() {
    lock.lock();
    try {
      running = null;
    } finally {
      lock.unlock();
    }
  }

  /** Asks for the read index, again if there is no leader, as long as the round has no outcome. */
  private void ask(Round round) {
    if (round.outcome().isDone()) {
      return;
    }
    CompletableFuture<Void> unused =
        CompletableFuture.completedFuture(null)
            .thenCompose(now -> log.readIndex())
            .whenComplete(
                (passed, failure) -> {
                  if (failure == null) {
                    round.outcome().complete(null);
                  } else if (!(Failures.cause(failure) instanceof RaftLog.RetryableException)) {
                    round.outcome().completeExceptionally(failure(ErrorCode.TIMEOUT));
                  } else if (isClosed()) {
                    round.outcome().completeExceptionally(failure(ErrorCode.STOPPED));
                  } else {
                    askLater(round);
                  }
                });
  }

  private void askLater(Round round) {
    later(round, RETRY_INTERVAL, () -> ask(round));
  }

  /** One timer for each round, because one for each caller would cost more than its read. */
  private void sweepLater(Round round) {
    later(round, SWEEP_INTERVAL, () -> sweep(round));
  }

  /** Runs a step of a round after a delay, unless the round has an outcome by then. */
  private void later(Round round, Duration delay, Runnable step) {
    CompletableFuture<Void> pause = timer.delay(delay);
    var unusedEnd = round.outcome().whenComplete((passed, failure) -> pause.complete(null));
    var unused =
        pause.whenComplete(
            (paused, stopped) -> {
              if (stopped != null) {
                round.outcome().completeExceptionally(stopped);
              } else if (!round.outcome().isDone()) {
                step.run();
              }
            });
  }

  /** Fails the callers whose time is over, also those that wait for the next round. */
  private void sweep(Round round) {
    long now = System.nanoTime();
    List<Caller> late = new ArrayList<>();
    lock.lock();
    try {
      waiting.stream().filter(caller -> caller.isLate(now)).forEach(late::add);
      waiting.removeIf(caller -> caller.isLate(now));
    } finally {
      lock.unlock();
    }
    if (round.callers().stream().allMatch(caller -> caller.isLate(now))) {
      round.outcome().completeExceptionally(failure(ErrorCode.TIMEOUT));
    } else {
      round.callers().stream().filter(caller -> caller.isLate(now)).forEach(late::add);
      sweepLater(round);
    }
    late.forEach(caller -> caller.fail(ErrorCode.TIMEOUT));
  }

  private void answer(Round round, @Nullable Throwable failure) {
    if (failure == null) {
      metrics.readBarrierPassed(round.callers().size(), System.nanoTime() - round.startedNanos());
      List<Caller> callers = round.callers();
      for (int from = 0; from < callers.size(); from += BURST_READS_MAX) {
        var part = callers.subList(from, Math.min(callers.size(), from + BURST_READS_MAX));
        Burst.run(() -> part.forEach(caller -> caller.passed().complete(null)));
      }
      return;
    }
    metrics.readBarrierFailed();
    Throwable reason = failure instanceof MetastoreException ? failure : failure(ErrorCode.TIMEOUT);
    round.callers().forEach(caller -> caller.passed().completeExceptionally(reason));
  }

  private static MetastoreException failure(ErrorCode code) {
    return MetastoreException.of(code);
  }

  private boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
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
    var unused =
        timer.delay(closingMax).whenComplete((paused, stopped) -> failAll(ErrorCode.STOPPED));
  }

  /** Fails all callers that wait now. */
  public void failAll(ErrorCode code) {
    List<Caller> left;
    Round last;
    lock.lock();
    try {
      left = waiting;
      waiting = new ArrayList<>();
      last = running;
    } finally {
      lock.unlock();
    }
    if (last != null) {
      last.outcome().completeExceptionally(failure(code));
    }
    left.forEach(caller -> caller.fail(code));
  }
}
