package io.metastore.backup;

import io.metastore.core.message.BackupHeader;
import java.io.IOException;

/** Backup that can be read, any number of times. Belongs to one thread at a time. */
public interface BackupSource {
  /** Returns the state of the store without leases and keys. */
  BackupHeader header();

  /**
   * Passes all leases, then all versions of keys, and then the origins of revisions to a sink.
   *
   * @throws BackupException if the backup is damaged. The sink may have received a part of it
   * @throws IOException if the backup cannot be read, or the sink fails
   */
  void copyTo(BackupSink sink) throws IOException;
}
