package io.metastore.core.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.Ops;
import io.metastore.core.Texts;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of scans at older revisions that go on without passing the old versions. */
final class PastScanTest {
  private static final int KEYS = 40;
  private static final String LARGE = "x".repeat(3000);

  private DrainedStore store;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    store = new DrainedStore(directory);
  }

  @AfterEach
  void close() {
    store.close();
    assertEquals(0, store.engine().openCursors());
  }

  private static String key(int number) {
    return "k" + (100_000 + number);
  }

  private static List<String> read(KeyScan scan) {
    List<String> records = new ArrayList<>();
    try (scan) {
      while (scan.next()) {
        records.add(DrainedStore.text(scan.key()) + "@" + scan.record().modRevision());
      }
    }
    return records;
  }

  private void change(Random random) {
    int at = random.nextInt(KEYS);
    String value = random.nextInt(4) == 0 ? "small" : LARGE;
    switch (random.nextInt(12)) {
      case 0 -> store.drain(Texts.delete(key(at), key(at + 1 + random.nextInt(4))));
      case 1 -> store.txn(Ops.txn(Ops.delete(key(at)), Ops.put(key(at + 1), value)));
      default -> store.put(key(at), value);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void eachRevisionHasTheRecordsThatAllVersionsGive(long seed) {
    Random random = new Random(seed);
    IntStream.range(0, 300).forEach(n -> change(random));
    int switched = 0;
    for (long revision = 1; revision < store.state().revision(); revision++) {
      KeyRange range =
          KeyRange.of(
              DrainedStore.key(key(random.nextInt(KEYS / 4))),
              DrainedStore.key(key(KEYS - random.nextInt(KEYS / 2))));
      var direction = random.nextBoolean() ? ScanDirection.FORWARD : ScanDirection.BACKWARD;
      var part = random.nextBoolean() ? RecordPart.WHOLE : RecordPart.METADATA;
      var unused = store.engine().takeScans(Keyspace.LOG);
      assertEquals(
          read(new HistoryScan(store.view().view(), range, revision, direction, part)),
          read(new PastScan(store.view(), range, revision, direction, part)),
          "revision " + revision);
      switched += store.engine().takeScans(Keyspace.LOG).size();
    }
    assertTrue(switched > 200, switched + " scans have read LOG");
  }

  private long fill(int keys) {
    for (int version = 0; version < 4; version++) {
      store.drain(
          IntStream.range(0, keys)
              .mapToObj(n -> Texts.put(key(n), LARGE))
              .toArray(Proposal[]::new));
    }
    return store.state().revision();
  }

  @Test
  void aListAtARecentRevisionDoesNotReadOlderVersions() {
    long revision = fill(500);
    store.put(key(300), "changed");
    store.delete(Texts.delete(key(400), key(401)));
    long before = store.engine().bytesPassed();
    assertEquals(500, store.range(Texts.range("k", "l").setRevision(revision)).getKvsCount());
    long passed = store.engine().bytesPassed() - before;
    assertTrue(passed < 550L * LARGE.length(), passed + " bytes");
  }

  @Test
  void aTransactionSeesTheKeysThatItHasDeletedAtAnOlderRevision() {
    RangeRequest.Builder list = Texts.range("k", "l").setRevision(fill(KEYS));
    var response = store.txn(Ops.txn(Ops.delete(key(30)), Ops.range(list)));
    assertEquals(KEYS, response.getResponses(1).getResponseRange().getKvsCount());
  }

  @Test
  void moreDeletedKeysThanTheScanCanHoldAreAllFound() {
    String tail = "-".repeat(2000);
    for (int version = 0; version < 2; version++) {
      IntStream.range(0, 100).forEach(n -> store.put(key(n) + tail, LARGE));
    }
    long revision = store.state().revision();
    store.delete(Texts.delete(key(30), "l"));
    assertEquals(100, store.range(Texts.range("k", "l").setRevision(revision)).getKvsCount());
  }
}
