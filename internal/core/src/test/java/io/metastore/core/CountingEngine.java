package io.metastore.core;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.support.ForwardingEngine;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Engine that counts open views and cursors over a real engine, and fails on demand. It also counts
 * views that are closed twice or before their cursors.
 */
public final class CountingEngine extends ForwardingEngine {
  private final AtomicInteger openViews = new AtomicInteger();
  private final AtomicInteger openCursors = new AtomicInteger();
  private final AtomicInteger commits = new AtomicInteger();
  private final AtomicInteger misuses = new AtomicInteger();
  private final AtomicInteger steps = new AtomicInteger();
  private final AtomicInteger valuesRead = new AtomicInteger();
  private final AtomicLong bytesPassed = new AtomicLong();
  private final AtomicLong bytesCopied = new AtomicLong();
  private final Map<Keyspace, List<KeyRange>> scans = new ConcurrentHashMap<>();
  private final AtomicInteger commitsLeft = new AtomicInteger(Integer.MAX_VALUE);
  private final Map<Keyspace, Integer> gets = new ConcurrentHashMap<>();
  private volatile boolean commitsFail;
  private volatile @Nullable Keyspace scansFailIn;

  /** Wraps an engine, which {@link #close()} closes too. */
  public CountingEngine(StorageEngine engine) {
    super(engine);
  }

  /** Returns the number of open views. */
  public int openViews() {
    return openViews.get();
  }

  /** Returns the number of open cursors. */
  public int openCursors() {
    return openCursors.get();
  }

  /** Returns the number of committed batches. */
  public int commits() {
    return commits.get();
  }

  /** Returns the number of reads of single keys in a keyspace. */
  public int gets(Keyspace keyspace) {
    return gets.getOrDefault(keyspace, 0);
  }

  /** Returns the number of steps of all cursors. */
  public int steps() {
    return steps.get();
  }

  /** Returns how often a cursor's whole value was read. */
  public int valuesRead() {
    return valuesRead.get();
  }

  /** Returns the size of all values that a get or a cursor was at, which a disk would read. */
  public long bytesPassed() {
    return bytesPassed.get();
  }

  /** Returns the size of the values that gets have returned whole. */
  public long bytesCopied() {
    return bytesCopied.get();
  }

  /** Returns the ranges that were scanned in a keyspace since the last call; none at the first. */
  public List<KeyRange> takeScans(Keyspace keyspace) {
    return Objects.requireNonNullElse(scans.put(keyspace, new CopyOnWriteArrayList<>()), List.of());
  }

  /** Returns the number of violations of the SPI's rules for closing. */
  public int misuses() {
    return misuses.get();
  }

  /** Makes all further commits fail, or succeed again. */
  public void failCommits(boolean fail) {
    commitsFail = fail;
  }

  /** Makes further scans of a keyspace fail when they are opened. */
  public void failScans(Keyspace keyspace) {
    scansFailIn = keyspace;
  }

  /** Makes commits fail after this number of further successful ones. */
  public void failCommitsAfter(int more) {
    commitsLeft.set(more);
  }

  @Override
  public void commit(WriteBatch batch) {
    if (commitsFail || commitsLeft.getAndDecrement() <= 0) {
      throw new StorageException("the disk of this test is full");
    }
    super.commit(batch);
    commits.incrementAndGet();
  }

  @Override
  public StorageView view() {
    openViews.incrementAndGet();
    return new CountedView(super.view());
  }

  private final class CountedView implements StorageView {
    private final StorageView view;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicInteger cursors = new AtomicInteger();

    CountedView(StorageView view) {
      this.view = view;
    }

    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      Optional<byte[]> value = getPrefix(keyspace, key, Integer.MAX_VALUE);
      value.ifPresent(whole -> bytesCopied.addAndGet(whole.length));
      return value;
    }

    @Override
    public Optional<byte[]> getPrefix(Keyspace keyspace, byte[] key, int length) {
      gets.merge(keyspace, 1, Integer::sum);
      Optional<byte[]> value = view.get(keyspace, key);
      value.ifPresent(whole -> bytesPassed.addAndGet(whole.length));
      return value.map(whole -> whole.length > length ? Arrays.copyOf(whole, length) : whole);
    }

    @Override
    public boolean isCached(Keyspace keyspace, byte[] key) {
      return view.isCached(keyspace, key);
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      if (scansFailIn == keyspace) {
        throw new StorageException("a block of this test's " + keyspace + " is damaged");
      }
      Optional.ofNullable(scans.get(keyspace)).ifPresent(ranges -> ranges.add(range));
      cursors.incrementAndGet();
      openCursors.incrementAndGet();
      return new CountedCursor(view.scan(keyspace, range, direction), cursors, keyspace);
    }

    @Override
    public void close() {
      if (!closed.compareAndSet(false, true) || cursors.get() > 0) {
        misuses.incrementAndGet();
      }
      openViews.decrementAndGet();
      view.close();
    }
  }

  private final class CountedCursor implements Cursor {
    private final Cursor cursor;
    private final AtomicInteger ofView;
    private final boolean ofRecords;
    private final AtomicBoolean closed = new AtomicBoolean();

    CountedCursor(Cursor cursor, AtomicInteger ofView, Keyspace keyspace) {
      this.ofRecords = keyspace == Keyspace.CURRENT || keyspace == Keyspace.VERSIONS;
      this.cursor = cursor;
      this.ofView = ofView;
    }

    @Override
    public boolean next() {
      steps.incrementAndGet();
      boolean found = cursor.next();
      bytesPassed.addAndGet(found && ofRecords ? cursor.valueLength() : 0);
      return found;
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public byte[] value() {
      valuesRead.incrementAndGet();
      return cursor.value();
    }

    @Override
    public int valueLength() {
      return cursor.valueLength();
    }

    @Override
    public byte[] valuePrefix(int length) {
      // The shortest legal answer, so that a caller that needs more fails.
      byte[] value = cursor.value();
      return Arrays.copyOf(value, Math.min(length, value.length));
    }

    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        ofView.decrementAndGet();
        openCursors.decrementAndGet();
      }
      cursor.close();
    }
  }
}
