package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.file.LockFile;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Place of a member's log: a folder of the data directory, or a link from there to a folder in
 * another directory. So the data directory alone says where the log is. The link is absolute. After
 * a move or a copy, {@link LogSearch} finds the log, and the member's start corrects the link.
 *
 * <p>Belongs to the thread that opens the directory, and then to the one that closes it.
 */
final class LogPlace implements AutoCloseable {
  static final String SETTING = "wal-dir";

  private final Path data;
  private final Path log;
  private final @Nullable Path directory;
  // The folder or the link by which the log is reached.
  private volatile Path path;
  // Real path of a linked log, as it was created or found.
  private volatile @Nullable Path linked;
  // Held while a linked log is open.
  private volatile @Nullable LockFile lock;

  /**
   * Creates the place of a data directory's log.
   *
   * @param directory directory that the operator named; null for none
   */
  LogPlace(Path data, @Nullable Path directory) {
    this.data = data;
    this.log = data.resolve(DataDirectory.LOG);
    this.directory = directory;
    this.path = log;
  }

  /** Returns the path of the log's folder. */
  Path path() {
    return path;
  }

  /** Returns the real path that a linked log had when it was created or opened. */
  Optional<Path> linked() {
    return Optional.ofNullable(linked);
  }

  /**
   * Removes what an unfinished first start has left, and creates the folder. In another directory
   * the folder has the member's id for its name, so several members can share the directory.
   */
  void create(long memberId) throws IOException, StartException {
    FileTrees.delete(log);
    if (directory == null) {
      ClosedFolders.create(log);
      return;
    }
    Path folder = directory.resolve(MemberIds.hex(memberId));
    if (isTaken(folder)) {
      throw refused(
          "already has a log of this member, which belongs to another data directory: " + folder);
    }
    createLinked(folder);
  }

  /**
   * Creates the folder for a restored member, which must have none. The member may have had a log
   * in the other directory before: it stays, and the new folder gets a number.
   */
  void createForRestore(long memberId) throws IOException, StartException {
    if (directory == null) {
      ClosedFolders.create(log);
      return;
    }
    String name = MemberIds.hex(memberId);
    Path folder = directory.resolve(name);
    for (int number = 2; isTaken(folder); number++) {
      folder = directory.resolve(name + "-" + number);
    }
    createLinked(folder);
    LogOwner.record(folder, data);
  }

  private boolean isTaken(Path folder) throws IOException {
    return Files.exists(folder)
        && (!Files.isReadable(folder)
            || !LogFiles.isUnused(folder.toRealPath())
            || LogOwner.other(folder, data).isPresent());
  }

  private void createLinked(Path folder) throws IOException, StartException {
    FileTrees.delete(folder);
    try {
      ClosedFolders.createNamed(folder.resolveSibling(""));
      ClosedFolders.create(folder);
    } catch (IOException e) {
      throw refused("cannot be made or written (" + FileErrors.describe(e) + ")");
    }
    DurableFiles.syncName(folder);
    Path real = folder.toRealPath();
    linked = real;
    Files.createSymbolicLink(log, real);
  }

  /**
   * Finds the log of a directory that has an identity, and locks it if it is linked.
   *
   * @param claims false for a reader, which changes neither the link nor the log's owner
   * @throws StartException if the log belongs to another data directory, is in use, or is not in
   *     the directory that the operator named
   */
  void open(long clusterId, long markedIndex, boolean claims) throws IOException, StartException {
    if (!Files.isSymbolicLink(log)) {
      if (directory != null && Files.exists(log)) {
        throw refused(LogSearch.stays(log.toRealPath()));
      }
      return;
    }
    LogSearch search = new LogSearch(data, target(log), clusterId, markedIndex);
    Path folder = search.find(directory).orElse(null);
    if (folder == null) {
      return; // a missing log is reported with the other damage
    }
    if (linked == null) {
      linked = folder;
    }
    if (!claims && Files.isReadable(folder) && !Files.isWritable(folder)) {
      path = folder; // a failing disk is often mounted read-only, and can still be saved
      return;
    }
    DirectoryAccess.require(data, folder);
    lock =
        LogOwner.lock(
            folder,
            holder ->
                DataDirectory.refused(
                    data,
                    "its log " + folder + " is in use by a member with another data directory"));
    // Another copy may have claimed the log before the lock.
    search.requireOurs(folder);
    if (!claims) {
      path = folder;
      return;
    }
    if (!Files.exists(log) || !Files.isSameFile(log, folder)) {
      relink(folder);
    }
    LogOwner.record(folder, data);
  }

  /** The logs of former members have moved along. The own link is last, so a crash repeats all. */
  private void relink(Path folder) throws IOException {
    Path old = target(log);
    for (Path former : SetAside.folders(data)) {
      Path link = former.resolve(DataDirectory.LOG);
      if (Files.isSymbolicLink(link)) {
        Path name = target(link).getFileName();
        if (target(link).equals(old.resolveSibling(name))) {
          replaceLink(link, folder.resolveSibling(name));
        }
      }
    }
    replaceLink(log, folder);
  }

  private static void replaceLink(Path link, Path folder) throws IOException {
    Path next = link.resolveSibling("log-link.tmp");
    Files.deleteIfExists(next);
    DurableFiles.replace(Files.createSymbolicLink(next, folder), link);
  }

  /** Returns the absolute path that a link names. It may not exist. */
  static Path target(Path link) throws IOException {
    Path folder = link.toAbsolutePath().resolveSibling("").toRealPath();
    return folder.resolve(Files.readSymbolicLink(link));
  }

  /** Returns true if the link of a data directory leads to the log of another one. */
  static boolean isOfAnother(Path data) throws IOException {
    Path log = data.resolve(DataDirectory.LOG);
    return Files.isSymbolicLink(log) && Files.exists(log) && LogOwner.other(log, data).isPresent();
  }

  /** Removes the log of a directory without a member. A log of another data directory stays. */
  static void delete(Path data) throws IOException {
    Path log = data.resolve(DataDirectory.LOG);
    if (Files.isSymbolicLink(log) && Files.exists(log) && !isOfAnother(data)) {
      FileTrees.delete(log.toRealPath());
    }
    FileTrees.delete(log);
  }

  /** Refuses a link into a directory that is missing as a whole, which is no sign of damage. */
  static void requireMounted(DataDirectory directory) throws IOException, StartException {
    Path log = directory.log();
    if (Files.isSymbolicLink(log) && !Files.exists(target(log).resolveSibling(""))) {
      throw DataDirectory.refused(
          directory.path(),
          "its log is not in "
              + target(log)
              + ": mount that disk, or set wal-dir to the directory that has the folder "
              + target(log).getFileName()
              + ". Replace this member only if the log is lost");
    }
  }

  private StartException refused(String reason) {
    return new StartException(SETTING, Objects.toString(directory, ""), reason);
  }

  /** Unlocks the log. */
  @Override
  public void close() throws IOException {
    LockFile held = lock;
    if (held != null) {
      held.close();
    }
  }
}
