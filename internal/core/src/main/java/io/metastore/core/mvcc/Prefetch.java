package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.task.Signals;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads that run in parallel to fill the engine's caches, before one thread makes them in turn.
 * Their results are dropped, so a prefetch that is wrong, incomplete or fails changes only a time.
 *
 * <p>One thread adds the reads and calls {@link #run} once. It holds the view meanwhile.
 */
public final class Prefetch {
  private static final Logger LOG = LoggerFactory.getLogger(Prefetch.class);

  /** Size of the records after which no read begins. More could evict the first of them. */
  private static final long BYTES_MAX = 8L << 20;

  /** Size of the copied keys after which further ones are left out. */
  private static final long KEY_BYTES_MAX = 2L << 20;

  /** Number of keys that are read of a range or a lease. Most of those in a write have no more. */
  private static final int FIRST_KEYS = 4;

  private final StorageView view;
  private final Executor threads;
  private final int parallelism;
  private final Predicate<byte[]> isKnown;
  private final List<LongSupplier> reads = new ArrayList<>();
  private final Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
  private final Set<byte[]> keysWithValues = new TreeSet<>(Arrays::compareUnsigned);
  private final Set<Long> leases = new TreeSet<>();
  private long keyBytes;

  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final Semaphore endedLanes = new Signals();

  Prefetch(StorageView view, Executor threads, int parallelism, Predicate<byte[]> isKnown) {
    this.view = view;
    this.threads = threads;
    this.parallelism = parallelism;
    this.isKnown = isKnown;
  }

  /** Adds the newest record of a key. */
  public void addKey(byte[] key) {
    if (keyBytes < KEY_BYTES_MAX && !isKnown.test(key) && keys.add(key)) {
      keyBytes += key.length;
      addRow(Keyspace.CURRENT, key);
    }
  }

  /** Adds a key, or the first keys of a range; with {@code values} also their separate values. */
  public void addRange(ByteString key, ByteString rangeEnd, boolean values) {
    if (KeyRanges.isSingle(rangeEnd) && values) {
      addKeyWithValue(key.toByteArray());
    } else if (KeyRanges.isSingle(rangeEnd)) {
      addKey(key.toByteArray());
    } else if (keyBytes < KEY_BYTES_MAX) {
      keyBytes += key.size() + rangeEnd.size();
      addFirstRows(
          Keyspace.CURRENT,
          KeyRanges.of(key, rangeEnd),
          row -> values ? readValue(row.value()) : row.value().length);
    }
  }

  private void addKeyWithValue(byte[] key) {
    if (keyBytes < KEY_BYTES_MAX && keysWithValues.add(key)) {
      keyBytes += key.length;
      keys.add(key);
      addUnlessCached(
          () -> SeparateValues.isCached(view, key),
          () -> key.length + view.get(Keyspace.CURRENT, key).map(this::readValue).orElse(0L));
    }
  }

  /** Reads the separate value of a record, if it has one. Returns the size of both. */
  private long readValue(byte[] encoded) {
    KeyRecord record = KeyRecord.decode(encoded);
    return encoded.length
        + (record.isHeader() ? read(Keyspace.VALUES, SeparateValues.key(record)) : 0);
  }

  /** Adds the record of a lease; 0 stands for none. */
  public void addLease(long id) {
    if (id != 0 && leases.add(id)) {
      addRow(Keyspace.LEASE, LeaseTable.row(id));
    }
  }

  /** Adds a lease, and the records of its first keys. */
  public void addLeaseWithKeys(long id) {
    addLease(id);
    addFirstRows(
        Keyspace.LEASE,
        LeaseTable.attachments(id),
        row -> read(Keyspace.CURRENT, LeaseTable.attachedKey(row.key())));
  }

  /** Adds the record of an event, and with {@code previous} the record before it. */
  public void addEvent(KeyEvent event, boolean previous) {
    reads.add(() -> event.readRecords(previous));
  }

  private void addRow(Keyspace keyspace, byte[] key) {
    addUnlessCached(() -> view.isCached(keyspace, key), () -> read(keyspace, key));
  }

  private void addUnlessCached(BooleanSupplier probe, LongSupplier read) {
    // A probe that misses costs as much as a hand-over, so the first miss is the last.
    if (!reads.isEmpty() || !isCached(probe)) {
      reads.add(read);
    }
  }

  private static boolean isCached(BooleanSupplier probe) {
    try {
      return probe.getAsBoolean();
    } catch (RuntimeException e) {
      LOG.debug("a probe failed; the caller may not need its record", e);
      return false;
    }
  }

  private void addFirstRows(Keyspace keyspace, KeyRange range, ToLongFunction<Cursor> read) {
    reads.add(
        () -> {
          long size = 0;
          try (Cursor rows = view.scan(keyspace, range, ScanDirection.FORWARD)) {
            for (int i = 0; i < FIRST_KEYS && rows.next(); i++) {
              size += read.applyAsLong(rows);
            }
          }
          return size;
        });
  }

  private long read(Keyspace keyspace, byte[] key) {
    return (long) key.length + view.get(keyspace, key).map(value -> value.length).orElse(0);
  }

  /** Returns the number of reads. */
  public int size() {
    return reads.size();
  }

  /** Runs the reads and waits for them. A single read is left to the caller. */
  public void run() {
    if (reads.size() > 1) {
      int lanes = Math.min(parallelism, reads.size());
      for (int i = 0; i < lanes; i++) {
        continueLane();
      }
      // Not interruptible, because the caller may close the view afterwards.
      endedLanes.acquireUninterruptibly(lanes);
    }
  }

  /** Each read is a task of its own, so that other users of the threads get their turns. */
  private void continueLane() {
    int next = begun.getAndIncrement();
    boolean continued = false;
    try {
      if (next < reads.size() && bytes.get() < BYTES_MAX) {
        threads.execute(() -> runRead(reads.get(next)));
        continued = true;
      }
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      LOG.debug("no thread for a prefetch; its caller reads in turn", e);
    } finally {
      if (!continued) {
        endedLanes.release();
      }
    }
  }

  private void runRead(LongSupplier read) {
    try {
      bytes.addAndGet(read.getAsLong());
    } catch (RuntimeException e) {
      LOG.debug("a prefetch failed; its caller fails too if it needs the record", e);
    } finally {
      continueLane();
    }
  }
}
