package io.metastore.raft.snapshot;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.DurableFiles;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.SnapshotFile;
import io.metastore.core.message.SnapshotPiece;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copy of the files of one snapshot, with several pieces in flight. It can go on after an interrupt
 * or a lost connection, but only with the same snapshot of the same member: another checkpoint may
 * have other contents under the same names and sizes.
 *
 * <p>For one thread at a time.
 */
final class Download {
  private static final Logger LOG = LoggerFactory.getLogger(Download.class);

  static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

  /** Below the size from which the garbage collector treats an array as huge. */
  static final int PIECE_BYTES = 256 << 10;

  /** Longest time for a piece. */
  static final Duration PIECE_MAX = Duration.ofSeconds(30);

  /** Fewer pieces are in flight while they take longer, because other answers wait behind them. */
  private static final Duration PROMPT = Duration.ofSeconds(1);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
  private static final Duration PATIENCE_MIN = Duration.ofSeconds(1);
  private static final Duration PATIENCE_MAX = Duration.ofSeconds(5);

  /** Bytes between two log lines about the progress. A large store takes many minutes. */
  private static final long REPORT_BYTES = 512L << 20;

  /** The sender does not answer. The download can go on when it answers again. */
  static final class SilenceException extends IOException {
    private static final long serialVersionUID = 1L;

    SilenceException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private record Piece(
      SnapshotFile file, long offset, long askedNanos, CompletableFuture<PeerResponse> answer) {}

  private final SnapshotInstaller.Peers peers;
  private final PeerAddress from;
  private final PeerResponse offer;
  private final CheckpointFolder folder;
  private final long beganNanos = System.nanoTime();

  // In the order of the files. A piece leaves when it is written.
  private final List<Piece> inFlight = new ArrayList<>();
  private int window = 2;
  // The next piece to ask for.
  private int nextFile;
  private long nextOffset;
  private long receivedBytes;
  private long reportBytes;
  // Set by the thread that syncs. A second sync would hide the failure.
  private volatile boolean syncFailed;

  /**
   * Creates a download without starting it.
   *
   * @param offer the sender's answer to the request for a snapshot
   */
  Download(
      SnapshotInstaller.Peers peers,
      PeerAddress from,
      PeerResponse offer,
      CheckpointFolder folder) {
    this.peers = peers;
    this.from = from;
    this.offer = offer;
    this.folder = folder;
  }

  PeerAddress from() {
    return from;
  }

  long bytes() {
    return offer.getFilesList().stream().mapToLong(SnapshotFile::getBytes).sum();
  }

  Duration age() {
    return Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  /** Returns true if the download can go on, and its snapshot has the log up to an index. */
  boolean reaches(long index) {
    return !syncFailed && offer.getSnapshotIndex() >= index;
  }

  /** Returns how long a former leader may be silent. A young download is sooner begun anew. */
  Duration patience() {
    return Duration.ofNanos(
        Math.clamp(age().toNanos(), PATIENCE_MIN.toNanos(), PATIENCE_MAX.toNanos()));
  }

  /** Creates the empty files. */
  void prepare() throws IOException {
    for (SnapshotFile file : offer.getFilesList()) {
      folder.create(file.getName()).close();
    }
  }

  /**
   * Receives the missing pieces. All files are on the disk when this returns.
   *
   * @param patience longest time without a piece
   * @param progress called after each piece
   */
  void run(Duration patience, Runnable progress) throws IOException, InterruptedException {
    try (TaskScope syncs = TaskScope.open("snapshot")) {
      for (askAhead(); !inFlight.isEmpty(); askAhead()) {
        PeerResponse answer = awaitFirst(patience);
        Piece piece = inFlight.getFirst();
        write(piece, answer);
        inFlight.removeFirst();
        progress.run();
        boolean prompt = System.nanoTime() - piece.askedNanos() < PROMPT.toNanos();
        window = Math.clamp(window + (prompt ? 1L : -1L), 1, IN_FLIGHT_BYTES_MAX / PIECE_BYTES);
        if (piece.offset() + PIECE_BYTES >= piece.file().getBytes()) {
          syncs.join();
          // A platform thread, which waits for the disk while the next file arrives.
          syncs.forkPlatform("sync", () -> sync(piece.file()));
        }
      }
      syncs.join();
    } catch (ExecutionException e) {
      throw new IOException("cannot write " + folder.path(), e);
    }
    // For the empty files, and one whose sync an interrupt has prevented.
    for (SnapshotFile file : offer.getFilesList()) {
      sync(file);
    }
  }

  private void sync(SnapshotFile file) throws IOException {
    try {
      DurableFiles.syncContent(folder.resolve(file.getName()));
    } catch (IOException e) {
      syncFailed = true;
      throw e;
    }
  }

  private void askAhead() {
    while (inFlight.size() < window && nextFile < offer.getFilesCount()) {
      SnapshotFile file = offer.getFiles(nextFile);
      if (nextOffset < file.getBytes()) {
        inFlight.add(ask(file, nextOffset));
        nextOffset += PIECE_BYTES;
      } else {
        nextFile++;
        nextOffset = 0;
      }
    }
  }

  private Piece ask(SnapshotFile file, long offset) {
    SnapshotPiece.Builder piece =
        SnapshotPiece.newBuilder()
            .setSnapshot(offer.getNumber())
            .setFile(file.getName())
            .setOffset(offset)
            .setBytes(length(file, offset));
    PeerRequest.Builder request = PeerRequest.newBuilder().setSnapshotPiece(piece);
    return new Piece(file, offset, System.nanoTime(), peers.ask(from, request, PIECE_MAX));
  }

  private int length(SnapshotFile file, long offset) {
    return (int) Math.min(PIECE_BYTES, file.getBytes() - offset);
  }

  private PeerResponse awaitFirst(Duration patience) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    while (true) {
      try {
        return inFlight.getFirst().answer().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException e) {
        String problem = "member " + from + " does not send its snapshot";
        if (!isSilence(e)) {
          throw new IOException(problem, e);
        }
        if (System.nanoTime() - deadline >= 0) {
          throw new SilenceException(problem, e);
        }
      }
      TaskScope.pause(RETRY_INTERVAL.toNanos());
      inFlight.replaceAll(
          piece ->
              piece.answer().isCompletedExceptionally()
                  ? ask(piece.file(), piece.offset())
                  : piece);
    }
  }

  private static boolean isSilence(Exception failure) {
    return failure instanceof TimeoutException
        || (failure.getCause() instanceof MetastoreException known
            && (known.code() == ErrorCode.LEADER_CHANGED || known.code() == ErrorCode.TIMEOUT));
  }

  private void write(Piece piece, PeerResponse answer) throws IOException {
    String name = piece.file().getName();
    ByteBuffer bytes = answer.getPiece().asReadOnlyByteBuffer();
    if (bytes.remaining() != length(piece.file(), piece.offset())
        || StoreSnapshots.crc(bytes.duplicate()) != answer.getPieceCrc()) {
      throw new IOException(
          "snapshot file " + name + " was damaged on the way, at byte " + piece.offset());
    }
    folder.write(name, piece.offset(), bytes);
    if (receivedBytes >= reportBytes) {
      LogLine.info(LOG)
          .addKeyValue("from", from)
          .addKeyValue("received-bytes", receivedBytes)
          .addKeyValue("bytes", bytes())
          .log("receiving the leader's snapshot");
      reportBytes += REPORT_BYTES;
    }
    receivedBytes += answer.getPiece().size();
  }

  /**
   * Has the sender remove the snapshot.
   *
   * @param refused true if the engine has refused the files, so that the sender verifies its own
   */
  void end(boolean refused) {
    PeerRequest.Builder end =
        PeerRequest.newBuilder().setSnapshotEnd(offer.getNumber()).setSnapshotRefused(refused);
    // Not awaited, because the sender removes an idle snapshot anyway.
    var _ = peers.ask(from, end, PIECE_MAX);
  }
}
