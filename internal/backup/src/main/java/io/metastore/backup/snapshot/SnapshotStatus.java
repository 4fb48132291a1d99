package io.metastore.backup.snapshot;

import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.ContentHash;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import java.io.IOException;

/**
 * Figures of a snapshot file that was read to its end, and so is intact.
 *
 * @param hash of an etcd file the one that etcd's tools print; otherwise that of the contents
 * @param keys number of live keys
 * @param versions number of versions of keys, with deletions
 * @param bytes size of the file
 */
public record SnapshotStatus(
    SnapshotFormat format,
    String hash,
    Revisions revisions,
    long keys,
    long versions,
    Tables tables,
    long bytes) {
  /**
   * Revisions of a store.
   *
   * @param newest the newest revision
   * @param compacted compaction mark; negative if there was no compaction
   */
  public record Revisions(long newest, long compacted) {}

  /** Sizes of the small tables. */
  public record Tables(long leases, int users, int roles, int alarms) {}

  /** Sink that counts a backup's contents. */
  private static final class Counter implements BackupSink {
    private final LiveKeys live = new LiveKeys();
    private final boolean countsKeys;
    private long versions;
    private long leases;

    Counter(boolean countsKeys) {
      this.countsKeys = countsKeys;
    }

    @Override
    public void lease(BackupLease lease) {
      leases++;
    }

    @Override
    public void version(BackupVersion version) {
      versions++;
      if (countsKeys) {
        live.changed(version.getKeyValue().getKey().toByteArray(), version.getDeleted());
      }
    }
  }

  /**
   * Reads a file to its end.
   *
   * @throws io.metastore.backup.BackupException if it is damaged
   */
  public static SnapshotStatus of(SnapshotFile file) throws IOException {
    return of(file, file.contents());
  }

  /** Reads the records of a file from another source, such as the engine of its checkpoint. */
  public static SnapshotStatus of(SnapshotFile file, BackupSource records) throws IOException {
    BackupHeader header = records.header();
    Counter counter = new Counter(!header.hasKeys());
    ContentHash hash = new ContentHash(header, counter);
    records.copyTo(hash);
    return new SnapshotStatus(
        file.format(),
        records instanceof EtcdFile etcd
            ? Integer.toHexString(etcd.hash())
            : Long.toHexString(hash.value()),
        new Revisions(header.getRevision(), header.getCompactedRevision()),
        header.hasKeys() ? header.getKeys() : counter.live.count(),
        counter.versions,
        new Tables(
            counter.leases,
            header.getUsersCount(),
            header.getRolesCount(),
            header.getAlarmsCount()),
        file.bytes());
  }
}
