package io.metastore.tools.migrate;

import io.grpc.StatusRuntimeException;
import io.metastore.api.error.ErrorCode;
import io.metastore.backup.BackupException;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.client.RemoteCluster;
import io.metastore.client.RemoteSnapshot;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.MirrorClear;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorPhase;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.MirrorState;
import io.metastore.core.message.MirrorUsers;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.file.NewFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * First copy: a snapshot of the source, in a file, and from there into the mirror. The file stays
 * until the copy is complete, so that an interrupted copy continues with the same contents.
 *
 * <p>Belongs to one thread.
 */
final class FirstCopy {
  private static final int ATTEMPTS_MAX = 60;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RemoteCluster source;
  private final Mirror mirror;
  private final Path file;
  private final RemoteSnapshot.Progress received;
  private final MigrationProgress progress;

  /**
   * Creates a copy.
   *
   * @param file place for the snapshot
   * @param received receives the progress of its transfer
   */
  FirstCopy(
      RemoteCluster source,
      Mirror mirror,
      Path file,
      RemoteSnapshot.Progress received,
      MigrationProgress progress) {
    this.source = source;
    this.mirror = mirror;
    this.file = file;
    this.received = received;
    this.progress = progress;
  }

  /** Replaces the mirror's contents, or continues an interrupted copy. */
  void copy() throws IOException, InterruptedException {
    if (!isUsable()) {
      fetch();
    }
    try (SnapshotFile snapshot = SnapshotFile.open(file, true)) {
      BackupHeader header = snapshot.contents().header();
      if (header.getRevision() < mirror.revision()) {
        throw new MigrationException(
            "the snapshot of the source has revision "
                + header.getRevision()
                + ", and the new cluster already has "
                + mirror.revision()
                + ": one of the source's members is far behind; try again later, and leave that"
                + " member out of --from");
      }
      if (!continues(header)) {
        clearOrExplain(header);
      }
      // Before the first key, so that an interrupted copy is as closed as its source.
      replaceUsers(header);
      SnapshotPieces pieces = new SnapshotPieces(mirror, progress);
      snapshot.contents().copyTo(pieces);
      pieces.flush();
      mirror.add(
          MirrorPiece.newBuilder()
              .setRevision(header.getRevision())
              .setCompactedRevision(header.getCompactedRevision()));
      progress.step("Copied the source's state at revision " + header.getRevision() + ".");
    }
    Files.delete(file);
  }

  /** Copies the source's users and roles as they are now. */
  void copyUsers() throws IOException, InterruptedException {
    fetch();
    try (SnapshotFile snapshot = SnapshotFile.open(file, true)) {
      replaceUsers(snapshot.contents().header());
    }
    Files.delete(file);
  }

  private void replaceUsers(BackupHeader header) throws IOException, InterruptedException {
    mirror.change(
        MirrorCommand.newBuilder()
            .setUsers(
                MirrorUsers.newBuilder()
                    .setAuth(header.getAuth())
                    .addAllUsers(header.getUsersList())
                    .addAllRoles(header.getRolesList())));
  }

  /** Returns true if there is a snapshot whose history still continues at the source. */
  private boolean isUsable() throws IOException, InterruptedException {
    if (!Files.exists(file)) {
      return false;
    }
    try (SnapshotFile snapshot = SnapshotFile.open(file, true)) {
      long revision = snapshot.contents().header().getRevision();
      return revision >= mirror.revision() && revision + 1 >= source.compactedRevision(0);
    } catch (BackupException e) {
      return false;
    }
  }

  /** Fetches a snapshot from the first member that sends one. */
  private void fetch() throws IOException, InterruptedException {
    progress.step("Fetching a snapshot of the source into " + file + ".");
    for (int attempt = 1; ; attempt++) {
      try (NewFile fetched = NewFile.begin(file, true)) {
        try (OutputStream out = new BufferedOutputStream(fetched.write())) {
          new RemoteSnapshot(source.member(), /* ownFormat= */ false).copyTo(out, received);
        }
        fetched.complete();
        return;
      } catch (IOException e) {
        boolean interrupted =
            e.getCause() instanceof StatusRuntimeException failure
                && RemoteCluster.isTransient(failure.getStatus());
        if (!interrupted || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        source.nextMember();
        TaskScope.pause(RETRY_NANOS);
      }
    }
  }

  private boolean continues(BackupHeader header) {
    MirrorState state = mirror.state();
    return state.getPhase() == MirrorPhase.MIRROR_PARTIAL
        && !state.getCopied()
        && state.getCompactedRevision() == header.getCompactedRevision()
        && state.getPurgedRevision() == header.getPurgedRevision();
  }

  private void clearOrExplain(BackupHeader header) throws IOException, InterruptedException {
    try {
      clear(header);
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains(ErrorCode.MIRROR_SOURCE.text())) {
        throw new MigrationException(
            e.getMessage()
                + " without users. Start it without --initial-root-password-file: the migration"
                + " brings the users of its source");
      }
      throw e;
    }
  }

  private void clear(BackupHeader header) throws IOException, InterruptedException {
    do {
      mirror.change(
          MirrorCommand.newBuilder()
              .setClear(
                  MirrorClear.newBuilder()
                      .setCompactedRevision(header.getCompactedRevision())
                      .setPurgedRevision(header.getPurgedRevision())));
    } while (mirror.state().getPhase() == MirrorPhase.MIRROR_CLEARING);
  }
}
