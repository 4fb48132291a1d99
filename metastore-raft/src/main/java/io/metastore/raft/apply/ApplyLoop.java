package io.metastore.raft.apply;

import io.metastore.api.host.TaskErrors;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.raft.log.StageQueue;
import io.metastore.raft.log.Wakeup;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commit stage, and the only writer of the engine. It takes one batch of commits at a time, so
 * a slow store leaves the others in the log. Maintenance comes through a queue, and takes turns
 * with the commits. The thread in {@link #run} is called the apply thread.
 *
 * <p>Thread-safe.
 */
public final class ApplyLoop implements AutoCloseable {
  /** Change of the engine that is not in the log. Its caller waits for it, so there are few. */
  private record Maintenance(
      WriteBatch batch, long bytes, BooleanSupplier wanted, CompletableFuture<Boolean> done) {}

  private final StateMachine stateMachine;
  private final Flusher flusher;
  private final NodeMetrics metrics;
  private final Wakeup wakeup = new Wakeup(this::isDue);
  private final StageQueue<Maintenance> queue =
      new StageQueue<>(Integer.MAX_VALUE, change -> 0, Long.MAX_VALUE, wakeup::check);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  // Null until the log runs.
  private volatile @Nullable CommittedLog log;
  // Size of the commits that are being applied.
  private volatile long commitBytes;

  /**
   * Creates the stage without starting it.
   *
   * @param flusher gets the size of every drain
   */
  public ApplyLoop(StateMachine stateMachine, Flusher flusher, NodeMetrics metrics) {
    this.stateMachine = stateMachine;
    this.flusher = flusher;
    this.metrics = metrics;
  }

  /**
   * Runs the stage until it is closed. Any failure ends it, because the store may be half changed.
   */
  public void run() throws IOException, InterruptedException {
    Consumer<Throwable> endAgain = failure -> end();
    try {
      boolean last = false;
      while (!last) {
        wakeup.await();
        last = queue.isClosed();
        applyCommits();
        queue.pollBatch().ifPresent(this::maintain);
      }
    } finally {
      try {
        end();
      } catch (OutOfMemoryError e) {
        // The close of the log waits for this end.
        TaskErrors.handle(e, endAgain);
      }
    }
  }

  private void end() {
    queue.closeAndDrain().forEach(change -> change.done().complete(false));
    ended.complete(null);
  }

  /** The stage runs when the log has committed more, when maintenance waits, and at the close. */
  private boolean isDue() {
    CommittedLog source = log;
    return (source != null && source.isDue()) || queue.isReady() || queue.isClosed();
  }

  /** Takes the commits of a log from now on. Call this once. */
  public void follow(CommittedLog source) {
    log = source;
    var _ = ended.thenRun(source::end);
    wake();
  }

  /** Called by the log when it may have become {@linkplain CommittedLog#isDue due}. */
  public void wake() {
    wakeup.check();
  }

  private void applyCommits() throws IOException {
    CommittedLog source = log;
    List<Commit> drain = source == null ? List.of() : source.next();
    if (source != null && !drain.isEmpty()) {
      apply(drain);
      source.applied(drain.getLast());
    }
  }

  /** Applies commits as one batch of the engine. */
  private void apply(List<Commit> drain) {
    long bytes = 0;
    for (Commit commit : drain) {
      bytes += commit.bytes();
    }
    commitBytes = bytes;
    long started = System.nanoTime();
    int proposals = stateMachine.apply(drain);
    metrics.applied(proposals, System.nanoTime() - started);
    commitBytes = 0;
    flusher.applied(drain.size(), bytes);
  }

  private void maintain(StageQueue.Batch<Maintenance> changes) {
    try {
      for (Maintenance change : changes.elements()) {
        if (change.wanted().getAsBoolean()) {
          stateMachine.applyMaintenance(change.batch());
        }
        change.done().complete(true);
        flusher.applied(1, change.bytes());
      }
    } finally {
      changes.elements().forEach(change -> change.done().complete(false));
      changes.answered().complete(null);
    }
  }

  /**
   * Hands over a batch of maintenance, which changes nothing that a reader could see.
   *
   * @param wanted called just before the commit; if it returns false, the batch is skipped
   * @return true once the batch is in the engine and published, or is skipped; false if the stage
   *     ends before that
   */
  public CompletableFuture<Boolean> applyMaintenance(WriteBatch batch, BooleanSupplier wanted) {
    Maintenance change = new Maintenance(batch, batch.bytes(), wanted, new CompletableFuture<>());
    if (queue.offer(change) != StageQueue.Offer.ACCEPTED) {
      change.done().complete(false);
    }
    return change.done();
  }

  /**
   * Runs an action on the apply thread, between two drains. An exception ends the stage.
   *
   * @return true once the action has run; false if the stage ends before that
   */
  public CompletableFuture<Boolean> runBetweenDrains(Runnable action) {
    return applyMaintenance(
        new WriteBatch(),
        () -> {
          action.run();
          return false;
        });
  }

  /** Returns the size of the commits that are being applied. */
  public Backlog backlog() {
    return new Backlog("commits", commitBytes, StageQueue.BYTES_MAX);
  }

  /** Accepts no further work. The stage applies one more drain, and then ends. */
  @Override
  public void close() {
    queue.close();
  }
}
