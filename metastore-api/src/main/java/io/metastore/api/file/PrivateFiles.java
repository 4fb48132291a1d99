package io.metastore.api.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Creates files that other users cannot read: by POSIX permissions, or on Windows by an access
 * control list. An existing file keeps its permissions. Stateless.
 */
public final class PrivateFiles {
  private PrivateFiles() {}

  /** Opens a file. If the options create it, only its owner has access. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return openWith("rw-------", file, options);
  }

  /** As {@link #open}, but the file's group may read a new file, except on Windows. */
  public static FileChannel openForGroup(Path file, OpenOption... options) throws IOException {
    return openWith("rw-r-----", file, options);
  }

  /** Creates an empty file with a random part in its name. Only its owner has access. */
  public static Path createTemporary(Path folder, String prefix, String suffix) throws IOException {
    Path file = Files.createTempFile(folder, prefix, suffix, attributes(folder, "rw-------"));
    try {
      restrictOnWindows(file);
      return file;
    } catch (IOException e) {
      Files.delete(file);
      throw e;
    }
  }

  /** Creates a directory and its parents. Except on Windows, only their owner can list them. */
  public static void createDirectories(Path directory) throws IOException {
    Files.createDirectories(directory, attributes(directory, "rwx------"));
  }

  /** Returns true if a file has POSIX permissions for its group or for everybody. */
  public static boolean isShared(Path file) throws IOException {
    return isPosix(file)
        && !PosixFilePermissions.toString(Files.getPosixFilePermissions(file)).endsWith("------");
  }

  private static FileChannel openWith(String permissions, Path file, OpenOption... options)
      throws IOException {
    boolean isNew = Files.notExists(file);
    FileChannel channel = FileChannel.open(file, Set.of(options), attributes(file, permissions));
    try {
      if (isNew) {
        restrictOnWindows(file);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?>[] attributes(Path path, String permissions) {
    FileAttribute<?> posix =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    return isPosix(path) ? new FileAttribute<?>[] {posix} : new FileAttribute<?>[0];
  }

  private static void restrictOnWindows(Path file) throws IOException {
    // FAT has no access control.
    if (FileCalls.WINDOWS && Files.getFileStore(file).supportsFileAttributeView("acl")) {
      AclFileAttributeView access = Files.getFileAttributeView(file, AclFileAttributeView.class);
      access.setAcl(
          List.of(
              AclEntry.newBuilder()
                  .setType(AclEntryType.ALLOW)
                  .setPrincipal(access.getOwner())
                  .setPermissions(EnumSet.allOf(AclEntryPermission.class))
                  .build()));
    }
  }
}
