package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ids of the oldest items of a work queue and of all its claims, as a watch keeps them current. The
 * window has no thread: its callers take the events. Not thread-safe.
 */
final class ItemWindow {
  /** Number of free items that one read fetches. The window grows to twice that. */
  private static final int ITEMS = 1024;

  private final WorkKeys keys;
  private final Runnable onActivity;
  private final Runnable beforeLoad;
  private final NavigableSet<Bytes> items = new TreeSet<>();
  private final Set<Bytes> claims = new HashSet<>();
  // The last id that the window covers; null if it covers the whole queue.
  private @Nullable Bytes end;
  private long loadedRevision;
  private long revision;
  private @Nullable Watch watch;

  /**
   * Creates an empty window.
   *
   * @param onActivity runs when {@link #follow} may find a change
   * @param beforeLoad runs before the window is read from the store
   */
  ItemWindow(WorkKeys keys, Runnable onActivity, Runnable beforeLoad) {
    this.keys = keys;
    this.onActivity = onActivity;
    this.beforeLoad = beforeLoad;
  }

  /** Takes the events that have arrived, and reads on if fewer items than wanted are free. */
  void follow(Metastore store, int wanted) {
    Watch open = watch;
    if (open != null) {
      Stream.generate(() -> open.poll(Duration.ZERO))
          .takeWhile(Optional::isPresent)
          .forEach(event -> apply(event.orElseThrow()));
      Optional<WatchOutcome> outcome = open.outcome();
      // After a lost connection, the store may be a restored one.
      if (outcome.isPresent() || open.reconnections() > 0) {
        close();
      }
      if (outcome.orElse(null) instanceof WatchOutcome.Failed failed) {
        throw failed.cause().withCallerTrace();
      }
    }
    while (watch == null || (end != null && items.size() - claims.size() < wanted)) {
      load(store, wanted);
    }
  }

  /** Reads the window from the store, with some more items than usual. */
  void load(Metastore store, int more) {
    beforeLoad.run();
    Range first = Range.of(keys.allItems()).keysOnly().limit((long) ITEMS + claims.size() + more);
    TxnResult read =
        store.txn(Txn.when().then(first, Range.of(Keys.prefix(keys.claims())).keysOnly()));
    items.clear();
    claims.clear();
    read.range(0).entries().forEach(entry -> items.add(keys.id(entry.key())));
    read.range(1).entries().forEach(entry -> claims.add(keys.id(entry.key())));
    end = read.range(0).more() ? items.last() : null;
    revision = read.revision();
    loadedRevision = revision;
    if (watch == null) {
      // From a revision that is known already: older releases of etcd omit a deletion in the first
      // revision of a watch if the history was compacted at exactly that revision.
      watch = store.watchWhenAvailable(WatchOptions.of(Keys.prefix(keys.all())).from(revision));
      watch.onActivity(onActivity);
    }
  }

  private void apply(WatchEvent event) {
    if (event.revision() <= loadedRevision) {
      return;
    }
    revision = event.revision();
    boolean isItem = event.key().startsWith(keys.items());
    if (!isItem && !event.key().startsWith(keys.claims())) {
      return;
    }
    Bytes id = keys.id(event.key());
    if (event instanceof WatchEvent.Deleted) {
      (isItem ? items : claims).remove(id);
    } else if (!isItem) {
      claims.add(id);
    } else if (end == null || id.compareTo(end) <= 0) {
      items.add(id);
      if (items.size() - claims.size() > 2 * ITEMS) {
        items.removeLast();
        end = items.last();
      }
    }
  }

  /** Returns the revision of the newest change that the window knows. */
  long revision() {
    return revision;
  }

  /** Returns the ids of the items without a claim, beginning with the oldest. */
  Stream<Bytes> unclaimed() {
    return items.stream().filter(id -> !claims.contains(id));
  }

  void close() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
