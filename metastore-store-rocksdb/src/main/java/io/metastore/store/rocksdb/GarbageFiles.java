package io.metastore.store.rocksdb;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Blob files of a column family, by their numbers, which rise with time.
 *
 * @param newestWithGarbage 0 if no file has garbage
 */
record GarbageFiles(List<Long> numbers, long newestWithGarbage) {
  // The binding has these figures only as text (db/blob/blob_file_meta.cc).
  private static final Pattern FILE =
      Pattern.compile("(?m)^blob_file_number: (\\d+) .* garbage_blob_count: (\\d+) ");

  static GarbageFiles of(RocksDB rocks, ColumnFamilyHandle family) throws RocksDBException {
    List<MatchResult> files =
        FILE.matcher(rocks.getProperty(family, "rocksdb.sstables")).results().toList();
    return new GarbageFiles(
        files.stream().map(file -> Long.valueOf(file.group(1))).toList(),
        files.stream()
            .filter(file -> !file.group(2).equals("0"))
            .mapToLong(file -> Long.parseLong(file.group(1)))
            .max()
            .orElse(0));
  }

  /** Returns the number of the oldest files up to a file, which is included. */
  long countUpTo(long number) {
    return numbers.stream().filter(own -> own <= number).count();
  }
}
