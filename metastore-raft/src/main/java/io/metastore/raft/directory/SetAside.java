package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.file.LockFile;
import io.metastore.core.message.LastEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Data of a former member, in the folder {@code set-aside/<member id>} of a data directory that
 * goes to a new member. That folder is a data directory itself. Stateless.
 */
public final class SetAside {
  private static final String FOLDER = "set-aside";

  /** File with the member's id, which exists while its data move. */
  private static final String MOVING = "moving";

  private SetAside() {}

  /** Returns the folder with the data of a former member. */
  public static Path folder(Path directory, long member) {
    return directory.resolve(FOLDER).resolve(MemberIds.hex(member));
  }

  /** Returns the real path of a data directory, or of the one in which it was set aside. */
  static Path home(Path directory) throws IOException {
    Path real = directory.toRealPath();
    Path parent = real.resolveSibling("");
    return parent.endsWith(FOLDER) ? parent.resolveSibling("") : real;
  }

  /** Moves the data of a directory's owner away. After a crash, {@link #resume} completes that. */
  @SuppressWarnings("try") // The lock is only held.
  public static void move(Path directory, long member) throws IOException, StartException {
    try (LockFile lock = MemberFiles.lock(directory)) {
      Path target = folder(directory, member);
      Path mark = target.resolveSibling(MOVING);
      if (DataDirectory.holdsMember(target) && DataDirectory.holdsMember(directory)) {
        // Two restores with the same settings give the same id.
        DurableFiles.rename(target, target.resolveSibling(UUID.randomUUID().toString()));
      }
      ClosedFolders.create(target);
      DurableFiles.syncDirectory(directory);
      SealedFile.writeText(mark, MemberIds.hex(member));
      moveData(directory, target);
      Files.delete(mark);
      DurableFiles.syncName(mark);
    }
  }

  /**
   * Gives the directory back to a former member, if its data are still there. Deletes what a
   * restore has written since. After a crash, another call completes this.
   */
  @SuppressWarnings("try") // The lock is only held.
  public static void moveBack(Path directory, long member) throws IOException, StartException {
    Path former = folder(directory, member);
    if (!DataDirectory.holdsMember(former)) {
      return;
    }
    try (LockFile lock = MemberFiles.lock(directory)) {
      removeRestore(directory);
      moveData(former, directory);
      FileTrees.delete(former);
    }
  }

  /** Deletes what a restore has written, whether or not it has ended. */
  @SuppressWarnings("try") // The lock is only held.
  public static void discardRestore(Path directory) throws IOException, StartException {
    try (LockFile lock = MemberFiles.lock(directory)) {
      removeRestore(directory);
    }
  }

  private static void removeRestore(Path directory) throws IOException {
    if (DataDirectory.holdsMember(directory) || RestoredDirectory.isUnfinished(directory)) {
      Path marker = directory.resolve(RestoredDirectory.MARKER);
      SealedFile.write(marker, new byte[0]);
      MemberFiles.removeData(directory);
      Files.delete(marker);
      DurableFiles.syncDirectory(directory);
    }
  }

  /** The identity moves last, so a directory with an identity has received everything. */
  private static void moveData(Path from, Path to) throws IOException {
    // A crash at the end of a restore leaves this beside complete data.
    Files.deleteIfExists(from.resolve(RestoredDirectory.MARKER));
    List<Path> entries = MemberFiles.data(from);
    entries.add(from.resolve(DataDirectory.LOG));
    entries.add(from.resolve(DataDirectory.IDENTITY_FILE));
    for (Path entry : entries) {
      if (Files.exists(entry, LinkOption.NOFOLLOW_LINKS)) {
        DurableFiles.rename(entry, to.resolve(entry.getFileName()));
      }
    }
    DurableFiles.syncDirectory(to);
    DurableFiles.syncDirectory(from);
  }

  /** Completes a move that a crash has interrupted, if there is one. */
  public static void resume(Path directory) throws IOException, StartException {
    Path mark = directory.resolve(FOLDER).resolve(MOVING);
    if (Files.exists(mark)) {
      move(directory, Long.parseUnsignedLong(SealedFile.readText(mark), 16));
    }
  }

  /** Returns true if data were ever set aside in a directory. */
  public static boolean wasUsed(Path directory) {
    return Files.exists(directory.resolve(FOLDER));
  }

  /** Returns the folders of all former members. */
  public static List<Path> folders(Path directory) throws IOException {
    Path parent = directory.resolve(FOLDER);
    return Files.isDirectory(parent)
        ? StoreFolders.entries(parent).stream().filter(DataDirectory::holdsMember).toList()
        : List.of();
  }

  /**
   * Reads the log in the folder of a former member, and returns its end. Like a start, this removes
   * damaged entries that the store has.
   */
  public static LastEntry lastEntry(Path folder, long cluster, NodeOptions options)
      throws IOException, StartException {
    Path log = LogFiles.folder(folder.resolve(DataDirectory.LOG), cluster);
    try {
      return LogFiles.read(log).lastEntry();
    } catch (IOException | StartException damage) {
      try (DataDirectory former =
          DataDirectory.open(folder, DataDirectory.owner(folder).orElseThrow())) {
        NodeStorage.open(options.engine(), former, options.tuning().memoryBytes()).close();
      }
      return LogFiles.read(log).lastEntry();
    }
  }

  /** Deletes the folder of a former member, and its log in another directory. */
  public static void delete(Path folder) throws IOException {
    MemberFiles.removeData(folder);
    FileTrees.delete(folder);
  }
}
