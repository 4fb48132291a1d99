package io.metastore.core.backup.send;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageException;
import io.metastore.backup.DiskLoan;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.task.Signals;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshot on its way to a client. A thread of the {@link SnapshotSender} writes it, and waits with
 * each piece until the client requests one. That thread holds a view, which keeps old data on the
 * disk. So it gives up on a client that stops reading, and when the member needs the room.
 */
final class RunningSnapshot implements SnapshotStream {
  private static final Logger LOG = LoggerFactory.getLogger(RunningSnapshot.class);
  private static final String REFUSAL = "no snapshot can be sent: ";
  private static final String NO_ROOM = "the member needs its disk space";
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SnapshotSender sender;
  private final SnapshotRequest request;
  private final String version;
  // Lowered by any thread.
  private volatile Duration idleMax;
  // Whoever sets this must tell the sender of the end.
  private final AtomicBoolean begun = new AtomicBoolean();
  // A permit for each request, and for the end.
  private final Semaphore requests = new Signals();
  private final AtomicReference<@Nullable RuntimeException> end = new AtomicReference<>();
  // The latest request. Written by the client's thread.
  private volatile CompletableFuture<SnapshotResponse> requested = new CompletableFuture<>();

  /**
   * Creates a snapshot.
   *
   * @param version of the server; only etcd's format states it
   * @param idleMax longest wait for the client's next request
   */
  RunningSnapshot(
      SnapshotSender sender, SnapshotRequest request, String version, Duration idleMax) {
    this.sender = sender;
    this.request = request;
    this.version = request.getMetastoreFormat() ? "" : version;
    this.idleMax = idleMax;
  }

  @Override
  public CompletableFuture<SnapshotResponse> next() {
    CompletableFuture<SnapshotResponse> piece = new CompletableFuture<>();
    requested = piece;
    // Read after that write: either this thread sees the end, or the ending one sees the request.
    RuntimeException reason = end.get();
    if (reason != null) {
      return CompletableFuture.failedFuture(reason);
    }
    requests.release();
    if (begun.compareAndSet(false, true)) {
      try {
        sender.execute(this::run);
      } catch (RejectedExecutionException e) {
        sender.ended(this);
        close();
      }
    }
    return piece;
  }

  @SuppressWarnings("try") // The loan is only held.
  private void run() {
    try (DiskLoan loan =
        DiskLoan.open(sender.temporary(), () -> endWith(new StorageException(REFUSAL + NO_ROOM)))) {
      send();
    } catch (IOException e) {
      throw new UncheckedIOException("ending a snapshot touches no file", e);
    }
  }

  private void send() {
    long started = System.nanoTime();
    try {
      PieceOutput out = new PieceOutput(version, this::deliver);
      long revision = sender.send(request, out, this::requireOpen);
      SnapshotResponse last = out.lastPiece();
      awaitRequest();
      sender.metrics().snapshotSent(out.fileBytes());
      LogLine.info(LOG)
          .addKeyValue("revision", revision)
          .addKeyValue("bytes", out.fileBytes())
          .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
          .log("snapshot sent to a client");
      requested.complete(last);
    } catch (IOException e) {
      String reason = e instanceof ClosedChannelException ? NO_ROOM : e.getMessage();
      fail(new StorageException(REFUSAL + reason, e));
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      sender.ended(this);
      close();
    }
  }

  private void deliver(SnapshotResponse piece) throws IOException {
    awaitRequest();
    requested.complete(piece);
  }

  /** Sets the longest wait for a request, also for the present wait. */
  void limitIdle(Duration max) {
    idleMax = max;
  }

  private void awaitRequest() throws IOException {
    long began = System.nanoTime();
    try {
      while (!requests.tryAcquire(Math.min(idleMax.toNanos(), LOOK_NANOS), TimeUnit.NANOSECONDS)) {
        if (System.nanoTime() - began >= idleMax.toNanos()) {
          throw new IOException("the client has taken nothing for " + idleMax.toSeconds() + " s");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      close();
    }
    requireOpen();
  }

  private void requireOpen() {
    sender.requireOpen();
    if (end.get() != null) {
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
  }

  private void fail(RuntimeException reason) {
    LogLine.info(LOG)
        .addKeyValue("because", String.valueOf(reason.getMessage()))
        .log("snapshot for a client ended early");
    endWith(reason);
  }

  private void endWith(RuntimeException reason) {
    if (end.compareAndSet(null, reason)) {
      requests.release();
      requested.completeExceptionally(reason);
    }
  }

  @Override
  public void close() {
    endWith(MetastoreException.of(ErrorCode.STOPPED));
    if (begun.compareAndSet(false, true)) {
      sender.ended(this);
    }
  }
}
