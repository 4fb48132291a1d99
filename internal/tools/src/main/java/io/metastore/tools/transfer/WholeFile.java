package io.metastore.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.PrivateFiles;
import io.metastore.api.file.UnixFile;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writer of a file that only its owner can read, and that gets its name when it is complete. */
public final class WholeFile {
  private WholeFile() {}

  /** Writer of the text of a file. */
  @FunctionalInterface
  public interface Content {
    /** Writes to a file, which stays open. */
    void write(Writer file) throws IOException;
  }

  /** Writes a file in UTF-8. An existing one is replaced; for a link, its target. */
  public static void write(Path file, Content content) throws IOException {
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    Path folder = target.getParent();
    if (folder == null || (Files.exists(target) && !Files.isRegularFile(target))) {
      throw CommandFailure.usage(file + " is not a regular file");
    }
    if (!Files.isDirectory(folder)) {
      throw CommandFailure.usage(folder + ": there is no such folder");
    }
    Path part = PrivateFiles.createTemporary(folder, ".metastore", ".part");
    part.toFile().deleteOnExit();
    try {
      try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE);
          Writer text = Channels.newWriter(channel, UTF_8)) {
        content.write(text);
        text.flush();
        channel.force(true);
      }
      // A file that root replaces, as with sudo, stays its user's, but only in that user's folder.
      // In /tmp anybody could have created it.
      UnixFile replaced = UnixFile.of(target).orElse(null);
      if (replaced != null
          && UnixFile.of(folder).filter(above -> above.user() == replaced.user()).isPresent()) {
        var _ = replaced.takeFromRoot(part);
      }
      DurableFiles.rename(part, target);
    } finally {
      Files.deleteIfExists(part);
    }
  }
}
