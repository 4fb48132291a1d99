package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.auth.Identity;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.task.ThreadPool;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists that need the same threads, or the same four places. */
final class CompetingListsTest {
  private static final int KEYS = 12;
  private static final RangeRequest ALL = Texts.everything().setSerializable(true).build();

  private record Reader(boolean isStuck) implements ReplyReader {}

  private final MemoryPool places = MemoryPool.of(16 << 20);
  private final LargeReplies replies =
      new LargeReplies(
          Runnable::run,
          Runnable::run,
          new LargeReplies.Limits(
              MemoryPool.of(0), places, MemoryPool.of(0), MemoryPool.of(0), 0, 64 << 20));
  private final StoreRig rig;
  private final ReplicatedStore store;

  CompetingListsTest(@TempDir Path directory) throws IOException {
    rig = new StoreRig(directory);
    store = rig.withLargeRequests(replies, 64 << 20);
    for (int i = 0; i < KEYS; i++) {
      var _ = rig.consensus.propose(Texts.put("k" + i, "v".repeat(100_000)), TIMEOUT);
    }
  }

  @AfterEach
  void close() {
    replies.close();
    assertEquals(0, places.bytes());
    rig.disk.awaitScans();
    rig.close();
  }

  private CompletableFuture<OpenResponse<RangeResponse>> list(String caller, boolean stuck) {
    return store
        .as(Identity.TRUSTED, Ticket.of(caller, ""))
        .openRange(ALL, TIMEOUT, new Reader(stuck));
  }

  @Test
  void aCallerWithManyListsLeavesAPlaceToOthers() {
    var greedy = Stream.generate(() -> list("greedy", false)).limit(6).toList();
    var second = list("second", false);
    assertTrue(second.isDone());
    var third = list("third", false);
    greedy.getFirst().join().close();
    assertTrue(third.isDone());
    second.join().close();
    third.join().close();
    assertTrue(greedy.get(3).isDone());
  }

  @Test
  void clientsThatLookAlikeGetAllSixPlacesOfABudgetAndKeepNobodyOut() {
    for (int i = 0; i < 3; i++) {
      var _ = rig.consensus.propose(Texts.put("l" + i, "v".repeat(1_000_000)), TIMEOUT);
    }
    MemoryBudget memory = new MemoryBudget(200 << 20);
    try (LargeReplies six =
        new LargeReplies(Runnable::run, Runnable::run, LargeReplies.Limits.of(memory))) {
      ReplicatedStore member = rig.withLargeRequests(six, 64 << 20);
      var alike =
          IntStream.range(0, 7)
              .mapToObj(i -> member.as(Identity.TRUSTED, Ticket.of("shop", i)))
              .map(client -> client.openRange(ALL, TIMEOUT, ReplyReader.LOCAL))
              .toList();
      assertEquals(6, alike.stream().filter(CompletableFuture::isDone).count());
      member.openRange(ALL, TIMEOUT, ReplyReader.LOCAL).resultNow().close();

      alike.getLast().cancel(false);
      alike.subList(0, 5).forEach(list -> list.join().close());
      assertTrue(six.holdsViews(), "the list with the borrowed place");
    }
    assertEquals(0, memory.pool(MemoryShare.COMMON_HEAP).bytes());
  }

  @Test
  void aCrowdThatLeavesAtAnyStepNeedsOneListThreadAndLeavesNothingHeld() throws Exception {
    MemoryPool records = MemoryPool.of(1 << 20);
    MemoryPool lender = MemoryPool.of(16 << 20);
    var limits = new LargeReplies.Limits(records, places, lender, MemoryPool.of(0), 0, 64 << 20);
    try (ThreadPool thread = new ThreadPool("list", 1, 1000);
        ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor();
        LargeReplies shared = new LargeReplies(thread, tasks, limits)) {
      ReplicatedStore member = rig.withLargeRequests(shared, 64 << 20);
      List<Future<?>> clients = new ArrayList<>();
      for (int seed = 0; seed < 40; seed++) {
        MetadataStore client = member.as(Identity.TRUSTED, Ticket.of("proxy", seed));
        Random random = new Random(seed);
        clients.add(tasks.submit(() -> random.ints(10, 0, 4).forEach(step -> leave(client, step))));
      }
      for (int client = 0; client < clients.size(); client++) {
        // A fifth tick would rightly drop a reader whose thread has paused.
        if (client % 10 == 0) {
          shared.tick();
        }
        clients.get(client).get(1, TimeUnit.MINUTES);
      }
      Await.until(
          "all memory is free",
          () -> Stream.of(records, places, lender).allMatch(pool -> pool.bytes() == 0));
    }
  }

  /** Leaves a list before its response, before its records, among them, or after them. */
  private static void leave(MetadataStore client, int step) {
    var list = client.openRange(ALL, TIMEOUT, ReplyReader.LOCAL);
    if (step == 0 && list.cancel(false)) {
      return;
    }
    try (var response = list.join()) {
      if (step == 2) {
        response.next(response.outline().getKvsList().getLast()).join();
        var _ = response.whole();
      } else if (step == 3) {
        assertEquals(KEYS, response.whole().join().getKvsCount());
      }
    }
  }

  @Test
  void aSortedStreamThatIsClosedBeforeItsPlaceEndsAsCancelled() {
    List.of("a", "b", "c", "d").forEach(caller -> assertTrue(list(caller, false).isDone()));
    KeyStream stream =
        store.rangeStream(
            ALL.toBuilder().setSortTarget(RangeRequest.SortTarget.MOD).build(), ReplyReader.LOCAL);
    var piece = stream.next();

    stream.close();

    assertEquals(
        ErrorCode.CANCELED,
        assertInstanceOf(MetastoreException.class, piece.exceptionNow()).code());
  }

  @Test
  void onlyAClientThatTakesNoByteLosesItsReply() {
    var dropped = new StringBuilder();
    list("slow", false).join().onDrop(() -> dropped.append("slow"));
    list("stuck", true).join().onDrop(() -> dropped.append("stuck"));
    List.of("a", "b", "waits").forEach(caller -> assertFalse(list(caller, false).isCancelled()));
    for (int i = 0; i < 100; i++) {
      replies.tick();
    }
    assertEquals("stuck", dropped.toString());
  }

  @Test
  void shortScansOvertakeALongOneWhichKeepsItsPlace() throws Exception {
    RangeRequest few = ALL.toBuilder().setKey(ByteString.copyFromUtf8("k8")).build();
    RangeRequest page = ALL.toBuilder().setLimit(1).build();
    RangeRequest newest =
        page.toBuilder()
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .build();
    TxnRequest txn =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(few)).build();
    CompletableFuture<Void> busy = new CompletableFuture<>();
    try (ThreadPool scans = new ThreadPool("scan", 1, 10)) {
      scans.execute(busy::join);
      scans.execute(busy::join);
      ReplicatedStore queued = rig.over(scans);
      var longScan = queued.range(newest, TIMEOUT);
      try {
        assertEquals(2, queued.range(few, TIMEOUT).get(1, TimeUnit.MINUTES).getKvsCount());
        assertTrue(queued.range(page, TIMEOUT).get(1, TimeUnit.MINUTES).getMore());
        assertTrue(queued.txn(txn, TIMEOUT).get(1, TimeUnit.MINUTES).getSucceeded());
        rig.disk.awaitScans();
        assertFalse(longScan.isDone());
      } finally {
        busy.complete(null);
      }
      assertEquals(KEYS, longScan.get(1, TimeUnit.MINUTES).getCount());
    }
  }
}
