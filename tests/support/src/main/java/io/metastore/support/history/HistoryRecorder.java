package io.metastore.support.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Recorder of the operations of a test's clients. An operation is in the history when it has ended;
 * if its client dies before, the test must end it as unknown. Thread-safe.
 */
public final class HistoryRecorder {
  private final LongSupplier nanoClock;
  private final Queue<RecordedOperation> ended = new ConcurrentLinkedQueue<>();

  /** Begins an empty history that uses the system's monotonic clock. */
  public HistoryRecorder() {
    this(System::nanoTime);
  }

  /** Begins an empty history that uses the given clock, which must never go back. */
  public HistoryRecorder(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Operation that is under way; its client must end it once. */
  public final class Running {
    private final String client;
    private final String key;
    private final Action action;
    private final long invokedNanos;
    private final AtomicBoolean over = new AtomicBoolean();

    private Running(String client, String key, Action action, long invokedNanos) {
      this.client = client;
      this.key = key;
      this.action = action;
      this.invokedNanos = invokedNanos;
    }

    /**
     * Records the end of the operation, at the current time.
     *
     * @throws IllegalStateException when the end was recorded before
     */
    public RecordedOperation end(Outcome outcome) {
      if (over.getAndSet(true)) {
        throw new IllegalStateException("ended twice: " + client + " " + action + " of " + key);
      }
      RecordedOperation operation =
          new RecordedOperation(client, key, action, outcome, invokedNanos, nanoClock.getAsLong());
      ended.add(operation);
      return operation;
    }
  }

  /** Records the start of an operation, at the current time; call it before sending the request. */
  public Running begin(String client, String key, Action action) {
    return new Running(client, key, action, nanoClock.getAsLong());
  }

  /** Returns the operations that have ended so far, in the order of their ends. */
  public List<RecordedOperation> operations() {
    return new ArrayList<>(ended);
  }
}
