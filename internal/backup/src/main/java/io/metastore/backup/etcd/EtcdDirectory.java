package io.metastore.backup.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Data directory of a stopped etcd, or one that {@code etcdutl snapshot restore} has made, as a
 * backup. Nothing in it is changed.
 *
 * <p>etcd acknowledges a write when it is in the write-ahead log, and saves its database up to 100
 * ms later. So the database is a backup only if the log adds nothing to it ({@link WalTail}).
 *
 * <p>While this is open etcd cannot start on the directory. Belongs to one thread.
 */
public final class EtcdDirectory implements Closeable {
  static final String DATABASE = "member/snap/db";
  private static final String WAL = "member/wal";

  /** Name of a file of the log: its number, and the index of its first entry. */
  private static final Pattern WAL_FILE = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");

  private final Path snapshots;
  private final List<Path> log;
  // The newest file of the log, with the lock.
  private final FileChannel locked;
  private final EtcdFile database;

  private interface Reader {
    void add(WalFile.Item item) throws InvalidProtocolBufferException;
  }

  private EtcdDirectory(Path snapshots, List<Path> log, FileChannel locked, EtcdFile database) {
    this.snapshots = snapshots;
    this.log = log;
    this.locked = locked;
    this.database = database;
  }

  /** Returns true if a directory has data of etcd, complete or not. */
  public static boolean isOne(Path directory) {
    // etcd lets only its own user into "member".
    Path member = directory.resolve("member");
    return hasDatabase(directory)
        || (Files.exists(directory.resolve(WAL)) && !DatabasePlaceholder.isWithData(member))
        || (Files.isDirectory(member) && !Files.isExecutable(member));
  }

  /** Returns true if a directory has etcd's database, and not a placeholder. */
  public static boolean hasDatabase(Path directory) {
    Path database = directory.resolve(DATABASE);
    return Files.exists(database) && !DatabasePlaceholder.isOne(database);
  }

  /** Returns the folder of the log in a data directory, or another one if it has none. */
  public static Path wal(Path directory, Path other) {
    return Files.notExists(directory.resolve(WAL)) ? other : directory.resolve(WAL);
  }

  /** Opens the directory of an etcd that had no {@code --wal-dir}. */
  public static EtcdDirectory open(Path directory) throws IOException {
    return open(directory, directory.resolve(WAL));
  }

  /**
   * Opens a directory.
   *
   * @param wal directory of etcd's log
   * @throws BackupException if etcd runs, a file is damaged or missing, or the log has changes that
   *     the database lacks
   */
  public static EtcdDirectory open(Path directory, Path wal) throws IOException {
    Path file = directory.resolve(DATABASE);
    if (Files.notExists(file)) {
      throw new BackupException(
          file + " is missing: use another member's directory, or a snapshot");
    }
    // Fails with the right reason if this user may not read it.
    var _ = Files.size(file);
    List<Path> files = walFiles(wal);
    if (files.isEmpty()) {
      throw new BackupException(
          wal
              + " has no WAL of etcd: if etcd had a --wal-dir, name it with --etcd-wal-dir. "
              + withoutWal(file));
    }
    FileChannel locked = FileChannel.open(files.getLast(), StandardOpenOption.READ);
    try {
      if (locked.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw new BackupException(
            directory + " is in use by a running etcd: stop it, or use metastore migrate");
      }
      return new EtcdDirectory(
          file.resolveSibling(""), files, locked, complete(file, files, locked));
    } catch (IOException | RuntimeException e) {
      locked.close();
      throw e;
    }
  }

  static List<Path> walFiles(Path wal) throws IOException {
    try (Stream<Path> files =
        Files.notExists(wal) || Files.isRegularFile(wal) ? Stream.empty() : Files.list(wal)) {
      return files
          .filter(file -> WAL_FILE.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  /** Opens the database, and checks that the log adds nothing to it. */
  private static EtcdFile complete(Path file, List<Path> files, FileChannel newest)
      throws IOException {
    EtcdFile database = EtcdFile.open(file, false);
    try {
      long applied = database.header().getAppliedIndex();
      WalTail tail = new WalTail(database.header());
      try {
        read(from(applied + 1, files), newest, tail::add);
      } catch (BackupException e) {
        throw new BackupException(
            e.getMessage()
                + ": use another member's directory, or a snapshot. "
                + withoutWal(file));
      }
      if (tail.lastIndex() < applied) {
        throw new BackupException(
            files.getLast()
                + " is older than the database: name the WAL that etcd used with --etcd-wal-dir. "
                + withoutWal(file));
      }
      if (!tail.isInDatabase(database.leaseIds())) {
        throw new BackupException(
            ("etcd's WAL has entries that %s lacks (%d to %d), which may be acknowledged writes:"
                    + " start etcd once more, run etcdctl snapshot save, and restore that file with --keep-revision. %s")
                .formatted(file, applied + 1, tail.lastIndex(), withoutWal(file)));
      }
      return database;
    } catch (IOException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private static String withoutWal(Path database) {
    return "To go on without the WAL, and perhaps lose the last writes, restore "
        + database
        + " with --skip-hash-check";
  }

  /** Returns the files from the one with an index on; all if they begin after it. */
  private static List<Path> from(long index, List<Path> files) {
    int first = files.size() - 1;
    while (first > 0 && firstIndex(files.get(first)) > index) {
      first--;
    }
    return files.subList(first, files.size());
  }

  private static long firstIndex(Path file) {
    String name = file.getFileName().toString();
    return Long.parseUnsignedLong(name, name.indexOf('-') + 1, name.indexOf('.'), 16);
  }

  private static void read(List<Path> files, FileChannel newest, Reader reader) throws IOException {
    WalFile before = null;
    for (Path path : files.subList(0, files.size() - 1)) {
      try (FileChannel older = FileChannel.open(path, StandardOpenOption.READ)) {
        before = new WalFile(path, older, before, false);
        read(path, before, reader);
      }
    }
    // Not opened again: closing any descriptor of a file ends the lock.
    read(files.getLast(), new WalFile(files.getLast(), newest, before, true), reader);
  }

  private static void read(Path path, WalFile file, Reader reader) throws IOException {
    try {
      for (Optional<WalFile.Item> item = file.next(); item.isPresent(); item = file.next()) {
        reader.add(item.get());
      }
    } catch (InvalidProtocolBufferException e) {
      throw new BackupException(path + " has an unreadable record (" + e.getMessage() + ")");
    }
  }

  /** Returns the contents. They are valid until this is closed. */
  public BackupSource contents() {
    return database;
  }

  /** Returns true if clients have written keys by the v2 API. The contents lack those keys. */
  public boolean hasV2Keys() throws IOException {
    V2Keys keys = new V2Keys();
    keys.addSnapshots(snapshots);
    try {
      read(log, locked.position(0), keys::add);
    } catch (BackupException e) {
      // The damage is in a file that the database has made obsolete, so it stops no import.
    }
    return keys.found();
  }

  /** Returns true if a restore with {@code --bump-revision} has made the newest revision. */
  public boolean isBumped() throws IOException {
    return database.isBumped();
  }

  /** Returns the number of members in etcd's cluster. */
  public int members() throws IOException {
    return database.members();
  }

  @Override
  public void close() throws IOException {
    try (locked) {
      database.close();
    }
  }
}
