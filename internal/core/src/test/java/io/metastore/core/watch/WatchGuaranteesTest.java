package io.metastore.core.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.Proposal;
import io.metastore.core.model.Messages;
import io.metastore.support.model.Command.Delete;
import io.metastore.support.model.Command.Operation;
import io.metastore.support.model.Command.Put;
import io.metastore.support.model.Command.Txn;
import io.metastore.support.model.KeyChange;
import io.metastore.support.model.KeyInterval;
import io.metastore.support.model.Model;
import io.metastore.support.model.Subject;
import io.metastore.support.watch.EventHistory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests of the guarantees of watches. Random clients watch a random history; their streams stop,
 * continue, and are closed and opened again. The events that they receive are checked against the
 * model's history, one guarantee after the other.
 */
final class WatchGuaranteesTest {
  private static final int KEYS = 12;
  private static final int STREAMS = 8;
  private static final int STEPS = 1000;
  private static final long NEVER_COMPACTED = -1;

  /** Number of puts at the end. No watch starts further ahead than these reach. */
  private static final int LAST_PUTS = 30;

  @TempDir Path directory;

  private final Model model = new Model(new Subject.Limits(128, 2));

  @DisplayName(
      "91: filterable, ordered, unique, atomic, bookmarkable, resumable, reliable, prev_kv")
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {3, 6})
  void guaranteesHold(long seed) {
    check(seed);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 4, 5})
  @Tag("long")
  void guaranteesHoldWithFurtherSeeds(long seed) {
    check(seed);
  }

  private void check(long seed) {
    System.out.println("watch guarantees: seed " + seed);
    Random random = new Random(seed);
    WatchHubOptions tight =
        new WatchHubOptions(
            Duration.ofMillis(100),
            random.nextBoolean() ? 2 << 20 : 600,
            1 << (10 + random.nextInt(8)),
            1 << 20,
            Duration.ofMillis(1 + random.nextInt(20)));
    WatchLimits limits = new WatchLimits(1 << random.nextInt(8), 1 << random.nextInt(8), STREAMS);
    try (WatchedStore store =
        new WatchedStore(directory, tight, WatchedStore.memory(Long.MAX_VALUE), limits)) {
      List<RandomWatchClient> watchers = new ArrayList<>();
      for (int i = 0; i < STREAMS; i++) {
        watchers.add(new RandomWatchClient(store, random));
      }
      for (int step = 0; step < STEPS; step++) {
        apply(store, operations(random));
        if (random.nextInt(4) == 0) {
          watchers.get(random.nextInt(STREAMS)).act(random);
        }
        // From time to time all clients fall so far behind that the history must be read.
        if (random.nextInt(300) == 0) {
          for (int i = 0; i < 1500; i++) {
            apply(store, List.of(put(key(random), "x".repeat(random.nextInt(2000)))));
          }
        }
      }
      for (int i = 0; i < LAST_PUTS; i++) {
        apply(store, List.of(put(key(random), "last")));
      }
      EventHistory history = new EventHistory(events(), NEVER_COMPACTED);
      watchers.forEach(watcher -> watcher.finish(history));
      assertEquals(Optional.empty(), store.failure());
    }
  }

  private void apply(WatchedStore store, List<Operation> drain) {
    drain.forEach(model::execute);
    long revision = store.apply(drain.stream().map(Messages::proposal).toArray(Proposal[]::new));
    assertEquals(model.revision(), revision);
  }

  private List<KeyChange> events() {
    List<KeyChange> events = new ArrayList<>();
    for (long revision = 1; revision <= model.revision(); revision++) {
      events.addAll(model.events(revision));
    }
    return events;
  }

  private static List<Operation> operations(Random random) {
    List<Operation> drain = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      drain.add(operation(random));
    }
    return drain;
  }

  private static Operation operation(Random random) {
    String key = key(random);
    return switch (random.nextInt(5)) {
      case 0 -> new Delete(KeyInterval.of(key), false);
      case 1 -> new Delete(new KeyInterval(key, key(random)), false);
      case 2 -> {
        Set<String> keys = new TreeSet<>();
        for (int i = 0; i < 4; i++) {
          keys.add(key(random));
        }
        List<Operation> together = new ArrayList<>();
        for (String one : keys) {
          together.add(
              random.nextInt(4) == 0
                  ? new Delete(KeyInterval.of(one), false)
                  : put(one, value(random)));
        }
        yield new Txn(List.of(), together, List.of());
      }
      default -> put(key, value(random));
    };
  }

  private static Put put(String key, String value) {
    return new Put(key, value, 0, false, false, false);
  }

  private static String key(Random random) {
    return "k" + random.nextInt(KEYS);
  }

  private static String value(Random random) {
    return "v" + random.nextInt() + "x".repeat(random.nextInt(100));
  }
}
