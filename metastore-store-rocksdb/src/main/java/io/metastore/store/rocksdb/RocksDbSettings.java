package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompressionType;

/**
 * Validated settings of the engine.
 *
 * @param memory native memory
 * @param files form of the data files
 * @param backgroundJobs {@code background-jobs}: threads that write and merge files
 * @param openFilesMax {@code max-open-files}: maximum number of data files that are kept open
 */
record RocksDbSettings(Memory memory, Files files, int backgroundJobs, int openFilesMax) {
  /**
   * Division of the native memory. The part that is left caches blocks of files.
   *
   * @param totalBytes {@code memory-bytes}: memory for cached blocks, cached records, and commits
   *     that are not flushed yet, together
   * @param writeBufferBytes {@code write-buffer-bytes}: the part that commits may take before they
   *     are flushed; the unused rest is cache
   * @param rowCacheBytes {@code row-cache-bytes}: the part that caches single records which gets
   *     have read from files; 0 for none
   */
  record Memory(long totalBytes, long writeBufferBytes, long rowCacheBytes) {}

  /**
   * Form of the data files.
   *
   * @param compression {@code compression}: compression of merged files
   * @param blockBytes {@code block-bytes}: size of the blocks in which files are read, verified and
   *     cached
   * @param bloomBits {@code bloom-bits}: bits for each key of the filter that avoids lookups of
   *     absent keys; 0 for no filter
   */
  record Files(CompressionType compression, int blockBytes, int bloomBits) {}

  private static final String MEMORY_BYTES = "memory-bytes";
  private static final String COMPRESSION = "compression";
  private static final String BACKGROUND_JOBS = "background-jobs";
  private static final String WRITE_BUFFER_BYTES = "write-buffer-bytes";
  private static final String ROW_CACHE_BYTES = "row-cache-bytes";
  private static final String BLOCK_BYTES = "block-bytes";
  private static final String BLOOM_BITS = "bloom-bits";
  private static final String OPEN_FILES_MAX = "max-open-files";
  private static final List<String> NAMES =
      Stream.of(
              MEMORY_BYTES,
              COMPRESSION,
              BACKGROUND_JOBS,
              WRITE_BUFFER_BYTES,
              ROW_CACHE_BYTES,
              BLOCK_BYTES,
              BLOOM_BITS,
              OPEN_FILES_MAX)
          .sorted()
          .toList();

  // With less, RocksDB would flush all the time.
  private static final long MEMORY_MIN = 16L << 20;
  private static final long MEMORY_MAX = 1L << 40;
  // One to flush and one to compact: with a single one, a long compaction would delay every flush.
  private static final int JOBS_MIN = 2;
  private static final int JOBS_MAX = 64;
  // Any steady load of writes fills the buffer, however small the store is. A smaller one than this
  // makes merging files a large part of the cost of a put.
  private static final long WRITE_BUFFER_DEFAULT = 48L << 20;
  private static final int WRITE_BUFFER_SHARE = 8;
  private static final long WRITE_BUFFER_MIN = 4L << 20;
  // For records of a few hundred bytes, it holds more of what gets read than a cache of blocks.
  private static final int ROW_CACHE_SHARE = 4;
  // Values in etcd are mostly a few kilobytes. Smaller blocks mean a larger index, larger ones mean
  // more bytes for each read.
  private static final int BLOCK_DEFAULT = 8 << 10;
  private static final int BLOCK_MIN = 1 << 10;
  private static final int BLOCK_MAX = 1 << 20;
  // With 10 bits, one in a hundred lookups of an absent key reads a block in vain.
  private static final int BLOOM_DEFAULT = 10;
  private static final int BLOOM_MAX = 30;
  // Independent of the size of the store.
  private static final int OPEN_FILES_DEFAULT = 512;
  // RocksDB raises smaller values to this.
  private static final int OPEN_FILES_MIN = 20;

  private static final TreeMap<String, CompressionType> COMPRESSIONS =
      new TreeMap<>(
          Map.of(
              "none", CompressionType.NO_COMPRESSION,
              "lz4", CompressionType.LZ4_COMPRESSION,
              "zstd", CompressionType.ZSTD_COMPRESSION));

  /**
   * Parses settings by name; absent ones get their defaults.
   *
   * @throws IllegalArgumentException with the setting, its value and what is allowed
   */
  static RocksDbSettings of(StorageOptions options) {
    Map<String, String> settings = options.settings();
    TreeSet<String> unknown = new TreeSet<>(settings.keySet());
    NAMES.forEach(unknown::remove);
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown setting "
              + unknown
              + " of storage engine rocksdb: it has "
              + String.join(", ", NAMES));
    }
    int jobs = Math.clamp(Runtime.getRuntime().availableProcessors(), JOBS_MIN, 4);
    long memory =
        number(
            settings,
            MEMORY_BYTES,
            Math.clamp(options.memoryBytes(), MEMORY_MIN, MEMORY_MAX),
            MEMORY_MIN,
            MEMORY_MAX);
    long writeBuffer =
        number(
            settings,
            WRITE_BUFFER_BYTES,
            Math.min(memory / 2, Math.max(WRITE_BUFFER_DEFAULT, memory / WRITE_BUFFER_SHARE)),
            WRITE_BUFFER_MIN,
            // At most half, to leave memory for reads.
            memory / 2);
    // At most half of the rest, to leave memory for blocks.
    long rowCacheMax = (memory - writeBuffer) / 2;
    return new RocksDbSettings(
        new Memory(
            memory,
            writeBuffer,
            number(settings, ROW_CACHE_BYTES, memory / ROW_CACHE_SHARE, 0, rowCacheMax)),
        new Files(
            compression(settings.getOrDefault(COMPRESSION, "lz4")),
            (int) number(settings, BLOCK_BYTES, BLOCK_DEFAULT, BLOCK_MIN, BLOCK_MAX),
            (int) number(settings, BLOOM_BITS, BLOOM_DEFAULT, 0, BLOOM_MAX)),
        (int) number(settings, BACKGROUND_JOBS, jobs, JOBS_MIN, JOBS_MAX),
        (int)
            number(
                settings,
                OPEN_FILES_MAX,
                Math.clamp(options.openFilesMax(), OPEN_FILES_MIN, OPEN_FILES_DEFAULT),
                OPEN_FILES_MIN,
                Math.max(options.openFilesMax(), OPEN_FILES_MIN)));
  }

  private static long number(
      Map<String, String> settings, String name, long defaultValue, long min, long max) {
    String text = settings.get(name);
    if (text == null) {
      return defaultValue;
    }
    try {
      long value = Long.parseLong(text);
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      throw refused(name, text, "a number from " + min + " to " + max, e);
    }
    throw refused(name, text, "a number from " + min + " to " + max, null);
  }

  private static CompressionType compression(String text) {
    CompressionType type = COMPRESSIONS.get(text);
    if (type == null) {
      throw refused(COMPRESSION, text, String.join(", ", COMPRESSIONS.keySet()), null);
    }
    return type;
  }

  private static IllegalArgumentException refused(
      String name, String value, String allowed, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        "setting " + name + " of storage engine rocksdb is " + value + "; allowed: " + allowed,
        cause);
  }
}
