package io.metastore.core.mvcc;

import io.metastore.api.storage.StorageView;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Published state for readers: an immutable object that keeps its engine view open until the last
 * reader has closed it.
 *
 * <p>Thread-safe. Each successful {@link #retain} needs one {@link #close}.
 */
public final class PublishedView implements AutoCloseable, ReadState {
  private final StoreState state;
  private final StorageView storage;
  private final DiskReaders diskReaders;
  private final KnownCounts knownCounts;
  // Shared by all views of the store.
  private final AtomicBoolean keyIndexWanted;
  // The publisher counts as one holder. At 0 the engine view is closed for good.
  private final AtomicInteger holders = new AtomicInteger(1);

  /** Creates the first view of a store. The caller holds it and must close it. */
  public PublishedView(StoreState state, StorageView storage) {
    this(state, storage, DiskReaders.NONE);
  }

  PublishedView(StoreState state, StorageView storage, DiskReaders diskReaders) {
    this(state, storage, diskReaders, new KnownCounts(), new AtomicBoolean());
  }

  private PublishedView(
      StoreState state,
      StorageView storage,
      DiskReaders diskReaders,
      KnownCounts knownCounts,
      AtomicBoolean keyIndexWanted) {
    this.state = state;
    this.storage = storage;
    this.diskReaders = diskReaders;
    this.knownCounts = knownCounts;
    this.keyIndexWanted = keyIndexWanted;
  }

  /** Returns a later view of the same store. The caller holds it and must close it. */
  public PublishedView next(StoreState later, StorageView laterStorage) {
    return new PublishedView(later, laterStorage, diskReaders, knownCounts, keyIndexWanted);
  }

  /** Returns a view that is not published, and so must not share its counts. */
  PublishedView unpublished(StoreState own, StorageView ownStorage) {
    return new PublishedView(own, ownStorage, diskReaders, new KnownCounts(), keyIndexWanted);
  }

  /** Returns the revision, the compaction mark and the applied position of this view. */
  public StoreState state() {
    return state;
  }

  /** Returns the engine's view. It is valid while this object is held. */
  @Override
  public StorageView view() {
    return storage;
  }

  @Override
  public long revisionToRead() {
    return state.revision();
  }

  @Override
  public long keys() {
    return state.keys();
  }

  @Override
  public long compactedRevision() {
    return state.compactedRevision();
  }

  @Override
  public DiskReaders diskReaders() {
    return diskReaders;
  }

  @Override
  public KnownCounts knownCounts() {
    return knownCounts;
  }

  @Override
  public void wantKeyIndex() {
    keyIndexWanted.set(true);
  }

  /** Returns true if a scan has wanted the key index since the last call on a view of the store. */
  public boolean pollKeyIndexWanted() {
    return keyIndexWanted.getAndSet(false);
  }

  @Override
  public boolean isFinal(long revision) {
    // A mirror may begin its copy again.
    return !state.isMirror();
  }

  @Override
  public List<LogEntry> unlogged() {
    return storage instanceof OverlayView ofDrain ? ofDrain.unlogged() : List.of();
  }

  @Override
  public PublishedView hold() {
    if (!retain()) {
      throw new IllegalStateException("the view at revision " + state.revision() + " is closed");
    }
    return this;
  }

  /**
   * Adds a holder.
   *
   * @return false if all holders have closed the view already
   */
  public boolean retain() {
    while (true) {
      int seen = holders.get();
      if (seen == 0) {
        return false;
      }
      if (holders.compareAndSet(seen, seen + 1)) {
        return true;
      }
    }
  }

  /** Removes a holder. The last one closes the engine's view. */
  @Override
  public void close() {
    if (holders.decrementAndGet() == 0) {
      storage.close();
    }
  }
}
