package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Codec;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.WorkQueue;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Workers of the queue in a {@link TransactionSearch}. Each acknowledgement counts its item in the
 * same transaction, so every offered item must end with the count 1. Thread-safe.
 */
final class QueueWorkers {
  /** Prefix of the queue and the counts. It sorts after the keys of the transactions. */
  static final String PREFIX = "~/";

  private static final String COUNTS = PREFIX + "counts/";

  private final Supplier<Metastore> connections;
  private final AtomicInteger kills = new AtomicInteger();

  QueueWorkers(Supplier<Metastore> connections) {
    this.connections = connections;
  }

  static WorkQueue<String> queueOf(Metastore store) {
    return store.queue(PREFIX + "jobs", Codec.TEXT).withTtl(Duration.ofSeconds(5));
  }

  /** Returns the number of workers that have ended while they had an item. */
  int kills() {
    return kills.get();
  }

  /** Runs one worker after the other. */
  void work(Random random, BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      try (Metastore store = connections.get()) {
        for (int left = random.nextInt(10, 40); left >= 0 && !stopped.getAsBoolean(); left--) {
          step(store, left == 0, random.nextInt(10));
        }
      }
    }
  }

  private void step(Metastore store, boolean isKilled, int fate) throws InterruptedException {
    try {
      Optional<WorkQueue.Item<String>> taken = queueOf(store).poll(Duration.ofSeconds(1));
      if (taken.isPresent() && isKilled) {
        // The store closes next, and leaves the item's lease to expire.
        kills.incrementAndGet();
      } else if (taken.isPresent()) {
        try (WorkQueue.Item<String> item = taken.get()) {
          if (fate > 0) {
            acknowledge(store, item);
          }
          if (fate == 1) {
            // Must be refused, or the count shows it.
            acknowledge(store, item);
          }
        }
      }
    } catch (RefusedException e) {
      assertEquals(ErrorCode.CONDITION_FAILED, e.code(), e::toString);
    } catch (MetastoreException e) {
      // The item is acknowledged, or it returns.
    }
  }

  private void acknowledge(Metastore store, WorkQueue.Item<String> item) {
    String count = COUNTS + item.value();
    store.transactWithoutResult(
        tx -> {
          tx.acknowledge(item);
          tx.put(count, tx.get(count).orElse("") + "1");
        });
  }

  /** Checks that the items of the committed transactions, and only those, were counted once. */
  void check(Metastore store, List<String> offered) {
    Range counts = Range.of(Keys.prefix(COUNTS));
    Map<String, String> found = new TreeMap<>();
    for (KeyValue count : Await.answer("the counts", () -> store.range(counts)).entries()) {
      found.put(count.keyText().substring(COUNTS.length()), count.valueText());
    }
    for (String item : offered) {
      assertEquals("1", found.remove(item), "acknowledgements of the item " + item);
    }
    assertEquals(Map.of(), found, "items that no committed transaction has offered");
  }
}
