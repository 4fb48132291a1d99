package io.metastore.backup.bolt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BoltFileTest {
  private static final List<String> BUCKETS = List.of("empty", "small", "large", "long keys");

  @TempDir Path folder;

  private static String name(int number, int length) {
    return "%08d".formatted(number) + "x".repeat(length);
  }

  private static void fill(
      BoltFileBuilder builder, NavigableMap<String, String> entries, String bucket, int keyBytesMax)
      throws IOException {
    SplittableRandom random = new SplittableRandom(Seed.of("BoltFileTest, " + bucket));
    int count = bucket.equals("small") ? 3 : 3000;
    for (int i = 0; i < count; i++) {
      String key = name(i, random.nextInt(keyBytesMax));
      // Some values are larger than a page.
      String value = "v".repeat(random.nextInt(random.nextInt(100) == 0 ? 20_000 : 200));
      entries.put(key, value);
    }
    List<String> keys = new ArrayList<>(entries.descendingKeySet());
    for (String key : keys) {
      builder.put(
          bucket,
          key.getBytes(StandardCharsets.UTF_8),
          entries.getOrDefault(key, "").getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void everyEntryIsReadAgainInOrder() throws IOException {
    TreeMap<String, TreeMap<String, String>> expected = new TreeMap<>();
    BUCKETS.forEach(bucket -> expected.put(bucket, new TreeMap<>()));
    Path path = folder.resolve("file");
    long size;
    try (BoltFileBuilder builder = new BoltFileBuilder(BUCKETS, folder, 100_000)) {
      fill(builder, Objects.requireNonNull(expected.get("small")), "small", 10);
      fill(builder, Objects.requireNonNull(expected.get("large")), "large", 10);
      fill(builder, Objects.requireNonNull(expected.get("long keys")), "long keys", 5_000);
      BoltFilePages pages = builder.open((key, reference) -> reference);
      size = pages.size();
      try (OutputStream out = Files.newOutputStream(path)) {
        for (byte[] page = pages.next(); page != null; page = pages.next()) {
          out.write(page);
        }
      }
    }
    assertEquals(size, Files.size(path));
    try (BoltFile file = BoltFile.open(FileChannel.open(path), path.toString(), size)) {
      TreeMap<String, TreeMap<String, String>> found = new TreeMap<>();
      for (String bucket : file.buckets()) {
        TreeMap<String, String> entries = new TreeMap<>();
        List<String> order = new ArrayList<>();
        file.forEach(
            bucket,
            (key, value, at) -> {
              String text = new String(key, StandardCharsets.UTF_8);
              entries.put(text, new String(value, StandardCharsets.UTF_8));
              order.add(text);
            });
        assertTrue(order.equals(List.copyOf(entries.keySet())), bucket + " is not in order");
        found.put(bucket, entries);
        assertEquals(
            entries.isEmpty() ? "" : entries.lastKey(),
            file.lastKey(bucket).map(key -> new String(key, StandardCharsets.UTF_8)).orElse(""));
      }
      assertTrue(expected.equals(found), "some entries differ");
    }
  }
}
