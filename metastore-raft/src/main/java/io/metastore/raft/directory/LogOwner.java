package io.metastore.raft.directory;

import io.metastore.api.file.LockFile;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the data directory that a linked log belongs to. A copy of a data directory has the same
 * link as the original, so a file in the log's folder names the directory. That directory is the
 * owner as long as it links to the folder. So a log follows a moved directory, but not a copy.
 *
 * <p>Releases up to 0.6.0 delete the file when they start. Stateless.
 */
final class LogOwner {
  private LogOwner() {}

  /** Records durably that the folder of a log belongs to a data directory. */
  static void record(Path folder, Path directory) throws IOException {
    Path home = SetAside.home(directory);
    if (!recorded(folder).equals(Optional.of(home))) {
      SealedFile.writeText(folder.resolve(LogFiles.OWNER), home.toUri().toASCIIString());
    }
  }

  /** Returns the directory that a folder names. A damaged file counts as missing. */
  static Optional<Path> recorded(Path folder) throws IOException {
    Path file = folder.resolve(LogFiles.OWNER);
    return Files.exists(file)
        ? SealedFile.read(file)
            .map(text -> Path.of(URI.create(new String(text, StandardCharsets.US_ASCII))))
        : Optional.empty();
  }

  /** Returns the owner of a log's folder, which must exist, unless it is the given directory. */
  static Optional<Path> other(Path folder, Path directory) throws IOException {
    Path home = SetAside.home(directory);
    Path real = folder.toRealPath();
    Optional<Path> recorded = recorded(real);
    if (recorded.isPresent()) {
      // A log within this directory has come along with it, even from a place that is hidden.
      boolean doubtful = isHidden(recorded.get()) && !real.startsWith(home);
      return doubtful || isRival(recorded.get(), home, real) ? recorded : Optional.empty();
    }
    // The log of an earlier release may lie within its owner, or beside it.
    for (Path above = real.getParent(); above != null; above = above.getParent()) {
      if (isRival(above, home, real)) {
        return Optional.of(above);
      }
      for (Path ours = home.getParent(); ours != null; ours = ours.getParent()) {
        Path twin = above.resolve(ours.relativize(home));
        if (Files.isDirectory(ours.resolve(above.relativize(real))) && isRival(twin, home, real)) {
          return Optional.of(twin);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns true if a directory other than ours links to a log. */
  private static boolean isRival(Path directory, Path home, Path folder) throws IOException {
    if (!Files.isDirectory(directory) || Files.isSameFile(directory, home)) {
      return false;
    }
    for (Path former : SetAside.folders(directory)) {
      if (links(former, folder)) {
        return true;
      }
    }
    return links(directory, folder);
  }

  /** Returns true if this user cannot tell where the link of a directory leads. */
  static boolean isHidden(Path directory) {
    return DirectoryAccess.isClosed(DirectoryAccess.nearest(directory));
  }

  private static boolean links(Path directory, Path folder) throws IOException {
    Path log = directory.resolve(DataDirectory.LOG);
    return Files.isSymbolicLink(log) && Files.exists(log) && Files.isSameFile(log, folder);
  }

  /**
   * Locks the folder of a log. This also stops a copy that cannot see its original, as in another
   * container.
   *
   * @param inUse makes the refusal
   */
  static LockFile lock(Path folder, Function<String, StartException> inUse)
      throws IOException, StartException {
    LockFile lock = LockFile.take(folder, LogFiles.OWNER_LOCK, inUse);
    try {
      // A member of an earlier release holds only the lock of Ratis.
      for (Path group : StoreFolders.entries(folder)) {
        if (Files.exists(group.resolve(LogFiles.RATIS_LOCK))) {
          LockFile.take(group, LogFiles.RATIS_LOCK, inUse).close();
        }
      }
      return lock;
    } catch (IOException | StartException e) {
      lock.close();
      throw e;
    }
  }
}
