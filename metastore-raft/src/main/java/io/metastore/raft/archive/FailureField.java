package io.metastore.raft.archive;

import io.metastore.api.storage.StorageException;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;

/** The field that says why a backup has failed. Stateless. */
final class FailureField {
  private FailureField() {}

  /** Adds the field. A failure of the store may quote a key, so an event lacks its text. */
  static LogLine add(LogLine line, IOException failure) {
    String reason = FileErrors.describe(failure);
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof StorageException) {
        return line.addLogOnly("because", reason);
      }
    }
    return line.addKeyValue("because", reason);
  }
}
