package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.LogRetention;
import io.metastore.support.ForwardingEngine;
import io.metastore.support.Incompressible;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that are so far behind that they get a snapshot of the leader's store. */
class ClusterSnapshotIT {
  private static final int VALUE_BYTES = 900_000;

  /** Number of values that fill more than two segments of the log. */
  private static final int VALUES = 40;

  /** Short, so that a test has time to repeat a transfer of leadership that the heir refused. */
  private static final Duration TRANSFER_MAX = Duration.ofSeconds(3);

  @TempDir private Path temp;

  private static void fillLog(Node node) throws Exception {
    ByteString value = ByteString.copyFrom(Incompressible.bytes(VALUE_BYTES));
    for (int i = 0; i < VALUES; i++) {
      get(
          node.store()
              .put(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("big"))
                      .setValue(value)
                      .build(),
                  TIMEOUT));
    }
  }

  private static void purge(TestCluster cluster) {
    cluster.nodes().forEach(Nodes::flushAndPurge);
  }

  @EveryEngine
  void aMemberThatWasAwayForLongCatchesUpByASnapshot(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, engine, 3)) {
      put(cluster.node("n1"), "before", "v");
      ClusterAuthIT.enable(cluster.node("n1"));
      String token = ClusterAuthIT.token(cluster.node("n1"));
      String away = cluster.follower();
      cluster.stop(away);
      // As after a crash before the member applied the configuration in its log.
      Files.delete(DataCopies.newestSegment(cluster.data(away)).resolveSibling("raft-meta.conf"));
      Node writer = cluster.nodes().getFirst();
      fillLog(writer);
      purge(cluster);
      put(writer, "after", "v");
      Node back = cluster.start(away);
      assertTrue(back.awaitReady(TIMEOUT));
      assertEquals(3, keys(back).size());
      assertTrue(
          Files.exists(cluster.data(away).resolve("current-store")), "no snapshot was installed");
      assertFalse(Files.exists(cluster.data(away).resolve("incoming")));
      TestCluster.until(
          "the store before it is gone", () -> !Files.exists(cluster.data(away).resolve("store")));
      put(back, "through-it", "v");
      RaftClusterIT.assertEqualHashes(cluster);
      assertUsersCameAndTokensDidNot(back, writer, token);
      cluster.stop(away);
      assertTrue(cluster.start(away).awaitReady(TIMEOUT));
      assertEquals(4, keys(cluster.node(away)).size());
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  private static void assertUsersCameAndTokensDidNot(Node back, Node writer, String token)
      throws Exception {
    assertTrue(back.auth().state().enabled());
    assertEquals(ErrorCode.INVALID_AUTH_TOKEN, ClusterAuthIT.refusal(back.auth().identify(token)));
    assertEquals(ClusterAuthIT.ROOT, get(writer.auth().identify(token)));
    assertEquals(ClusterAuthIT.ROOT, get(back.auth().identify(ClusterAuthIT.token(writer))));
  }

  @EveryEngine
  void aMemberThatIsKilledBeforeItsLogGivesWayToASnapshotGoesOn(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp.resolve("cluster"), engine, 3)) {
      put(cluster.node("n1"), "before", "v");
      String away = cluster.follower();
      Path data = cluster.data(away);
      cluster.stop(away);
      Path killed = temp.resolve("killed");
      DataCopies.copy(data, killed);
      Node writer = cluster.nodes().getFirst();
      fillLog(writer);
      purge(cluster);
      assertTrue(cluster.start(away).awaitReady(TIMEOUT));
      // As after a kill between the new store and the purge of the log.
      DataCopies.copy(data.resolve("store-2"), killed.resolve("store-2"));
      Files.copy(data.resolve("current-store"), killed.resolve("current-store"));
      cluster.stop(away);
      FileTrees.delete(data);
      Files.move(killed, data);
      // The present leader believes that the member has entries after the snapshot.
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      Node heir = cluster.node(cluster.other(leads));
      TestCluster.until(
          "another leads",
          () -> {
            moveLeader(leader, heir);
            return heir.consensus().isLeader();
          });
      assertTrue(cluster.start(away).awaitReady(TIMEOUT));
      put(cluster.node(away), "through-it", "v");
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void theLogIsKeptForAReplicaThatCatchesUpByASnapshot() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 1)) {
      RaftNode voter = (RaftNode) cluster.node("n1");
      LongSupplier held = voter.replication.log()::lowestMatchIndexOfRecoveringReplicas;
      fillLog(voter);
      voter.upkeep.flusher().flush();
      voter.replication.log().purge(Nodes.storedIndex(voter) - VALUES / 2);
      var add = MemberAddRequest.newBuilder().addPeerURLs(cluster.reserve("r").toString());
      get(voter.cluster().memberAdd(add.setIsLearner(true).build(), TIMEOUT));
      AtomicInteger restores = new AtomicInteger();
      CountDownLatch written = new CountDownLatch(1);
      HookedProvider slow = HookedProvider.restoring("memory", () -> hold(restores, written));

      cluster.adopt("r", Node.start(cluster.replica("r", slow)));
      TestCluster.until("it restores a snapshot", () -> restores.get() > 0);
      assertFalse(purgesByRule(voter, 0));
      assertTrue(purgesByRule(voter, Long.MAX_VALUE / 2), "the disk is too small for that store");
      cluster.stop("r");
      TestCluster.until("a stopped one holds no log", () -> held.getAsLong() == Long.MAX_VALUE);

      restores.set(0);
      Node replica = cluster.adopt("r", Node.start(cluster.replica("r", slow)));
      TestCluster.until("it restores another snapshot", () -> restores.get() > 0);
      fillLog(voter);
      assertFalse(purgesByRule(voter, 0));
      written.countDown();
      get(replica.ready());
      assertEquals(1, restores.get(), "the log goes on after its snapshot");
      TestCluster.until("then it holds no log", () -> held.getAsLong() == Long.MAX_VALUE);
    }
  }

  /** Returns true if two flushes of a store of some size make a member's log shorter. */
  private static boolean purgesByRule(RaftNode node, long storeBytes) {
    var log = node.replication.ratis().division().getRaftLog();
    long start = log.getStartIndex();
    Flusher flusher = node.upkeep.flusher();
    flusher.flush();
    LogRetention retention = retention(node, storeBytes);
    retention.flushed(flusher.flushed().appliedIndex());
    retention.flushed(flusher.flushed().appliedIndex());
    return log.getStartIndex() > start;
  }

  private static LogRetention retention(RaftNode node, long storeBytes) {
    var sized =
        new ForwardingEngine(node.engine) {
          @Override
          public StorageSizes sizes() {
            return new StorageSizes(storeBytes, storeBytes);
          }
        };
    return node.replication
        .logDemand(node.upkeep.flusher(), sized, () -> Long.MAX_VALUE)
        .retention();
  }

  private static void hold(AtomicInteger arrivals, CountDownLatch release) {
    arrivals.incrementAndGet();
    try {
      release.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the member stops", e);
    }
  }

  @EveryEngine
  void aNewMemberIsMadeOfASnapshot(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, engine, 1)) {
      Node first = cluster.node("n1");
      put(first, "before", "v");
      fillLog(first);
      purge(cluster);
      get(
          first
              .cluster()
              .memberAdd(
                  MemberAddRequest.newBuilder()
                      .addPeerURLs(cluster.reserve("n2").toString())
                      .build(),
                  TIMEOUT));
      Node second = cluster.join("n2");
      assertTrue(second.awaitReady(TIMEOUT));
      assertEquals(2, keys(second).size());
      assertTrue(Files.exists(cluster.data("n2").resolve("current-store")));
      TestCluster.until("both vote", () -> Nodes.voters(first) == 2);
      put(second, "through-it", "v");
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void aMemberThatEndsDuringASnapshotStartsAgainInTheSameProcess() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      Node first = cluster.node("n1");
      fillLog(first);
      purge(cluster);
      var _ = ClusterMembersIT.add(first, cluster.reserve("n2"), true);
      CompletableFuture<Node> second = new CompletableFuture<>();
      Runnable endApplying = () -> ((RaftNode) second.join()).applyLoop.close();
      second.complete(cluster.join("n2", HookedProvider.restoring("memory", endApplying)));
      Path chosen = cluster.data("n2").resolve("current-store");
      TestCluster.until("the snapshot waits for the commit stage", () -> Files.exists(chosen));
      cluster.stop("n2");

      assertTrue(cluster.join("n2").awaitReady(TIMEOUT));
    }
  }

  /** Without the log after the snapshot, the new member would need another one, and so on. */
  @Test
  void aNewMemberNeedsOneSnapshotHoweverMuchIsWrittenMeanwhile() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "rocksdb", 1)) {
      Node first = cluster.node("n1");
      fillLog(first);
      purge(cluster);
      var _ = ClusterMembersIT.add(first, cluster.reserve("n2"), false);
      AtomicInteger snapshots = new AtomicInteger();
      Node second =
          cluster.join(
              "n2",
              HookedProvider.restoring(
                  "rocksdb",
                  () -> {
                    if (snapshots.incrementAndGet() < 3) {
                      outgrowRetention((RaftNode) first);
                    }
                  }));
      assertTrue(second.awaitReady(TIMEOUT));
      RaftClusterIT.assertEqualHashes(cluster);
      assertEquals(1, snapshots.get());
    }
  }

  /** Writes more than a nearly full disk keeps for a member that is down. */
  private static void outgrowRetention(RaftNode leader) {
    try {
      fillLog(leader);
      Flusher flusher = leader.upkeep.flusher();
      LogRetention retention = retention(leader, Long.MAX_VALUE / 2);
      for (int i = 0; i <= LogRetention.FLUSHES_MAX; i++) {
        put(leader, "flush", "v" + i);
        flusher.flush();
        retention.flushed(flusher.flushed().appliedIndex());
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anEmptyMemberGetsOneSnapshotWhileNobodyWrites() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      fillLog(cluster.node(cluster.leader()));
      for (Node node : cluster.nodes()) {
        assertEquals(List.of("big"), keys(node));
      }
      purge(cluster);
      String lost = cluster.follower();
      cluster.stop(lost);
      FileTrees.delete(cluster.data(lost));
      // Not replaced, as it should be, but started as a member of a new cluster.
      Node again = cluster.start(lost);
      assertTrue(again.awaitReady(TIMEOUT));
      int answers = answers(cluster, again);
      TestCluster.until("some heartbeats", () -> answers(cluster, again) > answers + 10);
      assertEquals(List.of(true, false), cluster.figures(lost).snapshots());
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  /** Returns the number of heartbeats that a member has answered, whoever led. */
  private static int answers(TestCluster cluster, Node member) {
    return Stream.of("n1", "n2", "n3")
        .mapToInt(name -> cluster.figures(name).answers(member.consensus().memberId()))
        .sum();
  }

  @Test
  void aLeaderThatHasMovedSendsItsSnapshotFromItsNewAddress() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String moving = cluster.follower();
      cluster.move(moving);
      Node moved = cluster.node(moving);
      assertTrue(moved.awaitReady(TIMEOUT));
      TestCluster.until(
          "the moved one leads",
          () -> {
            cluster.nodes().forEach(node -> moveLeader(node, moved));
            return moved.consensus().isLeader();
          });
      String away = cluster.follower();
      cluster.stop(away);
      fillLog(moved);
      purge(cluster);
      Node back = cluster.start(away);
      assertTrue(back.awaitReady(TIMEOUT));
      assertEquals(List.of("big"), keys(back));
      var _ = ClusterMembersIT.add(moved, cluster.reserve("n4"), false);
      assertTrue(cluster.join("n4").awaitReady(TIMEOUT));
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void aStartOutlastsItsTimeoutWhileItsSnapshotMakesProgress() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 1)) {
      fillLog(cluster.node("n1"));
      purge(cluster);
      var _ = ClusterMembersIT.add(cluster.node("n1"), cluster.reserve("n2"), true);
      AtomicInteger restores = new AtomicInteger();
      CountDownLatch release = new CountDownLatch(1);
      Node second =
          cluster.join("n2", HookedProvider.restoring("memory", () -> hold(restores, release)));
      TestCluster.until("it restores a snapshot", () -> restores.get() > 0);
      release.countDown();
      ProgramGate.of(second).awaitReady(System.nanoTime() - 2 * TIMEOUT.toNanos(), TIMEOUT);
      assertTrue(second.ready().isDone());
    }
  }

  @Test
  void aSnapshotThatANewLeaderDoesNotAskForHoldsNothingUp() throws Exception {
    Semaphore restores = new Semaphore(0);
    Semaphore restoring = new Semaphore(0);
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      String away = cluster.follower();
      cluster.stop(away);
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      fillLog(leader);
      RaftClusterIT.assertEqualHashes(cluster);
      // Otherwise a busy machine might make it the leader before a snapshot is offered.
      String inherits = cluster.other(leads);
      cluster.stop(inherits);
      Nodes.flushAndPurge(leader);
      Node back =
          cluster.start(
              away,
              HookedProvider.restoring(
                  "memory",
                  () -> {
                    restoring.release();
                    restores.acquireUninterruptibly();
                  }));
      assertTrue(restoring.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "no snapshot");
      // The heir's log has all entries that the member needs, so it offers no snapshot.
      Node heir = cluster.start(inherits);
      CompletableFuture<Boolean> ready = CompletableFuture.supplyAsync(() -> isReady(back));
      TestCluster.until(
          "caught up",
          () -> {
            // A busy machine may depose the heir, whose log alone has the entries.
            if (leader.consensus().isLeader()) {
              moveLeader(leader, heir);
            }
            return ready.isDone();
          });
      assertTrue(ready.join(), "not caught up");
      put(back, "after", "v");
      restores.release();
      TestCluster.until(
          "the snapshot is gone", () -> !Files.exists(cluster.data(away).resolve("store-2")));
      assertFalse(Files.exists(cluster.data(away).resolve("current-store")));
      RaftClusterIT.assertEqualHashes(cluster);
    } finally {
      restores.release(10);
    }
  }

  private static boolean isReady(Node node) {
    try {
      return node.awaitReady(TIMEOUT);
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  /** Requests a transfer of the leadership, which may fail. */
  private static void moveLeader(Node leader, Node heir) {
    CompletableFuture<?> pending =
        leader
            .cluster()
            .moveLeader(
                MoveLeaderRequest.newBuilder().setTargetID(heir.consensus().memberId()).build(),
                TRANSFER_MAX)
            .exceptionally(e -> null);
    pending.join();
  }
}
