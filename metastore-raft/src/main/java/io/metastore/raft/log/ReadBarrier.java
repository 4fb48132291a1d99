package io.metastore.raft.log;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.Burst;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
 * prompt answer ends the round, and begins the next one. Any other round gets a task that blocks in
 * {@link #awaitIndex}. A task for every round would cost a lone get 30% more processor time.
 *
 * <p>If there is no leader, or it changes, the round asks the next one. A caller fails with {@code
 * request timed out} when its own timeout has passed, and a round ends with its last caller. (In
 * etcd it also fails with {@code leader changed}. But clients that repeat a call once may have done
 * so already, because the lost leader was their server.)
 *
 * <p>Thread-safe; no public method blocks.
 */
public final class ReadBarrier implements Consensus.Barrier, AutoCloseable {
  /** Interval at which a round looks for callers whose time is over, and asks again. */
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

  /** Time that a close gives to running rounds. A round with a leader takes much less. */
  private static final Duration CLOSING_MAX = Duration.ofMillis(500);

  /** Number of reads whose replies leave together. Each read may have to wait for the disk. */
  private static final int BURST_READS_MAX = 32;

  private record Caller(CompletableFuture<Void> passed, long startedNanos, long timeoutNanos) {
    boolean isLate(long nowNanos) {
      return nowNanos - startedNanos >= timeoutNanos;
    }

    void fail(ErrorCode code) {
      passed.completeExceptionally(MetastoreException.of(code));
    }
  }

  /** Callers that share a read index. */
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
  private List<Caller> running = List.of();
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
      var unused =
          timer
              .limit(asked.index().copy(), RETRY_INTERVAL)
              .whenComplete(
                  (prompt, failure) -> {
                    if (failure == null) {
                      end(asked, null);
                    } else {
                      timer.execute(() -> end(asked, awaitIndex(asked)));
                    }
                  });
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
      running = List.of();
      return !waiting.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Begins a round for the waiting callers; null if there are none, or another round runs. */
  private @Nullable Round next() {
    List<Caller> callers;
    lock.lock();
    try {
      if (!running.isEmpty()) {
        return null;
      }
      callers = waiting;
      running = callers;
      waiting = new ArrayList<>();
    } finally {
      lock.unlock();
    }
    return callers.isEmpty() ? null : new Round(callers, System.nanoTime(), ask());
  }

  private CompletableFuture<Void> ask() {
    return CompletableFuture.completedFuture(null).thenCompose(now -> log.readIndex());
  }

  /** Waits until the read index is applied here. Returns null then, or else the error. */
  private @Nullable ErrorCode awaitIndex(Round round) {
    CompletableFuture<Void> index = round.index();
    try {
      while (!round.callers().stream().allMatch(caller -> caller.passed().isDone())) {
        try {
          index.get(RETRY_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
          return null;
        } catch (TimeoutException e) {
          failLate();
        } catch (ExecutionException e) {
          if (closed || !(e.getCause() instanceof RaftLog.RetryableException)) {
            return closed ? ErrorCode.STOPPED : ErrorCode.TIMEOUT;
          }
          TaskScope.pause(RETRY_INTERVAL.toNanos());
          failLate();
          index = ask();
        }
      }
      return ErrorCode.TIMEOUT;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ErrorCode.STOPPED;
    }
  }

  private void pass(Round round) {
    List<Caller> callers = round.callers();
    metrics.readBarrierPassed(callers.size(), System.nanoTime() - round.startedNanos());
    for (int from = 0; from < callers.size(); from += BURST_READS_MAX) {
      var part = callers.subList(from, Math.min(callers.size(), from + BURST_READS_MAX));
      Burst.run(() -> part.forEach(caller -> caller.passed().complete(null)));
    }
  }

  private void failLate() {
    long now = System.nanoTime();
    fail(caller -> caller.isLate(now) && !caller.passed().isDone(), ErrorCode.TIMEOUT);
  }

  /** Fails callers of the running round, and of the next one. */
  private void fail(Predicate<Caller> chosen, ErrorCode code) {
    List<Caller> failed;
    lock.lock();
    try {
      failed = Stream.concat(running.stream(), waiting.stream()).filter(chosen).toList();
      waiting.removeIf(chosen);
    } finally {
      lock.unlock();
    }
    failed.forEach(caller -> caller.fail(code));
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
      if (running.isEmpty() && waiting.isEmpty()) {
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
    fail(caller -> true, code);
  }
}
