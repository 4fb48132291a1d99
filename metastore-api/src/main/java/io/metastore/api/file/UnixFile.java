package io.metastore.api.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Owner and mode of a file or a directory.
 *
 * @param mode permissions, with the setgid bit and the sticky bit
 */
public record UnixFile(int user, int group, int mode) {
  private static final int SETGID = 02000;
  private static final int STICKY = 01000;

  /** Returns them; empty if the system has no modes, or the file cannot be reached. */
  public static Optional<UnixFile> of(Path path, LinkOption... links) {
    if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Optional.empty();
    }
    try {
      Map<String, Object> read = Files.readAttributes(path, "unix:uid,gid,mode", links);
      return Optional.of(
          new UnixFile(number(read, "uid"), number(read, "gid"), number(read, "mode") & 07777));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns those of the directory that contains a path. */
  public static Optional<UnixFile> above(Path path) {
    return Optional.ofNullable(path.toAbsolutePath().getParent()).flatMap(UnixFile::of);
  }

  private static int number(Map<String, Object> attributes, String name) {
    return (Integer) attributes.getOrDefault(name, 0);
  }

  /** Returns true if root is the owner. */
  public boolean isOfRoot() {
    return user == 0;
  }

  /** Returns true if users outside the group can reach the entries of this directory. */
  public boolean isOpen() {
    return (mode & 1) != 0;
  }

  /** Returns true if new entries of this directory get its group: it has the setgid bit. */
  public boolean passesGroupOn() {
    return (mode & SETGID) != 0;
  }

  /** Returns true if this directory is made for the files of many users, like {@code /tmp}. */
  public boolean isSticky() {
    return (mode & STICKY) != 0;
  }

  /** Returns the group's permissions if somebody has chosen them, and otherwise 0. */
  int granted() {
    // With 755 or 777 the group has only what everybody has.
    return passesGroupOn() || ((mode >> 3) & ~mode & 7) != 0 ? mode & 070 : 0;
  }

  /**
   * Gives an entry that root has created to the owner of its folder, who must be able to go on
   * there. In a folder for many users it stays root's.
   */
  public static void leaveToOwner(Path entry) throws IOException {
    UnixFile above = above(entry).orElse(null);
    if (above != null && !above.isSticky()) {
      var _ = above.takeFromRoot(entry);
    }
  }

  /**
   * Gives a file of root to this owner. Follows no link, and leaves a file with several names
   * alone, because this owner could have made either of them point to a file of the system.
   *
   * @return false if the file stays as it is, as it does for all callers but root
   */
  public boolean takeFromRoot(Path path) throws IOException {
    LinkOption itself = LinkOption.NOFOLLOW_LINKS;
    UnixFile file = of(path, itself).orElse(null);
    if (isOfRoot() || file == null || !file.isOfRoot()) {
      return false;
    }
    try {
      if (!Files.isDirectory(path, itself)
          && (Integer) Files.getAttribute(path, "unix:nlink", itself) > 1) {
        return false;
      }
      Files.setAttribute(path, "unix:uid", user, itself);
      if (file.group == 0) {
        Files.setAttribute(path, "unix:gid", group, itself);
      }
      return true;
    } catch (FileSystemException e) {
      return false; // this process is not root, or the file system has no owners
    }
  }
}
