package io.metastore.raft.embedded;

import io.metastore.api.OpenOptions;
import io.metastore.api.file.FileTrees;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Data directory of an embedded store.
 *
 * @param temporary true if the directory is deleted when this is closed
 */
record EmbeddedDirectory(Path path, boolean temporary) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedDirectory.class);

  /** Returns the directory in the options, or creates a temporary one. */
  static EmbeddedDirectory of(OpenOptions options) throws IOException {
    return options.directory().isPresent()
        ? new EmbeddedDirectory(options.directory().get(), false)
        : new EmbeddedDirectory(Files.createTempDirectory("metastore-"), true);
  }

  @Override
  public void close() {
    if (temporary) {
      try {
        FileTrees.delete(path);
      } catch (IOException e) {
        LogLine.warn(LOG)
            .addKeyValue("path", path)
            .addKeyValue("because", e.toString())
            .log("temporary directory not deleted");
      }
    }
  }
}
