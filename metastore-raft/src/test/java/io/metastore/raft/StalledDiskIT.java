package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.ratis.RatisMembership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handovers from a stalled disk while other voters are missing or stall too. */
@SuppressWarnings("NullAway.Init") // Each test calls start first.
final class StalledDiskIT {
  @TempDir private Path temp;
  private TestCluster cluster;
  private RaftNode leader;
  private final List<String> followers = new ArrayList<>();
  private final List<WatchedDisk.Call> writes = new ArrayList<>();

  private void start(int voters) throws Exception {
    cluster = TestCluster.startWithLastingLeader(temp, "memory", voters);
    cluster.awaitPublished();
    String name = cluster.leader();
    leader = (RaftNode) cluster.node(name);
    Nodes.put(leader, "key", "value");
    for (int i = 1; i <= voters; i++) {
      followers.add("n" + i);
    }
    followers.remove(name);
  }

  @AfterEach
  void close() {
    writes.forEach(WatchedDisk.Call::close);
    cluster.close();
  }

  private WatchedDisk.Call stall(WatchedDisk disk) throws InterruptedException {
    writes.add(disk.write());
    TestCluster.until("the disk stalls", disk::isStalled);
    return writes.getLast();
  }

  /** The guard has considered a handover at each look that has found the write. */
  private void assertLeaderStays() throws Exception {
    WatchedDisk log = leader.disks.log();
    for (int looks = 0; looks < 3; looks++) {
      var seen = log.blockedFor();
      TestCluster.until("the next look", () -> !log.blockedFor().equals(seen));
    }
    assertEquals(0, leader.guards.handoverMember().resignedTerm());
    assertTrue(isIndispensable());
    assertEquals(List.of("key"), Nodes.keys(cluster.node(followers.getLast())));
  }

  private boolean isIndispensable() {
    return leader.guards.handoverMember().isIndispensable(leader.replication.log().status().term());
  }

  private void assertLeaderHandsOver() throws Exception {
    TestCluster.until("it follows", () -> !leader.replication.log().status().isLeader());
    assertTrue(leader.guards.handoverMember().resignedTerm() > 0);
    assertEquals(List.of("key"), Nodes.keys(cluster.node(followers.getLast())));
  }

  @Test
  void ofThreeVotersTheLeaderStaysUntilTheMissingOneIsBack() throws Exception {
    start(3);
    cluster.stop(followers.getFirst());
    stall(leader.disks.log());
    assertLeaderStays();
    cluster.start(followers.getFirst());
    assertLeaderHandsOver();
  }

  @Test
  void ofFiveVotersTheLeaderStaysWhileOneIsMissingAndAnotherStalls() throws Exception {
    start(5);
    cluster.stop(followers.getFirst());
    WatchedDisk.Call other = stall(((RaftNode) cluster.node(followers.get(1))).disks.log());
    stall(leader.disks.log());
    assertLeaderStays();
    other.close();
    assertLeaderHandsOver();
  }

  /** Restarts a follower with a store that commits only while the gate is open, and elects it. */
  private void electBehind(Semaphore gate, String name) throws Exception {
    cluster.stop(name);
    IntConsumer pass =
        commit -> {
          gate.acquireUninterruptibly();
          gate.release();
        };
    RaftNode next = (RaftNode) cluster.start(name, new HookedProvider("memory", pass, () -> {}));
    cluster.awaitReady();
    cluster.stop(followers.getFirst());
    gate.acquire();
    writes.add(next.disks.log().write());
    Nodes.put(leader, "key", "held");
    long id = next.replication.log().status().memberId();
    leader
        .replication
        .membership()
        .transferLeadership(Nodes.TIMEOUT, voter -> voter == id, "a test");
    TestCluster.until("it leads", () -> next.replication.log().status().isLeader());
    leader = next;
  }

  @Test
  void aLeaderThatStallsBeforeItServesFallsSilentOnlyIfTheOthersAreAQuorum() throws Exception {
    start(3);
    Semaphore gate = new Semaphore(1);
    try {
      electBehind(gate, followers.getLast());
      TestCluster.until("the disk stalls", leader.disks.log()::isStalled);
      long stalledNanos = System.nanoTime();
      RatisMembership log = new RatisMembership(leader.replication.ratis());
      assertFalse(log.isLeaderReady());
      TestCluster.until(
          "its heartbeats go on",
          () -> !log.answeredSince(stalledNanos + Duration.ofSeconds(1).toNanos()).isEmpty());
      cluster.start(followers.getFirst());
      TestCluster.until("it follows", () -> !leader.replication.log().status().isLeader());
    } finally {
      gate.release();
    }
  }

  @Test
  void aLeaderWhoseStoreAloneStallsVotesForItsSuccessor() throws Exception {
    start(3);
    cluster.stop(followers.getFirst());
    stall(leader.disks.store());
    assertFalse(isIndispensable());
    assertLeaderHandsOver();
  }
}
