package example.lmdb;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** Transaction that reads. LMDB lets only one thread use it at a time. */
final class LmdbView implements StorageView {
  private final LmdbEngine engine;
  private final Dbi<byte[]> buckets;
  private final Txn<byte[]> read;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock.
  private boolean closed;

  LmdbView(LmdbEngine engine, Dbi<byte[]> buckets, Txn<byte[]> read) {
    this.engine = engine;
    this.buckets = buckets;
    this.read = read;
  }

  private <T> T whileOpen(Callable<T> call) {
    lock.lock();
    try {
      if (closed) {
        throw new IllegalStateException("the view is closed");
      }
      return engine.whileOpen(call);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
    byte[] bucket = whileOpen(() -> buckets.get(read, Buckets.name(keyspace, key)));
    return Optional.ofNullable(Buckets.decode(bucket).get(key));
  }

  @Override
  public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
    return whileOpen(() -> new LmdbCursor(keyspace, range, direction == ScanDirection.FORWARD));
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      engine.release(read);
    } finally {
      lock.unlock();
    }
  }

  /** Seeks anew for each bucket, so it holds nothing of LMDB between its calls. */
  private final class LmdbCursor implements Cursor {
    private final KeyRange range;
    private final boolean forward;
    // The names of the first and the last bucket that may have keys of the range.
    private final byte[] low;
    private final byte[] high;
    private byte[] bucket;
    private Iterator<Map.Entry<byte[], byte[]>> entries = Collections.emptyIterator();
    private Map.Entry<byte[], byte[]> entry;
    private boolean ended;
    private boolean cursorClosed;

    LmdbCursor(Keyspace keyspace, KeyRange range, boolean forward) {
      this.range = range;
      this.forward = forward;
      byte[] largest = new byte[1000];
      Arrays.fill(largest, (byte) -1);
      low = Buckets.name(keyspace, range.from());
      high = Buckets.name(keyspace, range.to().orElse(largest));
    }

    @Override
    public boolean next() {
      requireOpen();
      entry = null;
      while (entry == null && !ended) {
        if (!entries.hasNext()) {
          ended = !whileOpen(this::nextBucket);
        } else if (entries.next() instanceof Map.Entry<byte[], byte[]> found
            && range.contains(found.getKey())) {
          entry = found;
        }
      }
      return !ended;
    }

    private boolean nextBucket() {
      try (org.lmdbjava.Cursor<byte[]> at = buckets.openCursor(read)) {
        boolean found = at.get(bucket != null ? bucket : forward ? low : high, GetOp.MDB_SET_RANGE);
        if (bucket != null) {
          found = forward ? at.next() : at.prev();
        } else if (!forward && !found) {
          found = at.last();
        } else if (!forward && Arrays.compareUnsigned(at.key(), high) > 0) {
          found = at.prev();
        }
        if (!found
            || Arrays.compareUnsigned(at.key(), low) < 0
            || Arrays.compareUnsigned(at.key(), high) > 0) {
          return false;
        }
        bucket = at.key();
        NavigableMap<byte[], byte[]> all = Buckets.decode(at.val());
        entries = (forward ? all : all.descendingMap()).entrySet().iterator();
        return true;
      }
    }

    private void requireOpen() {
      if (whileOpen(() -> cursorClosed)) {
        throw new IllegalStateException("the cursor is closed");
      }
    }

    private Map.Entry<byte[], byte[]> entry() {
      requireOpen();
      if (entry == null) {
        throw new IllegalStateException("there is no entry at the cursor");
      }
      return entry;
    }

    @Override
    public byte[] key() {
      return entry().getKey();
    }

    @Override
    public byte[] value() {
      return entry().getValue();
    }

    @Override
    public void close() {
      cursorClosed = true;
    }
  }
}
