package io.metastore.raft.maintenance;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.backup.send.SnapshotSender;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.archive.Archiver;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.LogSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of a defragmentation: erases compacted data from all files of a member. The member logs
 * that the data is erased only if no file can have it any more.
 *
 * <p>The erasure waits for all who still need the data: readers, followers and the archive. It ends
 * only clients that are stuck. If a wait is long, the caller gets its answer, the log gets the
 * reason, and the erasure goes on. Each step leaves a directory with which the member starts, so a
 * crash only ends the erasure.
 *
 * <p>Thread-safe. One erasure runs at a time, and all who ask meanwhile share the next one.
 */
public final class Erasure {
  private static final Logger LOG = LoggerFactory.getLogger(Erasure.class);

  /** Time within which each stuck client is ended. */
  private static final Duration READERS_MAX = SnapshotSender.WANTED_IDLE_MAX.plusSeconds(5);

  /** Longest wait before the answer, once the space is free. etcdctl waits only 5 s in all. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Command that changes nothing, and that a full, sealed or mirroring cluster takes too. */
  private static final Proposal NO_CHANGE =
      Proposal.newBuilder()
          .setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET))
          .build();

  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(5).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /**
   * A member's store.
   *
   * @param onHeap true if each flush replaces the engine's files
   * @param wantViews makes the present lists and snapshots end once their clients are stuck
   */
  public record Store(
      ReplaceableEngine engine,
      boolean onHeap,
      PublishedViews views,
      StoreFolders folders,
      Runnable wantViews) {}

  private final Store store;
  private final LogDemand demand;
  private final Consensus.Log proposals;
  private final TaskScope scope;
  private final ReentrantLock running = new ReentrantLock();
  // The answer of the erasure that has not begun yet, if there is one.
  private final AtomicReference<@Nullable CompletableFuture<Void>> next = new AtomicReference<>();
  // Guarded by running.
  private CompletableFuture<Void> answer = new CompletableFuture<>();

  /** Creates the erasure of a running member. */
  public Erasure(Store store, LogDemand demand, Consensus.Log proposals, TaskScope scope) {
    this.demand = demand;
    this.proposals = proposals;
    this.store = store;
    this.scope = scope;
  }

  /** Returns the answer of an erasure that begins after this call. Does not block. */
  public CompletableFuture<Void> request() {
    CompletableFuture<Void> own = new CompletableFuture<>();
    CompletableFuture<Void> waiting = next.compareAndExchange(null, own);
    if (waiting != null) {
      return waiting.copy();
    }
    try {
      // A platform thread: it flushes the engine.
      scope.forkPlatform("erase", () -> run(own));
    } catch (IllegalStateException _) {
      own.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    }
    return own.copy();
  }

  private void run(CompletableFuture<Void> own) throws InterruptedException {
    running.lock();
    try {
      next.set(null);
      answer = own;
      erase();
      own.complete(null);
    } catch (CancellationException _) {
      LOG.debug("an erasure gives way to the next one");
    } catch (ExecutionException e) {
      fail(e.getCause());
    } catch (IOException | StartException e) {
      fail(new StorageException("cannot erase removed data: " + e.getMessage(), e));
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      own.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
      running.unlock();
    }
  }

  private void fail(@Nullable Throwable failure) {
    LogLine.warn(LOG).addKeyValue("error", String.valueOf(failure)).log("defragmentation failed");
    answer.completeExceptionally(failure);
  }

  private void erase()
      throws InterruptedException, ExecutionException, IOException, StartException {
    Path folder = store.folders().current();
    Set<StorageView> earlier = store.engine().openViews();
    if (!endInTime(earlier)) {
      // Frees what these readers do not keep.
      var _ = store.engine().erase().get();
      await("a list or a backup is running", () -> haveEnded(earlier));
    }
    boolean erased = store.engine().erase().get() || store.onHeap();
    // Cursors and checkpoints keep the files that the engine has replaced.
    Set<StorageView> later = store.engine().openViews();
    store.wantViews().run();
    boolean purged = purgeLog();
    await("a list or a backup is running", () -> haveEnded(later));
    for (Path copy : store.folders().copies()) {
      await("it may be in " + copy, () -> !copy.toFile().exists());
    }
    if (!erased) {
      report("the storage engine has not confirmed it");
    } else if (!purged || !folder.equals(store.folders().current())) {
      report("the leader has replaced the store or a part of the log; defragment again");
    } else {
      LogLine.info(LOG).asEvent().log("removed data is erased from the store and the log");
    }
  }

  /** Removes all present entries from the log. Returns false if an applied one remains. */
  private boolean purgeLog() throws InterruptedException, ExecutionException, IOException {
    LogSegments segments = new LogSegments(demand.ratis());
    long applied = store.views().state().appliedIndex();
    long last = segments.closeLast();
    // A log without entries would count as lost.
    await("the cluster takes no writes", () -> hasAppliedBeyond(last) || writeBeyond(last));
    Archiver archiver = demand.archiver();
    if (archiver != null) {
      // Also on a follower, which may have to continue the archive.
      archiver.hurry();
      await("the archive lacks a part of the log", () -> archiver.archivedIndex() > last);
    }
    await(
        "a member that catches up needs the log",
        () -> demand.areMembersBeyond(last) && !store.views().isDistrusted());
    demand.flusher().flush();
    demand.log().purge(Math.min(last, demand.flusher().flushed().appliedIndex()));
    return segments.awaitPurge() > applied;
  }

  private boolean hasAppliedBeyond(long index) {
    return store.views().state().appliedIndex() > index;
  }

  private boolean writeBeyond(long index) {
    // The caller repeats it after a failure.
    return proposals.propose(NO_CHANGE, PATIENCE).handle((_, _) -> hasAppliedBeyond(index)).join();
  }

  /** Waits until the readers of some views have finished, or were ended because they are stuck. */
  private boolean endInTime(Set<StorageView> views) throws InterruptedException {
    long began = System.nanoTime();
    while (!haveEnded(views)) {
      // Each time, because a list that has just begun has its view before it is known.
      store.wantViews().run();
      if (pause(began) > READERS_MAX.toNanos()) {
        return false;
      }
    }
    return true;
  }

  /** The published view does not count: it stays open until the next write. */
  private boolean haveEnded(Set<StorageView> views) {
    return store
        .views()
        .query(
            published ->
                store.engine().openViews().stream()
                    .noneMatch(view -> views.contains(view) && !view.equals(published)));
  }

  /**
   * Waits for a condition. If that takes long, answers the caller and logs the obstacle.
   *
   * @throws CancellationException if it takes long, and another erasure is due
   */
  private void await(String obstacle, BooleanSupplier condition) throws InterruptedException {
    long began = System.nanoTime();
    boolean reported = false;
    while (!condition.getAsBoolean()) {
      if (reported && next.get() != null) {
        throw new CancellationException();
      }
      if (pause(began) > PATIENCE.toNanos() && !reported) {
        reported = true;
        report(obstacle);
        answer.complete(null);
      }
    }
  }

  /** Pauses for a tenth of the time since a wait began. Returns that time. */
  private static long pause(long beganNanos) throws InterruptedException {
    long waited = System.nanoTime() - beganNanos;
    TaskScope.pause(Math.clamp(waited / 10, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
    return waited;
  }

  private static void report(String obstacle) {
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("because", obstacle)
        .log("removed data is not erased yet");
  }
}
