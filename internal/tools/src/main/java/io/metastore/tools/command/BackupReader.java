package io.metastore.tools.command;

import io.metastore.backup.archive.RestorePoint;
import io.metastore.protocol.history.PastKeys;
import io.metastore.tools.terminal.CommandFailure;
import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Reader of the backup that {@code metastore restore --from} names. That takes a storage engine and
 * the state machine, so the program supplies it.
 */
@FunctionalInterface
public interface BackupReader {
  /**
   * Opens a backup at a point. Writes nothing to the backup, and may take long.
   *
   * @param address an archive or a snapshot, as the user has typed it
   * @param point {@link RestorePoint#NEWEST} if the user has given none
   * @param clusterId id of the running cluster; 0 if unknown
   * @param notes gets lines for the user
   * @throws CommandFailure if the backup lacks the point, or a person must choose a series
   */
  OpenBackup open(String address, RestorePoint point, long clusterId, Consumer<String> notes)
      throws IOException;

  /**
   * Backup whose keys can be read until it is closed.
   *
   * @param name name of the backup in messages
   * @param clusterId id of the cluster that has made the backup; 0 if unknown
   * @param copy removes the temporary files
   */
  record OpenBackup(PastKeys keys, String name, long clusterId, Closeable copy)
      implements Closeable {
    @Override
    public void close() throws IOException {
      copy.close();
    }
  }
}
