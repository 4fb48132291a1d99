package io.metastore.core.backup.send;

import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.OriginRecord;
import java.io.IOException;

/**
 * Source of a backup that checks for a cancellation, so that the copy of a large store can end
 * early.
 *
 * @param check called before each record; throws to end the copy
 */
record CheckedSource(BackupSource store, Runnable check) implements BackupSource {
  @Override
  public BackupHeader header() {
    return store.header();
  }

  @Override
  public void copyTo(BackupSink sink) throws IOException {
    store.copyTo(
        new BackupSink() {
          @Override
          public void lease(BackupLease lease) throws IOException {
            check.run();
            sink.lease(lease);
          }

          @Override
          public void version(BackupVersion version) throws IOException {
            check.run();
            sink.version(version);
          }

          @Override
          public void origin(OriginRecord origin) throws IOException {
            check.run();
            sink.origin(origin);
          }
        });
  }
}
