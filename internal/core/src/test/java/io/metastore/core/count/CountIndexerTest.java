package io.metastore.core.count;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.compact.Compactor;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.TaskScope;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the background task of the count index. The test's thread acts as the apply thread. */
final class CountIndexerTest {
  private static final CountLimits LIMITS = CountLimits.of(MemoryBudget.ofHeap());

  private record Offer(WriteBatch batch, BooleanSupplier wanted, CompletableFuture<Boolean> done) {}

  private final BlockingQueue<Offer> offers = new LinkedBlockingQueue<>();
  private final TaskScope scope = TaskScope.open("test");
  private StoreUnderTest store;
  private CountIndexer indexer;

  @BeforeEach
  void start(@TempDir Path directory) {
    store = StoreUnderTest.open("memory", directory);
    put(0, 2000);
    indexer = new CountIndexer(store::view, System::nanoTime, LIMITS);
    indexer.start(scope, this::offer);
  }

  @AfterEach
  void stop() {
    scope.close();
    store.close();
  }

  private CompletableFuture<Boolean> offer(WriteBatch batch, BooleanSupplier wanted) {
    Offer offer = new Offer(batch, wanted, new CompletableFuture<>());
    offers.add(offer);
    return offer.done();
  }

  private void put(int from, int to) {
    store.doneTogether(IntStream.range(from, to).mapToObj(n -> Texts.put("k" + n, "v")).toList());
  }

  private void publish() {
    try (PublishedView view = store.view()) {
      indexer.published(view, List.of());
    }
  }

  private Offer nextOffer() throws InterruptedException {
    Offer offer = offers.poll(1, TimeUnit.MINUTES);
    assertNotNull(offer, "no batch is offered");
    return offer;
  }

  private void commitNext() throws InterruptedException {
    Offer offer = nextOffer();
    assertTrue(offer.wanted().getAsBoolean());
    store.stateMachine().applyMaintenance(offer.batch());
    offer.done().complete(true);
  }

  private boolean isCurrent() {
    try (PublishedView view = store.view()) {
      return CountIndex.of(view.view())
          .filter(index -> index.position().main() > view.revisionToRead())
          .filter(index -> index.header().root().keys() == view.keys())
          .filter(index -> index.header().root().largest() <= LIMITS.spanKeysMax())
          .isPresent();
    }
  }

  private void commitUntilCurrent() throws InterruptedException {
    while (!isCurrent()) {
      commitNext();
    }
  }

  @Test
  void buildsTheIndexOfAnExistingStoreAndFollowsItsChanges() throws InterruptedException {
    commitUntilCurrent();
    put(2000, 9000);
    assertFalse(isCurrent());
    publish();
    commitUntilCurrent();
  }

  @Test
  void aPurgeWaitsForTheIndex() throws Exception {
    commitUntilCurrent();
    put(2000, 2010);
    publish();
    Offer held = nextOffer();
    store.done(StoreUnderTest.compaction(2011));
    CompletableFuture<Boolean> asked = new CompletableFuture<>();
    Compactor compactor =
        new Compactor(
            store::view,
            System::nanoTime,
            state -> {
              boolean allowed = CountIndex.allowsPurge(state);
              asked.complete(allowed);
              return allowed;
            },
            () -> 0);
    compactor.start(scope, this::offer, awaited -> {});
    assertFalse(asked.get(1, TimeUnit.MINUTES));
    assertEquals(0, offers.size(), "the purge has begun");
    store.stateMachine().applyMaintenance(held.batch());
    held.done().complete(true);
    commitNext();
    assertTrue(isCurrent());
  }

  @Test
  void aStepForAReplacedStoreIsDropped() throws InterruptedException {
    Offer first = nextOffer();
    store.stateMachine().reload();
    publish();
    assertFalse(first.wanted().getAsBoolean());
    first.done().complete(true);
    commitUntilCurrent();
  }

  @Test
  void theIndexerOutlastsDamage() throws InterruptedException {
    scope.close();
    offers.clear();
    try (TaskScope tasks = TaskScope.open("damaged")) {
      new CountIndexer(store.viewsWithDamage(), System::nanoTime, LIMITS).start(tasks, this::offer);
      commitUntilCurrent();
    }
  }

  @Test
  void aPurgeOutlastsDamage() throws Exception {
    scope.close();
    store.done(StoreUnderTest.compaction(5));
    Compactor compactor =
        new Compactor(
            store.viewsWithDamage(), System::nanoTime, anyState -> true, () -> Long.MAX_VALUE);
    CompletableFuture<Void> purged = compactor.whenPurged(5);
    try (TaskScope tasks = TaskScope.open("damaged")) {
      compactor.start(
          tasks,
          (batch, wanted) -> {
            store.stateMachine().applyMaintenance(batch);
            return CompletableFuture.completedFuture(true);
          },
          awaited -> {});
      purged.get(1, TimeUnit.MINUTES);
    }
  }
}
