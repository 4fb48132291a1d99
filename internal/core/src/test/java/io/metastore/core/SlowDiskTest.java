package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.task.ThreadPool;
import io.metastore.core.value.PackedValue;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of which threads wait for a slow disk. */
@Timeout(60)
final class SlowDiskTest {
  private static final int KEYS = 40;
  private static final long LEASE = 7;
  private static final String LARGE = "x".repeat(PackedValue.LENGTH_MIN);

  @TempDir Path directory;
  private StoreRig rig;
  private long index = 1000;

  @BeforeEach
  void fill() throws Exception {
    rig = new StoreRig(directory);
    rig.store.leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).build(), TIMEOUT).get();
    for (int i = 0; i < KEYS; i++) {
      rig.store.put(StoreRig.put("k" + i, "old").setLease(LEASE).build(), TIMEOUT).get();
    }
    rig.listen(ApplyListeners.NONE); // a new state machine has no records in its cache
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private static RangeRequest.Builder get(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(true);
  }

  private static Proposal.Builder put(String key, String value) {
    return Proposal.newBuilder().setPut(StoreRig.put(key, value));
  }

  /** Applies one drain as a follower does, with an entry for each proposal. */
  private void replay(Stream<Proposal.Builder> proposals) {
    List<Commit> drain = new ArrayList<>();
    for (Proposal.Builder proposal : proposals.toList()) {
      byte[] entry =
          EntryCodec.encode(new EntryCodec.Header(2, ++index), List.of(proposal.build()));
      drain.add(new Commit(index, 4, List.of(ByteBuffer.wrap(entry))));
    }
    StateMachine.of(
            rig.engine,
            rig.published,
            LocalProposals.NONE,
            ApplyListeners.NONE,
            MemoryBudget.ofHeap())
        .apply(drain);
  }

  @Test
  void onlyCachedKeysAreReadByTheCallerOrAtTheBarrier() throws Exception {
    rig.disk.slowDown(() -> {});
    RangeResponse cold = rig.store.range(get("k1").build(), TIMEOUT).get();
    assertEquals(cold, rig.store.range(get("k1").build(), TIMEOUT).getNow(null));
    var linearizable = rig.store.range(get("k2").setSerializable(false).build(), TIMEOUT);
    rig.consensus.barriers.remove().complete(null);
    assertEquals(1, linearizable.get().getCount());
    assertEquals(List.of(), rig.disk.stalls());
  }

  @Test
  void keysOfAReadOnlyTransactionArePrefetched() throws Exception {
    rig.disk.slowDown(() -> {});
    TxnRequest txn = Ops.txn(Ops.range(get("k1")), Ops.range(get("k2"))).build();
    var response = rig.store.openTxn(txn, TIMEOUT, ReplyReader.LOCAL);
    assertEquals(0, rig.scans.size());
    response.get().close();
    assertEquals(List.of(), rig.disk.stalls());
  }

  @Test
  void repliesThatNeedAShareOfTheMemoryStayOnTheScanThreads() throws Exception {
    rig.disk.slowDown(() -> {});
    RangeRequest.Builder all = get("k").setRangeEnd(bytes("l"));
    var whole = rig.store.range(all.build(), TIMEOUT);
    var sorted =
        rig.store.openRange(
            all.setSortTarget(RangeRequest.SortTarget.MOD).build(), TIMEOUT, ReplyReader.LOCAL);
    assertEquals(2, rig.scans.size());
    rig.scan();
    assertEquals(KEYS, whole.get().getCount());
    sorted.get().close();
  }

  @Test
  void hashesOfTheWholeStoreTakeNoScanThread() throws Exception {
    var history = rig.store.hashKv(HashKVRequest.getDefaultInstance(), TIMEOUT);
    var all = rig.store.hash(HashRequest.getDefaultInstance(), TIMEOUT);
    assertEquals(0, rig.scans.size());
    assertEquals(KEYS + 1, history.get().getHashRevision());
    assertEquals(KEYS + 1, all.get().getHeader().getRevision());
  }

  @Test
  void aMemberThatClosesDoesNotFinishItsHashes() {
    ThreadPool pool = (ThreadPool) rig.disk.readers().hashes();
    Semaphore closing = new Semaphore(0);
    for (int i = 0; i < pool.getCorePoolSize(); i++) {
      pool.execute(closing::acquireUninterruptibly);
    }
    var hash = rig.store.hashKv(HashKVRequest.getDefaultInstance(), TIMEOUT);
    pool.shutdown();
    closing.release(pool.getCorePoolSize());
    Throwable failure = assertThrows(ExecutionException.class, hash::get).getCause();
    assertEquals(ErrorCode.STOPPED, assertInstanceOf(MetastoreException.class, failure).code());
  }

  @Test
  void recordsOfADrainAreFetchedInParallel() throws Exception {
    AtomicInteger misses = new AtomicInteger();
    CompletableFuture<Boolean> together = new CompletableFuture<>();
    rig.disk.slowDown(
        () -> {
          if (misses.incrementAndGet() == 3) {
            together.complete(true);
          }
          together.completeOnTimeout(false, 30, TimeUnit.SECONDS).join();
        });
    TxnRequest.Builder txn =
        Ops.txn(Ops.nested(Ops.txn(Ops.put("k3", "new"), Ops.delete("k4"))))
            .addCompare(Ops.hasValue("k1", "new"))
            .addCompare(Ops.hasValue("k5", "old"));
    replay(Stream.of(put("k1", "new"), put("k2", "new"), Proposal.newBuilder().setTxn(txn)));
    assertEquals(List.of(), rig.disk.stalls());
    assertTrue(together.getNow(false));
    assertEquals(2, rig.store.range(get("k3").build(), TIMEOUT).get().getKvs(0).getVersion());
  }

  private void separateValues() {
    replay(Stream.of(Texts.finalizeUpgrade().toBuilder()));
    replay(IntStream.range(0, KEYS).mapToObj(i -> put("k" + i, LARGE)));
  }

  @Test
  void callerDoesNotWaitForTheValueOfACachedHeader() throws Exception {
    separateValues();
    rig.disk.slowDown(() -> {});
    rig.store.range(get("k1").setKeysOnly(true).build(), TIMEOUT).get();
    assertEquals(
        bytes(LARGE), rig.store.range(get("k1").build(), TIMEOUT).get().getKvs(0).getValue());
    assertEquals(List.of(), rig.disk.stalls());
  }

  @Test
  void valuesOfAListAreLoadedInParallel() throws Exception {
    separateValues();
    AtomicInteger misses = new AtomicInteger();
    CompletableFuture<Boolean> together = new CompletableFuture<>();
    rig.disk.slowDown(() -> {});
    rig.disk.beforeEachValue(
        () -> {
          if (misses.incrementAndGet() == 3) {
            together.complete(true);
          }
          together.completeOnTimeout(false, 30, TimeUnit.SECONDS).join();
        });
    RangeRequest all = get("k").setRangeEnd(bytes("l")).build();
    try (var list = rig.store.openRange(all, TIMEOUT, ReplyReader.LOCAL).get()) {
      assertEquals(KEYS, list.outline().getKvsCount());
    }
    assertTrue(together.getNow(false));
  }

  @Test
  void aLongListIsSentWhileItsLaterValuesAreLoaded() throws Exception {
    rig.consensus.propose(Texts.finalizeUpgrade(), TIMEOUT).get();
    for (int i = 0; i < KEYS; i++) {
      rig.consensus.propose(Texts.put("k" + i, LARGE.repeat(20)), TIMEOUT).get();
    }
    CompletableFuture<Void> opened = new CompletableFuture<>();
    CountDownLatch loads = new CountDownLatch(KEYS);
    rig.disk.beforeEachValue(
        () -> {
          opened.orTimeout(30, TimeUnit.SECONDS).join();
          loads.countDown();
        });
    RangeRequest all = get("k").setRangeEnd(bytes("l")).build();
    var opening = rig.store.openRange(all, TIMEOUT, ReplyReader.LOCAL);
    rig.scan();
    try (var list = opening.get()) {
      opened.complete(null);
      assertTrue(loads.await(30, TimeUnit.SECONDS), "the values are loaded before they are read");
      ByteString.Output sent = ByteString.newOutput();
      list.writeTo(sent);
      assertEquals(
          Collections.nCopies(KEYS, bytes(LARGE.repeat(20))),
          RangeResponse.parseFrom(sent.toByteString()).getKvsList().stream()
              .map(KeyValue::getValue)
              .toList());
    }
  }

  @Test
  void drainPrefetchesOnlyTheValuesThatItNeeds() {
    separateValues();
    AtomicInteger misses = new AtomicInteger();
    rig.disk.slowDown(misses::incrementAndGet);
    TxnRequest.Builder txn =
        Ops.txn(Ops.put("k2", ""), Ops.put(StoreRig.put("k3", "").setIgnoreValue(true)))
            .addCompare(Ops.hasValue("k1", LARGE));
    replay(Stream.of(Proposal.newBuilder().setTxn(txn)));
    assertEquals(List.of(), rig.disk.stalls());
    assertEquals(3 + 2, misses.get(), "three headers and two values");
  }

  @Test
  void getsOfAnotherMembersTransactionAreNotFetched() {
    AtomicInteger misses = new AtomicInteger();
    rig.disk.slowDown(misses::incrementAndGet);
    TxnRequest.Builder txn = Ops.txn(Ops.put("k1", ""), Ops.put("k2", ""), Ops.range(get("k3")));
    replay(Stream.of(Proposal.newBuilder().setTxn(txn)));
    assertEquals(2, misses.get());
  }

  @Test
  void getsOfThisMembersTransactionArePrefetched() throws Exception {
    rig.disk.slowDown(() -> {});
    rig.store.txn(Ops.txn(Ops.put("k1", ""), Ops.range(get("k2"))).build(), TIMEOUT).get();
    assertEquals(List.of(), rig.disk.stalls());
  }

  @Test
  void keysOfARevokedLeaseArePrefetched() throws Exception {
    rig.disk.slowDown(() -> {});
    rig.store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build(), TIMEOUT).get();
    assertEquals(List.of(), rig.disk.stalls());
    assertEquals(0, rig.published.state().keys());
  }

  @Test
  void failedPrefetchChangesNothing() throws Exception {
    rig.disk.slowDown(
        () -> {
          throw new StorageException("the disk of this test fails");
        });
    replay(Stream.of(put("k1", "new"), put("k2", "new")));
    assertEquals(2, rig.store.range(get("k2").build(), TIMEOUT).get().getKvs(0).getVersion());
  }

  @Test
  void prefetchOfLargeRecordsIsBounded() {
    replay(IntStream.range(0, 20).mapToObj(i -> put("k" + i, "x".repeat(1 << 20))));
    AtomicInteger misses = new AtomicInteger();
    rig.disk.slowDown(misses::incrementAndGet);
    replay(IntStream.range(0, 20).mapToObj(i -> put("k" + i, "")));
    assertTrue(misses.get() >= 8 && misses.get() <= 12, misses::toString);
  }
}
