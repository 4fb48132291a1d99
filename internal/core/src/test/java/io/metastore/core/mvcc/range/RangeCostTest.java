package io.metastore.core.mvcc.range;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.core.Ops;
import io.metastore.core.Texts;
import io.metastore.core.count.CountLimits;
import io.metastore.core.count.CountStep;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.DrainedStore;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.mvcc.ValueLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests of the cost of ranges in a large store, in steps of the engine's cursors. */
final class RangeCostTest {
  private static final int KEYS = 20_000;
  private static final long FILLED = KEYS + 2;

  /** Two spans at the ends of a range, and some pages of LOG. */
  private static final int COUNT_STEPS_MAX = 600;

  private DrainedStore store;

  private static String key(int number) {
    return "k" + (100_000 + number);
  }

  @BeforeEach
  void fill(@TempDir Path directory) throws IOException {
    store = new DrainedStore(directory);
    drain(KEYS, n -> Texts.put(key(n), "v" + n % 97));
    store.put("other", "v");
    index();
  }

  private void index() {
    for (boolean complete = false; !complete; ) {
      CountStep step = CountStep.next(store.view(), CountLimits.of(MemoryBudget.ofHeap()));
      store.maintain(step.batch());
      complete = step.complete();
    }
  }

  @AfterEach
  void close() {
    store.close();
    assertEquals(0, store.engine().openCursors());
  }

  private void drain(int count, IntFunction<Proposal> proposal) {
    store.drain(IntStream.range(0, count).mapToObj(proposal).toArray(Proposal[]::new));
  }

  private static RangeRequest.Builder prefix() {
    return Texts.range("k", "l");
  }

  private <T> T within(int stepsMax, Supplier<T> read) {
    int before = store.engine().steps();
    T result = read.get();
    int steps = store.engine().steps() - before;
    assertTrue(steps <= stepsMax, steps + " steps, at most " + stepsMax);
    return result;
  }

  private RangeResponse range(int stepsMax, RangeRequest.Builder request) {
    return within(stepsMax, () -> store.range(request));
  }

  @Test
  void aCountDoesNotReadItsRange() {
    store.delete(Texts.delete(key(5000), key(5100)));
    assertEquals(KEYS - 100, range(COUNT_STEPS_MAX, prefix().setCountOnly(true)).getCount());
    assertEquals(KEYS - 100, range(COUNT_STEPS_MAX, prefix().setLimit(1)).getCount());
    assertEquals(KEYS, range(COUNT_STEPS_MAX, prefix().setLimit(1).setRevision(FILLED)).getCount());
    assertEquals(
        KEYS - 1000,
        range(COUNT_STEPS_MAX, prefix().setCountOnly(true).setRevision(FILLED - 1001)).getCount());
  }

  @Test
  void aCountInATransactionSeesItsChangesAndDoesNotReadItsRange() {
    TxnResponse response =
        within(
            COUNT_STEPS_MAX,
            () ->
                store.txn(Ops.txn(Ops.put(key(7000) + "a", "v"), Ops.range(prefix().setLimit(1)))));
    assertEquals(KEYS + 1, response.getResponses(1).getResponseRange().getCount());
  }

  @Test
  void keysInATransactionThatWritesAreReadWithoutTheirValues() {
    int before = store.engine().valuesRead();
    RangeRequest.Builder keys = Texts.range(key(0), key(1000)).setKeysOnly(true);
    TxnResponse response = store.txn(Ops.txn(Ops.put(key(7) + "a", "v"), Ops.range(keys)));
    assertEquals(1001, response.getResponses(1).getResponseRange().getKvsCount());
    assertEquals(before, store.engine().valuesRead());
  }

  @Test
  @Tag("long")
  void aCountSeesTheSpilledPartOfItsTransaction() {
    drain(2 * KEYS, n -> Texts.put(key(n / 2) + "/" + n, "v"));
    TxnResponse response =
        store.txn(
            Ops.txn(Ops.delete(key(10), key(KEYS - 10)), Ops.range(prefix().setCountOnly(true))));
    assertEquals(60, response.getResponses(1).getResponseRange().getCount());
  }

  @Test
  void laterPagesCostOnlyTheirKeysHoweverMuchWasWrittenSince() {
    RangeResponse page = store.range(prefix().setLimit(50));
    for (int read = 50; read < 500; read += 50) {
      drain(3000, n -> Texts.put("other" + n, "v"));
      String next = page.getKvs(49).getKey().toStringUtf8() + "\0";
      page = range(60, Texts.range(next, "l").setLimit(50).setRevision(FILLED));
      assertEquals(KEYS - read, page.getCount());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ASCEND", "DESCEND"})
  void pagesStayCheapIfOtherMembersAnswerThePagesInBetween(SortOrder order) {
    store.range(prefix().setLimit(50).setSortOrder(order));
    // A long key fills a page of LOG, so that a step of the cursor stands for an entry.
    drain(1000, n -> Texts.put("other".repeat(500), "v"));
    index();
    for (int read = 150; read < 1500; read += 150) {
      RangeRequest.Builder rest =
          order == SortOrder.ASCEND
              ? Texts.range(key(read - 1) + "\0", "l")
              : Texts.range("k", key(KEYS - read));
      RangeResponse page =
          range(COUNT_STEPS_MAX, rest.setLimit(50).setSortOrder(order).setRevision(FILLED));
      assertEquals(KEYS - read, page.getCount());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ASCEND", "DESCEND"})
  void manyVersionsOfAKeyAreNotPassedOneByOne(SortOrder order) {
    drain(5000, n -> Texts.put(key(1), "w" + n));
    RangeResponse response =
        range(50, Texts.range(key(0), key(3)).setSortOrder(order).setRevision(FILLED + 2501));
    assertEquals(3, response.getCount());
    assertEquals("w2500", response.getKvs(1).getValue().toStringUtf8());
  }

  @ParameterizedTest
  @EnumSource(names = {"ASCEND", "DESCEND"})
  void aListAtARecentRevisionDoesNotPassTheHistoryOfUnchangedKeys(SortOrder order) {
    drain(5000, n -> Texts.put(key(n % 1000), "w" + n));
    RangeRequest.Builder request = Texts.range(key(0), key(1000)).setSortOrder(order);
    RangeResponse before = store.range(request);
    store.drain(Texts.delete(key(400)), Texts.put(key(500), "x"), Texts.put(key(600) + "a", "x"));
    request.setRevision(before.getHeader().getRevision());
    assertEquals(before.getKvsList(), range(1200, request).getKvsList());
  }

  @Test
  void aLimitEndsADescendingOrFilteredScan() {
    RangeResponse last =
        range(COUNT_STEPS_MAX, prefix().setLimit(1).setSortOrder(SortOrder.DESCEND));
    assertEquals(key(KEYS - 1), last.getKvs(0).getKey().toStringUtf8());
    RangeResponse filtered = range(COUNT_STEPS_MAX, prefix().setLimit(1).setMinModRevision(12));
    assertEquals(key(10), filtered.getKvs(0).getKey().toStringUtf8());
    assertEquals(List.of(true, true), List.of(last.getMore(), filtered.getMore()));
    assertEquals(2 * KEYS, last.getCount() + filtered.getCount());
  }

  @ParameterizedTest
  @EnumSource(names = {"VERSION", "CREATE", "MOD", "VALUE"})
  void aSortWithALimitNeedsRoomForTheLimitOnly(SortTarget target) {
    ReplyRoom room = new ReplyRoom(1000);
    RangeRequest request =
        prefix().setLimit(2).setSortTarget(target).setSortOrder(SortOrder.DESCEND).build();
    RangeResponse.Builder response = RangeReader.range(store.view(), request, room);
    room.check();
    assertEquals(2, response.getKvsCount());
    assertEquals(KEYS, response.getCount());
  }

  @ParameterizedTest
  @EnumSource(names = {"VERSION", "CREATE", "MOD", "VALUE"})
  void aSortInSeveralPassesEqualsASortInOne(SortTarget target) {
    drain(300, n -> Texts.put(key(n * 7 % 200), "x".repeat(n * 37 % 500)));
    for (long limit : new long[] {0, 90, 199, 200}) {
      RangeRequest.Builder request =
          Texts.range(key(0), key(200))
              .setLimit(limit)
              .setSortTarget(target)
              .setSortOrder(limit == 90 ? SortOrder.ASCEND : SortOrder.DESCEND);
      List<LazyKeyValue> found = new ArrayList<>();
      int before = store.engine().steps();
      try (RangeScan scan = RangeScan.open(store.view(), request.build(), 2000)) {
        for (LazyKeyValue kv = scan.next(); kv != null; kv = scan.next()) {
          found.add(kv);
        }
        assertTrue(store.engine().steps() - before > 3 * 200, "the keys fit into a few passes");
        assertEquals(store.range(request).getKvsList(), ValueLoader.load(store.view(), found));
        assertEquals(limit > 0 && limit < 200, scan.more());
        assertEquals(200, scan.count());
      }
    }
  }
}
