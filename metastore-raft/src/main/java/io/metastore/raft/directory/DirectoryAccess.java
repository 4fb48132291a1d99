package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.ShellWords;
import io.metastore.api.file.UnixFile;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that this process can use the files of a data directory, and that other users cannot. Each
 * finding comes with the command that mends it. Stateless.
 */
public final class DirectoryAccess {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryAccess.class);

  /** Files that are written in place. All others are only read, replaced or deleted. */
  private static final Pattern WRITTEN =
      Pattern.compile("lock|LOCK|.*\\.lock|log-mark|log_inprogress_\\d+");

  private DirectoryAccess() {}

  /**
   * Refuses a directory with files that this process cannot use. Later they would look like missing
   * or damaged data. The directory need not exist.
   */
  public static void require(Path directory) throws StartException {
    if (UnixFile.of(nearest(directory)).isEmpty()) {
      return;
    }
    try {
      if (!Files.isDirectory(directory)) {
        requireReachable(directory, directory);
        return;
      }
      if (!isUsable(directory) && isOurs(directory)) {
        throw DataDirectory.refused(directory, "cannot be written to: check its permissions");
      }
      Optional<Path> denied =
          isUsable(directory) ? firstDenied(MemberFiles.needed(directory)) : Optional.of(directory);
      if (denied.isPresent()) {
        throw refusal(directory, denied.get(), trees(directory), "");
      }
      ForeignLinks.refuseIn(directory);
    } catch (IOException e) {
      throw DataDirectory.unusable(directory, "cannot be read", e);
    }
  }

  /** Does the same for the folder of a directory's linked log. */
  static void require(Path directory, Path log) throws IOException, StartException {
    if (UnixFile.of(directory).isEmpty()) {
      return;
    }
    Path parent = log.resolveSibling("");
    if (isClosed(parent)) {
      throw refusal(directory, parent, List.of(log), " && " + command("chown", List.of(parent)));
    }
    requireReachable(directory, parent);
    Optional<Path> denied = firstDenied(List.of(log));
    if (denied.isPresent()) {
      throw refusal(directory, denied.get(), List.of(log), "");
    }
  }

  /** Returns the paths below which all files of a member are. */
  private static List<Path> trees(Path directory) throws IOException {
    Path real = directory.toRealPath();
    // In a directory of many users, the files of the others must stay theirs.
    boolean shared = UnixFile.of(real).filter(UnixFile::isSticky).isPresent();
    List<Path> trees = new ArrayList<>(shared ? MemberFiles.all(real) : List.of(real));
    Path log = real.resolve(DataDirectory.LOG);
    if (Files.isExecutable(log)
        && !log.toRealPath().startsWith(real)
        && !isOurs(log)
        && !LogPlace.isOfAnother(real)) {
      trees.add(log.toRealPath());
    }
    return trees;
  }

  private static StartException refusal(Path directory, Path file, List<Path> trees, String more)
      throws IOException {
    if (isOurs(file)) {
      return DataDirectory.refused(
          directory,
          "%s is closed to its owner, or its disk is read-only: check the mount, or run: chmod -R u+rwX %s"
              .formatted(file, words(trees)));
    }
    String user = user();
    return DataDirectory.refused(
        directory,
        ("%s belongs to the user %s, and cannot be used by the user %s: run this as the member's"
                + " user, or if that is %s, run as root: %s%s")
            .formatted(file, owner(file), user, user, command("chown -R", trees), more));
  }

  private static void requireReachable(Path directory, Path path)
      throws IOException, StartException {
    Path above = nearest(path);
    if (isClosed(above)) {
      throw DataDirectory.refused(
          directory,
          "%s belongs to the user %s, and is closed to the user %s: let that user in, or run this as the member's user"
              .formatted(above, owner(above), user()));
    }
  }

  /** Returns a path or its nearest parent that this process can see. */
  static Path nearest(Path path) {
    Path seen = path.toAbsolutePath();
    for (Path above = seen.getParent(); above != null && !Files.exists(seen); ) {
      seen = above;
      above = seen.getParent();
    }
    return seen;
  }

  /** Returns true if this process cannot enter a folder. */
  static boolean isClosed(Path folder) {
    return Files.isDirectory(folder) && !Files.isExecutable(folder);
  }

  private static Optional<Path> firstDenied(List<Path> entries) throws IOException {
    for (Path entry : entries) {
      if (entry.endsWith("lost+found")) {
        continue; // the folder above is a disk of its own
      }
      // The second look is for a file that a running member has deleted meanwhile.
      if (Files.exists(entry) && !isUsable(entry) && Files.exists(entry)) {
        return Optional.of(entry);
      }
      try {
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          Optional<Path> denied = firstDenied(StoreFolders.entries(entry));
          if (denied.isPresent()) {
            return denied;
          }
        }
      } catch (NoSuchFileException e) {
        // Likewise.
      }
    }
    return Optional.empty();
  }

  private static boolean isUsable(Path path) {
    if (Files.isDirectory(path)) {
      return Files.isReadable(path) && Files.isWritable(path) && Files.isExecutable(path);
    }
    return Files.isReadable(path)
        && (!WRITTEN.matcher(String.valueOf(path.getFileName())).matches()
            || Files.isWritable(path));
  }

  private static boolean isOurs(Path file) throws IOException {
    return owner(file).equals(user());
  }

  private static String owner(Path file) throws IOException {
    return Files.getOwner(file).getName();
  }

  /** The user of a container may have only a number, which the property does not tell. */
  private static String user() throws IOException {
    Path self = Path.of("/proc/self");
    return Files.exists(self) ? owner(self) : System.getProperty("user.name", "");
  }

  private static String command(String chown, List<Path> paths) throws IOException {
    return chown + " " + ShellWords.quoted(user()) + " " + words(paths);
  }

  private static String words(List<Path> paths) {
    return paths.stream()
        .map(path -> ShellWords.quoted(path.toAbsolutePath().toString()))
        .collect(Collectors.joining(" "));
  }

  /**
   * Returns the end of a refusal for a file that another user owns and this one cannot write;
   * otherwise the empty text.
   */
  public static String advice(Path file) {
    try {
      return Files.isRegularFile(file) && !Files.isWritable(file) && !isOurs(file)
          ? "; it belongs to the user %s, so run as root: %s"
              .formatted(owner(file), command("chown", List.of(file)))
          : "";
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * Closes the folders with values, and the log, where other users can look into them. The data
   * directory itself keeps its mode, because it may have other files. Warns of what stays open.
   */
  public static void closeToOthers(Path directory) {
    try {
      for (Path folder : openFolders(directory)) {
        ClosedFolders.closeToOthers(folder);
      }
      List<Path> open = openFolders(directory);
      if (!open.isEmpty()) {
        LogLine.warn(LOG)
            .log(
                "the data or the Raft log is open to all users of this machine, and this process"
                    + " cannot close it; run: chmod o-rwx {}",
                words(open));
      }
    } catch (IOException e) {
      LOG.debug("the permissions of the data directory cannot be read", e);
    }
  }

  /** Returns the folders with values that other users can reach. */
  static List<Path> openFolders(Path directory) throws IOException {
    Path real = directory.toRealPath();
    List<Path> folders = new ArrayList<>(MemberFiles.withValues(real));
    folders.add(real.resolve(DataDirectory.LOG).toRealPath());
    return folders.stream()
        .filter(folder -> !Files.isSymbolicLink(folder))
        .filter(folder -> isOpen(folder) && isOpen(folder.resolveSibling("")))
        .filter(folder -> !folder.startsWith(real) || isOpen(real))
        .distinct()
        .toList();
  }

  private static boolean isOpen(Path folder) {
    return Files.isDirectory(folder) && UnixFile.of(folder).filter(UnixFile::isOpen).isPresent();
  }
}
