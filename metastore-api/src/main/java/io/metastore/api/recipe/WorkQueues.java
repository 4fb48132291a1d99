package io.metastore.api.recipe;

import io.metastore.api.host.RecipeSlot;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** The {@link FreeItems} of the work queues from which a store's workers take. Thread-safe. */
final class WorkQueues {
  /** The watch of a queue ends if nobody has taken for this time, or at most twice this time. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** Use of a queue's free items by the workers that wait for them. */
  static final class Use implements AutoCloseable {
    private final FreeItems items;
    // Grows only while the map of all queues locks this entry.
    private final AtomicInteger workers = new AtomicInteger();
    private final AtomicBoolean recent = new AtomicBoolean();

    private Use(WorkKeys keys) {
      items = new FreeItems(keys);
    }

    FreeItems items() {
      return items;
    }

    /** Ends the use by one worker. */
    @Override
    public void close() {
      recent.set(true);
      workers.decrementAndGet();
    }
  }

  private final RecipeSlot slot;
  private final Map<WorkKeys, Use> queues = new ConcurrentHashMap<>();

  WorkQueues(RecipeSlot slot) {
    this.slot = slot;
  }

  /** Begins the use by one worker. */
  Use use(WorkKeys keys) {
    return queues.compute(
        keys,
        (same, present) -> {
          Use use = present != null ? present : new Use(keys);
          if (present == null) {
            sweepLater(keys, use);
          }
          use.workers.incrementAndGet();
          return use;
        });
  }

  private void sweepLater(WorkKeys keys, Use use) {
    // A store that closes ends its watches itself.
    var _ = slot.delay(IDLE).thenRun(() -> sweep(keys, use));
  }

  private void sweep(WorkKeys keys, Use use) {
    if (use.recent.getAndSet(false)
        || queues.computeIfPresent(keys, (same, own) -> own.workers.get() > 0 ? own : null)
            != null) {
      sweepLater(keys, use);
    } else {
      Background.start("work-queue", use.items::close);
    }
  }
}
