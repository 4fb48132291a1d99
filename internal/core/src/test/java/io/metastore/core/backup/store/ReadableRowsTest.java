package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReadableRowsTest {
  private static final long SEED = Seed.of("ReadableRowsTest");

  /**
   * Rows of which some fail every cursor that reaches them.
   *
   * @param inBlocks true if a seek to just before a damaged row fails too, whatever its range
   */
  private record Rows(NavigableSet<String> keys, Set<String> damaged, boolean inBlocks)
      implements StorageView {
    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      throw new AssertionError("a scan needs no get");
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      Iterator<String> left =
          (direction == ScanDirection.FORWARD ? keys : keys.reversed())
              .stream().filter(key -> range.contains(bytes(key))).iterator();
      String sought = keys.ceiling(new String(range.from(), StandardCharsets.ISO_8859_1));
      if (inBlocks && direction == ScanDirection.FORWARD && damaged.contains(sought)) {
        throw StorageException.damage("damaged", null);
      }
      return new Cursor() {
        private String key = "";

        @Override
        public boolean next() {
          key = left.hasNext() ? left.next() : "";
          if (damaged.contains(key)) {
            throw StorageException.damage("damaged", null);
          }
          return !key.isEmpty();
        }

        @Override
        public byte[] key() {
          return bytes(key);
        }

        @Override
        public byte[] value() {
          return bytes(key);
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public void close() {}
  }

  private static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void theRowsBetweenDamagedBlocksAreVisitedOnce() throws IOException {
    Random random = new Random(SEED);
    for (int round = 0; round < 10; round++) {
      List<String> keys = IntStream.range(0, 400).mapToObj("/k/%03d"::formatted).toList();
      Set<String> damaged = new HashSet<>();
      for (int from = 1; from < keys.size(); from += 100) {
        int first = from + random.nextInt(50);
        damaged.addAll(keys.subList(first, first + 1 + random.nextInt(20)));
      }

      List<String> visited = new ArrayList<>();
      List<KeyRange> gaps =
          ReadableRows.scan(
              new Rows(new TreeSet<>(keys), damaged, true),
              Keyspace.CURRENT,
              (key, value) -> visited.add(new String(key, StandardCharsets.UTF_8)));

      assertEquals(
          keys.stream().filter(key -> !damaged.contains(key)).toList(),
          visited.stream().sorted().toList());
      assertEquals(
          damaged,
          keys.stream()
              .filter(key -> gaps.stream().anyMatch(gap -> gap.contains(bytes(key))))
              .collect(Collectors.toSet()));
    }
  }

  /** A lost blob file has values from the whole range of keys. */
  @Test
  void singleDamagedValuesCostNoOtherRow() throws IOException {
    Random random = new Random(SEED);
    NavigableSet<String> keys = new TreeSet<>();
    Set<String> damaged = new HashSet<>();
    for (int n = 0; n < 200; n++) {
      String key = "/pods/%d/web-%x".formatted(random.nextInt(40), random.nextInt(4096));
      keys.add(key);
      if (random.nextBoolean()) {
        damaged.add(key);
      }
    }

    Set<String> visited = new HashSet<>();
    List<KeyRange> gaps =
        ReadableRows.scan(
            new Rows(keys, damaged, false),
            Keyspace.CURRENT,
            (key, value) -> assertTrue(visited.add(new String(key, StandardCharsets.UTF_8))));

    assertEquals(keys.size() - damaged.size(), visited.size());
    assertTrue(gaps.stream().allMatch(ReadableRows::isOneKey));
    assertEquals(
        damaged,
        gaps.stream()
            .map(gap -> new String(gap.from(), StandardCharsets.UTF_8))
            .collect(Collectors.toSet()));
  }
}
