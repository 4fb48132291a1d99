package io.metastore.store.rocksdb;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.ScanDirection;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Cursor on a native iterator. Not thread-safe, but its view or engine may close at any time. */
final class RocksDbCursor implements Cursor {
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
  private final NativeScan scan;
  private final boolean forward;
  private Position position = Position.BEFORE;

  // Read from RocksDB at the first request, as many scans need only keys.
  private byte @Nullable [] key;
  private byte @Nullable [] value;

  RocksDbCursor(RocksDbView view, NativeScan scan, ScanDirection direction) {
    this.view = view;
    this.scan = scan;
    this.forward = direction == ScanDirection.FORWARD;
  }

  @Override
  public boolean next() {
    if (position == Position.CLOSED) {
      throw new IllegalStateException("storage cursor is closed");
    }
    key = null;
    value = null;
    view.enter();
    try {
      position = position == Position.END || !move() ? Position.END : Position.AT_ENTRY;
      return position == Position.AT_ENTRY;
    } finally {
      view.leave();
    }
  }

  private boolean move() {
    RocksIterator iterator = scan.iterator();
    if (position == Position.AT_ENTRY) {
      if (forward) {
        iterator.next();
      } else {
        iterator.prev();
      }
    } else if (forward) {
      iterator.seekToFirst();
    } else {
      iterator.seekToLast();
    }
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
    byte[] known = key == null ? read(RocksIterator::key) : key;
    key = known;
    return known;
  }

  @Override
  public byte[] value() {
    checkAtEntry();
    byte[] known = value == null ? read(RocksIterator::value) : value;
    value = known;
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
          return valueBytes < length ? Arrays.copyOf(prefix, valueBytes) : prefix;
        });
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
