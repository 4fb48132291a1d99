package io.metastore.store.rocksdb;

import io.metastore.api.storage.Keyspace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.FlushOptions;
import org.rocksdb.HistogramType;
import org.rocksdb.HyperClockCache;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksObject;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/**
 * RocksDB's options that differ from their defaults, with the reasons. Owner of the native objects
 * behind them, which must outlive the database. Not thread-safe.
 */
final class NativeOptions implements AutoCloseable {
  /** The keyspaces with the values of clients. */
  static final List<Keyspace> BLOB_KEYSPACES =
      List.of(Keyspace.CURRENT, Keyspace.VERSIONS, Keyspace.VALUES);

  /** Smaller values stay beside their keys, where three or more share a block's compression. */
  static final int BLOB_BYTES_MIN = 4 << 10;

  /** A smaller value of VALUES costs less in a table, although each merge writes it again. */
  static final int PACKED_BLOB_BYTES_MIN = 512;

  private static final long MIB = 1L << 20;

  /** Each partition repeats up to two keys, so it must have room for several long keys. */
  private static final long INDEX_PARTITION_BYTES = MIB;

  // Files are written in small and frequent steps. A sync of the Raft log waits for all that the
  // disk has got before it.
  private static final long FILE_STEP_BYTES = 256 << 10;
  private static final long FILE_STEP_MICROS = 10_000;

  // Native objects in reverse order of creation, which is the order to free them in.
  private final Deque<RocksObject> owned = new ArrayDeque<>();
  private final RocksDbSettings settings;
  private final Cache cache;
  private final Statistics statistics;
  private final RateLimiter fileRate;
  private final DBOptions database;
  private final Options ofAllFamilies;
  private final WriteOptions write;
  private final FlushOptions flush;
  private final CompactRangeOptions fullMerge;

  NativeOptions(RocksDbSettings settings, boolean create) {
    this.settings = settings;
    // The cache without locks. Entry charge 0 means that each block counts with its real size.
    long cacheBytes = settings.memory().totalBytes() - settings.memory().rowCacheBytes();
    cache = own(new HyperClockCache(cacheBytes, 0, -1, false));
    // Counters only: histograms would read the clock at every operation.
    statistics = own(new Statistics(EnumSet.allOf(HistogramType.class)));
    statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
    fileRate = own(new RateLimiter(FileWriteRate.BYTES_PER_SECOND_PROMPT, FILE_STEP_MICROS));
    database = own(databaseOptions(create));
    ofAllFamilies = own(new Options(own(new DBOptions()), own(withoutSetters())));
    ofAllFamilies.setTablePropertiesCollectorFactory(List.of(own(deletionCollector())));
    // The Raft log is the write-ahead log.
    write = own(new WriteOptions().setDisableWAL(true));
    flush = own(new FlushOptions().setWaitForFlush(true));
    // The flag must exist before a merge begins, so that the close can set it.
    // The last level is merged too: RocksDB frees or moves only the blobs whose keys a merge
    // passes.
    fullMerge =
        own(
            new CompactRangeOptions()
                .setCanceled(false)
                .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized));
  }

  private static ColumnFamilyOptions withoutSetters() {
    Properties properties = new Properties();
    // The blocks of a merged file leave the cache with the file. Otherwise they would stay until
    // the cache is full, however small the store is. 300 is the value that RocksDB recommends.
    properties.setProperty("uncache_aggressiveness", "300");
    // Batches are sorted, so an insert searches from the last key with the same first byte.
    properties.setProperty("memtable_insert_with_hint_prefix_extractor", "capped:1");
    return Objects.requireNonNull(
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties), properties::toString);
  }

  // Files with many deletes, in total or in a row, are merged soon, even if no level is full.
  // Deleted data takes space until then, and a store at its quota refuses writes.
  private static TablePropertiesCollectorFactory deletionCollector() {
    return TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(8192, 4096, 0.3);
  }

  private DBOptions databaseOptions(boolean create) {
    // Memory for commits that are not flushed yet is taken out of the cache's budget.
    WriteBufferManager buffers =
        own(new WriteBufferManager(settings.memory().writeBufferBytes(), cache));
    DBOptions options = new DBOptions();
    if (settings.memory().rowCacheBytes() > 0) {
      // A read through the file, its index and a block costs several times as much.
      options.setRowCache(own(new LRUCache(settings.memory().rowCacheBytes())));
    }
    return options
        .setCreateIfMissing(create)
        // A later release may have keyspaces that this store lacks.
        .setCreateMissingColumnFamilies(true)
        // With its own log off, RocksDB must flush all families up to the same commit.
        .setAtomicFlush(true)
        .setWriteBufferManager(buffers)
        // One thread commits, so parallel inserts and spinning would gain nothing.
        .setAllowConcurrentMemtableWrite(false)
        .setEnableWriteThreadAdaptiveYield(false)
        .setMaxBackgroundJobs(settings.backgroundJobs())
        .setMaxOpenFiles(settings.openFilesMax())
        // Each shard of the table of open files holds at least one file, so RocksDB's 64 shards
        // would exceed a small limit.
        .setTableCacheNumshardbits(tableShardBits())
        .setMaxFileOpeningThreads(2)
        // RocksDB reads each value of a blob file by itself. The kernel must read ahead for a scan.
        .setAdviseRandomOnOpen(false)
        // Reading the statistics of every file would make opening slow.
        .setSkipStatsUpdateOnDbOpen(true)
        // A reader's thread that closes a view or cursor must not spend time on deleting files.
        .setAvoidUnnecessaryBlockingIO(true)
        // Write back steadily, so that the fsync at a file's end is short.
        .setBytesPerSync(FILE_STEP_BYTES)
        // Wait for the last step, so that no queue grows before a slow disk.
        .setStrictBytesPerSync(true)
        .setWritableFileMaxBufferSize(FILE_STEP_BYTES)
        // Flush and merge steadily too, at a rate that follows the commits.
        .setRateLimiter(fileRate)
        .setManifestPreallocationSize(64 << 10)
        .setMaxManifestFileSize(16 * MIB)
        .setStatistics(statistics)
        // RocksDB's own log: only errors, in two small files, not on the console. It would write
        // warnings about a stalled disk to that disk, holding a lock that reads need.
        .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
        .setKeepLogFileNum(2)
        .setMaxLogFileSize(MIB)
        // The end of a view starts no merge. Without commits, only this timer frees what the view
        // has kept, and a store at its quota gets no commits.
        .setMaxCompactionTriggerWakeupSeconds(5)
        // No periodic statistics.
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  /**
   * Returns the number of shard bits at which each shard holds eight files, at most RocksDB's 6.
   */
  private int tableShardBits() {
    return Math.clamp(
        Integer.SIZE - 4 - Integer.numberOfLeadingZeros(settings.openFilesMax()), 0, 6);
  }

  /** Returns the options of the column family of a keyspace. */
  ColumnFamilyOptions family(Keyspace keyspace) {
    return switch (keyspace) {
      // A put looks up the key that it replaces. Many keys are new, and the filter ends most of
      // those lookups early. The hash index in the blocks saves a binary search.
      case CURRENT ->
          family(
              filtered(table()).setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash));
      case VERSIONS -> versions();
      // Reads ask only for keys that exist, so the last level needs no filter.
      case VALUES ->
          family(filtered(table()))
              .setOptimizeFiltersForHits(true)
              // Most values of a list are in files, and a filter spares them the search in memory.
              .setMemtablePrefixBloomSizeRatio(0.002)
              .setMemtableWholeKeyFiltering(true)
              .setMinBlobSize(PACKED_BLOB_BYTES_MIN)
              .setBlobCompressionType(CompressionType.NO_COMPRESSION);
      // Written by every put and rarely read, so it is merged half as often as the rest.
      case LOG -> family(table()).setLevel0FileNumCompactionTrigger(8);
      // Small keyspaces that are scanned: a filter would gain nothing.
      case META, LEASE, AUTH -> family(table());
      // The threads of sockets read these few rows, so no other data may evict them.
      case ALARM, MEMBER -> family(table().setBlockCache(own(new LRUCache(MIB / 4))));
    };
  }

  /**
   * Returns the options of the history. Each flush has versions from the whole range of keys, so
   * each merge of new files rewrites all of the next level. Many files therefore share a merge.
   */
  private ColumnFamilyOptions versions() {
    boolean compressed = settings.files().compression() != CompressionType.NO_COMPRESSION;
    // A watch looks up versions that exist. Filters spare it the new files, and the last level
    // needs none.
    return family(filtered(table()))
        .setOptimizeFiltersForHits(true)
        .setLevel0FileNumCompactionTrigger(16)
        // Leaves room for the flushes during a merge.
        .setLevel0SlowdownWritesTrigger(28)
        // Versions of a key are much alike, so compressing them costs less than writing them.
        .setCompressionPerLevel(
            compression(
                compressed ? CompressionType.LZ4_COMPRESSION : CompressionType.NO_COMPRESSION));
  }

  private BlockBasedTableConfig filtered(BlockBasedTableConfig table) {
    return settings.files().bloomBits() == 0
        ? table
        : table.setFilterPolicy(own(new BloomFilter(settings.files().bloomBits())));
  }

  private BlockBasedTableConfig table() {
    return new BlockBasedTableConfig()
        .setBlockCache(cache)
        .setBlockSize(settings.files().blockBytes())
        // Entries of an index share their prefixes. Otherwise the indexes of a store of ten times
        // the memory limit would not fit in the cache, and gets would read them again and again.
        .setIndexBlockRestartInterval(16)
        // With long keys, the index of one file may not fit in the cache. Each reading thread then
        // loads a copy of its own. With two levels, a read of an open file loads one partition.
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setMetadataBlockSize(INDEX_PARTITION_BYTES)
        // If it were pinned, damage in the top level of a merged file would stop the start.
        .setPinTopLevelIndexAndFilter(false)
        // Indexes and filters count against the memory setting, but are evicted last. None is
        // pinned: with long keys, those of the files that await a merge can exceed the whole cache.
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        // Format 6 has checksums that cover the footer and find a block in the wrong place.
        .setFormatVersion(6);
  }

  private ColumnFamilyOptions family(BlockBasedTableConfig table) {
    return own(
        new ColumnFamilyOptions(ofAllFamilies)
            .setTableFormatConfig(table)
            // As large as the limit for all families together, so only that limit causes flushes.
            .setWriteBufferSize(settings.memory().writeBufferBytes())
            .setMaxWriteBufferNumber(4)
            // Files of a flush are soon merged, and compression would slow down gets.
            .setCompressionPerLevel(compression(CompressionType.NO_COMPRESSION))
            // These apply once the store may have blob files. No merge compresses those later.
            .setMinBlobSize(BLOB_BYTES_MIN)
            .setBlobFileSize(BlobSpace.FILE_BYTES)
            .setBlobCompressionType(settings.files().compression())
            // Files are not rewritten because of their age.
            .setTtl(0)
            .setPeriodicCompactionSeconds(0));
  }

  private List<CompressionType> compression(CompressionType ofFlushes) {
    List<CompressionType> levels =
        new ArrayList<>(Collections.nCopies(7, settings.files().compression()));
    levels.set(0, ofFlushes);
    return levels;
  }

  DBOptions database() {
    return database;
  }

  WriteOptions write() {
    return write;
  }

  FlushOptions flush() {
    return flush;
  }

  CompactRangeOptions fullMerge() {
    return fullMerge;
  }

  Cache cache() {
    return cache;
  }

  RateLimiter fileRate() {
    return fileRate;
  }

  Statistics statistics() {
    return statistics;
  }

  private <T extends RocksObject> T own(T object) {
    owned.push(object);
    return object;
  }

  @Override
  public void close() {
    owned.forEach(RocksObject::close);
    owned.clear();
  }
}
