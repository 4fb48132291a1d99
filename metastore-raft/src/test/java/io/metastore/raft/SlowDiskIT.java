package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.disk.WatchedDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handovers for a disk whose writes are slow, but do not stall. */
@Tag("faults")
final class SlowDiskIT {
  /** Long enough for the evidence and several questions. */
  private static final Duration AMPLE = Duration.ofSeconds(8);

  @TempDir private Path temp;
  private TestCluster cluster;
  private final Set<Node> slow = ConcurrentHashMap.newKeySet();
  private final TaskScope neighbour = TaskScope.openIndependent("neighbour");

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.start(temp, "memory", 3);
    cluster.awaitPublished();
    Nodes.put(cluster.node(cluster.leader()), "key", "value");
    neighbour.forkPlatform(
        "writes",
        () -> {
          // The writes overlap, so that each look finds a slow one.
          List<WatchedDisk.Call> earlier = List.of();
          while (true) {
            List<WatchedDisk.Call> writes =
                slow.stream().map(node -> ((RaftNode) node).disks.log().write()).toList();
            TaskScope.pause(Duration.ofMillis(200).toNanos());
            earlier.forEach(WatchedDisk.Call::close);
            earlier = writes;
          }
        });
  }

  @AfterEach
  void close() {
    neighbour.close();
    cluster.close();
  }

  /** Returns the number of members that have handed over. Other elections do not count. */
  private long handovers() {
    return cluster.nodes().stream()
        .filter(node -> ((RaftNode) node).guards.handover().isPaused())
        .count();
  }

  private void assertHandoversStayAt(int expected) throws Exception {
    TaskScope.pause(AMPLE.toNanos());
    assertEquals(expected, handovers());
    assertEquals(List.of("key"), Nodes.keys(cluster.node(cluster.leader())));
  }

  @Test
  void aSlowLeaderHandsOverButSlownessThatFollowsTheLeaderDoesNotMoveItAgain() throws Exception {
    while (handovers() == 0) {
      Node leader = cluster.node(cluster.leader());
      slow.add(leader);
      TestCluster.until(
          "it follows", () -> !((RaftNode) leader).replication.log().status().isLeader());
      slow.clear();
    }
    slow.add(cluster.node(cluster.leader()));
    assertHandoversStayAt(1);
  }

  @Test
  void theLeaderStaysIfEveryQuorumHasASlowDisk() throws Exception {
    Node follower = cluster.node(cluster.follower());
    slow.addAll(cluster.nodes());
    assertHandoversStayAt(0);
    slow.remove(follower);
    assertHandoversStayAt(0);
  }

  @Test
  void slowLogsDoNotKeepALeaderWhoseStoreStalls() throws Exception {
    slow.addAll(cluster.nodes());
    RaftNode leader = (RaftNode) cluster.node(cluster.leader());
    WatchedDisk.Call commit = leader.disks.store().write();
    TestCluster.until("it follows", () -> !leader.replication.log().status().isLeader());
    Duration stalled = leader.disks.store().stalledFor();
    commit.close();
    assertTrue(stalled.toSeconds() < 8, stalled::toString);
  }

  @Test
  void theLeaderStaysIfTheQuorumNeedsIt() throws Exception {
    cluster.stop(cluster.follower());
    slow.add(cluster.node(cluster.leader()));
    assertHandoversStayAt(0);
  }

  @Test
  void theLeaderStaysUntilItsOwnWorkOnTheDiskHasEnded() throws Exception {
    AtomicBoolean working = new AtomicBoolean(true);
    cluster
        .nodes()
        .forEach(node -> ((RaftNode) node).guards.handover().tolerateSlownessWhile(working::get));
    RaftNode leader = (RaftNode) cluster.node(cluster.leader());
    slow.add(leader);
    assertHandoversStayAt(0);
    working.set(false);
    TestCluster.until("it follows", () -> !leader.replication.log().status().isLeader());
  }
}
