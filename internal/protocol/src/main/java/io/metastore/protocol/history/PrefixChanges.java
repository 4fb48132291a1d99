package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.protocol.typed.TypedMetastore;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Page of the revisions that changed keys with a prefix, the newest first. Immutable.
 *
 * <p>A watch only goes forward. So the past is watched in windows, from the newest one back, each
 * twice as long as the one before, until the page is full or enough revisions were searched. Events
 * are counted as they arrive, so the memory does not depend on the size of a revision.
 *
 * @param next the revision at which the next page begins; 0 if this page is the last one
 * @param oldestRevision the oldest revision that can be read
 */
public record PrefixChanges(List<Change> changes, long next, long oldestRevision) {
  private static final long REVISIONS_MAX = 100_000;

  /** A page ends early when its keys have this size. */
  private static final long PAGE_BYTES = 8 << 20;

  private static final Duration POLL = Duration.ofMillis(5);
  private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

  /** Copies the list. */
  public PrefixChanges {
    changes = List.copyOf(changes);
  }

  /** Changes of one revision below the prefix. */
  public record Change(long revision, long puts, long deletes, Bytes firstKey) {
    private static Change of(WatchEvent event) {
      long puts = event instanceof WatchEvent.Stored ? 1 : 0;
      return new Change(event.revision(), puts, 1 - puts, event.key());
    }

    private Change plus(Change other) {
      return new Change(revision, puts + other.puts, deletes + other.deletes, firstKey);
    }
  }

  /**
   * Reads a page. It may be empty and not the last one.
   *
   * @param from the revision to look back from, included; 0 for the current one
   * @param kept gets each key before it is kept for the page, and may throw to refuse it
   */
  public static PrefixChanges read(
      Metastore store, Bytes prefix, long from, int limit, Consumer<Bytes> kept) {
    Keys keys = Keys.prefix(prefix);
    long now = store.range(Range.of(keys).keysOnly().limit(1)).revision();
    if (from > now) {
      throw MetastoreException.of(ErrorCode.FUTURE_REV);
    }
    var readable = new ReadableRevisions(store, prefix.isEmpty() ? Bytes.of("\0") : prefix);
    long oldest = readable.from(1);
    boolean fragments = hasQuickFragments(store, keys);
    long start = from == 0 ? now : from;
    Newest found = new Newest(limit, kept);
    long to = start;
    for (long window = limit + 1L;
        to >= oldest && found.dropped == 0 && start - to < REVISIONS_MAX;
        window *= 2) {
      long first = readable.from(Math.max(oldest, to - window + 1));
      if (first > to) {
        long before = readable.before(to, oldest);
        start -= to - before;
        to = before;
        continue;
      }
      WatchOptions past = WatchOptions.of(keys).from(first);
      try (Watch watch =
          store instanceof TypedMetastore typed
              ? typed.watch(past, fragments)
              : store.watch(past)) {
        collect(watch, to, found);
      }
      to = first - 1;
    }
    long next = Math.max(found.dropped, to >= oldest ? to : 0);
    return new PrefixChanges(List.copyOf(found.changes.descendingMap().values()), next, oldest);
  }

  /** Returns false for etcd, which has no origins, and takes minutes to split a large revision. */
  private static boolean hasQuickFragments(Metastore store, Keys keys) {
    try {
      var _ = store.origins(keys, List.of(1L));
      return true;
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.NOT_CAPABLE) {
        throw e;
      }
      return false;
    }
  }

  /** The newest changes that fit in a page. */
  private static final class Newest {
    private final NavigableMap<Long, Change> changes = new TreeMap<>();
    private final int limit;
    private final Consumer<Bytes> kept;
    // The reading thread owns both. The newest revision that did not fit; 0 if all did.
    private long dropped;
    private long keyBytes;

    Newest(int limit, Consumer<Bytes> kept) {
      this.limit = limit;
      this.kept = kept;
    }

    void add(WatchEvent event) {
      if (event.revision() <= dropped) {
        return;
      }
      if (!changes.containsKey(event.revision())) {
        kept.accept(event.key());
        keyBytes += event.key().size();
      }
      changes.merge(event.revision(), Change.of(event), Change::plus);
      while (changes.size() > limit || (keyBytes > PAGE_BYTES && changes.size() > 1)) {
        Change oldest = changes.pollFirstEntry().getValue();
        dropped = oldest.revision();
        keyBytes -= oldest.firstKey().size();
      }
    }
  }

  /** Adds the changes up to a revision. */
  private static void collect(Watch watch, long to, Newest found) {
    long heard = System.nanoTime();
    while (true) {
      // Read before the poll: if that finds nothing, no event up to this revision is left.
      long reached = watch.revision();
      Optional<WatchEvent> event = watch.poll(POLL);
      if (event.map(WatchEvent::revision).map(at -> at > to).orElse(reached >= to)) {
        return;
      }
      if (event.isPresent()) {
        found.add(event.get());
        heard = System.nanoTime();
      } else if (System.nanoTime() - heard > SILENCE_MAX.toNanos()) {
        throw MetastoreException.of(ErrorCode.TIMEOUT);
      } else {
        watch.outcome().ifPresent(PrefixChanges::fail);
        watch.requestProgress();
      }
    }
  }

  private static void fail(WatchOutcome outcome) {
    throw outcome instanceof WatchOutcome.Failed failed
        ? failed.cause()
        : MetastoreException.of(
            outcome instanceof WatchOutcome.Compacted ? ErrorCode.COMPACTED : ErrorCode.STOPPED);
  }
}
