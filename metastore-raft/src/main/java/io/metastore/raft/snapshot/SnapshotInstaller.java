package io.metastore.raft.snapshot;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.FileTrees;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.SnapshotFile;
import io.metastore.core.message.SnapshotPiece;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.options.DescriptorShares;
import io.metastore.raft.options.StartException;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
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
 * unless {@link #take} has returned that.
 */
public final class SnapshotInstaller {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);

  /** Longest time for the leader's checkpoint, which the memory engine makes as a full copy. */
  static final Duration BEGIN_MAX = PeerClient.TIMEOUT_MAX;

  private static final Duration PIECE_MAX = Duration.ofSeconds(30);
  private static final Duration TURN_INTERVAL = Duration.ofMillis(250);

  /** Bytes between two log lines about the progress. A large store takes many minutes. */
  private static final long REPORT_BYTES = 512L << 20;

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
   * @throws IOException if the member does not send it, or a file is damaged on the way
   * @throws StartException if the member has another engine
   */
  Installed fetch(PeerAddress from) throws IOException, InterruptedException, StartException {
    metrics.snapshotInstalling(true);
    try {
      return install(from);
    } finally {
      metrics.snapshotInstalling(false);
      // A part of a snapshot must not keep the disk full until the next attempt.
      FileTrees.delete(folders.incoming());
    }
  }

  private Installed install(PeerAddress from)
      throws IOException, InterruptedException, StartException {
    discard();
    Path snapshot = folders.incoming();
    FileTrees.delete(snapshot);
    Files.createDirectories(snapshot);
    long started = System.nanoTime();
    long bytes = receive(from, snapshot);
    Path store = folders.next();
    StorageEngine engine;
    try {
      provider.restore(snapshot, store);
      FileTrees.delete(snapshot);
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
          .addKeyValue("from", from)
          .addKeyValue("applied-index", state.appliedIndex())
          .addKeyValue("revision", state.revision())
          .addKeyValue("bytes", bytes)
          .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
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
    while (true) {
      try {
        return ask(
            from,
            PeerRequest.newBuilder()
                .setSnapshotBegin(PeerNothing.getDefaultInstance())
                .setEngine(provider.name()),
            BEGIN_MAX);
      } catch (IOException e) {
        if (!(e.getCause() instanceof ExecutionException failed
            && failed.getCause() instanceof MetastoreException refused
            && refused.code() == ErrorCode.REQUEST_TOO_MANY_REQUESTS)) {
          throw e;
        }
      }
      TaskScope.pause(TURN_INTERVAL.toNanos());
    }
  }

  private long receive(PeerAddress from, Path into)
      throws IOException, InterruptedException, StartException {
    PeerResponse begun = begin(from);
    if (!begun.getOtherEngine().isEmpty()) {
      throw new StartException(
          "storage",
          provider.name(),
          "this member needs a snapshot of the leader's store, which only the leader's engine can"
              + " read; empty the data directory, and start with --storage="
              + begun.getOtherEngine());
    }
    try {
      long bytes = begun.getFilesList().stream().mapToLong(SnapshotFile::getBytes).sum();
      requireRoom(into, bytes);
      long received = 0;
      long nextReport = 0;
      for (SnapshotFile file : begun.getFilesList()) {
        if (received >= nextReport) {
          LogLine.info(LOG)
              .addKeyValue("from", from)
              .addKeyValue("received-bytes", received)
              .addKeyValue("bytes", bytes)
              .log("receiving the leader's snapshot");
          nextReport = received + REPORT_BYTES;
        }
        receive(from, begun.getNumber(), file, into);
        received += file.getBytes();
      }
      return bytes;
    } finally {
      // Not awaited, because the leader removes an idle snapshot anyway.
      CompletableFuture<PeerResponse> unused =
          peers.ask(from, PeerRequest.newBuilder().setSnapshotEnd(begun.getNumber()), PIECE_MAX);
    }
  }

  private static void requireRoom(Path folder, long bytes) throws IOException {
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

  private void receive(PeerAddress from, long snapshot, SnapshotFile file, Path into)
      throws IOException, InterruptedException {
    Path target = into.resolve(file.getName()).normalize();
    if (!target.startsWith(into)) {
      throw new IOException("the snapshot has a file outside its folder: " + file.getName());
    }
    Files.createDirectories(target.getParent());
    try (FileChannel channel =
        FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      long at = 0;
      while (at < file.getBytes()) {
        PeerResponse answer =
            ask(
                from,
                PeerRequest.newBuilder()
                    .setSnapshotPiece(
                        SnapshotPiece.newBuilder()
                            .setSnapshot(snapshot)
                            .setFile(file.getName())
                            .setOffset(at)),
                PIECE_MAX);
        ByteBuffer piece = answer.getPiece().asReadOnlyByteBuffer();
        if (!piece.hasRemaining()
            || StoreSnapshots.crc(piece.duplicate()) != answer.getPieceCrc()) {
          throw new IOException(
              "snapshot file " + file.getName() + " was damaged on the way, at byte " + at);
        }
        while (piece.hasRemaining()) {
          at += channel.write(piece);
        }
      }
      channel.force(true);
    }
  }

  private PeerResponse ask(PeerAddress from, PeerRequest.Builder request, Duration timeout)
      throws IOException, InterruptedException {
    try {
      return peers.ask(from, request, timeout).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("member " + from + " does not send its snapshot", e);
    }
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
    folders.makeCurrent(snapshot.directory());
    current.set(ready.getAndSet(null));
  }

  /** Returns the store that {@link #makeCurrent} has chosen, once. */
  Optional<Installed> take() {
    return Optional.ofNullable(current.getAndSet(null));
  }

  /**
   * Closes the stores that were not taken. Removes their files, except those of the current one.
   */
  public void discard() throws IOException {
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
