package io.metastore.core.mvcc;

import io.metastore.api.storage.StorageView;
import java.util.List;
import java.util.Optional;

/**
 * State that reads are based on: the keyspaces at one moment, and the revisions that can be read.
 */
public interface ReadState {
  /** Returns the keyspaces. */
  StorageView view();

  /** Returns the newest record of a key; empty if it is not live. */
  default Optional<KeyRecord> current(byte[] key) {
    return current(key, RecordPart.WHOLE);
  }

  /** Returns at least a part of the newest record of a key; empty if it is not live. */
  default Optional<KeyRecord> current(byte[] key, RecordPart part) {
    return part.find(view(), key);
  }

  /** Returns the newest readable revision, which is also the default for reads. */
  long revisionToRead();

  /** Returns the number of live keys. */
  long keys();

  /**
   * Returns the compaction mark: no revision below it can be read. Negative if nothing was
   * compacted.
   */
  long compactedRevision();

  /** Returns the threads that help to load values. */
  DiskReaders diskReaders();

  /** Returns the cache of the store's counts. */
  KnownCounts knownCounts();

  /** Records that a scan of this store was long enough to use the key index. */
  void wantKeyIndex();

  /** Returns true if the keys at a readable revision cannot change any more. */
  boolean isFinal(long revision);

  /** Returns the creations and deletions that the view has in CURRENT, but not yet in LOG. */
  List<LogEntry> unlogged();

  /** Returns this state as a view that no later change affects. The caller must close it. */
  PublishedView hold();
}
