package io.metastore.core.compact;

import static io.metastore.core.StoreUnderTest.bytes;
import static io.metastore.core.StoreUnderTest.compaction;
import static io.metastore.core.StoreUnderTest.delete;
import static io.metastore.core.StoreUnderTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.EtcdHash;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactionTest {
  @TempDir Path directory;
  @TempDir Path other;
  private StoreUnderTest store;

  @BeforeEach
  void open() {
    store = StoreUnderTest.open("memory", directory);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void putFour() {
    for (int i = 0; i < 4; i++) {
      store.done(put("a", "v" + i));
    }
  }

  @Test
  @DisplayName("35: compaction of a fresh store at 0 and then at 1 succeeds, each once")
  void aFreshStoreCompactsAtZero() {
    assertEquals(Optional.of(ErrorCode.COMPACTED), store.refusal(compaction(-1)));
    assertEquals(Optional.of(ErrorCode.FUTURE_REV), store.refusal(compaction(2)));
    assertEquals(Optional.empty(), store.refusal(compaction(0)));
    assertEquals(Optional.of(ErrorCode.COMPACTED), store.refusal(compaction(0)));
    assertEquals(Optional.empty(), store.refusal(compaction(1)));
    assertEquals(Optional.of(ErrorCode.COMPACTED), store.refusal(compaction(1)));
  }

  @Test
  @DisplayName("35: compaction outlives a restart")
  void theMarkOutlivesARestart() {
    store.done(compaction(0));
    store.engine().flush();
    store.restart();
    assertEquals(Optional.of(ErrorCode.COMPACTED), store.refusal(compaction(0)));
  }

  @Test
  @DisplayName("35: the first compaction may be below the current revision, which stays readable")
  void aStoreCompactsAtOne() {
    putFour();
    CompactionResponse.Builder response = (CompactionResponse.Builder) store.done(compaction(1));
    assertEquals(5, response.getHeader().getRevision(), "the header has the current revision");
    assertEquals(0, store.all(1).getCount(), "revision 1 is the mark and can be read");
    assertEquals(Optional.of(ErrorCode.FUTURE_REV), store.refusal(compaction(6)));
  }

  @Test
  @DisplayName("35: compaction at the current revision keeps live keys")
  void liveKeysStay() {
    putFour();
    store.done(compaction(5));
    while (store.purgeStep(1)) {}
    assertEquals("v3", store.all(5).getKvs(0).getValue().toStringUtf8());
  }

  @Test
  @DisplayName("19: nothing below the compaction mark can be read")
  void belowTheMarkNothingCanBeRead() {
    putFour();
    store.done(compaction(4));
    MetastoreException refused = assertThrows(MetastoreException.class, () -> store.all(3));
    assertEquals(ErrorCode.COMPACTED, refused.code());
    assertEquals("v2", store.all(4).getKvs(0).getValue().toStringUtf8());
  }

  @Test
  @DisplayName("36: a tombstone at the mark is kept, until the mark moves")
  void aTombstoneAtTheMarkIsKept() {
    store.done(put("a", "1"));
    store.done(delete("a"));
    long empty = versionsAfterCompaction(2);
    assertEquals(2, empty, "a@2 and its tombstone, which is after the mark");
    assertEquals(1, versionsAfterCompaction(3), "the tombstone");
    store.done(put("b", "1"));
    assertEquals(0, versionsAfterCompaction(4));
  }

  @Test
  @DisplayName(
      "36: nothing is left over if the mark moves during a purge of changes at the old mark")
  void aMarkMayMoveDuringAPurge() {
    TxnRequest.Builder deletes = TxnRequest.newBuilder();
    for (String key : List.of("a", "b", "c")) {
      store.done(put(key, "1"));
      deletes.addSuccess(
          RequestOp.newBuilder()
              .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key))));
    }
    store.done(Proposal.newBuilder().setTxn(deletes));
    store.done(compaction(5));
    // Three puts and two of the three tombstones. The tombstones stay as long as the mark is 5.
    assertTrue(store.purgeStep(5));
    store.done(put("d", "1"));
    assertEquals(0, versionsAfterCompaction(6));
  }

  private long versionsAfterCompaction(long revision) {
    store.done(compaction(revision));
    while (store.purgeStep(1)) {}
    try (PublishedView view = store.view();
        Cursor cursor =
            view.view().scan(Keyspace.VERSIONS, KeyRange.all(), ScanDirection.FORWARD)) {
      long count = 0;
      while (cursor.next()) {
        count++;
      }
      return count;
    }
  }

  @Test
  @DisplayName("84: HashKV depends on revision and mark, not on the purge, and notices a change")
  void hashKvIgnoresThePurge() {
    putFour();
    store.done(delete("a"));
    HashKVResponse before = hash(4);
    assertEquals(-1, before.getCompactRevision());
    assertEquals(4, before.getHashRevision());
    assertEquals(6, before.getHeader().getRevision());
    assertEquals(6, hash(0).getHashRevision());
    store.done(compaction(3));
    HashKVResponse compacted = hash(4);
    assertEquals(3, compacted.getCompactRevision());
    assertTrue(compacted.getHash() != before.getHash());
    while (store.purgeStep(1)) {
      assertEquals(compacted, hash(4));
    }
    store.done(put("b", "x"));
    assertEquals(compacted.getHash(), hash(4).getHash(), "later writes do not change the past");
    assertTrue(hash(7).getHash() != compacted.getHash());
  }

  @Test
  @DisplayName("84: HashKV below the mark or in the future fails")
  void hashKvRefusesOtherRevisions() {
    putFour();
    store.done(compaction(3));
    assertEquals(ErrorCode.COMPACTED, assertThrows(MetastoreException.class, () -> hash(2)).code());
    assertEquals(
        ErrorCode.FUTURE_REV, assertThrows(MetastoreException.class, () -> hash(6)).code());
  }

  private HashKVResponse hash(long revision) {
    try (PublishedView view = store.view()) {
      return StoreHash.kv(view, revision, () -> false).build();
    }
  }

  @Test
  @DisplayName("35: a caller can wait until the compacted data is removed")
  void theCompactorPurges() throws Exception {
    putFour();
    List<Boolean> removals = new CopyOnWriteArrayList<>();
    Compactor compactor =
        new Compactor(store::view, System::nanoTime, anyState -> true, () -> Long.MAX_VALUE);
    try (TaskScope scope = TaskScope.open("test")) {
      // The test's thread acts as the apply thread until the compaction, the compactor's thread
      // afterwards.
      compactor.start(
          scope,
          (batch, wanted) -> {
            store.stateMachine().applyMaintenance(batch);
            return CompletableFuture.completedFuture(true);
          },
          removals::add);
      store.done(compaction(4));
      CompletableFuture<Void> purged = compactor.whenPurged(4);
      compactor.published(store.stateMachine().state(), 0);
      purged.get(60, TimeUnit.SECONDS);
      assertEquals(List.of(true), removals, "it was made durable before, once");
      assertTrue(compactor.whenPurged(3).isDone());
      assertFalse(store.purgeStep(1), "something is left to remove");
      purged = compactor.whenPurged(5);
      scope.cancel();
      CompletableFuture<Void> left = purged;
      ExecutionException stopped =
          assertThrows(ExecutionException.class, () -> left.get(60, TimeUnit.SECONDS));
      assertEquals(
          ErrorCode.STOPPED, assertInstanceOf(MetastoreException.class, stopped.getCause()).code());
    }
  }

  @Test
  void writesEndThePauseOfAPurgeAndEnlargeItsSteps() throws Exception {
    for (int i = 0; i < 5; i++) {
      store.doneTogether(Collections.nCopies(1000, put("a", "").build()));
    }
    store.done(compaction(5001));
    // Each step seems to take an hour, so no pause ends by time.
    AtomicLong clock = new AtomicLong();
    Compactor compactor =
        new Compactor(
            store::view,
            () -> clock.addAndGet(TimeUnit.HOURS.toNanos(1)),
            anyState -> true,
            () -> Long.MAX_VALUE);
    Semaphore steps = new Semaphore(0);
    try (TaskScope scope = TaskScope.open("test")) {
      compactor.start(
          scope,
          (batch, wanted) -> {
            store.stateMachine().applyMaintenance(batch);
            steps.release();
            return CompletableFuture.completedFuture(true);
          },
          awaited -> {});
      assertTrue(steps.tryAcquire(60, TimeUnit.SECONDS));
      compactor.published(store.stateMachine().state(), 100_000);
      compactor.whenPurged(5001).get(60, TimeUnit.SECONDS);
      assertEquals(1, steps.availablePermits(), "further steps");
    }
  }

  @Test
  void eachDeletedKeyCountsAsAChange() {
    store.done(put("a", ""));
    store.done(put("b", ""));
    store.done(
        Proposal.newBuilder()
            .setDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("z"))));
    store.done(delete("absent"));
    assertEquals(4, store.stateMachine().operations().changes());
  }

  @Test
  void aPurgeContinuesInASnapshotAndIgnoresTheOldStore() throws Exception {
    putFour();
    store.done(compaction(4));
    try (StoreUnderTest snapshot = StoreUnderTest.open("memory", other);
        TaskScope scope = TaskScope.open("test")) {
      for (int i = 0; i < 6; i++) {
        snapshot.done(put("a", "v" + i));
      }
      snapshot.done(compaction(6));
      AtomicReference<StoreUnderTest> current = new AtomicReference<>(store);
      List<Boolean> committed = new CopyOnWriteArrayList<>();
      Compactor compactor =
          new Compactor(
              () -> current.get().view(), System::nanoTime, anyState -> true, () -> Long.MAX_VALUE);
      compactor.start(
          scope,
          (batch, wanted) -> {
            if (current.compareAndSet(store, snapshot)) {
              // The snapshot arrives while the first step waits for its commit.
              compactor.storeReplaced(snapshot.stateMachine().state());
            }
            committed.add(wanted.getAsBoolean());
            if (wanted.getAsBoolean()) {
              current.get().stateMachine().applyMaintenance(batch);
            }
            return CompletableFuture.completedFuture(true);
          },
          awaited -> {});
      compactor.whenPurged(6).get(60, TimeUnit.SECONDS);
      assertEquals(List.of(false, true), committed);
      assertFalse(snapshot.purgeStep(1), "something is left to remove");
      // If the new store has nothing left to remove, no step is needed, and the mark of the new
      // store counts.
      compactor.storeReplaced(snapshot.stateMachine().state());
      compactor.whenPurged(6).get(60, TimeUnit.SECONDS);
      assertEquals(2, committed.size());
    }
  }

  @Test
  void theHashesOfAReplacedStoreAreForgotten() {
    putFour();
    store.done(compaction(3));
    Compactor compactor = new Compactor(store::view, System::nanoTime, state -> true, () -> 0);
    try (PublishedView view = store.view()) {
      compactor.hashes().add(view);
    }
    store.done(compaction(4));
    try (PublishedView view = store.view()) {
      assertEquals(3, compactor.hashes().kv(view, 3, () -> false).getCompactRevision());
      compactor.storeReplaced(view.state());
      assertThrows(MetastoreException.class, () -> compactor.hashes().kv(view, 3, () -> false));
    }
  }

  @Test
  @DisplayName("84: clients get etcd's hash of an empty history, and members compare 0")
  void anEmptyHistoryHasEtcdsHashForClients() {
    try (StoreUnderTest empty = StoreUnderTest.open("memory", other);
        PublishedView view = empty.view()) {
      HashKVResponse hash = StoreHash.kv(view, 0, () -> false).build();
      assertEquals(0, hash.getHash());
      assertEquals(1_084_519_789, EtcdHash.forClients(hash).getHash());
    }
  }
}
