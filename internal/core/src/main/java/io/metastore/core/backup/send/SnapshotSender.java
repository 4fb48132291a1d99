package io.metastore.core.backup.send;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.backup.BackupSource;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.backup.etcd.EtcdFileStream;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.file.CheckpointBackup;
import io.metastore.core.backup.store.StoreCheckpoints;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.mvcc.PublishedView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Source of snapshots for clients. It makes a few at a time, because each takes a thread and holds
 * a view of the store.
 *
 * <p>Thread-safe.
 */
public final class SnapshotSender implements AutoCloseable {
  /** Largest number of open snapshots. */
  static final int SNAPSHOTS_MAX = 4;

  /** Longest wait for a client to take the next piece. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  /** The same while the view is wanted. Longer than for a list, as only whole pieces count. */
  public static final Duration WANTED_IDLE_MAX = Duration.ofSeconds(15);

  /** While memory is scarce, a sort gets this fraction of its usual memory. */
  private static final int SORT_DIVISOR_MAX = 8;

  private final Supplier<PublishedView> views;
  private final LongSupplier clusterId;
  private final Path temporary;
  private final MemoryPool sorts;
  private final NodeMetrics metrics;
  private final ExecutorService threads;
  private final Semaphore free = new Semaphore(SNAPSHOTS_MAX);
  private final Set<RunningSnapshot> running = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  // Set at most once, before the first snapshot.
  private volatile @Nullable StoreCheckpoints checkpoints;

  /**
   * Creates a sender.
   *
   * @param name prefix of the names of its threads
   * @param views returns the newest published view, which the sender closes
   * @param clusterId returns the id of the cluster
   * @param temporary folder for temporary files
   * @param sorts memory of the snapshots in etcd's format, for sorting their versions
   */
  public SnapshotSender(
      String name,
      Supplier<PublishedView> views,
      LongSupplier clusterId,
      Path temporary,
      MemoryPool sorts,
      NodeMetrics metrics) {
    this.views = views;
    this.clusterId = clusterId;
    this.temporary = temporary;
    this.sorts = sorts;
    this.metrics = metrics;
    // Platform threads, because reading the store is a long native call. Idle ones end.
    threads =
        Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name(name + "/snapshot-", 0).factory());
  }

  /**
   * Lets snapshots in MetaStore's format have the files of a checkpoint, where that is possible.
   */
  public void use(StoreCheckpoints source) {
    checkpoints = source;
  }

  /** Returns the room that open snapshots take, each with one piece of its contents. */
  public Backlog backlog() {
    long piece = PieceOutput.PIECE_BYTES;
    return new Backlog(
        "client_snapshots",
        (SNAPSHOTS_MAX - free.availablePermits()) * piece,
        SNAPSHOTS_MAX * piece);
  }

  /**
   * Opens a snapshot. The store is read when the first piece is requested.
   *
   * @param version stated by the pieces of etcd's format; not empty. The file may state an older
   *     one
   */
  public SnapshotStream open(SnapshotRequest request, String version) {
    return open(request, version, IDLE_MAX);
  }

  SnapshotStream open(SnapshotRequest request, String version, Duration idleMax) {
    if (!free.tryAcquire()) {
      return new Refused();
    }
    RunningSnapshot snapshot = new RunningSnapshot(this, request, version, idleMax);
    running.add(snapshot);
    return snapshot;
  }

  /**
   * Writes the snapshot that a client has requested, and returns its revision.
   *
   * @param check throws if the snapshot is no longer wanted
   */
  long send(SnapshotRequest request, PieceOutput out, Runnable check) throws IOException {
    check.run();
    if (request.getMetastoreFormat() && request.getMetastoreCheckpoint()) {
      try (CheckpointBackup checkpoint = checkpoint()) {
        if (checkpoint != null) {
          out.announce(checkpoint.fileBytes());
          checkpoint.writeTo(out, check);
          return checkpoint.header().getRevision();
        }
      }
    }
    try (PublishedView view = views.get()) {
      StoreSource store = contents(view);
      boolean origins = request.getMetastoreOrigins() || !request.getMetastoreFormat();
      BackupSource source = new CheckedSource(origins ? store : store.withoutOrigins(), check);
      if (request.getMetastoreFormat()) {
        BackupFile.write(source, out);
      } else {
        sendForEtcd(source, new StoredVersions(view.view()), out);
      }
      return view.state().revision();
    }
  }

  /** Returns null if the records must be copied instead. */
  private @Nullable CheckpointBackup checkpoint() throws IOException {
    StoreCheckpoints source = checkpoints;
    try (PublishedView view = views.get()) {
      if (source == null || view.state().isPartial() || !source.areUsable()) {
        return null;
      }
    }
    return source.take();
  }

  private void sendForEtcd(BackupSource source, StoredVersions versions, PieceOutput out)
      throws IOException {
    try (Reservation memory = sortMemory();
        EtcdFileBuilder builder =
            new EtcdFileBuilder(source.header(), temporary, memory.bytes(), versions)) {
      source.copyTo(builder);
      EtcdFileStream file = builder.open();
      out.announce(file.fileBytes());
      var _ = file.transferTo(out);
    }
  }

  /**
   * Writes a snapshot in MetaStore's format to a stream, which stays open.
   *
   * @return completes when everything is written. Fails with an {@link IOException} of the stream,
   *     a {@link io.metastore.api.storage.StorageException}, or a {@link MetastoreException} if
   *     there are too many snapshots or the sender is closed
   */
  public CompletableFuture<Void> write(OutputStream out) {
    if (!free.tryAcquire()) {
      return CompletableFuture.failedFuture(
          MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
    }
    CompletableFuture<Void> written = new CompletableFuture<>();
    try {
      execute(
          () -> {
            try {
              writeNow(out);
            } catch (IOException | RuntimeException e) {
              written.completeExceptionally(closed ? MetastoreException.of(ErrorCode.STOPPED) : e);
              return;
            } finally {
              free.release();
            }
            written.complete(null);
          });
    } catch (RejectedExecutionException e) {
      free.release();
      written.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    }
    return written;
  }

  /** Like {@link #write}, on the caller's thread. The call must end before the store closes. */
  public void writeNow(OutputStream out) throws IOException {
    try (CheckpointBackup checkpoint = checkpoint()) {
      if (checkpoint != null) {
        checkpoint.writeTo(out, this::requireOpen);
        return;
      }
    }
    try (PublishedView view = views.get()) {
      BackupFile.write(new CheckedSource(contents(view), this::requireOpen), out);
    }
  }

  void requireOpen() {
    if (closed) {
      throw MetastoreException.of(ErrorCode.STOPPED);
    }
  }

  /** Stream that fails because too many snapshots are open. */
  private static final class Refused implements SnapshotStream {
    @Override
    public CompletableFuture<SnapshotResponse> next() {
      return CompletableFuture.failedFuture(
          MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
    }

    @Override
    public void close() {
      // It has no files.
    }
  }

  /**
   * Returns the contents of a view.
   *
   * @throws MetastoreException if the store does not have all of its data yet
   */
  private StoreSource contents(PublishedView view) {
    if (view.state().isPartial()) {
      throw MetastoreException.of(ErrorCode.MIRROR_INCOMPLETE);
    }
    return new StoreSource(view, clusterId.getAsLong());
  }

  /** Takes the memory for one sort. A sort works with less memory too, only more slowly. */
  private Reservation sortMemory() {
    long wanted = sorts.bytesMax() / SNAPSHOTS_MAX;
    Reservation memory = new Reservation(sorts);
    memory.resize(Math.clamp(sorts.capacity() - sorts.bytes(), wanted / SORT_DIVISOR_MAX, wanted));
    return memory;
  }

  Path temporary() {
    return temporary;
  }

  NodeMetrics metrics() {
    return metrics;
  }

  /**
   * Runs a task on a thread for snapshots.
   *
   * @throws RejectedExecutionException if the sender is closed
   */
  void execute(Runnable task) {
    threads.execute(task);
  }

  /** Lets each open snapshot keep its view or checkpoint only as long as its client reads. */
  public void wantViews() {
    running.forEach(snapshot -> snapshot.limitIdle(WANTED_IDLE_MAX));
  }

  /** Called when an open snapshot has ended. */
  void ended(RunningSnapshot snapshot) {
    running.remove(snapshot);
    free.release();
  }

  /** Ends all snapshots, and waits until they no longer read the store. */
  @Override
  public void close() {
    closed = true;
    running.forEach(RunningSnapshot::close);
    // Only an interrupt ends the check of a checkpoint, which reads the whole store.
    var _ = threads.shutdownNow();
    threads.close();
  }
}
