package io.metastore.store.rocksdb;

import java.util.List;
import java.util.regex.Pattern;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Garbage in each blob file of a column family. The oldest file is first. */
record GarbageFiles(List<Share> files) {
  /** One file. Numbers rise with time. */
  record Share(long number, long bytes, long garbageBytes) {}

  /** A step is cheap if it frees so many bytes for each byte that it writes. */
  private static final int FREED_PER_WRITTEN = 6;

  // The binding has these figures only as text (db/blob/blob_file_meta.cc).
  private static final Pattern FILE =
      Pattern.compile(
          "(?m)^blob_file_number: (\\d+) .* total_blob_bytes: (\\d+) .* garbage_blob_bytes: (\\d+)");

  static GarbageFiles of(RocksDB rocks, ColumnFamilyHandle family) throws RocksDBException {
    return new GarbageFiles(
        FILE.matcher(rocks.getProperty(family, "rocksdb.sstables"))
            .results()
            .map(
                file ->
                    new Share(
                        Long.parseLong(file.group(1)),
                        Long.parseLong(file.group(2)),
                        Long.parseLong(file.group(3))))
            .toList());
  }

  /** Returns the number of the newest file with garbage; 0 if there is none. */
  long newestWithGarbage() {
    return files.stream()
        .filter(file -> file.garbageBytes() > 0)
        .mapToLong(Share::number)
        .max()
        .orElse(0);
  }

  /** Returns how many of the oldest files there are up to a file, which is included. */
  long countUpTo(long number) {
    return files.stream().filter(file -> file.number() <= number).count();
  }

  /**
   * Returns how many of the oldest files are cheap to empty. A few values that stay would otherwise
   * keep the space of many that a compaction has removed.
   *
   * @param tableBytes size of the family's tables, which a step rewrites too
   */
  long countCheap(long tableBytes) {
    long cheap = 0;
    long freed = 0;
    long written = tableBytes;
    for (int count = 1; count <= files.size(); count++) {
      Share file = files.get(count - 1);
      freed += file.garbageBytes();
      written += file.bytes() - file.garbageBytes();
      if (freed >= BlobSpace.FILE_BYTES && freed >= FREED_PER_WRITTEN * written) {
        cheap = count;
      }
    }
    return cheap;
  }
}
