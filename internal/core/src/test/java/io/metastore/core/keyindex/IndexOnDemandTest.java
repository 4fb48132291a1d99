package io.metastore.core.keyindex;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.compact.Compactor;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RecordCache;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.mvcc.SpillLimit;
import io.metastore.core.mvcc.range.RangeReader;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test that the key indexer works only for a store whose lists use the index. */
final class IndexOnDemandTest {
  private static final int KEYS = 500;
  private static final String LARGE = "v".repeat(600);

  private StoreUnderTest store;
  private KeyIndexer indexer;
  private long nowNanos;

  @BeforeEach
  void fill(@TempDir Path directory) {
    store = StoreUnderTest.open("memory", directory);
    store.doneTogether(IntStream.range(0, KEYS).mapToObj(n -> Texts.put("k" + n, LARGE)).toList());
    indexer = new KeyIndexer(store::view, new OperationCounts(), () -> nowNanos);
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Lets the indexer do what is due. Returns true if it has written something. */
  private boolean works() throws Exception {
    AtomicInteger batches = new AtomicInteger();
    Compactor.Applier applier =
        (batch, wanted) -> {
          store.stateMachine().applyMaintenance(batch);
          batches.incrementAndGet();
          return CompletableFuture.completedFuture(true);
        };
    do {
      assertTrue(indexer.advance(applier));
    } while (indexer.awaitRestOfWork());
    return batches.get() > 0;
  }

  private int listKeys() {
    return store.range(Texts.everything().setKeysOnly(true).build()).getKvsCount();
  }

  private boolean hasBlocks() {
    try (PublishedView view = store.view()) {
      return KeyIndexRows.hasBlock(view.view(), KeyRange.all());
    }
  }

  @Test
  void aLongListOfKeysBuildsTheIndexButNeitherAShortOneNorOneWithValues() throws Exception {
    store.all(0);
    store.range(Texts.range("k10", "k11").setKeysOnly(true).build());
    assertFalse(works());

    listKeys();
    assertTrue(works());
    assertTrue(hasBlocks());
  }

  @Test
  void aListInTheReplyToAWriteBuildsTheIndexToo() throws Exception {
    try (PublishedView base = store.view();
        PublishedView held =
            MvccWriter.begin(
                    base,
                    new WriteBatch(),
                    RecordCache.ofSize(1 << 20),
                    store.engine(),
                    SpillLimit.DEFAULT,
                    new ReplyRoom(Long.MAX_VALUE),
                    new OperationCounts())
                .hold()) {
      var keys = Texts.everything().setKeysOnly(true).build();
      assertEquals(KEYS, RangeReader.range(held, keys, new ReplyRoom(Long.MAX_VALUE)).getCount());
    }
    assertTrue(works());
  }

  @Test
  void theIndexFollowsTheWritesForAWhileAfterEachList() throws Exception {
    for (int list = 0; list < 2; list++) {
      listKeys();
      assertTrue(works());

      nowNanos += KeyIndexer.WANTED_NANOS - 1;
      store.done(StoreUnderTest.put("k1", LARGE));
      assertTrue(works());

      nowNanos++;
      store.done(StoreUnderTest.put("k2", LARGE));
      assertFalse(works());
    }
  }

  @Test
  void anUnwantedIndexIsRemovedAfterAPurgeAndReturnsWithAList() throws Exception {
    assertFalse(works());
    listKeys();
    assertTrue(works());
    nowNanos += KeyIndexer.WANTED_NANOS;
    store.done(StoreUnderTest.delete("k98"));
    store.done(StoreUnderTest.delete("k99"));
    store.done(StoreUnderTest.compaction(store.all(0).getHeader().getRevision()));
    store.purgeStep(2 * KEYS);

    assertTrue(works());
    assertFalse(hasBlocks());
    assertFalse(works());

    assertEquals(KEYS - 2, listKeys());
    assertTrue(works());
    assertTrue(hasBlocks());
    assertEquals(KEYS - 2, listKeys());
  }
}
