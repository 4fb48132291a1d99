package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.storage.Keyspace;
import io.metastore.core.auth.Identity;
import io.metastore.core.consensus.Reply;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of replies with many records. Each also checks that no view and no memory is left. */
final class ListPathTest {
  private static final int MIB = 1 << 20;
  private static final int PLACE_BYTES = 4 * MIB;
  private static final int SORT_BYTES = MIB;
  private static final int VALUE_BYTES = 100_000;
  private static final int KEYS = 60;
  private static final RangeRequest ALL = Texts.everything().setSerializable(true).build();
  private static final DeleteRangeRequest DELETE_ALL =
      DeleteRangeRequest.newBuilder()
          .setKey(ALL.getKey())
          .setRangeEnd(ALL.getRangeEnd())
          .setPrevKv(true)
          .build();

  private final Path directory;
  private final StoreRig rig;
  private final List<MemoryPool> pools = new ArrayList<>();
  private LargeReplies replies;
  private ReplicatedStore store;

  ListPathTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    rig = new StoreRig(Files.createDirectory(directory.resolve("store")));
    replies = new LargeReplies(Runnable::run, Runnable::run, limits(0, 1, 64 * MIB));
    store = rig.withLargeRequests(replies, 64 * MIB);
  }

  private LargeReplies.Limits limits(long recordBytes, int places, int replyBytes) {
    MemoryPool records = MemoryPool.of(recordBytes);
    MemoryPool transfers = MemoryPool.of((long) places * PLACE_BYTES);
    pools.clear();
    pools.addAll(List.of(records, transfers));
    return new LargeReplies.Limits(
        records, transfers, MemoryPool.of(0), MemoryPool.of(0), SORT_BYTES, replyBytes);
  }

  private void limit(long recordBytes, int places, int replyBytes) {
    replies =
        new LargeReplies(Runnable::run, Runnable::run, limits(recordBytes, places, replyBytes));
    store = rig.withLargeRequests(replies, replyBytes);
  }

  @AfterEach
  void nothingIsLeft() {
    assertEquals(List.of(0L, 0L), pools.stream().map(MemoryPool::bytes).toList());
    rig.close();
  }

  private static String key(int number) {
    return "k%03d".formatted(number);
  }

  private void put(String key, int valueBytes) {
    var _ = rig.consensus.propose(Texts.put(key, "v".repeat(valueBytes)), TIMEOUT);
  }

  private void fill() {
    for (int i = 0; i < KEYS; i++) {
      if (i == KEYS / 6) {
        // The later values are separate.
        var _ = rig.consensus.propose(Texts.finalizeUpgrade(), TIMEOUT);
      }
      put(key(i), VALUE_BYTES);
    }
  }

  @Test
  void listLoadsEachValueOnceAndNoneIfItIsRefused() throws IOException {
    fill();
    limit(0, 1, KEYS * VALUE_BYTES);
    assertEquals(
        ErrorCode.REPLY_TOO_LARGE,
        StoreRig.refusal(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL)));
    assertEquals(0, rig.engine.gets(Keyspace.VALUES));
    limit(0, 1, 64 * MIB);
    var _ = encoding(done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL)));
    assertEquals(KEYS - KEYS / 6, rig.engine.gets(Keyspace.VALUES));
  }

  @Test
  void pageAfterOneWithLargeValuesReadsItsRecordsOnce() throws IOException {
    limit(64 * MIB, 1, 64 * MIB);
    fill();
    RangeRequest.Builder page = ALL.toBuilder().setKey(bytes(key(10))).setLimit(24);
    var _ = encoding(done(store.openRange(page.build(), TIMEOUT, ReplyReader.LOCAL)));
    page.setKey(bytes(key(33) + "\0"));

    int before = rig.engine.steps();
    ByteString second = encoding(done(store.openRange(page.build(), TIMEOUT, ReplyReader.LOCAL)));

    // One step beyond the limit shows that there are more keys.
    assertEquals(25, rig.engine.steps() - before);
    assertEquals(24, RangeResponse.parseFrom(second).getKvsCount());
    for (RangeRequest.Builder small :
        List.of(
            page.clone().setLimit(2),
            page.clone().setKeysOnly(true),
            page.clone().setCountOnly(true),
            page.clone().setMinModRevision(KEYS))) {
      try (var open = done(store.openRange(small.build(), TIMEOUT, ReplyReader.LOCAL))) {
        assertTrue(open.isWhole(), small::toString);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void smallPageAfterALargeOneIsNotStreamedBesideAnotherReply(int places) throws IOException {
    limit(64 * MIB, places, 64 * MIB);
    fill();
    IntStream.range(0, KEYS).forEach(i -> put("small" + i, 1));
    RangeRequest.Builder page = ALL.toBuilder().setKey(bytes(key(KEYS / 2))).setLimit(KEYS / 2);
    var _ = encoding(done(store.openRange(page.build(), TIMEOUT, ReplyReader.LOCAL)));
    page.setKey(bytes(key(KEYS - 1) + "\0"));
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(StoreRig.put("a", "v"));
    txn.addSuccessBuilder().setRequestRange(page.setRevision(rig.published.state().revision()));

    try (var large = done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL));
        var read = done(store.openRange(page.build(), TIMEOUT, ReplyReader.LOCAL));
        var write = done(store.openTxn(txn.build(), TIMEOUT, ReplyReader.LOCAL))) {
      assertFalse(large.isWhole());
      assertEquals(KEYS / 2, read.outline().getKvsCount());
      assertTrue(write.isWhole());
    }
  }

  /** The previous page misleads, because runs of large and of small values take turns. */
  @ParameterizedTest
  @EnumSource(names = {"ASCEND", "DESCEND"})
  void pagesHaveEachRecordOnceWhateverThePreviousPageHad(SortOrder order) throws IOException {
    limit(64 * MIB, 2, 64 * MIB);
    var _ = rig.consensus.propose(Texts.finalizeUpgrade(), TIMEOUT);
    for (int i = 0; i < KEYS; i++) {
      put(key(i), i / 7 % 2 == 0 ? 8 * VALUE_BYTES : i % 3);
    }
    RangeRequest.Builder page = ALL.toBuilder().setSortOrder(order);
    List<KeyValue> expected = done(store.range(page.build(), TIMEOUT)).getKvsList();
    page.setLimit(7).setRevision(rig.published.state().revision());

    List<KeyValue> listed = new ArrayList<>();
    while (listed.size() < KEYS) {
      RangeResponse next =
          RangeResponse.parseFrom(
              encoding(done(store.openRange(page.build(), TIMEOUT, ReplyReader.LOCAL))));
      assertEquals(KEYS - listed.size(), next.getCount());
      listed.addAll(next.getKvsList());
      assertEquals(listed.size() < KEYS, next.getMore());
      ByteString last = listed.getLast().getKey();
      if (order == SortOrder.ASCEND) {
        page.setKey(last.concat(bytes("\0")));
      } else {
        page.setRangeEnd(last);
      }
      put(key(22), 1);
    }
    assertTrue(expected.equals(listed), "the pages differ from the whole list");
  }

  private <T> CompletableFuture<T> passBarriers(CompletableFuture<T> future) {
    while (!rig.consensus.barriers.isEmpty()) {
      rig.consensus.barriers.remove().complete(null);
    }
    return future;
  }

  private <T> T done(CompletableFuture<T> future) {
    assertTrue(passBarriers(future).isDone(), "the call is not finished");
    return future.join();
  }

  private static ByteString encoding(OpenResponse<?> response) throws IOException {
    try (response) {
      ByteString.Output out = ByteString.newOutput();
      response.writeTo(out);
      assertEquals(response.size(), out.size());
      return out.toByteString();
    }
  }

  private long keys() {
    return rig.published.state().keys();
  }

  private static RangeRequest.Builder randomRange(Random random) {
    int from = random.nextInt(KEYS / 2);
    RangeRequest.Builder range =
        random.nextInt(5) == 0
            ? Texts.range(key(from))
            : Texts.range(key(from), key(from + random.nextInt(KEYS)));
    range.setLimit(random.nextBoolean() ? 0 : random.nextInt(KEYS));
    range.setKeysOnly(random.nextInt(6) == 0).setCountOnly(random.nextInt(12) == 0);
    if (random.nextInt(3) == 0) {
      range.setSortTarget(SortTarget.forNumber(random.nextInt(5)));
      range.setSortOrder(SortOrder.forNumber(random.nextInt(3)));
    }
    return range.setMinModRevision(random.nextInt(5) == 0 ? random.nextInt(200) : 0);
  }

  /** Replaces operations that read what they change. Puts and deletes have different keys. */
  private static List<RequestOp> randomOperations(Random random, List<Integer> unput, int depth) {
    List<RequestOp> operations = new ArrayList<>();
    for (int i = random.nextInt(6); i >= 0; i--) {
      RequestOp.Builder op = RequestOp.newBuilder();
      int from = KEYS / 2 + random.nextInt(KEYS / 2);
      switch (random.nextInt(depth < 2 ? 5 : 4)) {
        case 0 -> {
          String key = key(unput.isEmpty() ? 900 + random.nextInt(99) : unput.removeLast());
          op.setRequestPut(StoreRig.put(key, "w".repeat(random.nextInt(9000))).setPrevKv(true));
        }
        case 1 ->
            op.getRequestDeleteRangeBuilder()
                .setKey(bytes(key(from)))
                .setRangeEnd(random.nextInt(4) == 0 ? ByteString.EMPTY : bytes(key(from + 15)))
                .setPrevKv(true);
        case 4 ->
            op.getRequestTxnBuilder().addAllSuccess(randomOperations(random, unput, depth + 1));
        default -> op.setRequestRange(randomRange(random));
      }
      operations.add(op.build());
    }
    return operations;
  }

  /** The second store collects every reply as one message while it applies the command. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100_000, 64 * MIB})
  void repliesInPiecesEqualWholeOnes(int recordBytes) throws IOException {
    long seed = Long.getLong("seed", recordBytes);
    Random random = new Random(seed);
    limit(recordBytes, 1, 64 * MIB);
    int deferred = 0;
    try (StoreRig plain = new StoreRig(Files.createDirectory(directory.resolve("plain")))) {
      for (int round = 0; round < 40; round++) {
        for (int i = 0; i < KEYS; i++) {
          if (round == 0 || random.nextInt(3) == 0) {
            int size = random.nextInt(random.nextInt(3) == 0 ? 4 * VALUE_BYTES : 100);
            Proposal put = Texts.put(key(i), String.valueOf(random.nextInt(10)).repeat(size));
            List.of(rig, plain).forEach(both -> done(both.consensus.propose(put, TIMEOUT)));
          }
        }
        List<Integer> unput = new ArrayList<>(IntStream.range(0, KEYS / 2).boxed().toList());
        TxnRequest txn =
            TxnRequest.newBuilder().addAllSuccess(randomOperations(random, unput, 0)).build();
        OpenResponse<TxnResponse> open = done(store.openTxn(txn, TIMEOUT, ReplyReader.LOCAL));
        deferred += open.isWhole() ? 0 : 1;
        Reply reply =
            done(plain.consensus.propose(Proposal.newBuilder().setTxn(txn).build(), TIMEOUT));
        TxnResponse.Builder expected = (TxnResponse.Builder) ((Reply.Done) reply).response();
        expected.setHeader(StoreRig.header(expected.getHeader().getRevision()));
        assertEncodes(expected.build(), open, round % 2 == 0, "seed " + seed + ", round " + round);
        RangeRequest range = randomRange(random).build();
        assertEncodes(
            done(store.range(range, TIMEOUT)),
            done(store.openRange(range, TIMEOUT, ReplyReader.LOCAL)),
            round % 2 == 0,
            "seed " + seed + ": " + range);
      }
    }
    assertTrue(deferred >= 5, "only " + deferred + " replies were not whole");
  }

  private void assertEncodes(Message expected, OpenResponse<?> open, boolean encoded, String what)
      throws IOException {
    try (open) {
      ByteString actual = encoded ? encoding(open) : done(open.whole()).toByteString();
      assertTrue(expected.toByteString().equals(actual), what);
    }
  }

  @Test
  void aReplyShowsItsRevisionAfterADeleteAndACompaction() throws IOException {
    fill();
    RangeResponse expected = done(store.range(ALL, TIMEOUT));
    OpenResponse<RangeResponse> open = done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL));
    done(store.deleteRange(DELETE_ALL.toBuilder().clearPrevKv().build(), TIMEOUT));
    done(store.compact(CompactionRequest.newBuilder().setRevision(KEYS + 2).build(), TIMEOUT));
    assertEncodes(expected, open, true, "the reply has changed");
  }

  @Test
  void largeRepliesWaitForTheirPlaceAndSmallOnesDoNot() throws IOException {
    limit(MIB, 1, 64 * MIB);
    fill();
    OpenResponse<RangeResponse> first = done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL));
    var cancelled = store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL);
    var third = store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL);
    try (var small =
        done(store.openRange(ALL.toBuilder().setLimit(3).build(), TIMEOUT, ReplyReader.LOCAL))) {
      assertEquals(3, small.outline().getKvsCount());
    }
    assertTrue(cancelled.cancel(false));
    assertFalse(third.isDone());
    assertEquals(encoding(first).size(), encoding(done(third)).size());
  }

  @Test
  void aSingleRecordWithoutMemoryWaitsForItsPlace() throws IOException {
    fill();
    OpenResponse<RangeResponse> first = done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL));
    var get =
        passBarriers(store.openRange(Texts.range(key(1)).build(), TIMEOUT, ReplyReader.LOCAL));
    var put =
        store.openPut(
            StoreRig.put(key(1), "new").setPrevKv(true).build(), TIMEOUT, ReplyReader.LOCAL);
    assertFalse(get.isDone() || put.isDone());
    first.close();
    KeyValue before = RangeResponse.parseFrom(encoding(done(get))).getKvs(0);
    assertEquals(VALUE_BYTES, before.getValue().size());
    assertEquals(before, PutResponse.parseFrom(encoding(done(put))).getPrevKv());
  }

  @Test
  void aListWithAVeryLargeRecordWaitsForALargerPlace() throws IOException {
    limit(0, 2, 64 * MIB);
    put("a", VALUE_BYTES);
    OpenResponse<RangeResponse> first = done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL));
    put("b", 5 * MIB);
    var second =
        store
            .as(Identity.TRUSTED, Ticket.of("second", ""))
            .openRange(ALL, TIMEOUT, ReplyReader.LOCAL);
    assertFalse(second.isDone());
    first.close();
    assertEquals(2, RangeResponse.parseFrom(encoding(done(second))).getKvsCount());
  }

  @Test
  void manyGetsShareTheTasksThatMeasureThem() throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    replies =
        new LargeReplies(
            task -> {
              tasks.add(task);
              task.run();
            },
            Runnable::run,
            limits(0, 1, 64 * MIB));
    put("a", 200);
    RequestOp get = RequestOp.newBuilder().setRequestRange(Texts.range("a")).build();
    TxnRequest txn = TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(128, get)).build();
    var open =
        done(rig.withLargeRequests(replies, 64 * MIB).openTxn(txn, TIMEOUT, ReplyReader.LOCAL));
    assertEquals(2, tasks.size());
    assertEncodes(done(store.txn(txn, TIMEOUT)), open, true, "the replies differ");
  }

  @Test
  void aSlowReaderHoldsNoCursor() throws IOException {
    fill();
    fill();
    Random random = new Random(Long.getLong("seed", 1));
    for (int round = 0; round < 60; round++) {
      RangeRequest range = randomRange(random).setRevision(random.nextInt(2) * 90L).build();
      RangeResponse expected = done(store.range(range, TIMEOUT));
      List<KeyValue> read = new ArrayList<>();
      try (OpenResponse<RangeResponse> open =
          done(store.openRange(range, TIMEOUT, ReplyReader.LOCAL))) {
        for (KeyValue kv : open.outline().getKvsList()) {
          open.forEach(
              kv,
              record -> {
                read.add(record);
                tick(1);
                assertEquals(0, rig.engine.openCursors());
              });
        }
      }
      assertTrue(expected.getKvsList().equals(read), range::toString);
    }
  }

  @Test
  void aStreamWithoutRoomReadsNothingAndGoesOnLater() {
    put("a", 1);
    for (SortTarget target : List.of(SortTarget.KEY, SortTarget.MOD)) {
      KeyStream stream =
          store.rangeStream(ALL.toBuilder().setSortTarget(target).build(), ReplyReader.LOCAL);
      assertFalse(done(stream.next(() -> false)).hasRangeResponse());
      assertEquals(1, done(stream.next(() -> true)).getRangeResponse().getKvsCount());
    }
  }

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      replies.tick();
    }
  }

  private static AtomicBoolean dropOf(OpenResponse<?> response) {
    AtomicBoolean dropped = new AtomicBoolean();
    response.onDrop(() -> dropped.set(true));
    return dropped;
  }

  @Test
  void aStuckReaderIsDroppedOnlyWhenItsMemoryIsNeeded() {
    limit(MIB, 1, 64 * MIB);
    fill();
    RangeRequest page = ALL.toBuilder().setLimit(5).build();
    AtomicBoolean wholeDropped = dropOf(done(store.openRange(page, TIMEOUT, ReplyReader.LOCAL)));
    tick(600);
    assertFalse(wholeDropped.get());
    OpenResponse<RangeResponse> large = done(store.openRange(page, TIMEOUT, ReplyReader.LOCAL));
    AtomicBoolean largeDropped = dropOf(large);
    KeyValue rest = large.outline().getKvsList().getLast();
    tick(600);
    assertTrue(wholeDropped.get());
    assertFalse(largeDropped.get());
    var waiting = store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL);
    tick(1);
    done(waiting).close();
    assertTrue(largeDropped.get());
    assertEquals(ErrorCode.CANCELED, StoreRig.refusal(large.next(rest)));
  }

  @Test
  void aReaderIsDroppedAfterFifteenMinutesInAll() {
    fill();
    OpenResponse<RangeResponse> large = done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL));
    AtomicBoolean dropped = dropOf(large);
    for (int i = 0; i < 15 * 3; i++) {
      done(large.next(large.outline().getKvsList().getLast()));
      tick(20);
    }
    assertFalse(dropped.get());
    tick(1);
    assertTrue(dropped.get());
  }

  @Test
  void aStuckReaderLosesItsPlaceAfterFiveSecondsIfAnotherNeedsIt() {
    limit(0, 2, 64 * MIB);
    fill();
    AtomicBoolean longest = dropOf(done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL)));
    tick(1);
    try (OpenResponse<RangeResponse> second =
        done(
            store
                .as(Identity.TRUSTED, Ticket.of("second", ""))
                .openRange(ALL, TIMEOUT, ReplyReader.LOCAL))) {
      AtomicBoolean notNeeded = dropOf(second);
      var waiting =
          store
              .as(Identity.TRUSTED, Ticket.of("third", ""))
              .openRange(ALL, TIMEOUT, ReplyReader.LOCAL);
      tick(4);
      assertFalse(waiting.isDone());
      tick(10);
      done(waiting).close();
      assertTrue(longest.get());
      assertFalse(notNeeded.get());
    }
  }

  @Test
  void aReplyAboveTheLimitIsRefusedBeforeItsWriteIsProposed() {
    limit(0, 1, KEYS * VALUE_BYTES - 1);
    fill();
    int proposals = rig.consensus.timeouts.size();
    RequestOp put = RequestOp.newBuilder().setRequestPut(StoreRig.put("a", "1")).build();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(put)
            .addSuccess(RequestOp.newBuilder().setRequestRange(ALL))
            .build();
    for (CompletableFuture<?> call :
        List.of(
            store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL),
            store.openDeleteRange(DELETE_ALL, TIMEOUT, ReplyReader.LOCAL),
            store.deleteRange(DELETE_ALL, TIMEOUT),
            store.openTxn(txn, TIMEOUT, ReplyReader.LOCAL),
            store.txn(txn, TIMEOUT))) {
      assertEquals(ErrorCode.REPLY_TOO_LARGE, StoreRig.refusal(passBarriers(call)));
    }
    assertEquals(proposals, rig.consensus.timeouts.size());
    assertEquals(KEYS, keys());
  }

  @Test
  void aWriteNearTheLimitIsNotExecutedIfItsKeysGrowOnTheWayToTheLog() throws IOException {
    limit(0, 1, (KEYS + 1) * VALUE_BYTES);
    fill();
    rig.consensus.before(() -> put("late", 2 * VALUE_BYTES));
    assertEquals(
        ErrorCode.REPLY_TOO_LARGE,
        StoreRig.refusal(
            passBarriers(store.openDeleteRange(DELETE_ALL, TIMEOUT, ReplyReader.LOCAL))));
    assertEquals(KEYS + 1, keys());

    put("late", 1);
    DeleteRangeResponse response =
        DeleteRangeResponse.parseFrom(
            encoding(done(store.openDeleteRange(DELETE_ALL, TIMEOUT, ReplyReader.LOCAL))));
    assertEquals(StoreRig.header(KEYS + 4), response.getHeader());
    assertEquals(KEYS + 1, response.getDeleted());
    assertEquals(KEYS + 1, response.getPrevKvsCount());
  }

  @Test
  void aTransactionNearTheLimitHasItsOwnResponse() throws IOException {
    limit(0, 1, (KEYS + 1) * VALUE_BYTES);
    fill();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(DELETE_ALL))
            .build();
    TxnResponse response =
        TxnResponse.parseFrom(encoding(done(store.openTxn(txn, TIMEOUT, ReplyReader.LOCAL))));
    assertEquals(StoreRig.header(KEYS + 2), response.getHeader());
    assertTrue(response.getSucceeded());
    assertEquals(KEYS, response.getResponses(0).getResponseDeleteRange().getPrevKvsCount());
  }

  @Test
  void aWriteThatLimitsItsReplyNeedsNoReadBarrier() {
    fill();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(StoreRig.put("a", "1")))
            .addSuccess(RequestOp.newBuilder().setRequestRange(ALL.toBuilder().setLimit(2)))
            .addFailure(RequestOp.newBuilder().setRequestRange(Texts.range("a")))
            .build();
    assertTrue(store.txn(txn, TIMEOUT).isDone());
    assertTrue(rig.consensus.barriers.isEmpty());
  }

  @Test
  void aSmallerReplyMayGrowOnTheWayToTheLog() {
    fill();
    rig.consensus.before(() -> put("late", VALUE_BYTES));
    assertEquals(KEYS + 1, done(store.deleteRange(DELETE_ALL, TIMEOUT)).getPrevKvsCount());
  }

  @Test
  void aWriteWhoseCallerLeavesIsNotProposedOrHoldsNothing() {
    fill();
    var left = store.openDeleteRange(DELETE_ALL, TIMEOUT, ReplyReader.LOCAL);
    left.cancel(false);
    assertTrue(passBarriers(left).isCancelled());
    assertEquals(KEYS, keys());

    var leaving = store.openDeleteRange(DELETE_ALL, TIMEOUT, ReplyReader.LOCAL);
    rig.consensus.before(() -> leaving.cancel(false));
    assertTrue(passBarriers(leaving).isCancelled());
    assertEquals(0, keys());
  }

  @ParameterizedTest
  @EnumSource(names = {"VERSION", "CREATE", "MOD", "VALUE"})
  @DisplayName("23: a sort target without an order sorts a stream as it sorts a range")
  @Tag("long")
  void aTargetWithoutOrderSortsTheStream(SortTarget target) {
    fill();
    var _ = rig.consensus.propose(Texts.delete(key(0)), TIMEOUT);
    put(key(0), 1);
    put(key(0), VALUE_BYTES + 1);
    RangeRequest sorted = ALL.toBuilder().setSortTarget(target).build();
    KeyStream stream = store.rangeStream(sorted, ReplyReader.LOCAL);
    RangeResponse.Builder merged = RangeResponse.newBuilder();
    while (!merged.hasHeader()) {
      RangeResponse piece = done(stream.next()).getRangeResponse();
      assertTrue(piece.getSerializedSize() < MIB);
      merged.mergeFrom(piece);
    }
    assertEquals(bytes(key(0)), merged.getKvs(KEYS - 1).getKey());
    assertTrue(done(store.range(sorted, TIMEOUT)).equals(merged.build()));

    KeyStream abandoned = store.rangeStream(sorted, ReplyReader.LOCAL);
    done(abandoned.next());
    abandoned.close();
  }

  @Test
  void theEndOfTheMemberEndsAllReplies() {
    fill();
    AtomicBoolean dropped = dropOf(done(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL)));
    var waiting = store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL);
    replies.close();
    assertTrue(dropped.get());
    assertEquals(ErrorCode.STOPPED, StoreRig.refusal(waiting));
    assertEquals(
        ErrorCode.STOPPED, StoreRig.refusal(store.openRange(ALL, TIMEOUT, ReplyReader.LOCAL)));
  }
}
