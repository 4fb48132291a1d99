package io.metastore.core.compact;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.mvcc.LogEntry;
import io.metastore.core.mvcc.LogPage;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.VersionKey;
import io.metastore.core.origin.OriginRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Step of a purge: the data to remove, computed on a view, and committed by the apply thread. Of
 * the examined log entries and the versions in them, exactly those remain that {@link Retention}
 * keeps.
 *
 * <p><b>Method.</b> A purge from mark P to mark R examines the LOG entries from P to R, some pages
 * at a time. P is included, because a tombstone at P itself was kept. The cost depends on the
 * amount of changes, not on the size of the store. Nothing else is read, because each entry names
 * the version that it replaced. For each change of a key, the step removes
 *
 * <ol>
 *   <li>the version that it replaced, if that is before R: the change hides it from every reader at
 *       R or later. A separate value goes with its header;
 *   <li>the tombstone of a delete before R: for a reader, a tombstone is the same as no version;
 *   <li>the LOG entry, if it is before R: no watch may start there. A page is removed with its last
 *       entry; until then it is rewritten without the removed ones.
 * </ol>
 *
 * <p><b>Why nothing is left over.</b> Every version except a key's newest was replaced by exactly
 * one change. The next purge examines the entries at R again, and then finds what was kept only for
 * being at R.
 *
 * <p><b>Why writers need not wait.</b> A version never changes after it was written, and nothing
 * that is retained at R is removed. Between view and commit, the apply thread adds only data newer
 * than R, or moves the record that R retains from CURRENT to VERSIONS. Neither is in the batch.
 *
 * <p><b>Example.</b> P = 2, R = 5, steps of one page:
 *
 * <pre>
 *   LOG       2 put a   3 put b │ 4 put a over 2   5 del b over 3   6 put a over 4
 *   VERSIONS  a@2 b@3 b@5† a@4                          CURRENT a@6
 *   step 1    removes LOG 2 3, nothing else: they replaced nothing
 *   step 2    removes LOG 4 from its page, a@2 and b@3; b@5† is at the mark
 *   left      LOG 5 6      VERSIONS a@4 b@5†            CURRENT a@6
 * </pre>
 *
 * @param batch the removals, and the progress after them
 * @param progress the progress in the batch
 * @param entries number of LOG entries in the examined pages
 */
public record PurgeStep(WriteBatch batch, PurgeProgress progress, int entries) {
  /** Size of the batch after which no further page is examined. Only long keys reach it. */
  private static final long BYTES_MAX = 4L << 20;

  /**
   * Computes the next step.
   *
   * @param state the newest published view, held by the caller during the call
   * @param entriesMax number of LOG entries after which no further page is examined, at least 1
   * @return empty if nothing is left to remove
   */
  public static Optional<PurgeStep> next(ReadState state, int entriesMax) {
    long mark = state.compactedRevision();
    PurgeProgress before = PurgeProgress.read(state.view());
    return mark <= before.done()
        ? Optional.empty()
        : Optional.of(walk(state, before.towards(mark), entriesMax));
  }

  private static PurgeStep walk(ReadState state, PurgeProgress start, int entriesMax) {
    long mark = start.target();
    WriteBatch batch = new WriteBatch();
    KeyRange ahead = KeyRange.from(start.next().encoded());
    int entries = 0;
    Optional<Revision> next = Optional.empty();
    try (Cursor pages = state.view().scan(Keyspace.LOG, ahead, ScanDirection.FORWARD)) {
      boolean done = false;
      while (!done && pages.next()) {
        List<LogEntry> page = LogPage.decode(pages.value());
        Revision first = page.getFirst().revision();
        done = first.main() > mark || entries >= entriesMax || batch.bytes() >= BYTES_MAX;
        if (!done) {
          removeFrom(batch, pages.key(), page, mark);
          entries += page.size();
        } else if (first.main() <= mark) {
          next = Optional.of(first);
        }
      }
    }
    PurgeProgress progress =
        next.map(at -> new PurgeProgress(start.done(), mark, at))
            .orElse(PurgeProgress.completed(mark));
    OriginRows.obsolete(
        state.view(),
        start.next().main(),
        progress.next().main(),
        row -> batch.delete(Keyspace.META, row));
    batch.put(Keyspace.META, StoreMeta.PURGE_KEY, progress.encoded());
    return new PurgeStep(batch, progress, entries);
  }

  private static void removeFrom(WriteBatch batch, byte[] pageKey, List<LogEntry> page, long mark) {
    List<LogEntry> kept = new ArrayList<>();
    for (LogEntry entry : page) {
      if (entry.revision().main() <= mark) {
        removeVersions(batch, entry, mark);
      }
      if (Retention.isAlwaysRetained(entry.revision(), mark)) {
        kept.add(entry);
      }
    }
    if (kept.isEmpty()) {
      batch.delete(Keyspace.LOG, pageKey);
    } else if (kept.size() < page.size()) {
      batch.put(Keyspace.LOG, pageKey, LogPage.encode(kept));
    }
  }

  private static void removeVersions(WriteBatch batch, LogEntry entry, long mark) {
    entry
        .replaced()
        .filter(version -> !Retention.isAlwaysRetained(version, mark))
        .ifPresent(
            version -> {
              batch.delete(Keyspace.VERSIONS, VersionKey.encode(entry.key(), version));
              if (entry.replacedHeader()) {
                batch.delete(Keyspace.VALUES, version.encoded());
              }
            });
    if (entry.delete() && !Retention.isAlwaysRetained(entry.revision(), mark)) {
      batch.delete(Keyspace.VERSIONS, VersionKey.encode(entry.key(), entry.revision()));
    }
  }
}
