package io.metastore.store.rocksdb;

import static java.util.Map.entry;

import io.metastore.api.storage.StorageSizes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/**
 * Reader of RocksDB's sizes and statistics. RocksDB keeps all of them up to date anyway, so reading
 * is cheap. Stateless.
 */
final class RocksDbFigures {
  private static final String BLOB_GARBAGE = "rocksdb.live-blob-file-garbage-size";

  // Sums over all families.
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "memtable_bytes", "rocksdb.cur-size-all-mem-tables",
          "blob_garbage_bytes", BLOB_GARBAGE,
          "blob_files", "rocksdb.num-blob-files",
          "pending_compaction_bytes", "rocksdb.estimate-pending-compaction-bytes",
          "pending_compactions", "rocksdb.compaction-pending",
          "pending_flushes", "rocksdb.mem-table-flush-pending",
          "entries_estimate", "rocksdb.estimate-num-keys",
          "table_reader_bytes", "rocksdb.estimate-table-readers-mem");

  // Properties of the whole database: a sum over all families would count them repeatedly.
  private static final Map<String, String> DATABASE_PROPERTIES =
      Map.of(
          "running_flushes", "rocksdb.num-running-flushes",
          "running_compactions", "rocksdb.num-running-compactions",
          "background_errors", "rocksdb.background-errors",
          "open_views", "rocksdb.num-snapshots",
          "write_stopped", "rocksdb.is-write-stopped",
          "delayed_write_bytes_per_second", "rocksdb.actual-delayed-write-rate");

  private static final Map<String, TickerType> COUNTERS =
      Map.ofEntries(
          entry("block_cache_hits", TickerType.BLOCK_CACHE_HIT),
          entry("block_cache_misses", TickerType.BLOCK_CACHE_MISS),
          entry("row_cache_hits", TickerType.ROW_CACHE_HIT),
          entry("row_cache_misses", TickerType.ROW_CACHE_MISS),
          entry("bloom_filter_useful", TickerType.BLOOM_FILTER_USEFUL),
          entry("written_bytes", TickerType.BYTES_WRITTEN),
          entry("read_bytes", TickerType.BYTES_READ),
          entry("stall_micros", TickerType.STALL_MICROS),
          entry("flush_written_bytes", TickerType.FLUSH_WRITE_BYTES),
          entry("compaction_read_bytes", TickerType.COMPACT_READ_BYTES),
          entry("compaction_written_bytes", TickerType.COMPACT_WRITE_BYTES));

  private static final int LEVELS = 7;

  private RocksDbFigures() {}

  static StorageSizes sizes(Database database) throws RocksDBException {
    RocksDB rocks = database.rocks();
    long memory = rocks.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
    long total = memory + fileBytes(rocks, "total");
    // Not estimate-live-data-size, which counts only one of several files whose ranges overlap.
    long live = fileBytes(rocks, "live") - blobGarbageBytes(database);
    // A flush or a merge may end between the readings.
    return new StorageSizes(total, Math.clamp(live + memory, 0, total));
  }

  /** Returns the size of the "live" data files, or the "total" with those that cursors keep. */
  private static long fileBytes(RocksDB rocks, String which) throws RocksDBException {
    return rocks.getAggregatedLongProperty("rocksdb." + which + "-sst-files-size")
        + rocks.getAggregatedLongProperty("rocksdb." + which + "-blob-file-size");
  }

  static long blobGarbageBytes(Database database) throws RocksDBException {
    return database.rocks().getAggregatedLongProperty(BLOB_GARBAGE);
  }

  /** Returns true while RocksDB delays or stops commits, because flushes or merges are behind. */
  static boolean delaysWrites(Database database) throws RocksDBException {
    return database.rocks().getLongProperty("rocksdb.actual-delayed-write-rate") > 0
        || database.rocks().getLongProperty("rocksdb.is-write-stopped") > 0;
  }

  static long pendingMergeBytes(Database database) throws RocksDBException {
    return database.rocks().getAggregatedLongProperty("rocksdb.estimate-pending-compaction-bytes");
  }

  /** Returns true if a family has tables above its last level, which may overwrite older rows. */
  static boolean hasUnmergedTables(Database database, ColumnFamilyHandle family)
      throws RocksDBException {
    return tables(database, family, LEVELS - 1) > 0;
  }

  // RocksDB reports the number of files for each level only, and as text.
  private static long tables(Database database, ColumnFamilyHandle family, int levels)
      throws RocksDBException {
    long files = 0;
    for (int level = 0; level < levels; level++) {
      files +=
          Long.parseLong(
              database.rocks().getProperty(family, "rocksdb.num-files-at-level" + level));
    }
    return files;
  }

  private static long dataFiles(Database database) throws RocksDBException {
    long files = database.rocks().getAggregatedLongProperty("rocksdb.num-blob-files");
    for (ColumnFamilyHandle family : database.families()) {
      files += tables(database, family, LEVELS);
    }
    return files;
  }

  static Map<String, Long> statistics(Database database) throws RocksDBException {
    Map<String, Long> figures = new LinkedHashMap<>();
    RocksDB rocks = database.rocks();
    for (Map.Entry<String, String> property : PROPERTIES.entrySet()) {
      figures.put(property.getKey(), rocks.getAggregatedLongProperty(property.getValue()));
    }
    for (Map.Entry<String, String> property : DATABASE_PROPERTIES.entrySet()) {
      figures.put(property.getKey(), rocks.getLongProperty(property.getValue()));
    }
    Statistics counters = database.options().statistics();
    COUNTERS.forEach((name, ticker) -> figures.put(name, counters.getTickerCount(ticker)));
    figures.put("data_file_bytes", fileBytes(rocks, "total"));
    figures.put("live_data_file_bytes", fileBytes(rocks, "live"));
    figures.put("data_files", dataFiles(database));
    figures.put("slow_reads", database.latency().isSlow() ? 1L : 0L);
    figures.put("block_cache_bytes", database.options().cache().getUsage());
    figures.put("block_cache_pinned_bytes", database.options().cache().getPinnedUsage());
    return figures;
  }
}
