package io.metastore.raft.directory;

import io.metastore.api.file.FileTrees;
import io.metastore.api.file.LockFile;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Directory of one of several founders that has never had a log entry or a snapshot. Nothing is
 * lost if it gets another identity. Stateless.
 */
public final class BlankDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(BlankDirectory.class);

  private BlankDirectory() {}

  /** Returns true if a directory is such a one, and false if it is not or cannot be read. */
  public static boolean isOfFounder(Path path) {
    try {
      return DataDirectory.owner(path).filter(owner -> owner.founders().size() > 1).isPresent()
          && MemberFiles.OF_MEMBER.stream().map(path::resolve).allMatch(Files::notExists)
          && new StoreFolders(path).isFirstCurrent()
          && !LogPlace.isOfAnother(path)
          && logFiles(path, "log_").isEmpty()
          && logFiles(path, "raft-meta.conf").isEmpty();
    } catch (IOException | UncheckedIOException | StartException e) {
      LOG.debug("the directory does not count as blank", e);
      return false;
    }
  }

  private static List<Path> logFiles(Path path, String prefix) throws IOException {
    try (Stream<Path> files = Files.walk(path.resolve(DataDirectory.LOG).toRealPath())) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  /**
   * Removes the founder from its directory. A crash leaves the directory blank or vacant.
   *
   * @throws StartException if the directory is in use, or is not blank
   */
  @SuppressWarnings("try") // The lock is only held.
  public static void vacate(Path path) throws StartException {
    try (LockFile lock = MemberFiles.lock(path)) {
      if (!isOfFounder(path)) {
        throw DataDirectory.refused(path, "was used by another process during this start");
      }
      // These two first: without an identity they would count as remnants of a damaged member.
      for (Path store : new StoreFolders(path).all()) {
        FileTrees.delete(store);
      }
      for (Path record : logFiles(path, "incarnation")) {
        Files.delete(record);
      }
      MemberFiles.removeData(path);
    } catch (IOException e) {
      throw DataDirectory.unusable(path, "cannot be emptied", e);
    }
  }
}
