package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.disk.WatchedDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handovers from a stalled disk while other voters are missing or stall too. */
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

  @Test
  void aLeaderWhoseStoreAloneStallsVotesForItsSuccessor() throws Exception {
    start(3);
    cluster.stop(followers.getFirst());
    stall(leader.disks.store());
    assertFalse(isIndispensable());
    assertLeaderHandsOver();
  }
}
