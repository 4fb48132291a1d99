package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.util.Optional;

/**
 * Recovery from a crash during a drain that had spilled. It restores the state before the drain,
 * because the drain runs again from the log and must then find the same state.
 *
 * <p>A drain {@linkplain MvccWriter#spillIfLarge spills} only complete changes of keys, each with
 * its entry in LOG. The state record is written at the end of the drain. Therefore <b>LOG entries
 * newer than the state's revision belong to an unfinished drain</b>. For each key in them
 *
 * <ol>
 *   <li>the record of the state's revision returns from VERSIONS to CURRENT; if there was none, the
 *       key is removed from CURRENT;
 *   <li>newer versions are removed, with their separate values;
 *   <li>the key is detached from the leases of newer versions and attached to the lease of the
 *       restored one.
 * </ol>
 *
 * <p>Each step is one batch, which also removes the LOG pages that it has finished. A crash between
 * two steps loses nothing. If two steps process the same key, the result is the same after each.
 *
 * <pre>
 *   state       revision 4
 *   LOG         4.0 put a   5.0 del a   5.1 del b              → 4.0 put a
 *   CURRENT                                  c@2               → a@4 b@3 c@2
 *   VERSIONS    a@4 a@5.0†  b@3 b@5.1†                         →
 * </pre>
 */
public final class SpillRecovery {
  private static final int STEP_ENTRIES_MAX = 1000;
  private static final long STEP_BYTES_MAX = 4L << 20;

  private final StorageView view;
  private final long revision;
  private final WriteBatch batch = new WriteBatch();

  private SpillRecovery(PublishedView published) {
    this.view = published.view();
    this.revision = published.state().revision();
  }

  /**
   * Restores the state before an unfinished drain. Costs one lookup in LOG if there is none. Must
   * be called by the engine's only writer, before it publishes the engine's contents.
   */
  public static void recover(StorageEngine engine) {
    Optional<Revision> next = Optional.empty();
    do {
      try (PublishedView published = StoreMeta.publish(engine)) {
        SpillRecovery step = new SpillRecovery(published);
        next = step.recoverFrom(next.orElse(new Revision(step.revision + 1, 0)));
        if (!step.batch.isEmpty()) {
          engine.commit(step.batch);
        }
      }
    } while (next.isPresent());
  }

  /**
   * Processes some entries of LOG. Returns the revision at which the next step continues; empty if
   * there are no more entries.
   */
  private Optional<Revision> recoverFrom(Revision from) {
    KeyRange ahead = KeyRange.from(from.encoded());
    try (Cursor pages = view.scan(Keyspace.LOG, ahead, ScanDirection.FORWARD)) {
      int entries = 0;
      while (pages.next()) {
        for (LogEntry entry : LogPage.decode(pages.value())) {
          // A step may end within a page, whose short keys can have large values.
          if (entries >= STEP_ENTRIES_MAX || batch.bytes() > STEP_BYTES_MAX) {
            return Optional.of(entry.revision());
          }
          if (entry.revision().compareTo(from) >= 0) {
            recover(entry.key());
            entries++;
          }
        }
        batch.delete(Keyspace.LOG, pages.key());
      }
    }
    return Optional.empty();
  }

  private void recover(byte[] key) {
    view.get(Keyspace.CURRENT, key)
        .map(KeyRecord::decode)
        .filter(record -> record.modRevision().main() > revision)
        .ifPresent(record -> takeBack(key, record));
    KeyRange newer = VersionKey.after(key, revision);
    try (Cursor versions = view.scan(Keyspace.VERSIONS, newer, ScanDirection.FORWARD)) {
      while (versions.next()) {
        if (!KeyRecord.isTombstone(versions.value())) {
          takeBack(key, KeyRecord.decode(versions.value()));
        }
        batch.delete(Keyspace.VERSIONS, versions.key());
      }
    }
    HistoryScan.find(view, key, revision)
        .ifPresentOrElse(record -> restore(key, record), () -> batch.delete(Keyspace.CURRENT, key));
  }

  private void takeBack(byte[] key, KeyRecord record) {
    if (record.isHeader()) {
      batch.delete(Keyspace.VALUES, SeparateValues.key(record));
    }
    if (record.lease() != 0) {
      batch.delete(Keyspace.LEASE, LeaseTable.attachment(record.lease(), key));
    }
  }

  private void restore(byte[] key, KeyRecord record) {
    batch.put(Keyspace.CURRENT, key, record.encoded());
    batch.delete(Keyspace.VERSIONS, VersionKey.encode(key, record.modRevision()));
    if (record.lease() != 0) {
      batch.put(Keyspace.LEASE, LeaseTable.attachment(record.lease(), key), new byte[0]);
    }
  }
}
