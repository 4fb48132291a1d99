package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.digest.ChangeDigests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * View of the running drain: the published view, with the changes of the drain over it. Every
 * change can be read back here, in every keyspace and by the code that serves clients too. So later
 * commands of a drain see the changes of earlier ones.
 *
 * <p>The batch receives the changes in key order, and only the last change of each key. This is
 * faster in engines with sorted tables, because consecutive keys lie near each other.
 *
 * <p>Belongs to the apply thread. Does not own the view that it is created with.
 */
public final class OverlayView implements StorageView, DamageListener {
  /** Value of a deleted key in the overlay. Another empty array is an empty value. */
  private static final byte[] DELETED = {};

  private StorageView base;
  // True if this object opened the base view, and must close it.
  private boolean ownsBase;
  // Receives the full pages of LOG during the drain, and everything else at its end.
  private final WriteBatch batch;
  private final LogPage page = new LogPage();
  // Creations and deletions whose entries of LOG are not in the base view.
  private final List<LogEntry> unlogged = new ArrayList<>();
  // Changes of the drain.
  private final Map<Keyspace, NavigableMap<byte[], byte[]>> written = new EnumMap<>(Keyspace.class);
  private @Nullable ChangeDigests digests;
  private DiskReaders readers = DiskReaders.NONE;
  // Counted since the last spill, as if no key were written twice.
  private int operations;
  private long bytes;
  private long writes;

  /**
   * Creates an empty overlay over a view.
   *
   * @param batch must be empty; it is complete after {@link #finish}
   */
  public OverlayView(StorageView base, WriteBatch batch) {
    this.base = base;
    this.batch = batch;
  }

  /** Returns an empty overlay over an engine's contents. It must be closed. */
  static OverlayView of(StorageEngine engine) {
    OverlayView view = new OverlayView(engine.view(), new WriteBatch());
    view.ownsBase = true;
    return view;
  }

  /**
   * Returns a copy, which any thread may read and which must be closed.
   *
   * @param engine has the contents of the base view
   */
  OverlayView copyOver(StorageEngine engine) {
    // Nothing is written to the copy, so it needs no batch of its own.
    OverlayView copy = new OverlayView(engine.view(), batch);
    copy.ownsBase = true;
    written.forEach((keyspace, entries) -> copy.writtenTo(keyspace).putAll(entries));
    copy.unlogged.addAll(unlogged);
    return copy;
  }

  /** Returns true if anything was written since the last spill. */
  boolean hasChanges() {
    return operations > 0;
  }

  /** Returns the number of all changes so far, also of the spilled ones. */
  public long writes() {
    return writes;
  }

  /** Adds all further changes, except those of LOG, to digests, in their order. */
  public void digestInto(ChangeDigests receiver) {
    digests = receiver;
  }

  /** Sets the threads that prefetch records of the base view. */
  public void prefetchWith(DiskReaders threads) {
    readers = threads;
  }

  DiskReaders readers() {
    return readers;
  }

  @Override
  public void damaged(StorageException damage, Consumer<StorageView> read) {
    if (base instanceof DamageListener listener) {
      listener.damaged(damage, read);
    }
  }

  void prefetch(Consumer<Prefetch> needs, RecordCache cache) {
    if (readers.areNeeded()) {
      Prefetch records = readers.forDrain(base, cache);
      needs.accept(records);
      records.run();
    }
  }

  /** Returns true if the changes exceed a limit and should be {@linkplain #spill spilled}. */
  boolean hasReached(SpillLimit limit) {
    return limit.isReachedBy(operations, bytes);
  }

  /** Returns true if a value in the overlay stands for a deleted key. */
  @SuppressWarnings("ReferenceEquality") // an empty value is equal to it
  static boolean isDeleted(byte[] value) {
    return value == DELETED;
  }

  /** Writes a key. The arrays must not be changed afterwards. */
  public void put(Keyspace keyspace, byte[] key, byte[] value) {
    putUndigested(keyspace, key, value);
    if (digests != null) {
      digests.put(keyspace, key, value);
    }
  }

  /** Writes a row that may differ between members. It is in no digest. */
  void putUndigested(Keyspace keyspace, byte[] key, byte[] value) {
    writtenTo(keyspace).put(key, value);
    count(key.length + value.length);
  }

  /** Deletes a key. */
  public void delete(Keyspace keyspace, byte[] key) {
    writtenTo(keyspace).put(key, DELETED);
    count(key.length);
    if (digests != null) {
      digests.delete(keyspace, key);
    }
  }

  /** Deletes a row that other members may not have. It is in no digest. */
  void discard(Keyspace keyspace, byte[] key) {
    writtenTo(keyspace).put(key, DELETED);
    count(key.length);
  }

  /** Appends to LOG. The entry is not in the overlay: counts use {@link #unlogged} instead. */
  void addLogEntry(LogEntry entry) {
    page.add(entry, batch);
    count(entry.key().length);
    if (entry.keysAdded() != 0) {
      unlogged.add(entry);
    }
  }

  /** Returns the creations and deletions that a scan of LOG does not find yet. */
  List<LogEntry> unlogged() {
    return unlogged;
  }

  private void count(int more) {
    writes++;
    operations++;
    bytes += more;
  }

  /** Moves everything that was not spilled to the batch. Nothing may be written afterwards. */
  void finish() {
    page.end(batch);
    written.forEach(
        (keyspace, entries) -> entries.forEach((key, value) -> add(keyspace, key, value)));
  }

  private void add(Keyspace keyspace, byte[] key, byte[] value) {
    if (isDeleted(value)) {
      batch.delete(keyspace, key);
    } else {
      batch.put(keyspace, key, value);
    }
  }

  private NavigableMap<byte[], byte[]> writtenTo(Keyspace keyspace) {
    return written.computeIfAbsent(keyspace, k -> new TreeMap<>(Arrays::compareUnsigned));
  }

  @Override
  public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
    NavigableMap<byte[], byte[]> above = written.get(keyspace);
    byte[] value = above == null ? null : above.get(key);
    if (value == null) {
      return base.get(keyspace, key);
    }
    return isDeleted(value) ? Optional.empty() : Optional.of(value);
  }

  @Override
  public List<Optional<byte[]>> getAll(Keyspace keyspace, List<byte[]> keys) {
    return written.containsKey(keyspace)
        ? StorageView.super.getAll(keyspace, keys)
        : base.getAll(keyspace, keys);
  }

  @Override
  public Optional<byte[]> getPrefix(Keyspace keyspace, byte[] key, int length) {
    NavigableMap<byte[], byte[]> above = written.get(keyspace);
    return above != null && above.containsKey(key)
        ? get(keyspace, key)
        : base.getPrefix(keyspace, key, length);
  }

  @Override
  public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
    Cursor below = base.scan(keyspace, range, direction);
    NavigableMap<byte[], byte[]> above = written.get(keyspace);
    if (above == null || range.isEmpty()) {
      return below;
    }
    NavigableMap<byte[], byte[]> within = within(above, range);
    return new OverlayCursor(
        below, direction == ScanDirection.FORWARD ? within : within.descendingMap(), direction);
  }

  /** Returns the keys of a range, which is not empty, that are put or deleted in the overlay. */
  public Set<byte[]> writtenKeys(KeyRange range) {
    NavigableMap<byte[], byte[]> above = written.get(Keyspace.CURRENT);
    return above == null ? Set.of() : within(above, range).keySet();
  }

  private static NavigableMap<byte[], byte[]> within(
      NavigableMap<byte[], byte[]> entries, KeyRange range) {
    NavigableMap<byte[], byte[]> later = entries.tailMap(range.from(), true);
    return range.to().map(to -> later.headMap(to, false)).orElse(later);
  }

  /**
   * Writes the present changes of keys, their history and their attachment to leases to an engine,
   * and opens a new base view there. All other changes stay in the overlay.
   */
  void spill(StorageEngine engine) {
    written.forEach(
        (keyspace, entries) ->
            entries
                .entrySet()
                .removeIf(entry -> addIfKeyData(keyspace, entry.getKey(), entry.getValue())));
    page.end(batch);
    commitTo(engine);
  }

  /** Writes all present changes to an engine, and opens a new base view there. */
  void flush(StorageEngine engine) {
    finish();
    written.clear();
    commitTo(engine);
  }

  private void commitTo(StorageEngine engine) {
    engine.commit(batch);
    batch.clear();
    unlogged.clear();
    operations = 0;
    bytes = 0;
    close();
    base = engine.view();
    ownsBase = true;
  }

  private boolean addIfKeyData(Keyspace keyspace, byte[] key, byte[] value) {
    boolean ofKeys = isKeyData(keyspace, key);
    if (ofKeys) {
      add(keyspace, key, value);
    }
    return ofKeys;
  }

  private static boolean isKeyData(Keyspace keyspace, byte[] key) {
    return switch (keyspace) {
      case CURRENT, VERSIONS, LOG, VALUES -> true;
      case LEASE -> LeaseTable.isAttachment(key);
      case META, AUTH, ALARM, MEMBER -> false;
    };
  }

  /** Closes the base view, unless it came from the caller. */
  @Override
  public void close() {
    if (ownsBase) {
      base.close();
      ownsBase = false;
    }
  }
}
