package io.metastore.raft.snapshot;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupException;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.SnapshotPiece;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.task.Failures;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.ThreadPool;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.StoreDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of this member's store, for members that are far behind. Each is a checkpoint that is
 * made on request, read in pieces, and removed at the reader's request or after a long time without
 * requests. Writes continue meanwhile.
 *
 * <p>Thread-safe. Its own threads read and write the files, so that clients' reads do not wait for
 * a checkpoint.
 */
public final class StoreSnapshots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreSnapshots.class);

  /** Maximum size of a piece. */
  static final int PIECE_BYTES_MAX = 1 << 20;

  private static final int SNAPSHOTS_MAX = 4;

  /** Replicas may have only this many of the snapshots, so that a voter can always get one. */
  private static final int OF_REPLICAS_MAX = 2;

  /** An unused snapshot of a replica is removed this many times sooner than that of a voter. */
  private static final int REPLICA_IDLE_DIVISOR = 4;

  /** Time without requests after which a snapshot is removed. */
  public static final Duration IDLE_MAX = Duration.ofMinutes(2);

  /** Two, so that pieces of one snapshot are read while the checkpoint of another is made. */
  private static final int THREADS = 2;

  /** Maximum number of waiting requests. A member sends a few at a time. */
  private static final int WAITING_MAX = 256;

  private record Snapshot(Path directory, AtomicLong usedNanos, boolean ofReplica) {}

  private final StorageEngine engine;
  private final StoreDamage damage;
  private final String engineName;
  private final Path directory;
  private final Duration idleMax;
  // Checkpoints and reads are native calls and file access: they would pin virtual threads.
  private final ExecutorService executor;
  private final AtomicLong folders = new AtomicLong();
  private final Map<Long, Snapshot> snapshots = new ConcurrentHashMap<>();

  /**
   * Creates snapshots of an engine.
   *
   * @param directory directory of the snapshots; created if it does not exist
   * @param idleMax time without requests after which a snapshot is removed
   */
  public StoreSnapshots(
      StorageEngine engine,
      StoreDamage damage,
      String engineName,
      Path directory,
      Duration idleMax) {
    this.engineName = engineName;
    this.engine = engine;
    this.damage = damage;
    this.directory = directory;
    this.idleMax = idleMax;
    // Platform threads: a checkpoint is a long native call.
    this.executor = new ThreadPool("snapshot", THREADS, WAITING_MAX);
  }

  /** Starts the removal of idle snapshots as a task of a scope. */
  public void start(TaskScope scope) {
    scope.forkEvery(
        "idle-snapshots",
        idleMax.dividedBy(2 * REPLICA_IDLE_DIVISOR),
        () -> {
          try {
            removeIdle();
          } catch (IOException e) {
            LOG.warn("idle snapshot not removed, the next start will remove it", e);
          }
        });
  }

  /** Returns the room that open snapshots take, each with its pieces in flight. */
  public Backlog backlog() {
    return new Backlog(
        "member_snapshots",
        (long) snapshots.size() * Download.IN_FLIGHT_BYTES_MAX,
        (long) SNAPSHOTS_MAX * Download.IN_FLIGHT_BYTES_MAX);
  }

  /** Answers a request for a snapshot. Makes none that the sender's engine could not read. */
  public CompletableFuture<PeerResponse.Builder> begin(PeerRequest request) {
    return request.getEngine().equals(engineName)
        ? begin(request.getFromReplica())
        : CompletableFuture.completedFuture(PeerResponse.newBuilder().setOtherEngine(engineName));
  }

  /** Makes a snapshot. The response has its number and the list of its files. */
  CompletableFuture<PeerResponse.Builder> begin(boolean forReplica) {
    return run(
        () -> {
          removeIdle();
          requireIntact();
          long ofReplicas = snapshots.values().stream().filter(Snapshot::ofReplica).count();
          if (snapshots.size() >= SNAPSHOTS_MAX || (forReplica && ofReplicas >= OF_REPLICAS_MAX)) {
            throw MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
          }
          long started = System.nanoTime();
          // Random, so that no transfer goes on with other files of the same names after a restart.
          long number = new SecureRandom().nextLong() >>> 1;
          ClosedFolders.create(directory);
          // Counts as in use while the checkpoint is made.
          Snapshot snapshot =
              new Snapshot(
                  directory.resolve(Long.toString(folders.incrementAndGet())),
                  new AtomicLong(started + SnapshotInstaller.BEGIN_MAX.toNanos()),
                  forReplica);
          snapshots.put(number, snapshot);
          PeerResponse.Builder response = PeerResponse.newBuilder().setNumber(number);
          try {
            try (PublishedView view = StoreMeta.publish(engine)) {
              response.setSnapshotIndex(view.state().appliedIndex());
            }
            engine.checkpoint(snapshot.directory());
            response.addAllFiles(new CheckpointFolder(snapshot.directory()).files());
          } catch (IOException | RuntimeException e) {
            remove(number);
            throw e;
          }
          // The requests for its pieces begin now.
          snapshot.usedNanos().set(System.nanoTime());
          LogLine.info(LOG)
              .addKeyValue("snapshot", number)
              .addKeyValue("files", response.getFilesCount())
              .addKeyValue("took-ms", (System.nanoTime() - started) / 1_000_000)
              .log("snapshot made");
          return response;
        });
  }

  private void requireIntact() {
    if (damage.known().isPresent()) {
      throw MetastoreException.of(ErrorCode.CORRUPT);
    }
  }

  /** Reads a piece of a file. At the end of the file the piece is empty. */
  public CompletableFuture<PeerResponse.Builder> piece(SnapshotPiece piece) {
    return run(
        () -> {
          Snapshot snapshot = snapshots.get(piece.getSnapshot());
          if (snapshot == null) {
            throw MetastoreException.of(ErrorCode.KEY_NOT_FOUND);
          }
          snapshot.usedNanos().set(System.nanoTime());
          requireIntact();
          int wanted =
              piece.getBytes() > 0 ? Math.min(piece.getBytes(), PIECE_BYTES_MAX) : PIECE_BYTES_MAX;
          ByteBuffer bytes;
          try {
            bytes =
                new CheckpointFolder(snapshot.directory())
                    .read(piece.getFile(), piece.getOffset(), wanted);
          } catch (BackupException | NoSuchFileException unknown) {
            throw Failures.withCause(MetastoreException.of(ErrorCode.KEY_NOT_FOUND), unknown);
          } catch (IOException e) {
            damage.suspect();
            throw e;
          }
          return PeerResponse.newBuilder()
              .setPieceCrc(crc(bytes.duplicate()))
              .setPiece(UnsafeByteOperations.unsafeWrap(bytes));
        });
  }

  /** Returns the checksum of a piece. */
  static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /**
   * Removes a snapshot.
   *
   * @param refused true if the receiver's engine has refused it. The cause may be on either side
   */
  public CompletableFuture<PeerResponse.Builder> end(long number, boolean refused) {
    if (refused) {
      damage.suspect();
    }
    return run(
        () -> {
          remove(number);
          return PeerResponse.newBuilder();
        });
  }

  private void removeIdle() throws IOException {
    long now = System.nanoTime();
    for (Map.Entry<Long, Snapshot> snapshot : snapshots.entrySet()) {
      long maxNanos =
          idleMax.toNanos() / (snapshot.getValue().ofReplica() ? REPLICA_IDLE_DIVISOR : 1);
      if (now - snapshot.getValue().usedNanos().get() > maxNanos) {
        remove(snapshot.getKey());
      }
    }
  }

  private void remove(long number) throws IOException {
    Snapshot snapshot = snapshots.remove(number);
    if (snapshot != null) {
      FileTrees.delete(snapshot.directory());
    }
  }

  @FunctionalInterface
  private interface Work {
    PeerResponse.Builder run() throws IOException;
  }

  private CompletableFuture<PeerResponse.Builder> run(Work work) {
    return ThreadPool.supply(
        () -> {
          try {
            return work.run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        executor);
  }

  /** Rejects new requests, and waits for the running ones. */
  @Override
  public void close() {
    executor.close();
  }
}
