package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.delete;
import static io.metastore.raft.Nodes.options;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmRequest.AlarmAction;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.quota.DiskAlarm;
import io.metastore.core.reply.ReplyReader;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.storage.TestThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compaction and quota of a whole node with real engines and a real log. */
@Tag("long")
final class NodeMaintenanceTest {
  private static final long QUOTA_BYTES = 4_000_000;

  @TempDir Path temp;

  @EveryEngine
  @DisplayName("35: physical compaction waits for the purge, and the mark outlives a restart")
  void aPhysicalCompactionIsDoneWhenItAnswers(String engine) throws Exception {
    NodeOptions options = options(temp.resolve("data"), engine);
    CompactionRequest compaction =
        CompactionRequest.newBuilder().setRevision(600).setPhysical(true).build();
    try (Node node = Nodes.startReady(options)) {
      for (int i = 0; i < 700; i++) {
        put(node, "k", "v" + i);
      }
      HashKVResponse before = hash(node);
      assertEquals(
          701, result(node.store().compact(compaction, TIMEOUT)).getHeader().getRevision());
      assertEquals(600, node.storeStatistics().compactedRevision());
      assertNotEquals(before.getHash(), hash(node).getHash());
      assertEquals(600, hash(node).getCompactRevision());
    }
    try (Node node = Nodes.startReady(options)) {
      assertEquals(600, hash(node).getCompactRevision());
      assertEquals(ErrorCode.COMPACTED, refusal(node.store().compact(compaction, TIMEOUT)));
    }
  }

  @EveryEngine
  @DisplayName("82: over the quota the alarm is raised and puts are refused until it is disarmed")
  void overTheQuotaPutsAreRefused(String engine) throws Exception {
    NodeOptions options =
        withMaintenance(options(temp.resolve("data"), engine), QUOTA_BYTES, false);
    // Random, because the quota counts the space that a value takes when it is packed.
    byte[] value = new byte[1_000_000];
    new Random(1).nextBytes(value);
    PutRequest large =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("large"))
            .setValue(ByteString.copyFrom(value))
            .build();
    try (Node node = Nodes.startReady(options)) {
      put(node, "k", "v");
      int puts = 0;
      while (node.store().put(large, TIMEOUT).handle((done, failure) -> failure == null).get()) {
        assertTrue(++puts < 10, "10 MB are let through by a quota of 4 MB");
      }
      assertTrue(puts > 0, "an empty store is full");
      PutRequest small = large.toBuilder().setValue(ByteString.EMPTY).build();
      assertEquals(ErrorCode.NO_SPACE, refusal(node.store().put(small, TIMEOUT)));
      AlarmMember raised = node.store().alarms().getFirst();
      assertEquals(AlarmType.NOSPACE, raised.getAlarm());
      assertEquals(node.consensus().memberId(), raised.getMemberID());
      assertTrue(node.store().status().getErrors(0).endsWith("alarm:NOSPACE "));
      assertEquals(QUOTA_BYTES, node.store().status().getDbSizeQuota());
      delete(node, "k");
    }
    // With a larger quota and automatic disarming the alarm ends.
    try (Node node = Nodes.startReady(withMaintenance(options, 1 << 30, true))) {
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!node.store().alarms().isEmpty()) {
        assertTrue(System.nanoTime() < deadline, "the alarm stays");
        Thread.onSpinWait();
      }
      put(node, "k", "v");
    }
  }

  @Test
  void slowListsDoNotCountTowardsTheQuotaButTheContentsDo() throws Exception {
    long quota = 8 * QUOTA_BYTES;
    ByteString zero = ByteString.copyFrom(new byte[1]);
    RangeRequest all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
    RequestOp list = RequestOp.newBuilder().setRequestRange(all).build();
    // Too large to stay in memory.
    TxnRequest lists =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(128, list)).build();
    Random random = new Random(1);
    try (Node node =
        Nodes.startReady(withMaintenance(options(temp.resolve("data"), "rocksdb"), quota, false))) {
      for (int round = 0; round < 10; round++) {
        long revision = 0;
        for (int key = 0; key < 4; key++) {
          revision = result(putRandom(node, key, random)).getHeader().getRevision();
        }
        result(
            node.store()
                .compact(
                    CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
                    TIMEOUT));
        var _ =
            node.store()
                .openTxn(
                    lists, TIMEOUT, ReplyReader.LOCAL); // never read, and closed with the member
      }
      assertTrue(node.store().status().getDbSize() > quota, "the readers hold too little");
      assertEquals(List.of(), node.store().alarms());
      for (int key = 0; node.store().alarms().isEmpty(); key++) {
        assertTrue(key < 1000, "the quota does not hold");
        putRandom(node, key, random).handle((done, failure) -> true).get();
      }
    }
  }

  private static CompletableFuture<PutResponse> putRandom(Node node, int key, Random random) {
    byte[] value = new byte[1_000_000];
    random.nextBytes(value);
    return node.store()
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + key))
                .setValue(ByteString.copyFrom(value))
                .build(),
            TIMEOUT);
  }

  @Test
  @DisplayName(
      "82: on a disk with space, the alarm of the disk ends, and that of an operator stays")
  void onlyTheAlarmOfTheDiskEndsByItself() throws Exception {
    try (Node node = Nodes.startReady(options(temp.resolve("data"), "memory"))) {
      long member = node.consensus().memberId();
      AlarmRequest.Builder raise =
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.ACTIVATE)
              .setAlarm(AlarmType.NOSPACE);
      List<AlarmMember> operators =
          result(node.store().alarm(raise.setMemberID(member).build(), TIMEOUT)).getAlarmsList();
      result(
          node.store()
              .alarm(raise.setMemberID(DiskAlarm.of(member).getMemberID()).build(), TIMEOUT));
      TestThreads.await("one alarm ends", () -> node.store().alarms().equals(operators));
    }
  }

  @EveryEngine
  @DisplayName("82: a compaction gives space back, and the alarm is disarmed and stays away")
  void spaceComesBackByCompaction(String engine) throws Exception {
    NodeOptions options =
        withMaintenance(options(temp.resolve("data"), engine), QUOTA_BYTES, false);
    try (Node node = Nodes.startReady(options)) {
      byte[] value = new byte[500_000];
      new Random(1).nextBytes(value);
      PutRequest large =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("large"))
              .setValue(ByteString.copyFrom(value))
              .build();
      while (node.store().put(large, TIMEOUT).handle((done, failure) -> failure == null).get()) {
        assertTrue(node.store().alarms().isEmpty());
      }
      delete(node, "large");
      long head = hash(node).getHeader().getRevision();
      CompactionRequest compaction =
          CompactionRequest.newBuilder().setRevision(head).setPhysical(true).build();
      result(node.store().compact(compaction, TIMEOUT));
      TestThreads.await(
          "space comes back", () -> node.store().status().getDbSize() < QUOTA_BYTES / 2);
      AlarmMember raised = node.store().alarms().getFirst();
      result(
          node.store()
              .alarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmAction.DEACTIVATE)
                      .setAlarm(raised.getAlarm())
                      .setMemberID(raised.getMemberID())
                      .build(),
                  TIMEOUT));
      result(node.store().put(large, TIMEOUT));
      assertEquals(List.of(), node.store().alarms());
    }
  }

  @Test
  void aFewLargeDeletedValuesGiveTheirSpaceBack() throws Exception {
    Random random = new Random(1);
    NodeOptions options = options(temp.resolve("data"), "rocksdb");
    try (Node node = Nodes.startReady(options)) {
      for (int key = 0; key < 5; key++) {
        result(putRandom(node, key, random));
      }
      compactAll(node, /* physical= */ true); // writes the values to a file
      for (int key = 0; key < 30; key++) { // so that the next file has a small share of deletes
        put(node, "small" + key, "v");
      }
      for (int key = 0; key < 5; key++) {
        delete(node, "k" + key);
      }
    }
    try (Node node = Nodes.startReady(withMaintenance(options, QUOTA_BYTES, false))) {
      var _ = Nodes.all(node); // waits for the replay of the log
      assertEquals(ErrorCode.NO_SPACE, refusal(putRandom(node, 0, random)));
      compactAll(node, /* physical= */ false);

      TestThreads.await(
          "space comes back", () -> node.store().status().getDbSize() < QUOTA_BYTES / 2);
    }
  }

  private static void compactAll(Node node, boolean physical) throws Exception {
    long head = node.store().status().getHeader().getRevision();
    var compaction = CompactionRequest.newBuilder().setRevision(head).setPhysical(physical);
    result(node.store().compact(compaction.build(), TIMEOUT));
  }

  private static NodeOptions withMaintenance(NodeOptions options, long quotaBytes, boolean disarm) {
    return Nodes.withMaintenance(
        options,
        new MaintenanceOptions(Duration.ZERO, 0, quotaBytes, disarm, DivergenceOptions.DEFAULT));
  }

  private static HashKVResponse hash(Node node) throws Exception {
    return result(node.store().hashKv(HashKVRequest.getDefaultInstance(), TIMEOUT));
  }

  private static <R> R result(CompletableFuture<R> call) throws Exception {
    return call.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static ErrorCode refusal(CompletableFuture<?> call) {
    ExecutionException thrown = assertThrows(ExecutionException.class, () -> result(call));
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }
}
