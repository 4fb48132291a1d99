package io.metastore.raft.apply;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.log.HandoverQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Commit stream and its only reader. The log puts commits into a small bounded queue, and the apply
 * thread, the only writer of the engine, applies all waiting ones as one batch. A full queue holds
 * the log back. A small commit before which nothing waits does not enter the queue: the log's
 * thread applies it, and is the apply thread until then.
 *
 * <p>Thread-safe.
 */
public final class ApplyLoop implements AutoCloseable {
  /** Element of the commit stream. */
  private sealed interface Item {
    /** Returns the item's share of the limits in bytes. */
    long bytes();
  }

  /** Committed log entry. */
  private record Committed(Commit commit) implements Item {
    @Override
    public long bytes() {
      return commit.bytes();
    }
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

  /** Maximum size in bytes of a commit that the thread of the log applies itself. */
  static final int DIRECT_BYTES_MAX = 16 << 10;

  /** Maximum commits in the stream: enough for a batch, too few to run far ahead. */
  static final int STREAM_MAX = 256;

  /** Maximum size of the commits in the stream. The largest have more than a megabyte. */
  static final long STREAM_BYTES_MAX = 32L << 20;

  private static final int DRAIN_COUNT_MAX = 64;
  private static final long DRAIN_BYTES_MAX = 8L << 20;

  private final StateMachine stateMachine;
  private final Flusher flusher;
  private final NodeMetrics metrics;
  private final HandoverQueue<Item> stream =
      new HandoverQueue<>(STREAM_MAX, Item::bytes, STREAM_BYTES_MAX);
  // Number of commits that were handed over and are not applied yet.
  private final AtomicInteger behind = new AtomicInteger();
  // Held by the thread that applies.
  private final ReentrantLock applying = new ReentrantLock();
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
    scope.forkPlatform("apply", this::applyLoop);
  }

  /** Returns the size of the commits that wait to be applied. */
  public Backlog backlog() {
    return stream.backlog("commits");
  }

  /**
   * Hands over a commit. Waits for room. If no other commit waits, a small one is applied at once,
   * on the calling thread: to wake another one would cost more.
   *
   * <p>For the one thread that brings the commits in their order.
   *
   * @return the commit's apply-done future. It fails if the stream ends before the commit is
   *     applied. The entry is in the log then, and is applied after the next start
   */
  public CompletableFuture<Void> commit(Commit commit) throws InterruptedException {
    return commit.bytes() <= DIRECT_BYTES_MAX && applyNow(commit)
        ? commit.applyDone()
        : queue(commit);
  }

  /**
   * Hands over a commit that others follow at once, so that they share a batch. See {@link
   * #commit}.
   */
  public CompletableFuture<Void> queue(Commit commit) throws InterruptedException {
    behind.incrementAndGet();
    if (!stream.put(new Committed(commit))) {
      failStopped(commit.applyDone());
    }
    return commit.applyDone();
  }

  /** Applies a commit on this thread. Returns false if an earlier one or another task is ahead. */
  private boolean applyNow(Commit commit) {
    if (behind.get() > 0 || !applying.tryLock()) {
      return false;
    }
    try {
      if (stream.isClosed()) {
        return false;
      }
      process(List.of(new Committed(commit)));
      return true;
    } catch (RuntimeException | Error e) {
      return false; // the loop gets the commit, and ends with this failure
    } finally {
      applying.unlock();
    }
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
   * Replaces the engine on the apply thread, after all earlier commits are applied. Waits for room.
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
    List<Item> drained = List.of();
    try {
      while (true) {
        drained = stream.take(DRAIN_COUNT_MAX, DRAIN_BYTES_MAX);
        if (drained.isEmpty()) {
          return;
        }
        applying.lockInterruptibly();
        try {
          behind.addAndGet(-process(drained));
        } finally {
          applying.unlock();
        }
      }
    } finally {
      drained.forEach(ApplyLoop::fail);
      stream.closeAndDrain().forEach(ApplyLoop::fail);
    }
  }

  /** Processes items, unless any has failed before. Returns the number of commits among them. */
  private int process(List<Item> drained) {
    earlierFailure.run();
    try {
      return execute(drained);
    } catch (RuntimeException | Error e) {
      earlierFailure =
          () -> {
            throw e;
          };
      throw e;
    }
  }

  private int execute(List<Item> drained) {
    List<Commit> commits = new ArrayList<>(drained.size());
    long bytes = 0;
    for (Item item : drained) {
      bytes += item.bytes();
      switch (item) {
        case Committed committed -> commits.add(committed.commit());

        case Maintenance maintenance -> {}
        case EngineSwap engineSwap -> {}
      }
    }
    int count = commits.size();
    // Commits first, because callers wait for them. Maintenance does not depend on the order.
    apply(commits);
    if (count < drained.size()) {
      drained.forEach(this::maintain);
      drained.forEach(this::swapEngine);
    }
    flusher.applied(drained.size(), bytes);
    return count;
  }

  private void apply(List<Commit> commits) {
    // If the store was rebuilt, the log hands over some entries that are in the snapshot.
    commits.removeIf(commit -> commit.index() <= replacedIndex && skip(commit));
    if (commits.isEmpty()) {
      return;
    }
    long started = System.nanoTime();
    int proposals = stateMachine.apply(commits);
    metrics.applied(proposals, System.nanoTime() - started);
  }

  private static boolean skip(Commit commit) {
    return commit.applyDone().complete(null);
  }

  private void maintain(Item item) {
    if (item instanceof Maintenance maintenance) {
      if (maintenance.wanted().getAsBoolean()) {
        stateMachine.applyMaintenance(maintenance.batch());
      }
      maintenance.done().complete(true);
    }
  }

  // Ratis hands over no commit while the engine is being replaced, so the order in a drain does not
  // matter. Later maintenance for the old engine is skipped, because it is no longer wanted.
  private void swapEngine(Item item) {
    if (item instanceof EngineSwap engineSwap) {
      engineSwap.swap().run();
      replacedIndex = stateMachine.state().appliedIndex();
      engineSwap.done().complete(null);
    }
  }

  /** Fails an item that will never be processed. A completed item stays as it is. */
  private static void fail(Item item) {
    switch (item) {
      case Committed committed -> failStopped(committed.commit().applyDone());

      case Maintenance maintenance -> maintenance.done().complete(false);
      case EngineSwap engineSwap -> failStopped(engineSwap.done());
    }
  }

  /** Ends the stream. The loop applies the remaining items and then ends. */
  @Override
  public void close() {
    stream.close();
  }
}
