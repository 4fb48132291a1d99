package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.UnavailableException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Chooses the items of one work queue that the workers of one store try to claim (ADR 114). The
 * choice only saves work: the store checks each claim. Thread-safe.
 *
 * <p>Two workers of this store never choose the same item. To avoid the workers of other stores,
 * each draws a slot below the <i>spread</i>, which a lost claim doubles and a won claim shrinks. In
 * a long queue, the slot is the position of the item. If there are fewer items, the worker waits in
 * proportion to its slot, and mostly learns meanwhile that another store has claimed the item.
 */
final class FreeItems {
  private static final int SPREAD_MAX = 256;

  /** With this factor, the spread is steady when a sixth of the claims is lost. */
  private static final double SPREAD_AFTER_WIN = 0.875;

  private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long UNANSWERED = Long.MAX_VALUE;

  // Wakes one waiting worker, who wakes the next one on leaving.
  private final Semaphore activity = new Semaphore(0);
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock.
  private final ItemWindow window;
  // Items that were chosen, each with the revision at which the window knows the claim's result.
  private final Map<Bytes, Long> chosen = new ConcurrentHashMap<>();
  // Both are estimates, so an update may be lost.
  private volatile double spread = 1;
  private volatile long claimNanos;

  FreeItems(WorkKeys keys) {
    window = new ItemWindow(keys, activity::release, this::forgetAnswered);
  }

  /**
   * A read shows the results of all answered claims, even if a restore has lowered the revision.
   */
  private void forgetAnswered() {
    chosen.values().removeIf(known -> known != UNANSWERED);
  }

  /**
   * Waits for a free item, and returns its id. The caller must report the result of its claim.
   *
   * @return empty if the store had no free item after that time
   */
  Optional<Bytes> choose(RecipeHost store, long nanos) throws InterruptedException {
    long start = System.nanoTime();
    double share = ThreadLocalRandom.current().nextDouble();
    // Since the start. Negative while no item is free.
    long freeSince = -1;
    try {
      while (true) {
        long elapsed = System.nanoTime() - start;
        long wait = nanos - elapsed;
        // During an outage, each worker ahead holds the lock for a whole timeout.
        if (!lock.tryLock(Math.max(wait, store.timeout().toNanos()), TimeUnit.NANOSECONDS)) {
          throw new UnavailableException(ErrorCode.TIMEOUT, "the queue was not read in time");
        }
        try {
          double slots = spread;
          int slot = (int) (share * slots);
          List<Bytes> free = firstFree(store.wholeStore(), slot + 1, wait <= 0);
          if (free.isEmpty()) {
            freeSince = -1;
          } else {
            freeSince = freeSince < 0 ? elapsed : freeSince;
            long delay = slot * Math.min(claimNanos, (long) (DELAY_NANOS_MAX / slots));
            wait = slot < free.size() ? 0 : Math.min(wait, freeSince + delay - elapsed);
          }
          if (wait <= 0) {
            return free.isEmpty() ? Optional.empty() : reserve(free.get(slot % free.size()));
          }
        } finally {
          lock.unlock();
        }
        var _ = activity.tryAcquire(wait, TimeUnit.NANOSECONDS);
      }
    } finally {
      activity.release();
    }
  }

  private Optional<Bytes> reserve(Bytes id) {
    chosen.put(id, UNANSWERED);
    return Optional.of(id);
  }

  /**
   * Returns the oldest free items.
   *
   * @param certain true to ask the store before the result is empty, because the watch may lag
   */
  private List<Bytes> firstFree(Metastore store, int count, boolean certain) {
    activity.drainPermits();
    window.follow(store, SPREAD_MAX + chosen.size());
    List<Bytes> free = notChosen(count);
    if (free.isEmpty() && certain) {
      window.load(store, chosen.size());
      return notChosen(count);
    }
    return free;
  }

  private List<Bytes> notChosen(int count) {
    chosen.values().removeIf(known -> known <= window.revision());
    return window.unclaimed().filter(id -> !chosen.containsKey(id)).limit(count).toList();
  }

  /** Reports a claim that the store has answered at a revision, after some time. */
  void answered(Bytes id, boolean won, long revision, long nanos) {
    spread = won ? Math.max(1, spread * SPREAD_AFTER_WIN) : Math.min(SPREAD_MAX, spread * 2);
    claimNanos = nanos;
    chosen.put(id, revision);
    activity.release();
  }

  /** Reports a claim without an answer. */
  void failed(Bytes id) {
    chosen.remove(id);
    activity.release();
  }

  /** Ends the watch, when no worker waits. */
  void close() {
    lock.lock();
    try {
      window.close();
    } finally {
      lock.unlock();
    }
  }
}
