package io.metastore.raft.lifecycle;

import io.metastore.api.storage.StorageException;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failure that ends a member, described for its operator and for its clients.
 *
 * @param description one line for the operator, with the file if there is one
 * @param disk file system of the data directory; empty if the failure is not one of the storage
 */
public record EndReason(String description, Optional<Disk> disk) {
  private static final Logger LOG = LoggerFactory.getLogger(EndReason.class);

  /**
   * State of a file system.
   *
   * @param name mount point and device
   * @param freeBytes bytes that this process can still write
   */
  public record Disk(String name, long freeBytes, long totalBytes) {
    /** Less than the Raft log or the engine needs for a new file. */
    private static final long FULL_BYTES = 4L << 20;

    boolean isFull() {
      return freeBytes < FULL_BYTES;
    }
  }

  /** Describes a failure of the member in a directory. */
  public static EndReason of(Throwable cause, Path dataDirectory) {
    if (cause instanceof StartException || cause instanceof MisplacedException) {
      return new EndReason(String.valueOf(cause.getMessage()), Optional.empty());
    }
    if (!(cause instanceof StorageException || cause instanceof IOException)) {
      return new EndReason(cause.toString(), Optional.empty());
    }
    String message = String.valueOf(cause.getMessage());
    String rootCause = FileErrors.describeRootCause(cause);
    boolean complete = cause.getCause() == null || message.contains(rootCause);
    return new EndReason(complete ? message : message + ": " + rootCause, disk(dataDirectory));
  }

  private static Optional<Disk> disk(Path directory) {
    try {
      FileStore store = Files.getFileStore(directory);
      return Optional.of(new Disk(store.toString(), store.getUsableSpace(), store.getTotalSpace()));
    } catch (IOException e) {
      // The failure itself is logged. It says more than this one.
      return Optional.empty();
    }
  }

  /** Tells the operator of a member. */
  public void log(String name) {
    LogLine line =
        LogLine.error(LOG).asEvent().addKeyValue("name", name).addLogOnly("because", description);
    disk.map(
            known ->
                line.addKeyValue("file-system", known.name())
                    .addKeyValue("free-mb", known.freeBytes() >> 20)
                    .addKeyValue("size-mb", known.totalBytes() >> 20))
        .orElse(line)
        .log("member stops");
  }

  /** Returns the description for clients. It contains no paths of this machine. */
  public String forClients() {
    if (disk.filter(Disk::isFull).isPresent() || FileErrors.saysFull(description)) {
      return "its disk is full";
    }
    return disk.isPresent() ? "its storage failed" : "it failed";
  }
}
