package io.metastore.store.rocksdb;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * View on a RocksDB snapshot. Thread-safe.
 *
 * <p>Closing it while other threads read is safe: the last of them frees the snapshot and the
 * cursors that were left open.
 */
final class RocksDbView implements StorageView {
  private static final byte[] NO_VALUE = {};

  private final Database database;
  private final Path directory;
  private final Snapshot snapshot;
  private final EmptySpans emptySpans;
  private final EmptySpans.Moment moment;
  private final ReadOptions options;
  private final Consumer<RocksDbView> onFreed;
  private final Set<RocksDbCursor> cursors = ConcurrentHashMap.newKeySet(2);
  private final Gate gate = new Gate(this::free);

  RocksDbView(
      Database database, Path directory, EmptySpans emptySpans, Consumer<RocksDbView> whenFreed) {
    this.database = database;
    this.directory = directory;
    this.onFreed = whenFreed;
    this.emptySpans = emptySpans;
    long commits = emptySpans.commits();
    this.snapshot = database.rocks().getSnapshot();
    this.moment = emptySpans.moment(commits);
    this.options = new ReadOptions().setSnapshot(snapshot);
  }

  @Override
  public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
    ReadLatency.Probe probe = latency().sample(() -> isCached(keyspace, key));
    enter();
    try {
      long began = probe.now();
      byte[] value = database.rocks().get(database.family(keyspace), options, key);
      int valueBytes = value == null ? 0 : value.length;
      latency().record(probe, probe.now() - began, valueBytes);
      recentBlobs().read(keyspace, key, valueBytes);
      return Optional.ofNullable(value);
    } catch (RocksDBException e) {
      throw failure(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public List<Optional<byte[]>> getAll(Keyspace keyspace, List<byte[]> keys) {
    if (keys.size() < 2) {
      return StorageView.super.getAll(keyspace, keys);
    }
    List<Optional<byte[]>> values =
        new ArrayList<>(Collections.nCopies(keys.size(), Optional.empty()));
    VerifiedValues verified = database.verifiedValues();
    List<Integer> again = new ArrayList<>();
    List<Integer> first = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      (keyspace == Keyspace.VALUES && verified.contains(keys.get(i)) ? again : first).add(i);
    }
    read(keyspace, keys, again, false, values);
    if (!first.isEmpty()) {
      // One key is read alone, as a sample of the disk's speed.
      values.set(first.getFirst(), get(keyspace, keys.get(first.getFirst())));
      read(keyspace, keys, first.subList(1, first.size()), true, values);
    }
    if (keyspace == Keyspace.VALUES) {
      first.forEach(i -> verified.add(keys.get(i)));
    }
    return values;
  }

  /** Reads the keys at some positions into the same positions of the values. */
  private void read(
      Keyspace keyspace,
      List<byte[]> keys,
      List<Integer> positions,
      boolean verify,
      List<Optional<byte[]>> values) {
    if (positions.isEmpty()) {
      return;
    }
    enter();
    try (ReadOptions batch = new ReadOptions()) {
      // Later reads trust the blocks in the cache. The cache of rows is filled in any case.
      batch.setSnapshot(snapshot).setVerifyChecksums(verify).setFillCache(verify);
      List<byte[]> wanted = positions.stream().map(keys::get).toList();
      List<ColumnFamilyHandle> families =
          Collections.nCopies(wanted.size(), database.family(keyspace));
      List<byte[]> found = database.rocks().multiGetAsList(batch, families, wanted);
      for (int i = 0; i < wanted.size(); i++) {
        byte[] value = found.get(i);
        // The binding also returns null for a key that it failed to read. A get throws the error.
        values.set(
            positions.get(i), value == null ? get(keyspace, wanted.get(i)) : Optional.of(value));
      }
    } catch (RocksDBException e) {
      throw failure(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public Optional<byte[]> getPrefix(Keyspace keyspace, byte[] key, int length) {
    ReadLatency.Probe probe = latency().sample(() -> isCached(keyspace, key));
    enter();
    try {
      long began = probe.now();
      byte[] prefix = new byte[length];
      int valueBytes = database.rocks().get(database.family(keyspace), options, key, prefix);
      latency().record(probe, probe.now() - began, Math.max(valueBytes, 0));
      recentBlobs().read(keyspace, key, valueBytes);
      return valueBytes == RocksDB.NOT_FOUND
          ? Optional.empty()
          : Optional.of(valueBytes < length ? Arrays.copyOf(prefix, valueBytes) : prefix);
    } catch (RocksDBException e) {
      throw failure(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public boolean isCached(Keyspace keyspace, byte[] key) {
    enter();
    try (ReadOptions cachesOnly = new ReadOptions()) {
      cachesOnly.setSnapshot(snapshot).setReadTier(ReadTier.BLOCK_CACHE_TIER);
      database.rocks().get(database.family(keyspace), cachesOnly, key, NO_VALUE);
      return true;
    } catch (RocksDBException e) {
      if (RocksDbErrors.isCacheMiss(e)) {
        return RocksDbErrors.isBlobMiss(e) && recentBlobs().contains(key);
      }
      throw failure(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public Cursor scan(Keyspace keyspace, KeyRange wanted, ScanDirection direction) {
    KeyRange range = keyspace == Keyspace.CURRENT ? emptySpans.narrow(wanted, moment) : wanted;
    enter();
    try {
      RocksDbCursor cursor =
          new RocksDbCursor(
              this, keyspace, range, options -> iterator(keyspace, range, options), direction);
      cursors.add(cursor);
      return cursor;
    } finally {
      gate.leave();
    }
  }

  // RocksDB gets the bounds, so that it does not step over deleted keys outside the range.
  private RocksDbCursor.NativeScan iterator(
      Keyspace keyspace, KeyRange range, ReadOptions bounded) {
    bounded.setSnapshot(snapshot);
    Slice from = new Slice(range.from());
    bounded.setIterateLowerBound(from);
    Slice to = range.to().map(Slice::new).orElse(null);
    if (to != null) {
      bounded.setIterateUpperBound(to);
    }
    RocksIterator iterator = database.rocks().newIterator(database.family(keyspace), bounded);
    return new RocksDbCursor.NativeScan(iterator, bounded, from, to);
  }

  @Override
  public void close() {
    gate.close();
  }

  /** Begins a read, which ends with {@link #leave()}; throws when the view is closed. */
  void enter() {
    if (!gate.tryEnter()) {
      throw new IllegalStateException("storage view is closed: " + directory);
    }
  }

  void leave() {
    gate.leave();
  }

  /** Frees a cursor, unless the closing view does so. */
  void release(RocksDbCursor cursor) {
    if (gate.tryEnter()) {
      try {
        if (cursors.remove(cursor)) {
          cursor.free();
        }
      } finally {
        gate.leave();
      }
    }
  }

  /** Called after a slow seek to the first key of a range, which is null if there is none. */
  void soughtSlowly(Keyspace keyspace, KeyRange range, byte @Nullable [] first) {
    if (keyspace == Keyspace.CURRENT) {
      emptySpans.learn(range, first, moment);
    }
  }

  RecentBlobs recentBlobs() {
    return database.recentBlobs();
  }

  ReadLatency latency() {
    return database.latency();
  }

  StorageException failure(RocksDBException e) {
    return RocksDbErrors.using(directory, "read", e);
  }

  private void free() {
    cursors.forEach(RocksDbCursor::free);
    options.close();
    database.rocks().releaseSnapshot(snapshot);
    snapshot.close();
    onFreed.accept(this);
  }
}
