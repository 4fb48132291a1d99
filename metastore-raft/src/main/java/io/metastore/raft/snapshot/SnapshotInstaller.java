package io.metastore.raft.snapshot;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.FileTrees;
import io.metastore.api.file.ShellWords;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.options.DescriptorShares;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receiver of the leader's snapshot. It restores the snapshot as a new store beside the open one,
 * which does not change.
 *
 * <p>{@link #fetch} is called by one thread at a time. It discards the store of the previous call
 * unless {@link #take} has returned that. It goes on with the download of a call that was
 * interrupted, or whose sender fell silent.
 */
public final class SnapshotInstaller {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);

  /** Longest time for the leader's checkpoint, which the memory engine makes as a full copy. */
  static final Duration BEGIN_MAX = PeerClient.TIMEOUT_MAX;

  private static final Duration TURN_INTERVAL = Duration.ofMillis(250);

  /** Open store with the contents of a snapshot. */
  record Installed(StorageEngine engine, StoreState state, Path directory) {}

  /**
   * Client for other members; see {@link PeerClient#ask(PeerAddress, PeerRequest.Builder,
   * Duration)}.
   */
  @FunctionalInterface
  public interface Peers {
    CompletableFuture<PeerResponse> ask(
        PeerAddress address, PeerRequest.Builder request, Duration timeout);
  }

  private final Peers peers;
  private final StoreFolders folders;
  private final StorageEngineProvider provider;
  private final Map<String, String> settings;
  private final long engineBytes;
  private final NodeMetrics metrics;
  private final CopyProgress progress = new CopyProgress();

  // Its files are in the folder for incoming snapshots.
  private final AtomicReference<@Nullable Download> unfinished = new AtomicReference<>();
  // Received, but not yet the member's store.
  private final AtomicReference<@Nullable Installed> ready = new AtomicReference<>();
  // The member's store, but not yet in use.
  private final AtomicReference<@Nullable Installed> current = new AtomicReference<>();

  /** Creates an installer for a member's engine. */
  public SnapshotInstaller(
      Peers peers,
      StoreFolders folders,
      StorageEngineProvider provider,
      Map<String, String> settings,
      MemoryBudget memory,
      NodeMetrics metrics) {
    this.peers = peers;
    this.folders = folders;
    this.provider = provider;
    this.settings = settings;
    this.engineBytes = memory.bytes(MemoryShare.ENGINE);
    this.metrics = metrics;
  }

  /**
   * Fetches a snapshot and opens a store with its contents.
   *
   * @param indexMin log index that the snapshot of an unfinished download must have to be of use
   * @throws IOException if the member does not send it, or a file is damaged on the way
   * @throws StartException if the member has another engine
   */
  Installed fetch(PeerAddress leader, long indexMin)
      throws IOException, InterruptedException, StartException {
    long began = System.nanoTime();
    metrics.snapshotInstalling(true);
    try {
      discardStores();
      Download earlier = unfinished.get();

      return restore(
          earlier != null && earlier.reaches(indexMin) && resume(earlier, leader)
              ? earlier
              : download(leader));
    } catch (IOException | RuntimeException e) {
      // An interrupt also shows as the failure of a file.
      if (!(e instanceof Download.SilenceException) && !Thread.currentThread().isInterrupted()) {
        if (progress.idleNanos(began) <= 0) {
          progress.lost();
        }
        // A part of a snapshot must not keep the disk full until the next attempt.
        abandon(e instanceof StorageException && !FetchBackoff.isFullDisk(e));
      }
      throw e;
    } finally {
      metrics.snapshotInstalling(false);
    }
  }

  /**
   * Completes an earlier download. Returns false if the leader must make a new snapshot instead.
   */
  private boolean resume(Download earlier, PeerAddress leader)
      throws IOException, InterruptedException {
    if (earlier.from().equals(leader)) {
      earlier.run(Download.PIECE_MAX, progress::advanced);
      return true;
    }
    try {
      earlier.run(earlier.patience(), progress::advanced);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      LogLine.info(LOG)
          .addKeyValue("from", earlier.from())
          .addKeyValue("because", FileErrors.describeRootCause(e))
          .log("snapshot of the former leader given up");
      return false;
    }
    LOG.debug("snapshot of the former leader completed");
    return true;
  }

  private Installed restore(Download download) throws IOException {
    boolean opened = false;
    progress.restoring();
    try {
      Installed installed = open(download);
      opened = true;

      return installed;
    } finally {
      progress.restored(opened);
    }
  }

  private Installed open(Download download) throws IOException {
    Path store = folders.next();
    StorageEngine engine;
    try {
      provider.restore(folders.incoming(), ClosedFolders.create(store));
      // The store may need the room. After an interrupt, the next fetch needs the files.
      if (!Thread.currentThread().isInterrupted()) {
        abandon(false);
      }
      engine =
          provider.open(
              new StorageOptions(
                  store, settings, DescriptorShares.ofProcess().engine(), engineBytes));
    } catch (IOException | RuntimeException e) {
      FileTrees.delete(store);
      throw e;
    }
    try {
      StoreMeta.recordInstalledSnapshot(engine);
      StoreState state;
      try (PublishedView view = StoreMeta.publish(engine)) {
        state = view.state();
      }
      Installed installed = new Installed(engine, state, store);
      ready.set(installed);
      LogLine.info(LOG)
          .addKeyValue("from", download.from())
          .addKeyValue("applied-index", state.appliedIndex())
          .addKeyValue("revision", state.revision())
          .addKeyValue("bytes", download.bytes())
          .addKeyValue("took-ms", download.age().toMillis())
          .log("snapshot received");
      return installed;
    } catch (RuntimeException e) {
      engine.close();
      FileTrees.delete(store);
      throw e;
    }
  }

  /** Has the leader make a snapshot. Waits while the leader has too many for other members. */
  private PeerResponse begin(PeerAddress from) throws IOException, InterruptedException {
    PeerRequest.Builder request =
        PeerRequest.newBuilder()
            .setSnapshotBegin(PeerNothing.getDefaultInstance())
            .setEngine(provider.name());
    while (true) {
      try {
        return peers.ask(from, request, BEGIN_MAX).get(BEGIN_MAX.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | TimeoutException e) {
        if (!(e.getCause() instanceof MetastoreException refused
            && refused.code() == ErrorCode.REQUEST_TOO_MANY_REQUESTS)) {
          throw new IOException("member " + from + " does not send its snapshot", e);
        }
      }
      TaskScope.pause(TURN_INTERVAL.toNanos());
    }
  }

  private Download download(PeerAddress from)
      throws IOException, InterruptedException, StartException {
    abandon(false);
    PeerResponse begun = begin(from);
    if (!begun.getOtherEngine().isEmpty()) {
      throw new StartException(
          "storage",
          provider.name(),
          "this member needs a snapshot of the leader's store, which only the leader's engine can"
              + " read; empty the data directory, and start with --storage="
              + ShellWords.quoted(begun.getOtherEngine()));
    }
    Download download = new Download(peers, from, begun, new CheckpointFolder(folders.incoming()));
    unfinished.set(download);
    requireRoom(ClosedFolders.create(folders.incoming()), download.bytes());
    download.prepare();
    download.run(Download.PIECE_MAX, progress::advanced);
    return download;
  }

  private void requireRoom(Path folder, long bytes) throws IOException {
    if (folder.toFile().getUsableSpace() < bytes) {
      folders.dropReplaced();
    }
    long freeBytes = folder.toFile().getUsableSpace();
    // A file system that does not tell its size reports 0.
    if (freeBytes < bytes && folder.toFile().getTotalSpace() > 0) {
      throw new IOException(
          "no space left in "
              + folder
              + ": the snapshot has "
              + Math.ceilDiv(bytes, 1 << 20)
              + " MiB, and "
              + (freeBytes >> 20)
              + " MiB are free");
    }
  }

  /** Returns true if the next fetch may go on with a download. */
  boolean hasUnfinished() {
    return unfinished.get() != null;
  }

  /**
   * Ends the download, if there is one, and removes its files. No other thread may be fetching.
   *
   * @param refused true if the engine has refused the files
   */
  void abandon(boolean refused) throws IOException {
    Download download = unfinished.getAndSet(null);
    if (download != null) {
      download.end(refused);
    }
    FileTrees.delete(folders.incoming());
  }

  /** Returns the progress of the fetches. */
  public CopyProgress progress() {
    return progress;
  }

  /**
   * Makes the received store the member's store, durably. The log before it may then be purged.
   *
   * @param before durable state of the present store
   * @throws IOException if there is no received store, or the data directory cannot be written
   */
  void makeCurrent(StoreState before) throws IOException {
    Installed snapshot = ready.get();
    if (snapshot == null) {
      throw new IOException("no snapshot was received");
    }
    long ends = snapshot.state().appliedIndex();
    if (ends < before.appliedIndex()) {
      throw new IllegalStateException(
          "the snapshot ends at entry " + ends + ", before the store at " + before.appliedIndex());
    }
    // First, because the store must stay even if the file that names it cannot be synced.
    current.set(snapshot);
    ready.set(null);
    folders.makeCurrent(snapshot.directory());
  }

  /** Records that the received store has applied further entries, durably. */
  void advanced(StoreState state) {
    Installed received = Objects.requireNonNull(ready.get());
    ready.set(new Installed(received.engine(), state, received.directory()));
  }

  /** Returns true if a received store waits for its installation. */
  boolean hasStore() {
    return ready.get() != null || current.get() != null;
  }

  StoreFolders folders() {
    return folders;
  }

  /** Returns the store that {@link #makeCurrent} has chosen, once. */
  Optional<Installed> take() {
    return Optional.ofNullable(current.getAndSet(null));
  }

  /**
   * Ends the download, and closes the stores that were not taken. Removes their files, except those
   * of the current one.
   */
  public void discard() throws IOException {
    discardStores();
    if (hasUnfinished()) {
      abandon(false);
    }
  }

  private void discardStores() throws IOException {
    take().ifPresent(store -> store.engine().close());
    Installed received = ready.get();
    if (received != null) {
      discard(received);
    }
  }

  /** Closes and removes a received store, unless it is current or was discarded before. */
  void discard(Installed received) throws IOException {
    if (ready.compareAndSet(received, null)) {
      received.engine().close();
      FileTrees.delete(received.directory());
    }
  }
}
