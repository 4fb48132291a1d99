package io.metastore.core.mvcc;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Change of a key in the LOG keyspace. Entries are stored in {@link LogPage}s.
 *
 * @param revision the change's place in history
 * @param key the changed user key
 * @param delete true if the key was deleted
 * @param replaced revision of the key's previous record in VERSIONS; empty if there was none
 * @param replacedHeader true if that record is a header, so that its purge deletes a row of VALUES
 */
// Every change makes one, and nothing compares them, so the array is not wrapped.
@SuppressWarnings("ArrayRecordComponent")
public record LogEntry(
    Revision revision,
    byte[] key,
    boolean delete,
    Optional<Revision> replaced,
    boolean replacedHeader) {
  /** Stands for a replaced version that the store from which the history came did not retain. */
  static final Revision NOT_RETAINED = new Revision(0, 0);

  /** Returns the change of the number of live keys: 1 for a creation, -1 for a deletion, or 0. */
  public int keysAdded() {
    if (replaced.isEmpty()) {
      return 1;
    }
    return delete && replaced.get().main() != NOT_RETAINED.main() ? -1 : 0;
  }

  static LogEntry put(Revision revision, byte[] key, @Nullable KeyRecord replaced) {
    return new LogEntry(
        revision,
        key,
        false,
        replaced == null ? Optional.empty() : Optional.of(replaced.modRevision()),
        replaced != null && replaced.isHeader());
  }

  static LogEntry delete(Revision revision, byte[] key, KeyRecord replaced) {
    return new LogEntry(
        revision, key, true, Optional.of(replaced.modRevision()), replaced.isHeader());
  }
}
