package io.metastore.core.keyindex;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.core.Texts;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.DrainedStore;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.task.TaskScope;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the key indexer of a store without writes. */
@Tag("long")
final class IdleIndexerTest {
  @TempDir Path directory;

  private static int gets(DrainedStore store) {
    return Stream.of(Keyspace.values()).mapToInt(store.engine()::gets).sum();
  }

  @Test
  void itLeavesTheEngineAloneUntilTheStoreChanges() throws Exception {
    Semaphore looks = new Semaphore(0);
    Semaphore batches = new Semaphore(0);
    try (DrainedStore store = new DrainedStore(directory);
        TaskScope scope = TaskScope.open("test")) {
      store.view().wantKeyIndex();
      new KeyIndexer(
              () -> {
                looks.release();
                synchronized (store) {
                  return store.view().hold();
                }
              },
              new OperationCounts(),
              System::nanoTime)
          .start(
              scope,
              (batch, wanted) -> {
                batches.release();
                return CompletableFuture.completedFuture(false);
              });
      assertTrue(looks.tryAcquire(2, 1, TimeUnit.MINUTES));
      int gets = gets(store);

      assertTrue(looks.tryAcquire(2, 1, TimeUnit.MINUTES));
      assertEquals(gets, gets(store));

      synchronized (store) {
        store.drain(
            IntStream.range(0, 3000)
                .mapToObj(n -> Texts.put("k" + n, "v".repeat(600)))
                .toArray(Proposal[]::new));
      }
      assertTrue(batches.tryAcquire(1, TimeUnit.MINUTES), "the new keys are not indexed");
    }
  }
}
