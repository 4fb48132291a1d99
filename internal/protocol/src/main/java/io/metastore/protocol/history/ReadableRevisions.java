package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.time.Duration;

/**
 * Search for the revisions that can be read. A compaction discards the oldest ones, and a restore
 * leaves a gap.
 *
 * @param key any key that the caller may read; it need not exist
 */
public record ReadableRevisions(Metastore store, Bytes key) {
  private static final Duration ANSWER_MAX = Duration.ofMinutes(1);

  /** Returns the first readable revision from a given one on, which must not be in the future. */
  long from(long revision) {
    if (isReadable(revision)) {
      return revision;
    }
    // A watch from the first revision of a gap would go on. No gap begins with revision 1.
    long lost = revision == 1 ? 1 : revision + 1;
    if (lost > revision && isReadable(lost)) {
      return lost;
    }
    // Only the end of a watch names that revision.
    try (Watch watch = store.watch(WatchOptions.of(Keys.one(key)).from(lost))) {
      var _ = watch.poll(ANSWER_MAX);
      return switch (watch.outcome().orElseThrow(() -> MetastoreException.of(ErrorCode.TIMEOUT))) {
        case WatchOutcome.Compacted compacted -> compacted.revision();
        case WatchOutcome.Closed _ -> throw MetastoreException.of(ErrorCode.STOPPED);
        case WatchOutcome.Failed failed -> throw failed.cause();
      };
    }
  }

  private boolean isReadable(long revision) {
    try {
      store.range(Range.of(key).countOnly().at(revision));
      return true;
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      return false;
    }
  }

  /** Returns the revision before the gap that has {@code lost}, but at least {@code oldest - 1}. */
  long before(long lost, long oldest) {
    long end = from(lost);
    long outside = oldest - 1;
    long inside = lost;
    while (inside - outside > 1) {
      long middle = outside + (inside - outside) / 2;
      if (from(middle) == end) {
        inside = middle;
      } else {
        outside = middle;
      }
    }
    return outside;
  }
}
