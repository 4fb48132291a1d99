package io.metastore.raft.directory;

import io.metastore.api.file.ShellWords;
import io.metastore.api.file.UnixFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps root from following a user's link to files that are not that user's. Otherwise the member's
 * user could make root overwrite any file, or copy it into a backup. Stateless.
 */
public final class ForeignLinks {
  private ForeignLinks() {}

  /**
   * Checks a file that this process is about to write. It need not exist.
   *
   * @throws IOException if it is such a link
   */
  public static void refuse(Path file) throws IOException {
    if (isRoot()) {
      refuseLink(file);
    }
  }

  /** Checks all files of the member in a data directory. */
  static void refuseIn(Path directory) throws IOException {
    if (!isRoot()) {
      return;
    }
    Path log = directory.resolve(DataDirectory.LOG);
    refuseBelow(MemberFiles.all(directory).stream().filter(entry -> !entry.equals(log)).toList());
    // A log that is missing may have been moved, and one that names its directory is a log.
    if (Files.exists(log)) {
      if (LogOwner.recorded(log).isEmpty()) {
        refuseLink(log);
      }
      refuseBelow(List.of(log.toRealPath()));
    }
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  private static void refuseBelow(List<Path> entries) throws IOException {
    for (Path entry : entries) {
      try {
        refuseLink(entry);
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(entry)) {
          refuseBelow(StoreFolders.entries(entry));
        }
      } catch (NoSuchFileException e) {
        // A running member has deleted it meanwhile.
      }
    }
  }

  private static void refuseLink(Path link) throws IOException {
    UnixFile own = UnixFile.of(link, LinkOption.NOFOLLOW_LINKS).orElse(null);
    if (own != null
        && !own.isOfRoot()
        && Files.isSymbolicLink(link)
        && UnixFile.of(link).filter(target -> target.user() == own.user()).isEmpty()) {
      throw new IOException(
          ("%s is a link of the user %d to a file that is not that user's, so root does not follow"
                  + " it: run this as the member's user. If you trust the link, run: chown -h 0 %s")
              .formatted(link, own.user(), ShellWords.quoted(link.toAbsolutePath().toString())));
    }
  }
}
