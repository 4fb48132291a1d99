package io.metastore.api.recipe;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.RecipeSlot;
import io.metastore.api.recipe.Addition.Stage;
import io.metastore.api.recipe.CounterWriter.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Combines concurrent additions to a counter into one write. If the counter is 5 and three calls
 * add 1 each, then 8 is written, and the calls return 6, 7 and 8.
 *
 * <p>A call that is alone writes on its own thread. If it loses a race, or if other calls arrive
 * meanwhile, a thread takes over until the counter is idle. No caller writes for others, because
 * its interrupt would fail their calls. Thread-safe.
 */
final class Additions {

  private final RecipeSlot slot;

  // A counter has an entry while a thread writes it. Other threads add calls only inside compute().
  private final Map<Counter.Identity, BlockingQueue<Addition>> busy = new ConcurrentHashMap<>();

  // Written by each thread that writes a counter.
  private volatile long answeredNanos = System.nanoTime();

  Additions(RecipeSlot slot) {
    this.slot = slot;
  }

  /** Notes that the store has answered a request. */
  void answered() {
    answeredNanos = System.nanoTime();
  }

  /** Adds a number and returns the sum. */
  long add(Counter counter, long delta) {
    if (Thread.currentThread().isInterrupted()) {
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
    Addition call =
        new Addition(delta, new CompletableFuture<>(), new AtomicReference<>(Stage.WAITING));
    List<Addition> own = new ArrayList<>();
    BlockingQueue<Addition> queue =
        busy.compute(
            counter.identity(),
            (identity, present) -> {
              (present == null ? own : present).add(call);
              return present == null ? new LinkedBlockingQueue<>() : present;
            });
    if (!own.isEmpty()) {
      if (!CounterWriter.attempt(counter, own)) {
        queue.add(call);
      }
      handOver(counter, queue);
    } else if (counter.identity().timeout().isPositive()) {
      limitWait(call, counter.identity().timeout(), Duration.ZERO);
    }
    return await(call);
  }

  /** Fails a call that waits behind others while the store is silent for the whole timeout. */
  private void limitWait(Addition call, Duration timeout, Duration passed) {
    CompletableFuture<Void> due = slot.delay(timeout.minus(passed));
    var _ = call.sum().whenComplete((sum, failure) -> due.cancel(false));
    var _ =
        due.thenRun(
            () -> {
              Duration silence = Duration.ofNanos(System.nanoTime() - answeredNanos);
              if (silence.compareTo(timeout) < 0) {
                limitWait(call, timeout, silence);
              } else if (call.enter(Stage.WITHDRAWN)) {
                call.sum().completeExceptionally(Addition.notSent());
              }
            });
  }

  private void handOver(Counter counter, BlockingQueue<Addition> queue) {
    try {
      if (!retire(counter)) {
        Background.startRestarting("counter", () -> serve(counter, queue));
      }
    } catch (OutOfMemoryError noThread) {
      busy.remove(counter.identity());
      CounterWriter.fail(queue, noThread);
    }
  }

  /** Ends the turn of the writing thread, unless calls wait. Returns true if it has ended. */
  private boolean retire(Counter counter) {
    return busy.computeIfPresent(counter.identity(), (key, queue) -> queue.isEmpty() ? null : queue)
        == null;
  }

  private void serve(Counter counter, BlockingQueue<Addition> queue) {
    CounterWriter writer = new CounterWriter(counter, queue);
    do {
      writer.writeUntilIdle();
    } while (!retire(counter));
  }

  private static long await(Addition call) {
    try {
      return call.sum().get();
    } catch (InterruptedException e) {
      call.sum().cancel(false);
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case MetastoreException failure -> throw failure.withCallerTrace();
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    }
  }
}
