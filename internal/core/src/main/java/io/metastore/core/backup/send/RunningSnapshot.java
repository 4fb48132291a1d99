package io.metastore.core.backup.send;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.Reservation;
import io.metastore.api.storage.StorageException;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshot of the newest view. The view is held only until its contents are copied, so that a slow
 * client does not keep old data on disk.
 *
 * <p>Its threads are those of the {@link SnapshotSender}.
 */
final class RunningSnapshot implements SnapshotStream {
  private static final Logger LOG = LoggerFactory.getLogger(RunningSnapshot.class);

  /** Size of a piece, the same as in etcd. */
  static final int PIECE_BYTES = 32 << 10;

  private final SnapshotSender sender;
  private final boolean own;
  private final boolean withOrigins;
  private final String version;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, as are the fields below. Both are null until the first piece is read.
  private @Nullable SnapshotContents contents;
  private @Nullable Opened file;
  // Null too for a format that needs no sort.
  private @Nullable Reservation sortMemory;
  // 0 until the first piece is requested.
  private long started;
  private long revision;
  private long left;
  private boolean complete;

  /** Contents that are being read. */
  private record Opened(SnapshotContents contents, InputStream bytes) {}

  /**
   * Creates a snapshot.
   *
   * @param request selects the format
   * @param version of the server; only etcd's format states it
   */
  RunningSnapshot(SnapshotSender sender, SnapshotRequest request, String version) {
    this.sender = sender;
    this.own = request.getMetastoreFormat();
    this.withOrigins = request.getMetastoreOrigins();
    this.version = own ? "" : version;
  }

  @Override
  public CompletableFuture<SnapshotResponse> next() {
    CompletableFuture<SnapshotResponse> piece = new CompletableFuture<>();
    try {
      sender.execute(() -> complete(piece));
    } catch (RejectedExecutionException e) {
      piece.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    }
    return piece;
  }

  private void complete(CompletableFuture<SnapshotResponse> piece) {
    SnapshotResponse read;
    lock.lock();
    try {
      requireOpen();
      read = read(file == null ? open() : file);
    } catch (IOException e) {
      String reason =
          e instanceof ClosedChannelException ? "the member needs its disk space" : e.getMessage();
      piece.completeExceptionally(new StorageException("no snapshot can be sent: " + reason, e));
      return;
    } catch (RuntimeException e) {
      piece.completeExceptionally(e);
      return;
    } finally {
      lock.unlock();
    }
    // Without the lock, because the next piece may be requested on this thread.
    piece.complete(read);
  }

  private void requireOpen() {
    if (closed.get() || sender.isClosed()) {
      throw MetastoreException.of(ErrorCode.STOPPED);
    }
  }

  private Opened open() throws IOException {
    started = System.nanoTime();
    SnapshotContents copied = copy();
    contents = copied;
    Opened opened = new Opened(copied, copied.open());
    left = copied.fileBytes();
    file = opened;
    return opened;
  }

  private SnapshotContents copy() throws IOException {
    if (!own && sortMemory == null) {
      sortMemory = sender.sortMemory();
    }
    try (PublishedView view = sender.acquire()) {
      StoreSource store = sender.contents(view);
      revision = store.header().getRevision();
      return SnapshotContents.of(
          new CheckedSource(
              withOrigins ? store : store.withoutOrigins(), sender.pacing(this::requireOpen)),
          own,
          sender.temporary(),
          sortMemory == null ? 0 : sortMemory.bytes());
    }
  }

  private SnapshotResponse read(Opened opened) throws IOException {
    SnapshotContents from = opened.contents();
    boolean hash = left == 0;
    byte[] piece = new byte[hash ? from.hashBytes() : (int) Math.min(PIECE_BYTES, left)];
    int read = opened.bytes().readNBytes(piece, 0, piece.length);
    if (read < piece.length) {
      throw new IllegalStateException(
          "a snapshot of " + from.fileBytes() + " bytes ended " + left + " bytes early");
    }
    if (!hash) {
      left -= read;
    }
    if (left == 0 && (hash || from.hashBytes() == 0)) {
      complete = true;
      sender.metrics().snapshotSent(from.fileBytes());
    }
    return SnapshotResponse.newBuilder()
        .setRemainingBytes(left)
        .setBlob(UnsafeByteOperations.unsafeWrap(piece))
        .setVersion(version)
        .build();
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      try {
        // On another thread, because a piece may just be read.
        sender.execute(this::release);
      } catch (RejectedExecutionException e) {
        // The sender is closed, so nothing is read for long.
        release();
      }
    }
  }

  private void release() {
    lock.lock();
    try {
      if (sortMemory != null) {
        sortMemory.close();
      }
      if (contents != null) {
        contents.close();
      }
      if (started != 0) {
        LogLine.info(LOG)
            .addKeyValue("revision", revision)
            .addKeyValue("bytes", contents == null ? 0 : contents.fileBytes())
            .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
            .log(complete ? "snapshot sent to a client" : "snapshot for a client ended early");
      }
    } catch (IOException e) {
      LOG.warn("temporary files of a snapshot cannot be closed", e);
    } finally {
      lock.unlock();
      sender.ended();
    }
  }
}
