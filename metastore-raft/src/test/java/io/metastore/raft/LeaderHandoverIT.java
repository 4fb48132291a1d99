package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.ratis.RatisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers of the leadership while members stop. */
class LeaderHandoverIT {
  @TempDir private Path temp;

  /** Begins a transfer whose timeout never passes. */
  private static CompletableFuture<RaftClientReply> transfer(RaftNode from, RaftNode to)
      throws IOException {
    RaftServer.Division leader = from.replication.ratis().division();
    return leader
        .getRaftServer()
        .transferLeadershipAsync(
            new TransferLeadershipRequest(
                ClientId.randomId(),
                leader.getId(),
                leader.getMemberId().getGroupId(),
                1,
                to.replication.ratis().division().getId(),
                Duration.ofHours(1).toMillis()));
  }

  @Test
  void whatFollowsATransferDoesNotHoldTheMonitorOfRatis() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      RatisServer leader = ((RaftNode) cluster.node(cluster.leader())).replication.ratis();
      long successor = cluster.node(cluster.follower()).consensus().memberId();
      // A further transfer would wait for that monitor on another thread, for ever.
      boolean holds =
          get(
              new RatisMembership(leader)
                  .transfer(successor, TIMEOUT)
                  .thenApply(moved -> Thread.holdsLock(leader.division())));
      assertFalse(holds);
    }
  }

  @Test
  void theTimeoutOfAFinishedTransferDoesNotEndTheNextOne() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      String refuses = cluster.other(leads);
      RaftNode leader = (RaftNode) cluster.node(leads);
      RaftNode stopping = (RaftNode) cluster.node(refuses);
      Node successor = cluster.node(cluster.other(leads, refuses));
      RatisMembership log = new RatisMembership(leader.replication.ratis());
      stopping.replication.ratis().retire();

      Duration brief = Duration.ofMillis(500);
      CompletableFuture<Boolean> next;
      try (HeldMember slow = HeldMember.at(HeldMember.ASKED_TO_STAND, successor, () -> true)) {
        assertFalse(get(log.transfer(stopping.consensus().memberId(), brief)));
        next = log.transfer(successor.consensus().memberId(), TIMEOUT);
        get(leader.timer.delay(brief.multipliedBy(2)));
        TestCluster.until("the successor is asked", () -> slow.times() > 0);
        assertFalse(next.isDone());
      }
      assertTrue(get(next));
    }
  }

  @Test
  void aTransferIsJoinedForTheSameVoterAndRefusedForAnother() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      String follows = cluster.other(leads);
      Node successor = cluster.node(follows);
      long id = successor.consensus().memberId();
      long other = cluster.node(cluster.other(leads, follows)).consensus().memberId();
      var log = new RatisMembership(((RaftNode) cluster.node(leads)).replication.ratis());

      CompletableFuture<Boolean> first;
      CompletableFuture<Boolean> joined;
      try (HeldMember slow = HeldMember.at(HeldMember.ASKED_TO_STAND, successor, () -> true)) {
        first = log.transfer(id, TIMEOUT);
        TestCluster.until("the successor is asked", () -> slow.times() > 0);
        joined = log.transfer(id, TIMEOUT);
        assertFalse(get(log.transfer(other, TIMEOUT)));
      }
      assertTrue(get(first));
      assertTrue(get(joined));
    }
  }

  @Test
  void aNewLeaderHandsOverBeforeItHasAppliedItsLog() throws Exception {
    var disk = new AtomicReference<>(CompletableFuture.completedFuture(true));
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      RaftNode first = (RaftNode) cluster.node(cluster.leader());
      String name = cluster.follower();
      cluster.stop(name);
      var provider = new HookedProvider("memory", commit -> disk.get().join(), () -> {});
      RaftNode slow = (RaftNode) cluster.start(name, provider);
      cluster.awaitReady();
      cluster.awaitPublished();
      RatisMembership log = new RatisMembership(slow.replication.ratis());

      disk.set(new CompletableFuture<>());
      try {
        put(first, "k", "v");
        long id = slow.consensus().memberId();
        assertTrue(get(new RatisMembership(first.replication.ratis()).transfer(id, TIMEOUT)));
        TestCluster.until("its first entry is committed", () -> log.configuration().settled());
        assertFalse(log.isLeaderReady());
        assertTrue(get(log.transfer(first.consensus().memberId(), TIMEOUT)));
      } finally {
        disk.get().complete(true);
      }
    }
  }

  @Test
  void aVoterThatStopsIsPassedOverAndALeaderThatStopsHandsOver() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      // Among voters with equal logs, the lowest id is asked first.
      List<String> followers =
          Stream.of("n1", "n2", "n3")
              .filter(name -> !name.equals(leads))
              .sorted(Comparator.comparingLong(name -> cluster.node(name).consensus().memberId()))
              .toList();
      RaftNode first = (RaftNode) cluster.node(leads);
      RaftNode stopping = (RaftNode) cluster.node(followers.getFirst());
      Node second = cluster.node(followers.getLast());
      stopping.replication.ratis().retire();

      assertFalse(get(transfer(first, stopping)).isSuccess());
      first.replication.membership().transferLeadership(TIMEOUT, "a test");
      TestCluster.until("the other voter leads", () -> second.consensus().isLeader());

      // Alone, the last member wins no pre-vote. So only a transfer raises its term.
      cluster.stop(followers.getFirst());
      put(second, "k", "v");
      long term = second.consensus().term();
      cluster.stop(followers.getLast());
      TestCluster.until("the last member has stood", () -> first.consensus().term() > term);
    }
  }
}
