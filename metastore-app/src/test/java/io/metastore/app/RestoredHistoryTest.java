package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.RevisionOrigin;
import io.metastore.api.Txn;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.protocol.history.KeyHistory;
import io.metastore.protocol.history.PrefixChanges;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.storage.Seed;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history of a store that was restored several times, each time from the last one's backup. */
@Tag("long")
class RestoredHistoryTest {
  private static final Bytes KEY = Bytes.of("k");

  @TempDir private Path temp;
  private final List<Long> kept = new ArrayList<>();
  private final List<Long> lost = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void onlyTheLostRevisionsCountAsCompacted(String engine) throws Exception {
    // One store is saved before its first write, so two gaps touch.
    int[] writes = {3, 2, 0, 2, 1};
    for (int life = 0; life < writes.length; life++) {
      EmbeddedSetup options = Metastore.embedded(temp.resolve("store" + life)).withStorage(engine);
      if (life > 0) {
        options.restoreSnapshot(temp.resolve("backup" + (life - 1)));
      }
      int port = FreePorts.next();
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      try (Metastore store = options.servingClients(address).open()) {
        for (int i = 0; i < writes[life]; i++) {
          kept.add(put(store));
        }
        if (life == 1) {
          store.compact(kept.get(1));
          kept.removeFirst();
        }
        assertHistory(store);
        assertKeptByNumber(store, port);
        store.admin().saveSnapshot(temp.resolve("backup" + life));
        lost.add(put(store));
      }
    }
  }

  /** A client that has seen no lost write is served as by a store without gaps. */
  @Test
  void compactionsAndWatchesCountOnlyWrites() throws Exception {
    Random random = Seed.random("RestoredHistoryTest");
    kept.add(1L);
    // Index of the oldest write that the compactions have kept.
    int oldest = 0;
    for (int life = 0; life < 8; life++) {
      EmbeddedSetup options =
          Metastore.embedded(temp.resolve("store" + life)).withStorage("memory");
      if (life > 0) {
        options.restoreSnapshot(temp.resolve("backup" + (life - 1)));
      }
      try (Metastore store = options.open()) {
        int writes = life == 0 ? 20 : random.nextInt(4);
        for (int i = 0; i < writes; i++) {
          kept.add(put(store));
        }
        if (life > 0) {
          long newest = store.status().revision();
          // These reach into the gap. The last one also reaches behind the first write.
          int keep = writes + 1 + random.nextInt(8);
          store.compact(newest - keep);
          store.compact(newest - 1000);
          oldest = Math.max(oldest, kept.size() - 1 - keep);
          if (life == 7) {
            store.compact(newest - writes);
            oldest = kept.size() - 1 - writes;
          }
        }
        store.admin().saveSnapshot(temp.resolve("backup" + life));
        long next = put(store);
        assertServed(store, oldest, next);
        lost.add(next);
      }
    }
  }

  private void assertServed(Metastore store, int oldest, long next) {
    for (int i = 0; i < kept.size(); i++) {
      Range past = Range.of(KEY).at(kept.get(i));
      if (i < oldest) {
        assertCompacted(() -> store.range(past));
      } else if (i > oldest) {
        assertEquals(kept.get(i), store.range(past).first().orElseThrow().modRevision());
      }
      if (i >= oldest) {
        assertEquals(i + 1 < kept.size() ? kept.get(i + 1) : next, changeAfter(store, kept.get(i)));
      } else if (i < oldest - 1) {
        assertEquals(0, changeAfter(store, kept.get(i)));
      }
    }
    lost.forEach(revision -> assertEquals(0, changeAfter(store, revision)));
  }

  /**
   * Returns the revision of the change that a watch gets after a revision; 0 if it is compacted.
   */
  private static long changeAfter(Metastore store, long revision) {
    try (Watch watch = store.watch(WatchOptions.of(Keys.one(KEY)).from(revision + 1))) {
      if (watch.hasNext()) {
        return watch.next().revision();
      }
      assertInstanceOf(WatchOutcome.Compacted.class, watch.outcome().orElseThrow());
      return 0;
    }
  }

  private long put(Metastore store) throws Exception {
    long revision = Await.answer("a put", () -> store.put("k", "v")).revision();
    assertTrue(lost.stream().allMatch(old -> old < revision), revision + " follows " + lost);
    return revision;
  }

  private void assertHistory(Metastore store) {
    for (long revision : lost) {
      assertCompacted(() -> store.range(Range.of(KEY).at(revision)));
      assertCompacted(
          () -> store.txn(Txn.when().then(Put.of("k", "never"), Range.of(KEY).at(revision))));
    }
    if (!lost.isEmpty()) {
      assertCompacted(() -> KeyHistory.read(store, KEY, lost.getLast(), 10));
    }
    List<Long> versions =
        KeyHistory.read(store, KEY, 0, 100).versions().stream()
            .map(KeyHistory.Version::revision)
            .toList();
    assertEquals(kept.reversed(), versions);

    List<Long> changes = new ArrayList<>();
    long next = 0;
    do {
      PrefixChanges page = PrefixChanges.read(store, KEY, next, 2, key -> {});
      page.changes().forEach(change -> changes.add(change.revision()));
      next = page.next();
    } while (next != 0);
    assertEquals(kept.reversed(), changes);

    Map<Long, RevisionOrigin> origins = store.origins(Keys.one(KEY), kept);
    for (long revision : kept) {
      long atThatTime = store.revisionAt(Objects.requireNonNull(origins.get(revision)).time());
      assertEquals(
          revision, store.range(Range.of(KEY).at(atThatTime)).first().orElseThrow().modRevision());
    }
  }

  private void assertKeptByNumber(Metastore store, int port) {
    for (int keep = 0; keep < kept.size(); keep++) {
      Command dry =
          Command.inThisJvm(
              "compact", "--keep=" + keep, "--dry-run", "--endpoints=http://127.0.0.1:" + port);
      assertEquals(0, dry.exitCode(), dry::toString);
      long mark = Long.parseLong(dry.output().replaceAll("\\D", ""));
      assertEquals(
          kept.reversed().get(keep),
          store.range(Range.of(KEY).at(mark)).first().orElseThrow().modRevision());
    }
  }

  private static void assertCompacted(Executable read) {
    assertEquals(ErrorCode.COMPACTED, assertThrows(RefusedException.class, read).code());
  }
}
