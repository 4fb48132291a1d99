package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.file.LockFile;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Data directory that a restore fills. It belongs to a member when {@link #complete} has written
 * the identity. Until then a file marks it, no node starts on it, and the next restore removes what
 * an interrupted one has left.
 *
 * <p>Belongs to one thread. Closing twice is harmless.
 */
public final class RestoredDirectory implements AutoCloseable {
  static final String MARKER = "unfinished-restore";
  static final String TEMPORARY = "temporary";

  private final Path path;
  private final boolean created;
  private final LockFile lock;
  private final LogPlace place;
  private final DirectoryHeir heir;
  private boolean complete;
  private boolean closed;

  private RestoredDirectory(
      DirectoryHeir heir, @Nullable Path logDirectory, boolean created, LockFile lock) {
    this.path = heir.directory();
    this.heir = heir;
    this.place = new LogPlace(path, logDirectory);
    this.created = created;
    this.lock = lock;
  }

  /** Returns true if a restore into a directory was interrupted, or is running. */
  public static boolean isUnfinished(Path path) {
    return Files.exists(path.resolve(MARKER));
  }

  /** Begins to fill a directory that also gets the log. */
  public static RestoredDirectory begin(Path path) throws StartException {
    return begin(path, null);
  }

  /**
   * Begins to fill a directory. Creates it if it does not exist.
   *
   * @param logDirectory directory for the Raft log; null for a folder of the data directory
   * @throws StartException if the directory cannot be used, or has data that no interrupted restore
   *     has left; it is then unchanged
   */
  public static RestoredDirectory begin(Path path, @Nullable Path logDirectory)
      throws StartException {
    DirectoryAccess.require(path);
    boolean created = !Files.exists(path);
    try {
      if (!created) {
        requireFree(path);
      }
      DirectoryHeir heir = DirectoryHeir.ofRestore(path, logDirectory);
      MemberFiles.closeIfPrepared(ClosedFolders.createNamed(path), logDirectory);
      return begin(heir, logDirectory, created, MemberFiles.lock(path));
    } catch (IOException e) {
      throw DataDirectory.unusable(path, "cannot be made or written", e);
    }
  }

  private static RestoredDirectory begin(
      DirectoryHeir heir, @Nullable Path logDirectory, boolean created, LockFile lock)
      throws IOException, StartException {
    Path path = heir.directory();
    try {
      // Another restore may have ended since the first look.
      requireFree(path);
    } catch (IOException | StartException e) {
      lock.close();
      throw e;
    }
    RestoredDirectory directory = new RestoredDirectory(heir, logDirectory, created, lock);
    try {
      // The marker comes first and goes last, so that nothing unfinished is without it.
      SealedFile.write(path.resolve(MARKER), new byte[0]);
      MemberFiles.removeData(path);
      return directory;
    } catch (IOException e) {
      directory.close();
      throw e;
    }
  }

  private static void requireFree(Path path) throws IOException, StartException {
    if (!Files.isDirectory(path)) {
      throw DataDirectory.refused(path, "is a file: name an empty or new directory");
    }
    if (DataDirectory.holdsMember(path)) {
      throw DataDirectory.refused(
          path,
          "belongs to member "
              + IdentityFile.read(path.resolve(DataDirectory.IDENTITY_FILE)).identity().name()
              + ": a restore never replaces data, so name an empty or new directory");
    }
    if (!isUnfinished(path)) {
      MemberFiles.requireVacant(path);
    }
  }

  /** Returns the folder for the storage engine. It does not exist yet. */
  public Path store() throws IOException, StartException {
    return new StoreFolders(path).current();
  }

  /**
   * Creates the folder for the Raft log.
   *
   * @throws StartException if the directory for the log cannot be used
   */
  public Path createLog(long memberId) throws IOException, StartException {
    place.createForRestore(memberId);
    return path.resolve(DataDirectory.LOG);
  }

  /** Returns a folder for the time of the restore. It does not exist yet. */
  public Path temporary() {
    return path.resolve(TEMPORARY);
  }

  /**
   * Makes the directory that of a member, durably. Store and log must be complete and durable.
   *
   * @throws IOException if that fails; the directory then belongs to nobody
   */
  public void complete(DataDirectory.Identity identity, ClusterVersion version) throws IOException {
    if (Files.exists(temporary())) {
      FileTrees.delete(temporary());
    }
    if (created) {
      DurableFiles.syncName(path);
    }
    new IdentityFile(identity, version.directoryFormat(), version.release())
        .write(path.resolve(DataDirectory.IDENTITY_FILE));
    complete = true;
    Files.delete(path.resolve(MARKER));
  }

  /** Unlocks the directory. Removes what the restore has written unless it is complete. */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try (lock) {
      if (!complete) {
        MemberFiles.remove(path, created, lock);
      }
      heir.handOver(place.linked().orElse(null));
    }
  }
}
