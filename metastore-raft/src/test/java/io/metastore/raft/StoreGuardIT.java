package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.auth.Identity;
import io.metastore.core.compact.StoreHash;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.digest.ChangeDigests;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthRoleAddResponse;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.protocol.logging.EventLog;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.support.Incompressible;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoreGuardIT {
  private static final byte[] DAMAGED = "damaged".getBytes(StandardCharsets.US_ASCII);

  /** Number of entries after which Ratis waits for the member's apply loop. */
  private static final int MORE_THAN_THE_COMMIT_STREAM = 300;

  @TempDir private Path temp;

  @EveryEngine
  void memberWhoseStoreIsWrongRebuildsItAndGoesOn(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, engine, 3)) {
      rebuild(cluster, cluster.follower());
      rebuild(cluster, cluster.leader());
    }
  }

  @Test
  void replicaWhoseStoreIsWrongRebuildsItWithoutAnAlarm() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      cluster.startReplica("r");
      rebuild(cluster, "r");
      assertEquals(0, cluster.figures("n1").differences());
      assertEquals(List.of(), cluster.node("n1").store().alarms());
    }
  }

  @Test
  void membersThatAllDifferKeepTheirStores() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      List<String> names = List.of("n1", "n2", "n3");
      Node writer = cluster.node(cluster.leader());
      fillWindow(writer);
      put(writer, "damaged", "value");
      for (String name : names) {
        assertTrue(cluster.node(name).awaitReady(TIMEOUT));
        damage((RaftNode) cluster.node(name), 1 + names.indexOf(name));
      }
      var all =
          DeleteRangeRequest.newBuilder()
              .setKey(ByteString.copyFrom(DAMAGED))
              .setRangeEnd(ByteString.copyFromUtf8("e"));
      get(writer.store().deleteRange(all.build(), TIMEOUT));
      fillWindow(writer);

      for (String name : names) {
        TestCluster.until("the report", () -> cluster.figures(name).differences() > 0);
        put(cluster.node(name), "through-it", name);
        assertFalse(Files.exists(cluster.data(name).resolve("store-2")));
      }
    }
  }

  private static void rebuild(TestCluster cluster, String name) throws Exception {
    RaftNode wrong = (RaftNode) cluster.node(name);
    int before = cluster.figures(name).differences();
    Node writer =
        cluster.nodes().stream().filter(node -> !node.equals(wrong)).findFirst().orElseThrow();
    // Members compare only windows that all have applied as a whole, also the one rebuilt before.
    fillWindow(writer);
    put(wrong, "damaged", "value");
    damage(wrong);
    // Moves the record from where it was damaged to the history.
    get(
        wrong
            .store()
            .deleteRange(
                DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFrom(DAMAGED))
                    .setRangeEnd(ByteString.copyFromUtf8("e"))
                    .build(),
                TIMEOUT));
    fillWindow(writer);
    awaitRebuilt(cluster, name);
    assertEquals(before + 1, cluster.figures(name).differences());
  }

  /** Writes until the present window of the log is finished. */
  private static void fillWindow(Node writer) throws Exception {
    for (int i = 0; i <= ChangeDigests.WINDOW_ENTRIES; i++) {
      put(writer, "filler", "v" + i);
    }
  }

  @Test
  void damagedRecordThatNoCommandReadsIsFoundByHashesOfTheWholeStores() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      String name = cluster.follower();
      put(cluster.node(name), "damaged", "value");
      damage((RaftNode) cluster.node(name));
      // Of all, and again and again, because only the one that leads when it looks takes it up.
      TestCluster.until(
          "a comparison begins",
          () -> {
            cluster.nodes().forEach(node -> ((RaftNode) node).guards.check().requestWhole());
            return cluster.figures(name).differences() > 0;
          });
      awaitRebuilt(cluster, name);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWrongStoreIsRebuiltAfterItsMemberHasMissedMuch(boolean purged) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      String name = cluster.follower();
      cluster.stop(name);
      Files.createFile(cluster.data(name).resolve("wrong-store"));
      Node writer = cluster.node(cluster.leader());
      // The log is much longer than the store, so the snapshot arrives first.
      long revision = 0;
      for (int i = 0; i < 60; i++) {
        revision = put(writer, "large", Incompressible.text(1 << 20));
      }
      var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
      get(writer.store().compact(compaction.build(), TIMEOUT));
      // The snapshot then ends in another term than the member's log.
      long term = writer.consensus().term();
      String leader = cluster.leader();
      long next = cluster.node(cluster.other(leader)).consensus().memberId();
      var move = MoveLeaderRequest.newBuilder().setTargetID(next).build();
      var _ = cluster.node(leader).cluster().moveLeader(move, TIMEOUT);
      TestCluster.until("the next term", () -> writer.consensus().term() > term);
      cluster.leader();
      put(writer, "large", "");
      if (purged) {
        cluster.nodes().forEach(Nodes::flushAndPurge);
      }

      Node wrong = cluster.start(name);
      awaitRebuilt(cluster, name);
      assertFalse(wrong.terminated().isDone());
      cluster.stop(name);
      assertTrue(Nodes.keys(cluster.start(name)).contains("through-it"));
    }
  }

  @Test
  void aMemberThatIsElectedWhileItRebuildsItsStoreLetsAnIntactOneLead() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      String name = cluster.follower();
      // Among equal logs, that of the lowest id would come first.
      List<Node> others =
          cluster.nodes().stream()
              .filter(node -> !node.equals(cluster.node(name)))
              .sorted(Comparator.comparingLong(node -> node.consensus().memberId()))
              .toList();
      RaftNode alsoWrong = (RaftNode) others.getFirst();
      Node other = others.getLast();
      CompletableFuture<Void> restoring = new CompletableFuture<>();
      CompletableFuture<Void> mayRestore = new CompletableFuture<>();
      cluster.stop(name);
      Files.createFile(cluster.data(name).resolve("wrong-store"));
      Node wrong =
          cluster.start(
              name,
              HookedProvider.restoring(
                  "memory",
                  () -> {
                    restoring.complete(null);
                    mayRestore.join();
                  }));
      try {
        get(restoring);
        for (int i = 0; i < MORE_THAN_THE_COMMIT_STREAM; i++) {
          put(other, "filler", "v" + i);
        }
        alsoWrong.views.distrust(true);
        TestCluster.until("its election", () -> isElected((RaftNode) wrong));

        TestCluster.until("another leader", () -> !wrong.consensus().isLeader());
        put(other, "meanwhile", "value");
        assertFalse(
            offers(other, wrong).contains(MemberIds.hex(alsoWrong.consensus().memberId())),
            "the leadership was offered to a wrong store");
      } finally {
        alsoWrong.views.distrust(false);
        mayRestore.complete(null);
      }

      awaitRebuilt(cluster, name);
    }
  }

  /** Returns the text of the events in which a member has offered its leadership. */
  private static String offers(Node asker, Node member) throws Exception {
    var question =
        PeerRequest.newBuilder()
            .setStatus(PeerNothing.getDefaultInstance())
            .setEventsMax(EventLog.EVENTS_MAX);
    return get(asker.ask(member.consensus().memberId(), question, TIMEOUT))
        .getReport()
        .getEvents()
        .getEventsList()
        .stream()
        .map(Object::toString)
        .filter(event -> event.contains("repairs its store"))
        .collect(Collectors.joining());
  }

  /** Makes a member a candidate, as its election timeout would. Returns true if it leads. */
  private static boolean isElected(RaftNode node) {
    ConsensusStatus status = node.consensus();
    if (status.hasLeader() && !status.isLeader()) {
      RaftServer.Division division = node.replication.ratis().division();
      RaftRpcRequestProto.Builder header =
          RaftRpcRequestProto.newBuilder()
              .setRequestorId(RatisIds.peer(status.leaderId()).toByteString())
              .setRaftGroupId(
                  RaftGroupIdProto.newBuilder()
                      .setId(division.getGroup().getGroupId().toByteString()));
      try {
        division
            .getRaftServer()
            .startLeaderElection(
                StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(header)
                    .setLeaderLastEntry(division.getRaftLog().getLastEntryTermIndex().toProto())
                    .build());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return status.isLeader();
  }

  @EveryEngine
  void aBitThatFlipsInAnyKeyspaceOfAStoppedMemberIsFound(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, engine, 3)) {
      fillEveryKeyspace(cluster);
      // A member repairs its own record when it publishes its URLs, maybe before it compares.
      String name = cluster.other(cluster.leader(), ownerOfLastMemberRecord(cluster));
      for (Keyspace keyspace :
          List.of(
              Keyspace.LEASE,
              Keyspace.AUTH,
              Keyspace.ALARM,
              Keyspace.MEMBER,
              Keyspace.CURRENT,
              Keyspace.VERSIONS)) {
        int before = cluster.figures(name).differences();
        put(cluster.node(name), "a", keyspace.name());
        ((RaftNode) cluster.node(name)).upkeep.flusher().flush();
        cluster.stop(name);
        flip(engine, new StoreFolders(cluster.data(name)).current(), keyspace);
        cluster.start(name);
        TestCluster.until(
            "the difference in " + keyspace,
            () -> {
              if (!StoreHash.TABLES.contains(keyspace)) {
                cluster.nodes().forEach(node -> ((RaftNode) node).guards.check().requestWhole());
              }
              return cluster.figures(name).differences() > before;
            });
        awaitRebuilt(cluster, name);
      }
    }
  }

  private static String ownerOfLastMemberRecord(TestCluster cluster) throws Exception {
    return Nodes.members(cluster.nodes().getFirst()).getLast().getName();
  }

  private static void fillEveryKeyspace(TestCluster cluster) throws Exception {
    cluster.awaitPublished();
    Node node = cluster.node(cluster.leader());
    put(node, "z", "old");
    put(node, "z", "new");
    get(node.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build(), TIMEOUT));
    AuthCommand role =
        AuthCommand.newBuilder()
            .setRoleAdd(AuthRoleAddRequest.newBuilder().setName("role"))
            .build();
    get(node.auth().change(Identity.ANONYMOUS, role, AuthRoleAddResponse.class, TIMEOUT));
  }

  /**
   * Flips a bit in the last record of a keyspace, through the engine, so that its checksums are
   * right. An alarm would forbid the test's writes, so there the member gets one that no other has.
   */
  private static void flip(String engine, Path folder, Keyspace keyspace) {
    try (StorageEngine store = Nodes.provider(engine).open(StorageOptions.of(folder));
        StorageView view = store.view();
        Cursor last = view.scan(keyspace, KeyRange.all(), ScanDirection.BACKWARD)) {
      WriteBatch batch = new WriteBatch();
      if (keyspace == Keyspace.ALARM) {
        batch.put(keyspace, ByteBuffer.allocate(12).putInt(1).putLong(1).array(), new byte[0]);
      } else {
        assertTrue(last.next(), keyspace + " is empty");
        batch.put(
            keyspace,
            last.key(),
            Damage.flipped(last.value(), (last.value().length - 1) * Byte.SIZE));
      }
      store.commit(batch);
      store.flush();
    }
  }

  private static void awaitRebuilt(TestCluster cluster, String name) throws Exception {
    Node wrong = cluster.node(name);
    Path kept = cluster.data(name).resolve(StoreFolders.REPLACED);
    TestCluster.until("the wrong store is replaced", () -> Files.exists(kept));
    FileTrees.delete(kept);
    TestCluster.until("clients are served again", () -> wrong.store().alarms().isEmpty());
    assertTrue(wrong.awaitReady(TIMEOUT));
    put(wrong, "through-it", name);
    RaftClusterIT.assertEqualHashes(cluster);
    assertFalse(Files.exists(cluster.data(name).resolve("wrong-store")));
  }

  /** Changes the value of a key behind the back of the state machine. */
  private static void damage(RaftNode node) throws Exception {
    damage(node, 1);
  }

  private static void damage(RaftNode node, int bits) throws Exception {
    WriteBatch batch = new WriteBatch();
    try (PublishedView view = node.views.acquire()) {
      byte[] record = view.view().get(Keyspace.CURRENT, DAMAGED).orElseThrow().clone();
      record[record.length - 1] ^= (byte) bits;
      batch.put(Keyspace.CURRENT, DAMAGED, record);
    }
    assertTrue(get(node.applyLoop.applyMaintenance(batch, () -> true)));
  }
}
