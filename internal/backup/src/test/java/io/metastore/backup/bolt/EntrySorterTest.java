package io.metastore.backup.bolt;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.backup.DiskReserve;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated // a reserve holds for the whole process
final class EntrySorterTest {
  @TempDir Path folder;

  @ParameterizedTest(name = "{0} bytes in memory")
  @ValueSource(longs = {1, 5_000, 1 << 30})
  void entriesComeSortedAndTwice(long memoryMax) throws IOException {
    SplittableRandom random = new SplittableRandom(Seed.of("EntrySorterTest"));
    NavigableMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
    try (EntrySorter sorter = new EntrySorter(folder, memoryMax)) {
      for (int i = 0; i < 500; i++) {
        byte[] key = bytes(random, 1 + random.nextInt(20));
        byte[] value = bytes(random, random.nextInt(random.nextInt(50) == 0 ? 300_000 : 50));
        if (expected.putIfAbsent(key, value) == null) {
          sorter.add(key, value.length, value);
        }
      }
      sorter.finish();
      compare(expected, sorter.read(false), false);
      compare(expected, sorter.read(true), true);
    }
  }

  private static byte[] bytes(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static void compare(
      NavigableMap<byte[], byte[]> expected, EntryCursor entries, boolean values)
      throws IOException {
    for (Map.Entry<byte[], byte[]> entry : expected.entrySet()) {
      Element found = Objects.requireNonNull(entries.next());
      assertArrayEquals(entry.getKey(), found.key());
      assertEquals(entry.getValue().length, found.valueBytes());
      if (values) {
        assertArrayEquals(entry.getValue(), found.value());
      }
    }
    assertNull(entries.next());
  }

  @Test
  void temporaryFileGivesWayToTheReserveOfAMember() throws IOException {
    try (EntrySorter sorter = new EntrySorter(folder, 1);
        EntrySorter later = new EntrySorter(folder, 1);
        DiskReserve reserve = DiskReserve.open(folder)) {
      sorter.add(new byte[] {1}, 1, new byte[] {1});
      reserve.keep(folder.toFile().getTotalSpace());
      assertThrows(ClosedChannelException.class, () -> sorter.read(true));
      assertThrows(IOException.class, () -> later.add(new byte[] {1}, 1, new byte[] {1}));
    }
  }

  @Test
  void temporaryFileHasNoNameOnceItIsOpen() throws IOException {
    try (EntrySorter sorter = new EntrySorter(folder, 1)) {
      sorter.add(new byte[] {1}, 1, new byte[] {1});
      try (Stream<Path> files = Files.list(folder)) {
        assertEquals(0, files.count());
      }
    }
  }
}
