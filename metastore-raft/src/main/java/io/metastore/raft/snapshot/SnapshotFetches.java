package io.metastore.raft.snapshot;

import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches of snapshots that the log requests. They run one at a time, and the log may drop the
 * newest. A fetch that cannot succeed fails the scope, and so stops the member.
 *
 * <p>Thread-safe; only {@link #fetchAndUse} blocks.
 */
final class SnapshotFetches {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetches.class);

  /** Time for which an unfinished download waits for the next fetch. The log may need none. */
  static final Duration KEEP_MAX = Duration.ofMinutes(1);

  private static final class Fetch {
    final long indexMin;
    final CompletableFuture<SnapshotInstaller.Installed> snapshot = new CompletableFuture<>();
    // Set while the fetch runs.
    volatile @Nullable Thread thread;

    Fetch(long indexMin) {
      this.indexMin = indexMin;
    }
  }

  private final TaskScope scope;
  private final boolean replica;
  private final Duration keepMax;
  // Held during a fetch, because all use the same folder.
  private final ReentrantLock fetching = new ReentrantLock();
  // Guarded by fetching.
  private final FetchBackoff backoff = new FetchBackoff();
  // Guarded by fetching: the fetch that has run last.
  private @Nullable Fetch last;

  private final AtomicReference<@Nullable Fetch> newest = new AtomicReference<>();

  /** Creates fetches that run as tasks of a scope. */
  SnapshotFetches(TaskScope scope, boolean replica) {
    this(scope, replica, KEEP_MAX);
  }

  SnapshotFetches(TaskScope scope, boolean replica, Duration keepMax) {
    this.keepMax = keepMax;
    this.scope = scope;
    this.replica = replica;
  }

  /**
   * Starts to fetch a snapshot, after the running fetch.
   *
   * @param indexMin see {@link SnapshotInstaller#fetch}
   * @return completes with the state in the snapshot, or fails
   */
  CompletableFuture<StoreState> start(
      SnapshotInstaller installer, PeerAddress from, long indexMin) {
    Fetch fetch = new Fetch(indexMin);
    newest.set(fetch);
    try {
      // A platform thread: engines restore a snapshot with long native calls.
      scope.forkPlatform("snapshot", () -> run(fetch, installer, from));
    } catch (IllegalStateException stopping) {
      fetch.snapshot.completeExceptionally(stopping);
    }
    return fetch.snapshot.thenApply(SnapshotInstaller.Installed::state);
  }

  private void run(Fetch fetch, SnapshotInstaller installer, PeerAddress from)
      throws IOException, StartException {
    fetch.thread = Thread.currentThread();
    try {
      fetching.lockInterruptibly();
      try {
        last = fetch;
        fetch(fetch, installer, from);
      } finally {
        fetching.unlock();
      }
    } catch (InterruptedException e) {
      fetch.snapshot.completeExceptionally(e);
    } finally {
      fetch.thread = null;
    }
    if (installer.hasUnfinished()) {
      try {
        scope.forkRetrying("snapshot-unfinished", () -> expire(fetch, installer));
      } catch (IllegalStateException stopping) {
        LOG.debug("unfinished snapshot is left to the node's close", stopping);
      }
    }
  }

  /** Removes the download that a fetch has left, unless another fetch takes it up in time. */
  private void expire(Fetch fetch, SnapshotInstaller installer)
      throws IOException, InterruptedException {
    TaskScope.pause(keepMax.toNanos());
    fetching.lockInterruptibly();
    try {
      if (fetch.equals(last)) {
        installer.abandon(false);
      }
    } finally {
      fetching.unlock();
    }
  }

  private void fetch(Fetch fetch, SnapshotInstaller installer, PeerAddress from)
      throws InterruptedException, IOException, StartException {
    if (fetch.snapshot.isDone()) {
      return;
    }
    backoff.await();
    try {
      SnapshotInstaller.Installed installed = installer.fetch(from, fetch.indexMin);
      if (installed.state().appliedTerm() == 0) {
        // Such a snapshot has no last entry after which the log could continue.
        installer.discard(installed);
        throw new IOException("the leader has not applied its first command yet");
      }
      backoff.succeeded();
      if (!fetch.snapshot.complete(installed)) {
        installer.discard(installed);
      }
    } catch (IOException | RuntimeException e) {
      if (fetch.snapshot.completeExceptionally(e)) {
        failed(from, e);
      }
    } catch (StartException | Error e) {
      fetch.snapshot.completeExceptionally(e);
      throw e;
    }
  }

  private void failed(PeerAddress from, Exception failure) throws IOException {
    Duration pause = backoff.failed(failure);
    // Any other member waits for room, because the cluster may need its vote.
    if (replica && FetchBackoff.isFullDisk(failure)) {
      throw new IOException("this replica needs a larger disk for the leader's snapshot", failure);
    }
    LogLine.warn(LOG)
        .addKeyValue("from", from)
        .addKeyValue("because", FileErrors.describeRootCause(failure))
        .addKeyValue("pause-ms", pause.toMillis())
        .log("snapshot not received, the leader will offer it again");
    LOG.debug("snapshot not received", failure);
  }

  /** Use of a fetched store. */
  @FunctionalInterface
  interface Use {
    /** Uses the store. {@code awaited} returns true while a fetch of the log waits for its turn. */
    void run(SnapshotInstaller.Installed store, BooleanSupplier awaited)
        throws IOException, InterruptedException;
  }

  /**
   * Fetches and uses a snapshot that the log has not requested, on the calling thread. Removes it
   * afterwards, unless it has become the member's store.
   */
  void fetchAndUse(SnapshotInstaller installer, PeerAddress from, Use use)
      throws IOException, InterruptedException, StartException {
    fetching.lockInterruptibly();
    try {
      if (installer.hasStore() || installer.hasUnfinished()) {
        throw new IOException("the member is installing another snapshot");
      }
      try {
        use.run(installer.fetch(from, 0), fetching::hasQueuedThreads);
      } finally {
        installer.discard();
      }
    } finally {
      fetching.unlock();
    }
  }

  /** Drops the newest snapshot: interrupts its fetch, or discards it if it is complete. */
  void drop(SnapshotInstaller installer) {
    Fetch fetch = newest.getAndSet(null);
    if (fetch == null) {
      return;
    }
    if (fetch.snapshot.completeExceptionally(new CancellationException("dropped"))) {
      Thread thread = fetch.thread;
      if (thread != null) {
        thread.interrupt();
      }
    } else {
      var _ = fetch.snapshot.thenAccept(installed -> discard(installer, installed));
    }
  }

  private void discard(SnapshotInstaller installer, SnapshotInstaller.Installed installed) {
    try {
      // A platform thread: closing an engine is a long native call.
      scope.forkPlatformRetrying("snapshot-dropped", () -> installer.discard(installed));
    } catch (IllegalStateException stopping) {
      LOG.debug("dropped snapshot is left to the node's close", stopping);
    }
  }
}
