package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translation of RocksDB's errors into one-line messages with advice to operators. Stateless. */
final class RocksDbErrors {
  /** Advice for a member of a cluster, whose peers have the lost data, and for a single server. */
  static final String DAMAGE_ADVICE =
      "; replace this member by an empty one, which its peers fill, or restore a backup";

  private static final Pattern UNOPENED_BLOB =
      Pattern.compile("While open a file for random read: .*/(\\d+\\.blob)");

  private RocksDbErrors() {}

  /** Returns the exception for a failure to open a directory. */
  static StorageException opening(Path directory, RocksDBException e) {
    String text = text(e);
    if (text.contains("lock hold by current process")) {
      return new StorageException(
          directory + " is open already, by this process; name another directory", e);
    }
    if (text.contains("While lock file")) {
      return new StorageException(
          directory + " is open already, by another process; stop that one or name another", e);
    }
    if (isDamage(e)) {
      return new StorageException(directory + " is damaged: " + text + DAMAGE_ADVICE, e);
    }
    return new StorageException(
        "cannot open "
            + directory
            + ": "
            + text
            + "; make it readable and writable; if a file is lost"
            + DAMAGE_ADVICE.substring(1),
        e);
  }

  /** Returns the exception for a failure of an open engine. */
  static StorageException using(Path directory, String action, RocksDBException e) {
    String problem = "cannot " + action + " in " + directory + ": " + text(e);
    return isDamage(e) || isUnreadable(e) || isMissingBlob(directory, e)
        ? StorageException.damage(problem + DAMAGE_ADVICE, e)
        : new StorageException(problem + "; check free space and the health of the disk", e);
  }

  /** Returns true if a read that was limited to the caches needs a file. */
  static boolean isCacheMiss(RocksDBException e) {
    Status status = e.getStatus();
    return status != null && status.getCode() == Status.Code.Incomplete;
  }

  /** Returns true if such a read has found its key, and needs only a blob file. */
  static boolean isBlobMiss(RocksDBException e) {
    return isCacheMiss(e) && String.valueOf(e.getMessage()).contains("Cannot read blob");
  }

  private static boolean isDamage(RocksDBException e) {
    Status status = e.getStatus();
    return status != null && status.getCode() == Status.Code.Corruption;
  }

  /** Returns true if the disk fails to read a part of an open file, as at a bad sector. */
  private static boolean isUnreadable(RocksDBException e) {
    return text(e).contains("While pread");
  }

  /** RocksDB opens a blob file at its first read. The binding has no code for a missing file. */
  private static boolean isMissingBlob(Path directory, RocksDBException e) {
    Matcher file = UNOPENED_BLOB.matcher(text(e));
    return file.find() && Files.notExists(directory.resolve(file.group(1)));
  }

  static String text(RocksDBException e) {
    return String.valueOf(e.getMessage()).strip().replaceAll("\\s+", " ");
  }
}
