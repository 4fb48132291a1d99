package io.metastore.raft.apply;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.raft.log.Batcher;
import io.metastore.raft.log.HandoverQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The commit stage, and the only writer of the engine. Commits, maintenance and replacements of the
 * engine come through one bounded queue, and each has a future that signals its end. The thread in
 * {@link #run} is called the apply thread.
 *
 * <p>Thread-safe.
 */
public final class ApplyLoop implements AutoCloseable {
  /** Work for the stage. */
  private sealed interface Item {
    /** Completes with true when readers see the result, and with false if the stage ends first. */
    CompletableFuture<Boolean> done();
  }

  /** Entry of the log. */
  private record Committed(Commit commit, CompletableFuture<Boolean> done) implements Item {}

  /** Change of the engine that is not in the log. Its caller waits for it, so there are few. */
  private record Local(Runnable change, long bytes, CompletableFuture<Boolean> done)
      implements Item {}

  private final StateMachine stateMachine;
  private final Flusher flusher;
  private final NodeMetrics metrics;
  private final HandoverQueue<Item> queue =
      new HandoverQueue<>(
          Batcher.COUNT_MAX,
          item -> item instanceof Committed entry ? entry.commit().bytes() : 0,
          Batcher.BYTES_MAX);
  private final CountDownLatch ended = new CountDownLatch(1);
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
  public void run() throws InterruptedException {
    List<Item> taken = List.of();
    try {
      do {
        taken = List.of(); // an idle stage keeps no large entry in memory
        taken = queue.take(Batcher.COUNT_MAX, Batcher.BYTES_MAX);
        execute(taken);
      } while (!taken.isEmpty());
    } finally {
      List<Item> left = queue.closeAndDrain();
      Stream.concat(taken.stream(), left.stream()).forEach(item -> item.done().complete(false));
      ended.countDown();
    }
  }

  /** Executes items in their order. Consecutive commits share one batch of the engine. */
  private void execute(List<Item> items) {
    List<Committed> drain = new ArrayList<>(items.size());
    for (Item item : items) {
      switch (item) {
        case Committed entry -> drain.add(entry);
        case Local local -> {
          apply(drain);
          drain.clear();
          local.change().run();
          local.done().complete(true);
          flusher.applied(1, local.bytes());
        }
      }
    }
    apply(drain);
  }

  private void apply(List<Committed> drain) {
    List<Commit> commits = new ArrayList<>(drain.size());
    long bytes = 0;
    for (Committed entry : drain) {
      bytes += entry.commit().bytes();
      commits.add(entry.commit());
    }
    if (!commits.isEmpty()) {
      commitBytes = bytes;
      long started = System.nanoTime();
      int proposals = stateMachine.apply(commits);
      metrics.applied(proposals, System.nanoTime() - started);
      commitBytes = 0;
    }
    flusher.applied(drain.size(), bytes);
    drain.forEach(entry -> entry.done().complete(true));
  }

  /**
   * Hands over the next entry of the log. Waits for room, or for the end of a closed stage, so the
   * futures complete in the order of the log.
   *
   * @param done gets true when readers see the entry. It gets false if the stage ends first; the
   *     entry is then applied after the next start
   * @throws IllegalStateException if the caller is interrupted, which must stop the member
   */
  public void commit(Commit commit, CompletableFuture<Boolean> done) {
    try {
      if (!queue.put(new Committed(commit, done))) {
        ended.await();
        done.complete(false);
      }
    } catch (InterruptedException e) {
      queue.close(); // no later commit may be applied without this one
      done.complete(false);
      throw new IllegalStateException("interrupted before entry " + commit.index(), e);
    }
  }

  /**
   * Hands over a batch of maintenance, which changes nothing that a reader could see. Waits for
   * room.
   *
   * @param wanted called just before the commit; if it returns false, the batch is skipped
   * @return true once the batch is in the engine and published, or is skipped; false if the stage
   *     ends before that
   */
  public CompletableFuture<Boolean> applyMaintenance(WriteBatch batch, BooleanSupplier wanted) {
    Runnable change =
        () -> {
          if (wanted.getAsBoolean()) {
            stateMachine.applyMaintenance(batch);
          }
        };
    return put(new Local(change, batch.bytes(), new CompletableFuture<>()));
  }

  /**
   * Replaces the engine on the apply thread, between two batches of commits. Waits for room.
   *
   * @param swap replaces the engine; later maintenance for the old one must no longer be wanted
   * @return fails if the stage ends before that
   */
  public CompletableFuture<Void> swapEngine(Runnable swap) {
    return put(new Local(swap, 0, new CompletableFuture<>()))
        .thenAccept(
            swapped -> {
              if (!swapped) {
                throw MetastoreException.of(ErrorCode.STOPPED);
              }
            });
  }

  private CompletableFuture<Boolean> put(Local item) {
    try {
      if (queue.put(item)) {
        return item.done();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    item.done().complete(false);
    return item.done();
  }

  /** Returns the size of the commits that are being applied. At most as much waits in the queue. */
  public Backlog backlog() {
    return new Backlog("commits", commitBytes, Batcher.BYTES_MAX);
  }

  /** Accepts no further work. The stage does what is in its queue, and then ends. */
  @Override
  public void close() {
    queue.close();
  }
}
