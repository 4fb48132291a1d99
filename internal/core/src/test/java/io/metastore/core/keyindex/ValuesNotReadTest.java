package io.metastore.core.keyindex;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.Ops;
import io.metastore.core.Texts;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Compare;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.DrainedStore;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.mvcc.range.RangeChunks;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.txn.Txns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Number of large values that the engine passes for requests that need none. */
final class ValuesNotReadTest {
  private static final int KEYS = 60;
  private static final String LARGE = "v".repeat(100_000);

  private DrainedStore store;

  @BeforeEach
  void fill(@TempDir Path directory) throws IOException {
    store = new DrainedStore(directory);
    IntStream.range(0, KEYS).forEach(n -> store.put(key(n), LARGE));
    index(KeyIndexPass.Limits.DEFAULT, 0);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static String key(int number) {
    return "k" + (100 + number);
  }

  private void index(KeyIndexPass.Limits limits, long largePut) {
    Optional<KeyIndexPass> pass = KeyIndexPass.next(store.view(), 1, largePut, limits);
    while (pass.isPresent() && !pass.get().isComplete()) {
      store.maintain(pass.get().step(store.view().view()));
    }
  }

  private <T> T reading(int valuesMax, Supplier<T> request) {
    long before = store.engine().bytesPassed();
    T result = request.get();
    long values = (store.engine().bytesPassed() - before) / LARGE.length();
    assertTrue(values <= valuesMax, values + " values were read");
    return result;
  }

  /** Compares a reply with that to the same request with values. */
  private void checkKeysOnly(int valuesMax, RangeRequest.Builder request) {
    RangeResponse.Builder expected = store.range(request.clone()).toBuilder();
    expected.getKvsBuilderList().forEach(KeyValue.Builder::clearValue);
    assertEquals(
        expected.build(), reading(valuesMax, () -> store.range(request.clone().setKeysOnly(true))));
  }

  private void checkLists(int valuesMax, long revision) {
    for (RangeRequest.Builder range :
        List.of(Texts.everything(), Texts.range(key(7), key(KEYS - 7)))) {
      range.setRevision(revision);
      checkKeysOnly(valuesMax, range);
      checkKeysOnly(valuesMax, range.clone().setCountOnly(true));
      checkKeysOnly(valuesMax, range.clone().setMinModRevision(30));
      checkKeysOnly(2 * valuesMax, range.clone().setLimit(10));
      checkKeysOnly(valuesMax, range.setSortOrder(SortOrder.DESCEND));
      checkKeysOnly(valuesMax, range.setSortTarget(SortTarget.MOD));
    }
  }

  @Test
  void listsOfFewKeysReadOnlyTheFirstValue() {
    checkLists(1, 0);
  }

  @Test
  void changesCostOnlyTheirOwnValuesAtEveryRevision() {
    long before = store.view().revisionToRead();
    store.put(key(20), LARGE);
    store.delete(Texts.delete(key(40)));
    checkLists(2, 0);
    // A scan of the past is one key ahead in CURRENT and in VERSIONS.
    checkLists(7, before);
    index(KeyIndexPass.Limits.DEFAULT, 0);
    checkLists(1, 0);
    checkLists(7, before);
  }

  @Test
  void aListInAWriteShowsTheChangesOfItsDrain() {
    RangeRequest.Builder list = Texts.everything().setKeysOnly(true);
    TxnRequest.Builder txn = Ops.txn(Ops.put(key(30) + "x", ""), Ops.range(list));
    Proposal[] drain = {
      Texts.delete(key(20)), Texts.put(key(21), ""), Proposal.newBuilder().setTxn(txn).build()
    };
    // The delete and the put read their records, and a cursor over the overlay is one key ahead.
    Reply.Done done = (Reply.Done) reading(4, () -> store.drain(drain)).getLast();
    assertEquals(
        store.range(list).getKvsList(),
        ((TxnResponse.Builder) done.response()).getResponses(1).getResponseRange().getKvsList());
  }

  @Test
  void aStreamReadsOneValueForEachChunk() {
    RangeChunks chunks = new RangeChunks(Texts.everything().setKeysOnly(true).build());
    RangeResponse.Builder all = RangeResponse.newBuilder();
    while (!all.hasHeader()) {
      all.mergeFrom(reading(1, () -> chunks.next(store.view()).build()));
    }
    assertEquals(KEYS, all.getKvsCount());
  }

  @Test
  void conditionsOnRevisionsReadOnlyTheFirstValue() {
    Compare.Builder created =
        Compare.newBuilder()
            .setKey(Texts.bytes("k"))
            .setRangeEnd(Texts.bytes("l"))
            .setTarget(Compare.CompareTarget.CREATE)
            .setResult(Compare.CompareResult.GREATER);
    TxnRequest txn = Ops.txn().addCompare(created).build();
    RangeCollector ranges = RangeCollector.into(new ReplyRoom(1 << 20));
    assertTrue(reading(1, () -> Txns.read(store.view(), txn, ranges)).getSucceeded());
  }

  @Test
  void noValueIsCopiedForOneKeyOrForTheConditionOfAWrite() {
    long before = store.engine().bytesCopied();
    assertEquals(1, store.range(Texts.range(key(1)).setKeysOnly(true)).getKvsCount());
    assertEquals(1, store.range(Texts.range(key(1)).setCountOnly(true).setRevision(9)).getCount());
    store.txn(Ops.txn(Ops.put("other", "")).addCompare(Ops.isAbsent(key(1))));
    assertTrue(store.engine().bytesCopied() - before < LARGE.length());
  }

  @Test
  void aLargeValueAmongManySmallOnesIsIndexed() {
    store.put("m", "");
    store.drain(smallPuts("m", 300));
    index(KeyIndexPass.Limits.DEFAULT, 0);
    store.drain(smallPuts("n", 900));
    IntStream.range(0, 6).forEach(n -> store.put("n" + (1075 + 150 * n) + "x", LARGE));
    index(KeyIndexPass.Limits.DEFAULT, store.view().revisionToRead());
    checkKeysOnly(1, Texts.everything());
  }

  @Test
  void unchangedValuesStayIndexedWhenSmallOnesFillTheirBlock() {
    for (int n = 0; n < KEYS; n += 3) {
      store.drain(smallPuts(key(n), 300));
    }
    index(new KeyIndexPass.Limits(128, 128, 16), 0);
    checkKeysOnly(1, Texts.everything());
  }

  private static Proposal[] smallPuts(String prefix, int count) {
    return IntStream.range(1000, 1000 + count)
        .mapToObj(n -> Texts.put(prefix + n, ""))
        .toArray(Proposal[]::new);
  }
}
