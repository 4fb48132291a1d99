package io.metastore.api.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Makes the content and the names of files survive a crash of the machine. An interrupt ends no
 * method, and stays set. Stateless.
 */
public final class DurableFiles {
  private DurableFiles() {}

  /** Writes a file and syncs its content. The name of a new file needs {@link #syncName}. */
  public static void write(Path file, byte[] content) throws IOException {
    FileCalls.uninterrupted(() -> Files.write(file, content));
    syncContent(file);
  }

  /** Syncs the content of a file. */
  public static void syncContent(Path file) throws IOException {
    // Windows syncs only a file that is open for writing. Elsewhere the file may be read-only.
    sync(file, FileCalls.WINDOWS ? StandardOpenOption.WRITE : StandardOpenOption.READ);
  }

  /**
   * Syncs the names in a directory. Does nothing on Windows, where the JDK cannot open a directory.
   */
  public static void syncDirectory(Path directory) throws IOException {
    if (!FileCalls.WINDOWS) {
      sync(directory, StandardOpenOption.READ);
    }
  }

  /** Syncs the directory that contains a file or another directory. */
  public static void syncName(Path path) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  /** Does a {@link #rename}, and syncs the new name. The content must be synced already. */
  public static void replace(Path source, Path target) throws IOException {
    rename(source, target);
    syncName(target);
  }

  /**
   * Renames a file or a directory atomically, without a sync. Replaces a file that has the new
   * name. The caller must have closed both files, and all files in the directory.
   */
  public static void rename(Path source, Path target) throws IOException {
    FileCalls.whenClosed(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
  }

  private static void sync(Path path, StandardOpenOption access) throws IOException {
    FileCalls.uninterrupted(
        () -> {
          try (FileChannel channel = FileChannel.open(path, access)) {
            channel.force(true);
          }
        });
  }
}
