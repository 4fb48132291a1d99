package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.testkit.storage.Seed;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

final class EmptySpansTest {
  private static final int DELETED = 20_000;
  private static final byte[] VALUE = {1};

  @TempDir Path directory;

  /** Commits and views of a store, whose steps interleave as those of several threads do. */
  private static final class Model {
    private record View(NavigableSet<byte[]> keys, EmptySpans.Moment moment) {}

    private final EmptySpans spans = new EmptySpans();
    private final List<View> views = new ArrayList<>();
    private final List<Runnable> writer = new ArrayList<>();
    private final List<Runnable> viewer = new ArrayList<>();
    private final List<Runnable> seeks = new ArrayList<>();
    private final Random random;
    private NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private NavigableSet<byte[]> viewed = keys;
    private int narrowed;

    Model(long seed) {
      random = new Random(seed);
    }

    /** Some keys are longer than a bound, and some lie beyond the highest bound. */
    private byte[] key() {
      byte[] key = new byte[random.nextInt(8) == 0 ? 1030 : 1];
      Arrays.fill(key, (byte) (250 + random.nextInt(6)));
      return key;
    }

    void step() {
      switch (random.nextInt(4)) {
        case 0 -> next(writer, this::planCommit);
        case 1 -> next(viewer, this::planView);
        case 2 -> next(seeks, () -> {});
        default -> scan();
      }
    }

    private static void next(List<Runnable> steps, Runnable plan) {
      (steps.isEmpty() ? plan : steps.removeFirst()).run();
    }

    private void planCommit() {
      WriteBatch batch = new WriteBatch();
      NavigableSet<byte[]> after = new TreeSet<>(keys);
      byte[] key = key();
      if (random.nextInt(3) == 0) {
        batch.put(Keyspace.CURRENT, key, VALUE);
        after.add(key);
      } else {
        batch.delete(Keyspace.CURRENT, key);
        after.remove(key);
      }
      writer.addAll(List.of(() -> spans.beginCommit(batch), () -> keys = after, spans::endCommit));
    }

    private void planView() {
      long commits = spans.commits();
      viewer.add(() -> viewed = keys);
      viewer.add(() -> views.add(new View(viewed, spans.moment(commits))));
    }

    private void scan() {
      if (views.isEmpty()) {
        return;
      }
      View view = views.get(Math.max(0, views.size() - 1 - random.nextInt(3)));
      KeyRange wanted = random.nextBoolean() ? KeyRange.from(key()) : KeyRange.of(key(), key());
      KeyRange range = spans.narrow(wanted, view.moment());
      List<byte[]> found = view.keys().stream().filter(range::contains).toList();
      assertEquals(view.keys().stream().filter(wanted::contains).toList(), found);
      narrowed += range.equals(wanted) ? 0 : 1;
      if (!range.isEmpty() && seeks.size() < 3) {
        seeks.add(
            () -> spans.learn(range, found.isEmpty() ? null : found.getFirst(), view.moment()));
      }
    }
  }

  @Test
  void aNarrowedRangeHasTheSameKeysInEveryView() {
    long seed = Seed.of("EmptySpansTest");
    int narrowed = 0;
    for (long run = seed; run < seed + 500; run++) {
      Model model = new Model(run);
      try {
        for (int step = 0; step < 1000; step++) {
          model.step();
        }
      } catch (AssertionError e) {
        throw new AssertionError("seed " + run, e);
      }
      narrowed += model.narrowed;
    }
    assertTrue(narrowed > 1000, "only " + narrowed + " ranges were narrowed, seed " + seed);
  }

  @Test
  void scansOfAQueueSoonPassNoDeletedKey(@TempDir Path other) throws Exception {
    try (StorageEngine engine = open();
        // The counters belong to the thread, so any database shows them.
        RocksDB counters = RocksDB.open(other.toString())) {
      WriteBatch puts = new WriteBatch();
      WriteBatch deletes = new WriteBatch();
      for (int i = 0; i < DELETED; i++) {
        puts.put(Keyspace.CURRENT, key(i), VALUE);
        deletes.delete(Keyspace.CURRENT, key(i));
      }
      puts.put(Keyspace.CURRENT, key(DELETED), VALUE);
      engine.commit(puts);
      try (StorageView before = engine.view()) {
        engine.commit(deletes);
        assertFirst(DELETED, engine);
        assertFirst(DELETED, engine);

        counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
        counters.getPerfContext().reset();
        assertFirst(DELETED, engine);
        assertEquals(0, counters.getPerfContext().getInternalDeleteSkippedCount());

        assertFirst(0, before);
      }
      WriteBatch urgent = new WriteBatch();
      urgent.put(Keyspace.CURRENT, key(7), VALUE);
      engine.commit(urgent);
      assertFirst(7, engine);
    }
  }

  private static void assertFirst(int expected, StorageEngine engine) {
    try (StorageView view = engine.view()) {
      assertFirst(expected, view);
    }
  }

  private static void assertFirst(int expected, StorageView view) {
    try (Cursor cursor = view.scan(Keyspace.CURRENT, KeyRange.all(), ScanDirection.FORWARD)) {
      assertTrue(cursor.next());
      assertArrayEquals(key(expected), cursor.key());
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private StorageEngine open() {
    return new RocksDbEngineProvider().open(StorageOptions.of(directory));
  }
}
