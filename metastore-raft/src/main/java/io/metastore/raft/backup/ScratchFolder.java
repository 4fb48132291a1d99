package io.metastore.raft.backup;

import io.metastore.api.file.FileTrees;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Private folder for a command's copy of a store. An engine needs files with names, so they cannot
 * be unlinked while they are open. The folder is removed when this is closed, or when the process
 * ends by a signal other than SIGKILL.
 */
public final class ScratchFolder implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchFolder.class);

  /** The command goes on during a shutdown, and may add a file while the folder is removed. */
  private static final int ATTEMPTS_MAX = 10;

  private final Path path;

  private ScratchFolder(Path path) {
    this.path = path;
  }

  /** Creates a folder whose name begins with a prefix. */
  public static ScratchFolder in(Path parent, String prefix) throws IOException {
    ScratchFolder folder = new ScratchFolder(Files.createTempDirectory(parent, prefix));
    // A shutdown hook needs a thread of its own.
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("metastore-scratch").unstarted(folder::abandon));
    return folder;
  }

  /** Returns the folder. */
  public Path path() {
    return path;
  }

  private void abandon() {
    for (int i = 0; i < ATTEMPTS_MAX && Files.exists(path); i++) {
      try {
        close();
      } catch (IOException e) {
        LOG.debug("a temporary folder is not removed yet", e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    FileTrees.delete(path);
  }
}
