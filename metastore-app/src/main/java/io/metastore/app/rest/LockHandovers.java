package io.metastore.app.rest;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;

/**
 * Search for the revisions at which holders got their locks, for one request. A holder that had to
 * wait writes nothing when its turn comes: it has the lock since the last older key was deleted.
 * Not thread-safe.
 */
final class LockHandovers {
  /** Result if the history does not tell, or the search would take too long. */
  static final long UNKNOWN = 0;

  private static final int OLDER_KEYS_MAX = 100;

  /** Number of reads after which no further search begins. */
  private static final int READS_MAX = 2000;

  private final Metastore store;
  private int reads;

  LockHandovers(Metastore store) {
    this.store = store;
  }

  /**
   * Returns the revision since which a key is the oldest one of its lock.
   *
   * @param created the revision that created the key
   * @param held a revision that this member has applied, and at which the key is the oldest
   */
  long find(Keys lock, long created, long held) {
    if (reads >= READS_MAX) {
      return UNKNOWN;
    }
    try {
      Range queue = Range.of(lock).descending(Range.SortBy.CREATE_REVISION);
      RangeResult before = read(queue.limit(OLDER_KEYS_MAX + 1), created);
      if (before.more()) {
        return UNKNOWN;
      }
      long since = created;
      for (KeyValue place : before.entries()) {
        if (place.createRevision() < created && exists(place, since)) {
          since = deletion(place, since, held);
        }
      }
      return since;
    } catch (MetastoreException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      return UNKNOWN;
    }
  }

  private long deletion(KeyValue place, long presentAt, long absentAt) {
    long present = presentAt;
    long absent = absentAt;
    while (absent - present > 1) {
      long middle = present + (absent - present) / 2;
      if (exists(place, middle)) {
        present = middle;
      } else {
        absent = middle;
      }
    }
    return absent;
  }

  private boolean exists(KeyValue place, long revision) {
    // A former holder may have joined the queue again, with the same key.
    return read(Range.of(place.key()), revision).entries().stream()
        .anyMatch(found -> found.createRevision() == place.createRevision());
  }

  private RangeResult read(Range range, long revision) {
    reads++;
    return store.range(range.keysOnly().at(revision).serializable());
  }
}
