package io.metastore.backup.snapshot;

import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import io.metastore.backup.TemporaryFile;
import io.metastore.backup.bolt.BoltFile;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Snapshot that is open for reading, from a file or from a stream. Belongs to one thread. */
public final class SnapshotFile implements Closeable {
  /** Number of first bytes that tell both formats. */
  private static final int RECOGNIZED_BYTES = 20;

  private final SnapshotFormat format;
  private final BackupSource contents;
  private final LongSupplier bytes;
  private final List<Path> scratch;
  private final Closeable source;

  private SnapshotFile(
      BackupSource contents, LongSupplier bytes, List<Path> scratch, Closeable source) {
    this.format = contents instanceof EtcdFile ? SnapshotFormat.ETCD : SnapshotFormat.METASTORE;
    this.contents = contents;
    this.bytes = bytes;
    this.scratch = scratch;
    this.source = source;
  }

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
    long size = Files.size(path);
    List<Path> scratch =
        List.of(
            Path.of(System.getProperty("java.io.tmpdir")),
            path.toAbsolutePath().resolveSibling(""));
    if (formatOf(path.toString(), start) == SnapshotFormat.METASTORE) {
      return new SnapshotFile(BackupFile.open(path), () -> size, scratch, () -> {});
    }
    EtcdFile etcd = EtcdFile.open(path, hashRequired);
    return new SnapshotFile(etcd, () -> size, scratch, etcd);
  }

  /**
   * Takes over a stream, and closes it also on a failure. Contents in MetaStore's format come
   * straight from the stream, and can be read only once. etcd's format is read in another order
   * than it is written, so it is copied to a {@link TemporaryFile} first.
   *
   * @param name name of the stream in messages
   * @param scratch folder for temporary files
   * @throws BackupException if the stream is damaged or has an unknown format
   */
  public static SnapshotFile read(String name, InputStream in, boolean hashRequired, Path scratch)
      throws IOException {
    try {
      CopyingStream counted = CopyingStream.counting(in);
      InputStream whole = new BufferedInputStream(counted);
      if (formatOf(name, whole) == SnapshotFormat.METASTORE) {
        BackupFile own = BackupFile.open(new Location(new StreamTarget(name, whole), ""));
        return new SnapshotFile(own, counted::bytes, List.of(scratch), in);
      }
      TemporaryFile copy = TemporaryFile.in(scratch);
      try (in) {
        long size = whole.transferTo(copy);
        EtcdFile etcd = EtcdFile.open(copy.channel(), name, hashRequired);
        return new SnapshotFile(etcd, () -> size, List.of(scratch), copy);
      } catch (IOException | RuntimeException e) {
        copy.close();
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  /**
   * Returns the format of a stream that supports marks, and leaves its position.
   *
   * @throws BackupException if it does not begin like a snapshot
   */
  public static SnapshotFormat formatOf(String name, InputStream in) throws IOException {
    in.mark(Packers.START_BYTES);
    byte[] start = in.readNBytes(Packers.START_BYTES);
    in.reset();
    return formatOf(name, start);
  }

  private static SnapshotFormat formatOf(String name, byte[] start) throws BackupException {
    if (start.length == 0) {
      throw new BackupException(name + " is empty; use another backup");
    }
    if (BackupFile.isOne(start)) {
      return SnapshotFormat.METASTORE;
    }
    if (BoltFile.isOne(start)) {
      return SnapshotFormat.ETCD;
    }
    Optional<String> packer = Packers.of(start);
    if (packer.isPresent()) {
      throw new BackupException(name + " is packed with " + packer.get() + ": unpack it first");
    }
    String text = new String(start, StandardCharsets.ISO_8859_1);
    if (text.startsWith("SQLite format 3")) {
      throw new BackupException(
          name
              + " is a database of SQLite, and is not a snapshot. If it is from k3s, let k3s move"
              + " its data into etcd with --cluster-init, and save a snapshot of that etcd");
    }
    throw new BackupException(
        name
            + (start.length < RECOGNIZED_BYTES
                ? " is truncated, or is not a snapshot"
                : " is not a snapshot of MetaStore or etcd, or its beginning is damaged. If it is"
                    + " encrypted, decrypt it first. For exported keys, use `metastore import`"));
  }

  /** Returns the format, which the first bytes have shown. */
  public SnapshotFormat format() {
    return format;
  }

  /** Returns the contents. */
  public BackupSource contents() {
    return contents;
  }

  /** Returns the size. That of a stream is known when its contents were read. */
  public long bytes() {
    return bytes.getAsLong();
  }

  /**
   * Returns a folder for temporary files. For a file it is the system's temporary directory if that
   * has the room, and otherwise the file's folder.
   */
  public Path scratch(long neededBytes) {
    return scratch.stream()
        .filter(one -> Files.isWritable(one) && one.toFile().getUsableSpace() > neededBytes)
        .findFirst()
        .orElse(scratch.getLast());
  }

  /**
   * Reads the snapshot to its end, and returns its revision.
   *
   * @throws BackupException if a restore would refuse it
   */
  public long verify() throws IOException {
    if (contents instanceof BackupFile own) {
      own.verify();
    } else {
      var _ = SnapshotStatus.of(this);
    }
    return contents.header().getRevision();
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
          var _ = file.open().transferTo(out);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
