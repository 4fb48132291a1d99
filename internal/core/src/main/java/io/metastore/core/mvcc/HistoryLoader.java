package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.message.BackupVersion;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writer of leases and versions of keys from a backup into an empty engine, which keeps their
 * revisions.
 *
 * <p>Belongs to one thread, and does not own the engine.
 */
public final class HistoryLoader implements AutoCloseable {
  private final StorageEngine engine;
  private final OverlayView view;
  private final LeaseTable leases;
  private final HistoryWriter writer;
  private byte[] greatest = {};

  /**
   * Starts a store.
   *
   * @param engine must be empty
   * @param purged mark of the last complete compaction. Only changes from there on are in LOG
   * @throws IllegalStateException if the engine has a store
   */
  public HistoryLoader(StorageEngine engine, long purged) {
    this.engine = engine;
    view = OverlayView.of(engine);
    leases = new LeaseTable(view);
    writer = new HistoryWriter(view, leases, purged, 0, added -> flushIfLarge());
    if (view.get(Keyspace.META, StoreMeta.STATE_KEY).isPresent()) {
      view.close();
      throw new IllegalStateException("the engine for a backup has a store already");
    }
  }

  /** Returns the new store, where the caller may write other keyspaces. */
  public OverlayView view() {
    return view;
  }

  /** Returns the number of live keys so far. */
  public long keys() {
    return writer.keys();
  }

  /** Adds a lease. */
  public void add(LeaseRecord lease) {
    leases.put(lease);
    flushIfLarge();
  }

  /**
   * Adds a version of a key. Its lease must have been added.
   *
   * @return false if the key has a newer version already; nothing was added then
   */
  public boolean add(BackupVersion version) {
    byte[] key = version.getKeyValue().getKey().toByteArray();
    return writer.add(version, key, previous(key));
  }

  /** Returns the live version of a key. A key beyond all earlier ones has none. */
  private @Nullable KeyRecord previous(byte[] key) {
    if (Arrays.compareUnsigned(key, greatest) > 0) {
      greatest = key;
      return null;
    }
    return view.get(Keyspace.CURRENT, key).map(KeyRecord::decode).orElse(null);
  }

  /** Moves the changes to the engine if they take much memory. */
  public void flushIfLarge() {
    if (view.hasReached(SpillLimit.DEFAULT)) {
      view.flush(engine);
    }
  }

  /**
   * Writes the state of the store and makes everything durable. Nothing may be added afterwards.
   */
  public void finish(StoreState state) {
    view.put(Keyspace.META, StoreMeta.STATE_KEY, state.encoded());
    view.flush(engine);
    engine.flush();
  }

  @Override
  public void close() {
    view.close();
  }
}
