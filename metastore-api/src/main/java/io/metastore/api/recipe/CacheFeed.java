package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Range;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.Causes;
import io.metastore.api.host.LastingLog;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Task that keeps a {@link PrefixCache} current: it lists, watches, and probes the store. It lists
 * again after a compaction or a restore, and if the watch delivers nothing although the store has
 * changed. A restore may hide behind any lost connection, so all entries are compared after one.
 *
 * <p>A probe reads only the store's revision, and counts when the watch has reached that revision.
 * Only if the watch fails to do so does the next probe visit all keys.
 *
 * <p>One thread runs it; any thread may call {@link #isInTouch()}, {@link #failure()} and {@link
 * #stop()}.
 */
final class CacheFeed {
  private static final System.Logger LOG = LastingLog.of(PrefixCache.class);

  /** Some probes compare all keys anyway, because older releases of etcd can omit a deletion. */
  private static final int PROBES_PER_COMPARISON = 120;

  /** A cache is confirmed up to two intervals late, and one probe may fail. */
  private static final int PROBES_PER_STALENESS = 4;

  /** Number of lists in a row that a compaction may overtake before that counts as a failure. */
  private static final int LISTS_MAX = 10;

  /** A store ignores a request for progress while a watch is behind, so each poll repeats it. */
  private static final int POLLS_PER_PROBE = 3;

  /** Longest time until the cache notices that its watch has reconnected. */
  private static final long POLL_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private final Metastore store;
  private final Metastore probed;
  private final Keys keys;
  private final CacheContents contents;
  private final CacheListeners listeners;
  private final long stalenessNanos;
  private final long pollNanos;

  // The cache has every change that was acknowledged before this time of System.nanoTime.
  private volatile long confirmedNanos;
  private volatile @Nullable MetastoreException failure;
  private volatile boolean stopped;

  // The fields below belong to the running thread.
  private long probedNanos;
  // The store's revision at the last probe. A restore lowers it, perhaps not below the cache's.
  private long storeRevision;
  private boolean mustList;
  private boolean mustCompare;
  // The oldest probe whose revision the cache has not reached yet.
  private @Nullable CacheProbe awaited;
  // The cache's revision at the last probe if that probe found changed keys; otherwise -1.
  private long behindAt = -1;
  private long probes;
  private final Backoff backoff = Backoff.forOutage();
  // True from the warning that the cache is out of touch until it is in touch again.
  private boolean warned;

  CacheFeed(
      Metastore store,
      Keys keys,
      long stalenessNanos,
      CacheContents contents,
      CacheListeners listeners) {
    this.store = store;
    this.probed = store.withTimeout(Duration.ofNanos(stalenessNanos / 2));
    this.keys = keys;
    this.stalenessNanos = stalenessNanos;
    pollNanos = Math.min(stalenessNanos / PROBES_PER_STALENESS / POLLS_PER_PROBE, POLL_NANOS_MAX);
    this.contents = contents;
    this.listeners = listeners;
  }

  boolean isInTouch() {
    return !stopped && System.nanoTime() - confirmedNanos < stalenessNanos;
  }

  boolean isStopped() {
    return stopped;
  }

  Optional<MetastoreException> failure() {
    return isInTouch() ? Optional.empty() : Optional.ofNullable(failure);
  }

  void stop() {
    stopped = true;
  }

  /** Reads all keys for the first time, with the store's own timeout. */
  void begin() {
    if (store.isLocalCopy()) {
      // This waits until a starting replica has either caught up or found no leader.
      store.watch(WatchOptions.of(keys)).close();
    }
    if (isCopyWithoutLeader()) {
      listCopy();
      return;
    }
    try {
      list(store);
    } catch (UnavailableException e) {
      if (!isCopyWithoutLeader()) {
        throw e;
      }
      listCopy();
    }
  }

  private boolean isCopyWithoutLeader() {
    return store.isLocalCopy() && store.status().raft().leaderId() == 0;
  }

  /** Begins with the keys of the local copy. The cache is out of touch until it can list again. */
  private void listCopy() {
    Range local = Range.of(keys).serializable();
    long revision = store.range(local.countOnly()).revision();
    NavigableMap<Bytes, KeyValue> list = new TreeMap<>();
    store.stream(local.at(revision)).forEach(entry -> list.put(entry.key(), entry));
    listeners.publish(() -> contents.replace(revision, list, false));
    mustList = true;
    failure = MetastoreException.of(ErrorCode.NO_LEADER);
    confirmedNanos = System.nanoTime() - stalenessNanos;
    reportContact();
  }

  /** Follows the store until the cache or the store is closed. */
  void run() {
    Callbacks.ownThread(this::isStopped);
    while (!stopped) {
      try {
        if (mustList) {
          list(probed);
        }
        follow();
      } catch (MetastoreException e) {
        if (!stopped) {
          recover(e);
        }
      } catch (RuntimeException | Error e) {
        // Such as a lack of memory. A revision may be applied in part, so the cache lists again.
        mustList = true;
        confirmedNanos = System.nanoTime() - stalenessNanos;
        if (!warned) {
          LOG.log(
              Level.ERROR,
              "the cache of " + KeysText.of(keys) + " has failed, and reads all keys again",
              e);
        }
        recover(
            Causes.with(new UnavailableException(ErrorCode.OTHER, "failed unexpectedly: " + e), e));
      }
    }
    listeners.contact(false);
  }

  private void recover(MetastoreException cause) {
    failure = cause;
    mustCompare = true;
    if (Backoff.isStopped(cause)) {
      stopped = true;
      if (store.failure().isPresent()) {
        LOG.log(
            Level.WARNING,
            "the cache of {0} has ended: {1}",
            KeysText.of(keys),
            cause.getMessage());
      }
      return;
    }
    reportContact();
    if (!backoff.pause()) {
      // Only close() ends the cache, not an interrupt by another thread.
      var _ = Thread.interrupted();
    }
  }

  /** Tells the log and the listeners whether the cache is in touch, if that has changed. */
  private void reportContact() {
    boolean inTouch = isInTouch();
    if (inTouch && warned) {
      LOG.log(Level.INFO, "the cache of {0} follows the store again", KeysText.of(keys));
    } else if (!inTouch && !warned && !stopped) {
      String reason = failure().map(Throwable::getMessage).orElse("it lags behind the store");
      LOG.log(
          Level.WARNING,
          "the cache of {0} may be out of date, trying again: {1}",
          KeysText.of(keys),
          reason);
    }
    warned = !inTouch;
    listeners.contact(inTouch);
  }

  private void list(Metastore asked) {
    for (int attempt = 1; ; attempt++) {
      CacheProbe now = CacheProbe.ofRevision(asked, keys, contents);
      NavigableMap<Bytes, KeyValue> list = new TreeMap<>();
      try {
        store.stream(Range.of(keys).at(now.revision()))
            .forEach(entry -> list.put(entry.key(), entry));
      } catch (MetastoreException e) {
        if (e.code() != ErrorCode.COMPACTED || attempt >= LISTS_MAX) {
          throw e;
        }
        continue;
      }
      if (listeners.publish(() -> contents.replace(now.revision(), list, now.wentBack()))) {
        mustCompare = false;
        mustList = false;
        behindAt = -1;
        storeRevision = now.revision();
        probedNanos = now.askedNanos();
        confirm(now);
        return;
      }
    }
  }

  /** Applies the events of one watch, until it reconnects or the cache must list again. */
  private void follow() {
    // Not from the next revision: ContenderQueue has the reason.
    try (Watch watch = store.watch(WatchOptions.of(keys).from(contents.mark().revision()))) {
      List<WatchEvent> events = new ArrayList<>();
      while (!stopped && !mustList) {
        watch
            .poll(Duration.ofNanos(Math.clamp(untilProbe(), 0, pollNanos)))
            .ifPresentOrElse(events::add, () -> requestProgress(watch));
        if (watch.reconnections() > 0) {
          // The watch may have moved past the cache's revision while the keys were quiet. A
          // restored store can have changes in between, so the next watch starts at the cache's.
          mustCompare = true;
          return;
        }
        if (mustCompare) {
          // Before the next event, which may belong to another history.
          compare();
        }
        if (mustList) {
          return;
        }
        if (!events.isEmpty() && watch.revision() >= events.getLast().revision()) {
          apply(events);
          events.clear();
        }
        if (untilProbe() <= 0) {
          confirmByProgress(watch);
          probe();
        }
        Optional<WatchOutcome> outcome = watch.outcome();
        if (outcome.isPresent()) {
          mustList =
              switch (outcome.get()) {
                case WatchOutcome.Compacted compacted -> true;
                case WatchOutcome.Closed closed -> throw MetastoreException.of(ErrorCode.STOPPED);
                case WatchOutcome.Failed(MetastoreException cause) -> throw cause;
              };
        }
      }
    }
  }

  /** Compares all entries with those that the store had at the cache's revision. */
  private void compare() {
    PrefixCache.Snapshot own = contents.snapshot();
    try (Stream<KeyValue> stored = store.stream(Range.of(keys).at(own.revision()))) {
      Iterator<KeyValue> cached = own.entries().values().iterator();
      if (!stored.allMatch(entry -> cached.hasNext() && cached.next().equals(entry))
          || cached.hasNext()) {
        restored();
      }
    } catch (MetastoreException e) {
      switch (e.code()) {
        case FUTURE_REV -> restored();
        case COMPACTED -> mustList = true;
        default -> throw e;
      }
    }
    mustCompare = false;
  }

  private void restored() {
    LOG.log(
        Level.WARNING,
        "the store was restored or replaced; the cache of {0} reads all keys again",
        KeysText.of(keys));
    warned = true;
    mustList = true;
    confirmedNanos = System.nanoTime() - stalenessNanos;
    listeners.contact(false);
  }

  /** Applies complete revisions, one by one. */
  private void apply(List<WatchEvent> events) {
    int from = 0;
    for (int to = 1; to <= events.size(); to++) {
      if (to == events.size() || events.get(to).revision() != events.get(from).revision()) {
        List<WatchEvent> revision = events.subList(from, to);
        listeners.publish(() -> contents.apply(revision));
        from = to;
      }
    }
    if (awaited != null && contents.mark().revision() >= awaited.revision()) {
      confirm(awaited);
    }
  }

  private long untilProbe() {
    return stalenessNanos / PROBES_PER_STALENESS - (System.nanoTime() - probedNanos);
  }

  private void requestProgress(Watch watch) {
    if (awaited != null && watch.revision() < awaited.revision()) {
      watch.requestProgress();
    }
  }

  /**
   * Confirms the last probe if the watch has passed its revision without an event. That waits until
   * the next probe is due, because progress can overtake events in older releases of etcd.
   */
  private void confirmByProgress(Watch watch) {
    if (awaited != null
        && behindAt < 0
        && awaited.mark().equals(contents.mark())
        && watch.revision() >= awaited.revision()) {
      confirm(awaited);
    }
  }

  private void probe() {
    reportContact();
    boolean late = System.nanoTime() - confirmedNanos >= stalenessNanos / 2;
    boolean stuck = behindAt == contents.mark().revision();
    boolean overdue = ++probes % PROBES_PER_COMPARISON == 0 || stuck || late;
    try {
      CacheProbe now =
          overdue
              ? CacheProbe.ofAllKeys(probed, keys, contents)
              : CacheProbe.ofRevision(probed, keys, contents);
      boolean behind = overdue && !now.same();
      boolean restored = now.wentBack() || now.revision() < storeRevision;
      storeRevision = now.revision();
      if (restored) {
        restored();
      } else if (behind && now.mark().revision() == behindAt) {
        mustList = true;
      } else if (now.same()) {
        confirm(now);
      } else if (awaited == null) {
        awaited = now;
      }
      behindAt = behind ? now.mark().revision() : -1;
    } catch (MetastoreException e) {
      if (!Backoff.isTransient(e)) {
        throw e;
      }
      // The watch stays open, and continues by itself when the store is back.
      failure = e;
      reportContact();
    } finally {
      probedNanos = System.nanoTime();
    }
  }

  /** Records that the cache has everything that the store had when it was probed. */
  private void confirm(CacheProbe probe) {
    confirmedNanos = probe.askedNanos();
    awaited = null;
    failure = null;
    backoff.reset();
    reportContact();
  }
}
