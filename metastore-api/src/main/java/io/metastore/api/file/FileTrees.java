package io.metastore.api.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/** Deletes directories with their contents. The caller must have closed all files. Stateless. */
public final class FileTrees {
  private FileTrees() {}

  /** Deletes a file or a directory, if it exists. Of a link, only the link is deleted. */
  public static void delete(Path path) throws IOException {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try {
      BasicFileAttributes kind =
          Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      // A junction of Windows is a link, which the JDK reports as both.
      if (kind.isDirectory() && !kind.isOther()) {
        deleteContents(path);
      }
      FileCalls.whenClosed(() -> Files.delete(path));
    } catch (NoSuchFileException e) {
      // Another thread or process was faster.
    }
  }

  /** Deletes everything in a directory, which must exist. */
  public static void deleteContents(Path directory) throws IOException {
    List<Path> entries;
    try (Stream<Path> listed = Files.list(directory)) {
      entries = listed.sorted().toList().reversed();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    for (Path entry : entries) {
      delete(entry);
    }
  }
}
