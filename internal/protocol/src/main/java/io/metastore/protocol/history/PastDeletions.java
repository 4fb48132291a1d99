package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RangeResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Search for the revisions in which a key was deleted, by a watch of the past.
 *
 * <p>A watch does not say when it has delivered the past. If the key exists, its last put marks the
 * end. Otherwise the answer to a progress request does. etcd before 3.4.31 and 3.5.13 answers that
 * request too early or never, so there the search ends when the watch has been silent for a while.
 *
 * @param now a read of the key at the current revision
 */
record PastDeletions(Metastore store, Bytes key, RangeResult now) {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration SILENCE = Duration.ofSeconds(2);
  private static final Duration SILENCE_MAX = Duration.ofMinutes(1);
  private static final Pattern WITHOUT_PROGRESS =
      Pattern.compile("3\\.([0-3]\\.\\d+|4\\.([12]?\\d|30)|5\\.(\\d|1[0-2]))(\\D.*)?");

  /**
   * Returns the revisions of the newest deletions in an interval, both ends included.
   *
   * @param to a revision at which the key does not exist
   */
  NavigableSet<Long> newest(long from, long to, long count) {
    boolean putFollows = now.first().filter(entry -> entry.modRevision() > to).isPresent();
    boolean bySilence =
        !putFollows && WITHOUT_PROGRESS.matcher(store.status().member().version()).matches();
    NavigableSet<Long> deletions = new TreeSet<>();
    try (Watch watch = store.watch(WatchOptions.of(Keys.one(key)).from(from))) {
      long heard = System.nanoTime();
      boolean exists = false;
      while (watch.revision() < to) {
        Optional<WatchEvent> event = watch.poll(POLL);
        if (event.isPresent()) {
          if (event.get().revision() > to) {
            break;
          }
          heard = System.nanoTime();
          exists = event.get() instanceof WatchEvent.Stored;
          if (!exists && deletions.add(event.get().revision()) && deletions.size() > count) {
            deletions.pollFirst();
          }
          continue;
        }
        watch.outcome().ifPresent(PastDeletions::fail);
        long silentNanos = System.nanoTime() - heard;
        if (bySilence && !exists && silentNanos > SILENCE.toNanos()) {
          break;
        }
        if (silentNanos > SILENCE_MAX.toNanos()) {
          throw new UnavailableException(
              ErrorCode.TIMEOUT,
              "the search for past deletions timed out: the store sent nothing for a minute");
        }
        if (!putFollows && !bySilence) {
          watch.requestProgress();
        }
      }
    }
    return deletions;
  }

  private static void fail(WatchOutcome outcome) {
    throw switch (outcome) {
      case WatchOutcome.Compacted _ -> MetastoreException.of(ErrorCode.COMPACTED);
      case WatchOutcome.Closed _ -> MetastoreException.of(ErrorCode.STOPPED);
      case WatchOutcome.Failed failed -> failed.cause();
    };
  }
}
