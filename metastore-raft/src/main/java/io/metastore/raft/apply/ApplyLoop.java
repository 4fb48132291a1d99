package io.metastore.raft.apply;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.log.Batcher;
import io.metastore.raft.log.HandoverQueue;
import io.metastore.raft.log.Window;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * The only writer of the engine. The log's thread applies the commits, so that a slow engine holds
 * the log back. The loop's own thread does maintenance, and replaces the engine. They take turns,
 * and the one whose turn it is is called the apply thread.
 *
 * <p>Thread-safe.
 */
public final class ApplyLoop implements AutoCloseable {
  /** Work of the loop's own thread. */
  private sealed interface Item {
    /** Returns the item's share of the limits in bytes. */
    long bytes();
  }

  /** Batch of maintenance. It is not in the log and changes nothing that a reader could see. */
  private record Maintenance(
      WriteBatch batch, BooleanSupplier wanted, CompletableFuture<Boolean> done) implements Item {
    @Override
    public long bytes() {
      return batch.bytes();
    }
  }

  /** Replacement of the engine by one with the contents of a snapshot. */
  private record EngineSwap(Runnable swap, CompletableFuture<Void> done) implements Item {
    @Override
    public long bytes() {
      return 0;
    }
  }

  private final StateMachine stateMachine;
  private final Flusher flusher;
  private final NodeMetrics metrics;
  private final HandoverQueue<Item> stream =
      new HandoverQueue<>(Window.BATCHES_MAX, Item::bytes, Window.BYTES_MAX);
  // Held by the apply thread. Fair, or commits without a pause would starve the maintenance.
  private final ReentrantLock applying = new ReentrantLock(true);
  // Size of the commits that are being applied, or wait for their turn.
  private volatile long commitBytes;
  // Guarded by applying: log index of the last entry in the newest snapshot.
  private long replacedIndex;

  // Guarded by applying: throws the first failure again, because the store may be half changed.
  private Runnable earlierFailure = () -> {};

  /**
   * Creates the loop without starting it.
   *
   * @param flusher gets the size of every drain
   */
  public ApplyLoop(StateMachine stateMachine, Flusher flusher, NodeMetrics metrics) {
    this.stateMachine = stateMachine;
    this.flusher = flusher;
    this.metrics = metrics;
  }

  /**
   * Starts the loop as a task of a scope. A failure of the state machine is the task's failure: the
   * scope's owner must stop the node.
   */
  public void start(TaskScope scope) {
    // A platform thread: engine calls would pin a virtual thread's carrier.
    scope.forkPlatform("maintenance", this::applyLoop);
  }

  /** Returns the size of the commits that wait to be applied. */
  public Backlog backlog() {
    return new Backlog("commits", commitBytes, Batcher.BYTES_MAX);
  }

  /**
   * Applies commits as one batch. For the one thread that brings the commits in their order.
   *
   * @return false if the loop has ended, or ends with a failure of these commits. Their entries are
   *     in the log, and are applied after the next start
   */
  public boolean apply(List<Commit> commits) throws InterruptedException {
    long bytes = 0;
    for (Commit commit : commits) {
      bytes += commit.bytes();
    }
    commitBytes = bytes;
    applying.lockInterruptibly();
    try {
      if (stream.isClosed()) {
        return false;
      }
      guarded(() -> execute(commits));
      return true;
    } catch (RuntimeException | Error e) {
      stream.close(); // the loop ends with this failure
      return false;
    } finally {
      commitBytes = 0;
      applying.unlock();
    }
  }

  private void execute(List<Commit> commits) {
    // If the store was rebuilt, the log hands over some entries that are in the snapshot.
    List<Commit> fresh =
        commits.getFirst().index() > replacedIndex
            ? commits
            : commits.stream().filter(commit -> commit.index() > replacedIndex).toList();
    if (!fresh.isEmpty()) {
      long started = System.nanoTime();
      int proposals = stateMachine.apply(fresh);
      metrics.applied(proposals, System.nanoTime() - started);
    }
    flusher.applied(commits.size(), commitBytes);
  }

  private static void failStopped(CompletableFuture<Void> done) {
    done.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
  }

  /**
   * Hands over a batch of maintenance, which changes nothing that a reader could see. Waits for
   * room.
   *
   * @param wanted called just before the commit; if it returns false, the batch is skipped
   * @return true once the batch is in the engine and published, or is skipped; false if the stream
   *     ends before that
   */
  public CompletableFuture<Boolean> applyMaintenance(WriteBatch batch, BooleanSupplier wanted) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    try {
      if (!stream.put(new Maintenance(batch, wanted, done))) {
        done.complete(false);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      done.complete(false);
    }
    return done;
  }

  /**
   * Replaces the engine on the apply thread, between two batches of commits. Waits for room.
   *
   * @param swap replaces the engine
   * @return fails if the stream ends before that
   */
  public CompletableFuture<Void> swapEngine(Runnable swap) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    try {
      if (!stream.put(new EngineSwap(swap, done))) {
        failStopped(done);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      done.completeExceptionally(e);
    }
    return done;
  }

  private void applyLoop() throws InterruptedException {
    List<Item> taken = List.of();
    try {
      do {
        taken = stream.take(1, Long.MAX_VALUE);
        List<Item> items = taken;
        applying.lockInterruptibly();
        try {
          guarded(() -> items.forEach(this::execute));
        } finally {
          applying.unlock();
        }
      } while (!taken.isEmpty());
    } finally {
      taken.forEach(ApplyLoop::fail);
      stream.closeAndDrain().forEach(ApplyLoop::fail);
    }
  }

  /** Changes the store, unless any change has failed before. */
  private void guarded(Runnable change) {
    earlierFailure.run();
    try {
      change.run();
    } catch (RuntimeException | Error e) {
      earlierFailure =
          () -> {
            throw e;
          };
      throw e;
    }
  }

  private void execute(Item item) {
    switch (item) {
      case Maintenance maintenance -> {
        if (maintenance.wanted().getAsBoolean()) {
          stateMachine.applyMaintenance(maintenance.batch());
        }
        maintenance.done().complete(true);
      }
      // Later maintenance for the old engine is skipped, because it is no longer wanted.
      case EngineSwap engineSwap -> {
        engineSwap.swap().run();
        replacedIndex = stateMachine.state().appliedIndex();
        engineSwap.done().complete(null);
      }
    }
    flusher.applied(1, item.bytes());
  }

  /** Fails an item that will never be processed. A completed item stays as it is. */
  private static void fail(Item item) {
    switch (item) {
      case Maintenance maintenance -> maintenance.done().complete(false);
      case EngineSwap engineSwap -> failStopped(engineSwap.done());
    }
  }

  /** Applies no further commits. The loop does its remaining work and then ends. */
  @Override
  public void close() {
    stream.close();
  }
}
