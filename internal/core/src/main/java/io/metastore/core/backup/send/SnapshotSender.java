package io.metastore.core.backup.send;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.memory.Reservation;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.mvcc.PublishedView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Source of snapshots for clients. It makes a few at a time, because each may need as much room on
 * the disk as the store.
 *
 * <p>Thread-safe.
 */
public final class SnapshotSender implements AutoCloseable {
  /** Largest number of open snapshots. */
  static final int SNAPSHOTS_MAX = 4;

  /** While memory is scarce, a sort gets this fraction of its usual memory. */
  private static final int SORT_DIVISOR_MAX = 8;

  private final Supplier<PublishedView> views;
  private final LongSupplier clusterId;
  private final Path temporary;
  private final MemoryPool sorts;
  private final NodeMetrics metrics;
  private final ExecutorService threads;
  private final Semaphore free = new Semaphore(SNAPSHOTS_MAX);
  private volatile boolean closed;

  /** Creates the sender of a member that has the JVM to itself. */
  public SnapshotSender(
      String name,
      Supplier<PublishedView> views,
      LongSupplier clusterId,
      Path temporary,
      NodeMetrics metrics) {
    this(
        name,
        views,
        clusterId,
        temporary,
        MemoryBudget.ofHeap().pool(MemoryShare.SNAPSHOT_SORT),
        metrics);
  }

  /**
   * Creates a sender whose memory belongs to no budget.
   *
   * @param sortBytesMax memory of each snapshot in etcd's format, for sorting its versions
   * @deprecated A member's sender takes its memory from the member's budget.
   */
  @Deprecated(since = "0.3.0")
  public SnapshotSender(
      String name,
      Supplier<PublishedView> views,
      LongSupplier clusterId,
      Path temporary,
      long sortBytesMax,
      NodeMetrics metrics) {
    this(
        name,
        views,
        clusterId,
        temporary,
        MemoryPool.of(SNAPSHOTS_MAX * Math.min(sortBytesMax, Long.MAX_VALUE / SNAPSHOTS_MAX)),
        metrics);
  }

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

  /** Returns the room that open snapshots take, each with one piece of its contents. */
  public Backlog backlog() {
    long piece = RunningSnapshot.PIECE_BYTES;
    return new Backlog(
        "client_snapshots",
        (SNAPSHOTS_MAX - free.availablePermits()) * piece,
        SNAPSHOTS_MAX * piece);
  }

  /** Opens a snapshot. The store is read when the first piece is requested. */
  public SnapshotStream open(SnapshotRequest request) {
    return open(request, EtcdFileBuilder.STORAGE_VERSION);
  }

  /**
   * Opens a snapshot of a server with a version.
   *
   * @param version stated by the pieces of etcd's format; not empty. The file may state an older
   *     one
   */
  public SnapshotStream open(SnapshotRequest request, String version) {
    return free.tryAcquire() ? new RunningSnapshot(this, request, version) : new Refused();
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
            try (PublishedView view = acquire()) {
              BackupFile.write(new CheckedSource(contents(view), pacing(this::requireOpen)), out);
            } catch (IOException | RuntimeException e) {
              written.completeExceptionally(e);
              return;
            } finally {
              ended();
            }
            written.complete(null);
          });
    } catch (RejectedExecutionException e) {
      ended();
      written.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    }
    return written;
  }

  /** Returns a check for each record of a copy that also leaves the processor to writes. */
  Runnable pacing(Runnable check) {
    SnapshotPace pace = new SnapshotPace(this::newestRevision);
    return () -> {
      check.run();
      pace.copied();
    };
  }

  private long newestRevision() {
    try (PublishedView newest = acquire()) {
      return newest.state().revision();
    }
  }

  private void requireOpen() {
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

  PublishedView acquire() {
    return views.get();
  }

  /**
   * Returns the contents of a view.
   *
   * @throws MetastoreException if the store does not have all of its data yet
   */
  StoreSource contents(PublishedView view) {
    if (view.state().isPartial()) {
      throw MetastoreException.of(ErrorCode.MIRROR_INCOMPLETE);
    }
    return new StoreSource(view, clusterId.getAsLong());
  }

  Path temporary() {
    return temporary;
  }

  /** Takes the memory for one sort. A sort works with less memory too, only more slowly. */
  Reservation sortMemory() {
    long wanted = sorts.bytesMax() / SNAPSHOTS_MAX;
    Reservation memory = sorts.reservation();
    memory.resize(Math.clamp(sorts.capacity() - sorts.bytes(), wanted / SORT_DIVISOR_MAX, wanted));
    return memory;
  }

  NodeMetrics metrics() {
    return metrics;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * Runs a task on a thread for snapshots.
   *
   * @throws RejectedExecutionException if the sender is closed
   */
  void execute(Runnable task) {
    threads.execute(task);
  }

  /** Called when an open snapshot has ended. */
  void ended() {
    free.release();
  }

  /** Ends all snapshots, and waits until they no longer read the store. */
  @Override
  public void close() {
    closed = true;
    threads.close();
  }
}
