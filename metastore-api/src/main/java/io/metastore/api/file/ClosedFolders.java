package io.metastore.api.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates folders that other users cannot enter, whatever the umask. A folder is closed from its
 * first moment, and hides the files that RocksDB and Ratis create in it with the umask's modes.
 *
 * <p>A group keeps the access that the operator has given it to the directory above. Where modes
 * cannot be set, as on Windows and on some mounts, a folder gets what the system gives it.
 * Stateless.
 */
public final class ClosedFolders {
  private static final int OWNER = 0700;

  private ClosedFolders() {}

  /**
   * Creates a directory that the operator has named, unless it exists. Missing parents are not
   * closed. The parent's group counts only with the setgid bit, because the parent may be anything,
   * such as a home directory whose group has all users.
   */
  public static Path createNamed(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(parent)) {
      Files.createDirectories(parent, attributes(parent, 0775));
    }
    int group =
        UnixFile.above(directory).filter(UnixFile::passesGroupOn).map(UnixFile::granted).orElse(0);
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, attributes(directory, OWNER | group));
    }
    return directory;
  }

  /** Creates a folder and its missing parents below a named directory, unless it exists. */
  public static Path create(Path folder) throws IOException {
    Path parent = folder.toAbsolutePath().getParent();
    if (parent == null || Files.isDirectory(folder)) {
      return folder;
    }
    create(parent);
    createNamed(folder);
    // A change of the mode would remove the setgid bit, which has done all that is needed.
    if (UnixFile.of(parent).filter(above -> !above.passesGroupOn()).isPresent()) {
      close(folder, true);
    }
    return folder;
  }

  /** Closes an entry of a named directory. Until then it must hold no secret, or be hidden. */
  public static void close(Path entry) throws IOException {
    close(entry, Files.isDirectory(entry));
  }

  private static void close(Path entry, boolean folder) throws IOException {
    UnixFile above = UnixFile.above(entry).orElse(null);
    UnixFile own = UnixFile.of(entry).orElse(null);
    if (above == null || own == null) {
      return;
    }
    int rights = folder ? 0777 : own.mode() & 0666;
    if (above.granted() == 0) {
      setMode(entry, rights & OWNER);
    } else if (own.group() == above.group() || set(entry, "unix:gid", above.group())) {
      setMode(entry, rights & (OWNER | above.granted()));
    } else {
      // This process is not in the group. A closed directory lets only that group come this far.
      setMode(entry, rights & (above.isOpen() ? OWNER : 0755));
    }
  }

  /** Closes a named directory that somebody else has created, if this process is allowed to. */
  public static void closeNamed(Path directory) throws IOException {
    UnixFile own = UnixFile.of(directory).orElse(null);
    // With one of these bits, the mode is the operator's choice and not that of a umask.
    if (own != null && !own.isSticky() && !own.passesGroupOn()) {
      setMode(directory, own.mode() & (OWNER | own.granted()));
    }
  }

  /** Takes all rights from users outside the group, if this process is allowed to. */
  public static void closeToOthers(Path folder) throws IOException {
    UnixFile own = UnixFile.of(folder).orElse(null);
    if (own != null) {
      setMode(folder, own.mode() & ~07);
    }
  }

  /**
   * Lets the group read a private file, if its folder has the setgid bit and the group reads it.
   */
  public static void shareWithGroup(Path file) throws IOException {
    shareWithGroup(file, file.toAbsolutePath().resolveSibling(""));
  }

  /** Does the same for a new file or folder anywhere below such a folder, whatever the umask. */
  public static void shareWithGroup(Path entry, Path top) throws IOException {
    UnixFile shared =
        UnixFile.of(top)
            .filter(UnixFile::passesGroupOn)
            .filter(one -> (one.granted() & 040) != 0)
            .orElse(null);
    UnixFile own = UnixFile.of(entry).orElse(null);
    if (shared == null || own == null) {
      return;
    }
    int read = Files.isDirectory(entry) ? 050 : 040;
    if (own.group() == shared.group()) {
      setMode(entry, own.mode() | read);
      // A service may be forbidden to name the setgid bit.
      if (UnixFile.of(entry).filter(now -> (now.mode() & read) != read).isPresent()) {
        setMode(entry, (own.mode() | read) & 0777);
      }
    } else if (!shared.isOpen() && entry.toRealPath().startsWith(top.toRealPath())) {
      // The folder above has lost the setgid bit, as it does when a user outside the group changes
      // its mode. The closed top lets only that group come this far.
      setMode(entry, own.mode() | read | (read >> 3));
    }
  }

  private static void setMode(Path path, int mode) throws IOException {
    if (UnixFile.of(path).filter(file -> file.mode() != mode).isPresent()) {
      var _ = set(path, "unix:mode", mode);
    }
  }

  private static boolean set(Path path, String attribute, int value) throws IOException {
    try {
      Files.setAttribute(path, attribute, value);
      return true;
    } catch (FileSystemException e) {
      return false; // the file has another owner, or the mount has fixed modes
    }
  }

  private static FileAttribute<?>[] attributes(Path path, int mode) {
    if (!path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return new FileAttribute<?>[0];
    }
    StringBuilder text = new StringBuilder();
    for (int bit = 0; bit < 9; bit++) {
      text.append((mode & (0400 >> bit)) == 0 ? '-' : "rwx".charAt(bit % 3));
    }
    return new FileAttribute<?>[] {
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text.toString()))
    };
  }
}
