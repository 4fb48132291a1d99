package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Page of the versions of a key, the newest first. Deletions are versions too, and the history
 * continues behind them with the key's earlier lives. Immutable.
 *
 * @param versions the versions
 * @param next the revision at which the next page begins; 0 if this page is the last one
 * @param oldestRevision the oldest revision that can be read. Above 1, compaction has ended the
 *     history there, and the key may have had versions before those of the last page
 */
public record KeyHistory(List<Version> versions, long next, long oldestRevision) {
  /** A page ends early when its values have this size. */
  private static final long PAGE_BYTES = 8 << 20;

  /** Copies the list. */
  public KeyHistory {
    versions = List.copyOf(versions);
  }

  /**
   * Put or deletion of the key.
   *
   * @param revision the revision of the change
   * @param entry the key after the change; empty for a deletion
   */
  public record Version(long revision, Optional<KeyValue> entry) {}

  /**
   * Reads a page.
   *
   * @param from the revision to look back from, included; 0 for the current one
   * @param limit largest number of versions, at least 1
   * @throws RefusedException with {@link ErrorCode#FUTURE_REV} if {@code from} does not exist yet
   */
  public static KeyHistory read(Metastore store, Bytes key, long from, int limit) {
    if (limit < 1 || from < 0) {
      throw new IllegalArgumentException(
          "limit must be at least 1 and from at least 0: limit " + limit + ", from " + from);
    }
    RangeResult now = store.range(Range.of(key).keysOnly());
    List<Version> versions = new ArrayList<>();
    NavigableSet<Long> deletions = new TreeSet<>();
    long oldest = oldestRevision(store, key);
    boolean searched = false;
    long bytes = 0;
    // A put names its revision, so a read just before it finds the version that it replaced. An
    // absent key names nothing: only a watch tells when it was deleted.
    long at = from == 0 ? now.revision() : from;
    try {
      while (at >= oldest) {
        Optional<KeyValue> entry = store.range(Range.of(key).at(at)).first();
        if (entry.isEmpty() && !searched) {
          searched = true;
          deletions = new PastDeletions(store, key, now).newest(oldest, at, limit + 1L);
        }
        Long revision = entry.isPresent() ? (Long) entry.get().modRevision() : deletions.pollLast();
        if (revision == null) {
          break;
        }
        if (versions.size() == limit || bytes >= PAGE_BYTES) {
          return new KeyHistory(versions, at, oldest);
        }
        versions.add(new Version(revision, entry));
        bytes += entry.map(found -> found.value().size()).orElse(0);
        at = revision - 1;
      }
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      // A compaction has overtaken this walk, and may have kept a version that it has not reached.
      long mark = oldestRevision(store, key);
      if (mark == oldest) {
        throw e; // A restore has lost the revision.
      }
      return new KeyHistory(versions, at >= mark ? at : 0, mark);
    }
    return new KeyHistory(versions, 0, oldest);
  }

  /**
   * Returns the oldest revision that can be read: that of the last compaction, or 1.
   *
   * @param key any key that the caller may read; it need not exist
   */
  public static long oldestRevision(Metastore store, Bytes key) {
    return new ReadableRevisions(store, key).from(1);
  }
}
