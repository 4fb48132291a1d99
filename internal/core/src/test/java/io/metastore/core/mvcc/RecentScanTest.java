package io.metastore.core.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.message.Proposal;
import io.metastore.testkit.storage.Seed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the scan with a {@link HistoryScan} after random changes. */
final class RecentScanTest {
  private static final int KEYS = 200;

  private final long seed = Seed.of("RecentScanTest");
  private final Random random = new Random(seed);

  private String key() {
    return "k" + random.nextInt(KEYS);
  }

  private Proposal change() {
    String key = key();
    return switch (random.nextInt(20)) {
      case 0 -> Texts.delete(key, key + "3");
      case 1, 2, 3 -> Texts.delete(key);
      case 4 -> Texts.put(key, "large".repeat(1000));
      default -> Texts.put(key, "v" + random.nextInt());
    };
  }

  private static List<String> all(KeyScan scan) {
    List<String> keys = new ArrayList<>();
    try (scan) {
      while (scan.next()) {
        KeyRecord record = scan.record();
        keys.add(
            new String(scan.key(), StandardCharsets.UTF_8) + Arrays.toString(record.encoded()));
      }
    }
    return keys;
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void hasTheKeysOfItsRevision(String engine, @TempDir Path directory) {
    try (StoreUnderTest store = StoreUnderTest.open(engine, directory)) {
      store.doneTogether(List.of(Texts.finalizeUpgrade()));
      for (int round = 1; round <= 100; round++) {
        store.doneTogether(Stream.generate(this::change).limit(round == 1 ? 500 : 10).toList());
        if (round % 40 == 0) {
          store.done(StoreUnderTest.compaction(store.stateMachine().state().revision() - 3));
          var _ = store.purgeStep(1 + random.nextInt(200));
        }
        try (PublishedView view = store.view()) {
          KeyRange range =
              random.nextBoolean()
                  ? KeyRange.all()
                  : KeyRange.of(Texts.bytes(key()).toByteArray(), Texts.bytes(key()).toByteArray());
          long revision =
              Math.max(view.compactedRevision(), view.revisionToRead() - 1 - random.nextInt(20));
          for (ScanDirection direction : ScanDirection.values()) {
            assertEquals(
                all(new HistoryScan(view.view(), range, revision, direction, RecordPart.WHOLE)),
                all(new RecentScan(view, range, revision, direction, RecordPart.WHOLE)),
                "seed " + seed);
          }
        }
      }
    }
  }
}
