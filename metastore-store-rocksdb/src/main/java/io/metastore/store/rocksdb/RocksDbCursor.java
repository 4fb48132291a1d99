package io.metastore.store.rocksdb;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Cursor on a native iterator. Not thread-safe, but its view or engine may close at any time.
 *
 * <p>A long scan goes on with an iterator that reads ahead and adds nothing to the block cache.
 * That halves its cost, and leaves the cache to the keys that are read often.
 */
final class RocksDbCursor implements Cursor {
  /** Bytes of values after which a scan is long. */
  static final int LONG_SCAN_BYTES = 2 << 20;

  private static final int UNKNOWN = -1;

  private static final int READAHEAD_BYTES = 64 << 10;

  /** Estimate of what a seek reads, from several files. */
  private static final int SEEK_BYTES = 2 * READAHEAD_BYTES;

  /** Native objects of a scan: the iterator refers to the options, and these to the bounds. */
  record NativeScan(RocksIterator iterator, ReadOptions options, Slice from, @Nullable Slice to) {
    void free() {
      iterator.close();
      options.close();
      from.close();
      if (to != null) {
        to.close();
      }
    }
  }

  private enum Position {
    BEFORE,
    AT_ENTRY,
    END,
    CLOSED
  }

  private final RocksDbView view;
  private final Keyspace keyspace;
  private final KeyRange range;
  private final Function<ReadOptions, NativeScan> scans;
  private final boolean forward;
  // Short keys and values pass through this, because native code is slow at creating arrays.
  private final byte[] buffer = new byte[256];
  private NativeScan scan;
  private long valueBytesSeen;
  private boolean isLong;
  private Position position;

  // Read from RocksDB at the first request, as many scans need only keys.
  private byte @Nullable [] key;
  private byte @Nullable [] value;
  private int valueLength = UNKNOWN;

  /**
   * Creates a cursor.
   *
   * @param scans opens a scan of the cursor's range, which owns the given options
   */
  RocksDbCursor(
      RocksDbView view,
      Keyspace keyspace,
      KeyRange range,
      Function<ReadOptions, NativeScan> scans,
      ScanDirection direction) {
    this.view = view;
    this.keyspace = keyspace;
    this.range = range;
    this.scans = scans;
    this.forward = direction == ScanDirection.FORWARD;
    // The bounds of an empty range may be in the wrong order, so its iterator never moves.
    this.position = range.isEmpty() ? Position.END : Position.BEFORE;
    ReadOptions options = new ReadOptions();
    if (forward && view.latency().isSlow()) {
      // A slow disk takes about as long for several blocks as for one.
      options.setReadaheadSize(READAHEAD_BYTES);
    }
    this.scan = scans.apply(options);
  }

  @Override
  public boolean next() {
    if (position == Position.CLOSED) {
      throw new IllegalStateException("storage cursor is closed");
    }
    key = null;
    value = null;
    valueLength = UNKNOWN;
    view.enter();
    try {
      position = position == Position.END || !move() ? Position.END : Position.AT_ENTRY;
      return position == Position.AT_ENTRY;
    } finally {
      view.leave();
    }
  }

  private boolean move() {
    if (!isLong && valueBytesSeen >= LONG_SCAN_BYTES) {
      reopenForLongScan();
    }
    RocksIterator iterator = scan.iterator();
    if (position == Position.AT_ENTRY) {
      if (forward) {
        iterator.next();
      } else {
        iterator.prev();
      }
    } else {
      ReadLatency.Probe probe = view.latency().sample(this::isStartCached);
      long began = probe.now();
      long beganNanos = System.nanoTime();
      seekToStart(iterator);
      view.latency().record(probe, probe.now() - began, SEEK_BYTES);
      if (forward && System.nanoTime() - beganNanos >= EmptySpans.SLOW_SEEK_NANOS) {
        view.soughtSlowly(keyspace, range, isValid(iterator) ? iterator.key() : null);
      }
    }
    return isValid(iterator);
  }

  private void seekToStart(RocksIterator iterator) {
    if (forward) {
      iterator.seekToFirst();
    } else {
      iterator.seekToLast();
    }
  }

  private boolean isStartCached() {
    NativeScan probe = scans.apply(new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER));
    try {
      seekToStart(probe.iterator());
      probe.iterator().status();
      return true;
    } catch (RocksDBException e) {
      if (RocksDbErrors.isBlobMiss(e)) {
        boolean repeated = view.recentBlobs().contains(range.from());
        view.recentBlobs().add(range.from());
        return repeated;
      }
      if (RocksDbErrors.isCacheMiss(e)) {
        return false;
      }
      position = Position.END;
      throw view.failure(e);
    } finally {
      probe.free();
    }
  }

  /** Replaces the iterator by one at the same entry, which the snapshot still has. */
  private void reopenForLongScan() {
    byte[] at = scan.iterator().key();
    // RocksDB reads ahead only towards the end of a file.
    NativeScan next =
        scans.apply(
            new ReadOptions().setFillCache(false).setReadaheadSize(forward ? READAHEAD_BYTES : 0));
    scan.free();
    scan = next;
    isLong = true;
    next.iterator().seek(at);
    if (!isValid(next.iterator())) {
      position = Position.END;
      throw new IllegalStateException("an entry has vanished from a snapshot");
    }
  }

  private boolean isValid(RocksIterator iterator) {
    if (iterator.isValid()) {
      return true;
    }
    try {
      // The iterator is invalid at its end and after a read error; only the latter has an error
      // status.
      iterator.status();
      return false;
    } catch (RocksDBException e) {
      position = Position.END;
      throw view.failure(e);
    }
  }

  @Override
  public byte[] key() {
    checkAtEntry();
    byte[] known = key == null ? read(this::copyKey) : key;
    key = known;
    return known;
  }

  @Override
  public byte[] value() {
    checkAtEntry();
    byte[] known = value;
    if (known == null) {
      known = read(this::copyValue);
      value = known;
      note(known.length);
    }
    return known;
  }

  @Override
  public byte[] valuePrefix(int length) {
    checkAtEntry();
    if (value != null || length == 0) {
      return value();
    }
    return read(
        iterator -> {
          byte[] prefix = new byte[length];
          int valueBytes = iterator.value(prefix);
          note(valueBytes);
          return valueBytes < length ? Arrays.copyOf(prefix, valueBytes) : prefix;
        });
  }

  @Override
  public int valueLength() {
    checkAtEntry();
    if (valueLength == UNKNOWN) {
      var _ = valuePrefix(1);
    }
    return valueLength;
  }

  private byte[] copyKey(RocksIterator iterator) {
    int length = iterator.key(buffer);
    return length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.key();
  }

  private byte[] copyValue(RocksIterator iterator) {
    int length = iterator.value(buffer);
    return length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.value();
  }

  private void note(int valueBytes) {
    if (valueLength == UNKNOWN) {
      valueLength = valueBytes;
      valueBytesSeen += valueBytes;
    }
  }

  private byte[] read(Function<RocksIterator, byte[]> part) {
    view.enter();
    try {
      return part.apply(scan.iterator());
    } finally {
      view.leave();
    }
  }

  private void checkAtEntry() {
    if (position != Position.AT_ENTRY) {
      throw new IllegalStateException("storage cursor is at no entry");
    }
  }

  @Override
  public void close() {
    if (position != Position.CLOSED) {
      position = Position.CLOSED;
      view.release(this);
    }
  }

  /** Frees the native objects. Called once, by the view. */
  void free() {
    scan.free();
  }
}
