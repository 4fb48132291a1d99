package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Copy of the queue of a lock for which several threads of one store wait. One watch serves them
 * all, and the next holder needs no read.
 *
 * <p>The copy may lag. That is safe, because keys join only at the end: a key that was the first at
 * any revision is the first as long as it exists. The copy ends at any doubt, such as a lost
 * connection, and its waiters then read the queue themselves. Thread-safe.
 */
final class QueueView {
  /** Longest time for which a later call can pass a deferred join. */
  private static final Duration JOIN_DELAY_MAX = Duration.ofMillis(50);

  private final QueueKeys queue;
  private final DeferredJoins joins = new DeferredJoins(JOIN_DELAY_MAX);
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ending = lock.newCondition();
  // Number of the watch's notices that are not handled yet.
  private final AtomicInteger notices = new AtomicInteger();
  // The revision in which each key was created, in that order. Guarded by lock, like all below.
  private final LinkedHashMap<Bytes, Long> keys = new LinkedHashMap<>();
  private final Map<Bytes, Condition> waiters = new HashMap<>();
  // The revision that the keys show. 0 before the first read, and amid the events of a revision.
  private long revision;
  private long lastUseNanos = System.nanoTime();
  // Written under lock.
  private volatile boolean ended;

  QueueView(QueueKeys queue) {
    this.queue = queue;
  }

  /** Follows the queue until the copy is idle or in doubt. */
  void follow(Metastore store) {
    Keys all = queue.all();
    try {
      RangeResult first = store.range(Range.of(all).ascending(Range.SortBy.CREATE_REVISION));
      change(first.revision(), () -> first.entries().forEach(this::add));
      // Not from the next revision: Contender has the reason.
      try (Watch watch = store.watch(WatchOptions.of(all).from(first.revision()))) {
        watch.onActivity(() -> takeEvents(watch, first.revision()));
        awaitEndOrIdleness();
      }
    } catch (MetastoreException e) {
      // Each waiter meets the failure itself, if it lasts.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      end();
    }
  }

  /**
   * Runs on the store's threads, so that only the next holder is woken. They must not wait for each
   * other, so a second one leaves its work to the first.
   */
  private void takeEvents(Watch watch, long after) {
    if (notices.getAndIncrement() > 0) {
      return;
    }
    try {
      do {
        applyEvents(watch, after);
      } while (notices.decrementAndGet() > 0);
    } catch (MetastoreException interrupted) {
      end();
    } catch (RuntimeException | Error e) {
      // The watch would only log it, and the waiters would wait for ever.
      end();
      throw e;
    }
  }

  private void applyEvents(Watch watch, long after) {
    while (!ended) {
      Optional<WatchEvent> next = watch.poll(Duration.ZERO);
      if (watch.reconnections() > 0 || watch.outcome().isPresent()) {
        end();
      } else if (next.isEmpty()) {
        return;
      } else if (next.get().revision() > after) {
        WatchEvent event = next.get();
        change(watch.revision() >= event.revision() ? event.revision() : 0, () -> apply(event));
      }
    }
  }

  private void add(KeyValue entry) {
    if (entry.lease() != 0 && queue.isContender(entry)) {
      keys.put(entry.key(), entry.createRevision());
    } else if (queue.isContender(entry)) {
      // A put by hand has taken the key off its lease. Its waiter leaves the copy, and repairs
      // that.
      keys.put(entry.key(), 0L);
      signal(entry.key());
    }
  }

  private void apply(WatchEvent event) {
    if (event instanceof WatchEvent.Stored put) {
      add(put.entry());
    } else {
      keys.remove(event.key());
      signal(event.key());
    }
  }

  private void change(long reached, Runnable change) {
    lock.lock();
    try {
      change.run();
      revision = reached;
      if (reached != 0 && !keys.isEmpty()) {
        signal(keys.firstEntry().getKey());
      }
    } finally {
      lock.unlock();
    }
  }

  private void signal(Bytes key) {
    Condition waiter = waiters.get(key);
    if (waiter != null) {
      waiter.signal();
    }
  }

  private void awaitEndOrIdleness() throws InterruptedException {
    long interval = Background.CHECK_INTERVAL.toNanos();
    lock.lock();
    try {
      while (!ended && (!waiters.isEmpty() || System.nanoTime() - lastUseNanos < interval)) {
        var _ = ending.awaitNanos(interval);
      }
    } finally {
      lock.unlock();
    }
  }

  DeferredJoins joins() {
    return joins;
  }

  /** Returns true if a new contender would be behind at least two waiters of this copy. */
  boolean hasSeveralWaiters() {
    lock.lock();
    try {
      return waiters.size() > 1;
    } finally {
      lock.unlock();
    }
  }

  /** Ends the copy and all waits. */
  void end() {
    lock.lock();
    try {
      ended = true;
      ending.signal();
      waiters.values().forEach(Condition::signal);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until a place, which no other call shares, is the first.
   *
   * @return a revision at which it was the first; empty if the time has passed, the place may be
   *     lost, or the copy has ended
   */
  OptionalLong awaitFirst(Place place, long nanos) {
    long start = System.nanoTime();
    Condition turn = lock.newCondition();
    lock.lock();
    try {
      waiters.put(place.key(), turn);
      for (long left = nanos; left > 0; left = nanos - (System.nanoTime() - start)) {
        boolean shown = revision >= place.revision();
        boolean gone = shown && keys.getOrDefault(place.key(), 0L) != place.revision();
        if (ended || gone || !place.lease().isAlive()) {
          break;
        }
        if (shown && keys.firstEntry().getKey().equals(place.key())) {
          return OptionalLong.of(revision);
        }
        var _ = turn.awaitNanos(Math.min(left, Background.CHECK_INTERVAL.toNanos()));
      }
      return OptionalLong.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    } finally {
      waiters.remove(place.key());
      lastUseNanos = System.nanoTime();
      lock.unlock();
    }
  }
}
