package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.PrefixCache;
import io.metastore.api.WatchEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Entries of a {@link PrefixCache} at one revision. Thread-safe. */
final class CacheContents {
  /** Revision and number of entries at one moment. */
  record Mark(long revision, int size) {}

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition advanced = lock.newCondition();
  // Guarded by lock, like all fields below.
  private NavigableMap<Bytes, KeyValue> entries = new TreeMap<>();
  private long revision;
  // Made on demand, so that a change costs no copy unless somebody asks for a snapshot.
  private @Nullable NavigableMap<Bytes, KeyValue> copy;

  Optional<KeyValue> get(Bytes key) {
    lock.lock();
    try {
      return Optional.ofNullable(entries.get(key));
    } finally {
      lock.unlock();
    }
  }

  List<KeyValue> entries(Bytes prefix) {
    lock.lock();
    try {
      List<KeyValue> found = new ArrayList<>();
      // Not a stream, which would first count the whole tail of the map.
      for (KeyValue entry : entries.tailMap(prefix).values()) {
        if (!entry.key().startsWith(prefix)) {
          break;
        }
        found.add(entry);
      }
      return Collections.unmodifiableList(found);
    } finally {
      lock.unlock();
    }
  }

  Mark mark() {
    lock.lock();
    try {
      return new Mark(revision, entries.size());
    } finally {
      lock.unlock();
    }
  }

  PrefixCache.Snapshot snapshot() {
    lock.lock();
    try {
      if (copy == null) {
        copy = Collections.unmodifiableNavigableMap(new TreeMap<>(entries));
      }
      return new PrefixCache.Snapshot(revision, copy);
    } finally {
      lock.unlock();
    }
  }

  /** Applies all events of one revision. Returns empty if the contents are past that revision. */
  Optional<PrefixCache.Change> apply(List<WatchEvent> events) {
    long next = events.getFirst().revision();
    lock.lock();
    try {
      if (next <= revision) {
        return Optional.empty();
      }
      List<WatchEvent> applied = new ArrayList<>();
      for (WatchEvent event : events) {
        applied.add(
            switch (event) {
              case WatchEvent.Stored stored ->
                  new WatchEvent.Stored(
                      stored.entry(),
                      Optional.ofNullable(entries.put(stored.key(), stored.entry())));
              case WatchEvent.Deleted deleted ->
                  new WatchEvent.Deleted(
                      deleted.key(), next, Optional.ofNullable(entries.remove(deleted.key())));
            });
      }
      copy = null;
      advanceTo(next);
      return Optional.of(new PrefixCache.Change(next, applied, false));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Replaces the entries by a list, which this object owns afterwards. Returns the differences;
   * empty if the contents are past the list's revision.
   *
   * @param restored true if the store has gone back, so that the contents follow it
   */
  Optional<PrefixCache.Change> replace(
      long listed, NavigableMap<Bytes, KeyValue> list, boolean restored) {
    NavigableMap<Bytes, KeyValue> former;
    lock.lock();
    try {
      if (listed < revision && !restored) {
        return Optional.empty();
      }
      former = entries;
      entries = list;
      copy = null;
      advanceTo(listed);
    } finally {
      lock.unlock();
    }
    // Readers need not wait for this: only the calling thread changes entries.
    return Optional.of(differences(former, listed, list));
  }

  /** Returns the events that lead from some entries to those of a list, in key order. */
  static PrefixCache.Change differences(
      NavigableMap<Bytes, KeyValue> former, long listed, NavigableMap<Bytes, KeyValue> list) {
    List<WatchEvent> events = new ArrayList<>();
    for (KeyValue old : former.values()) {
      if (!list.containsKey(old.key())) {
        events.add(new WatchEvent.Deleted(old.key(), listed, Optional.of(old)));
      }
    }
    for (KeyValue entry : list.values()) {
      KeyValue old = former.get(entry.key());
      if (!entry.equals(old)) {
        events.add(new WatchEvent.Stored(entry, Optional.ofNullable(old)));
      }
    }
    events.sort(Comparator.comparing(WatchEvent::key));
    return new PrefixCache.Change(listed, events, true);
  }

  /** Moves on to a later revision with the same entries, unless they have changed since a mark. */
  void skip(Mark from, long to) {
    lock.lock();
    try {
      if (revision == from.revision() && to > revision) {
        advanceTo(to);
      }
    } finally {
      lock.unlock();
    }
  }

  private void advanceTo(long next) {
    revision = next;
    advanced.signalAll();
  }

  /** Waits for a revision, for a limited time. Returns true if it is reached. */
  boolean await(long wanted, long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = nanos;
      while (revision < wanted && left > 0) {
        left = advanced.awaitNanos(left);
      }
      return revision >= wanted;
    } finally {
      lock.unlock();
    }
  }
}
