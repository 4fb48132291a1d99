package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Writes the queued additions to one counter, in batches.
 *
 * <p>Other programs may compete. The winner of a race knows the new number first, and would win all
 * further races. So while it has rivals, it pauses after a write for as long as the write took. Its
 * next batch grows meanwhile. Not thread-safe.
 */
final class CounterWriter {
  /** Counter that is written. */
  interface Counter {
    /** Counters with the same identity can share a write. */
    record Identity(Bytes wholeKey, Duration timeout) {}

    Identity identity();

    /** Writes the sum of some calls, and ends them. Returns false if another write came first. */
    boolean tryAdd(List<Addition> batch);
  }

  private static final long IDLE_MILLIS = 20;

  /** Number of lost races after which the callers are told; about a minute of backoff. */
  private static final int ATTEMPTS_MAX = 1000;

  /** Number of lost races in a row that are repeated without a backoff. */
  private static final int PROMPT_RETRIES = 3;

  /** Number of writes after a lost race that are followed by a pause. */
  private static final int PAUSES = 16;

  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  private final Counter counter;
  private final BlockingQueue<Addition> queue;
  // Number of writes since the last lost race.
  private long wins = PAUSES;

  CounterWriter(Counter counter, BlockingQueue<Addition> queue) {
    this.counter = counter;
    this.queue = queue;
  }

  /** Writes until no call has arrived for a moment. */
  void writeUntilIdle() {
    try {
      while (true) {
        List<Addition> batch = new ArrayList<>(1);
        Consumer<Throwable> failAll = failure -> fail(batch, failure);
        Addition first = queue.poll(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        if (first == null) {
          return;
        }
        batch.add(first);
        try {
          write(batch);
        } catch (Error e) {
          TaskErrors.handle(e, failAll);
        }
      }
    } catch (InterruptedException e) {
      // The interrupt is dropped: callers wait for this thread, which ends when none is left.
    }
  }

  private void write(List<Addition> batch) {
    Backoff backoff = Backoff.forConflict();
    for (int lost = 0; lost < ATTEMPTS_MAX; lost++) {
      queue.drainTo(batch);
      batch.removeIf(call -> call.sum().isDone());
      long start = System.nanoTime();
      if (batch.isEmpty() || attempt(counter, batch)) {
        // Now and then also without a lost race: a rival that never wins is not noticed.
        if (++wins < PAUSES || wins % PAUSES == 0) {
          LockSupport.parkNanos(Math.min(System.nanoTime() - start, PAUSE_NANOS_MAX));
        }
        return;
      }
      wins = 0;
      if (lost >= PROMPT_RETRIES) {
        backoff.pause();
      }
    }
    String reason = " was not updated: other writes came first " + ATTEMPTS_MAX + " times";
    fail(
        batch,
        new UnavailableException(
            ErrorCode.REQUEST_TOO_MANY_REQUESTS, counter.identity().wholeKey() + reason));
  }

  /** Returns false if another write came first; otherwise all calls have ended. */
  static boolean attempt(Counter counter, List<Addition> batch) {
    try {
      return counter.tryAdd(batch);
    } catch (RuntimeException | Error e) {
      fail(batch, e);
      return true;
    }
  }

  static void fail(Iterable<Addition> calls, Throwable failure) {
    calls.forEach(call -> call.sum().completeExceptionally(failure));
  }
}
