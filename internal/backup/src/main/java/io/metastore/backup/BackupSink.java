package io.metastore.backup;

import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.OriginRecord;
import java.io.IOException;

/**
 * Receiver of the leases and keys of a backup. Gets all leases first. Belongs to one thread.
 *
 * <p>Methods may block. They throw a {@link BackupException} if the backup is damaged, and another
 * {@link IOException} if it cannot be written.
 */
public interface BackupSink {
  /** Drops everything, for a read that only checks a backup. */
  BackupSink NOWHERE =
      new BackupSink() {
        @Override
        public void lease(BackupLease lease) {}

        @Override
        public void version(BackupVersion version) {}
      };

  /** Receives a lease. */
  void lease(BackupLease lease) throws IOException;

  /** Receives a version, after all older ones of the same key. */
  void version(BackupVersion version) throws IOException;

  /** Receives the origin of a revision, after all versions, in order. The default drops it. */
  default void origin(OriginRecord origin) throws IOException {}
}
