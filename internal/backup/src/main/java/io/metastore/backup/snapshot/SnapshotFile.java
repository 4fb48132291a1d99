package io.metastore.backup.snapshot;

import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.backup.file.BackupFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Snapshot file that is open for reading.
 *
 * @param format found by the first bytes of the file
 * @param bytes size of the file
 */
public record SnapshotFile(Path path, SnapshotFormat format, long bytes, BackupSource contents)
    implements Closeable {

  /**
   * Opens a file.
   *
   * @param hashRequired false to accept the database of a stopped etcd, which has no hash at its
   *     end
   * @throws BackupException if the file is damaged or has an unknown format
   */
  public static SnapshotFile open(Path path, boolean hashRequired) throws IOException {
    DatabasePlaceholder.refuseAsBackup(path);
    byte[] start;
    try (InputStream in = Files.newInputStream(path)) {
      start = in.readNBytes(Packers.START_BYTES);
    }
    if (start.length == 0) {
      throw new BackupException(path + " is empty; use another backup");
    }
    Optional<String> packer = BackupFile.isOne(start) ? Optional.empty() : Packers.of(start);
    if (packer.isPresent()) {
      throw new BackupException(path + " is packed with " + packer.get() + ": unpack it first");
    }
    return BackupFile.isOne(start)
        ? new SnapshotFile(path, SnapshotFormat.METASTORE, Files.size(path), BackupFile.open(path))
        : new SnapshotFile(
            path, SnapshotFormat.ETCD, Files.size(path), EtcdFile.open(path, hashRequired));
  }

  /**
   * Reads a file to its end, and returns its revision.
   *
   * @throws BackupException if a restore would refuse the file
   */
  public static long verify(Path path) throws IOException {
    try (SnapshotFile file = open(path, true)) {
      if (file.contents() instanceof BackupFile own) {
        own.verify();
      } else {
        var unused = SnapshotStatus.of(file);
      }
      return file.contents().header().getRevision();
    }
  }

  /**
   * Writes a backup to a stream, which stays open.
   *
   * @param temporary folder for temporary files, which etcd's format needs for a large store
   */
  public static void write(
      BackupSource backup, SnapshotFormat format, Path temporary, OutputStream out)
      throws IOException {
    switch (format) {
      case METASTORE -> BackupFile.write(backup, out);
      case ETCD -> {
        try (EtcdFileBuilder file = new EtcdFileBuilder(backup.header(), temporary)) {
          backup.copyTo(file);
          long unused = file.open().transferTo(out);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (contents instanceof Closeable open) {
      open.close();
    }
  }
}
