package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Heartbeats of a leader, which come in the configured interval. */
class HeartbeatIT {
  private static final Duration WATCHED = Duration.ofMillis(1500);

  /** Unchanged Ratis sends no more: two in each election timeout, and one at the beginning. */
  private static final long HALF_TIMEOUTS =
      WATCHED.dividedBy(TestCluster.ELECTION.dividedBy(2)) + 1;

  private static final long ENOUGH = HALF_TIMEOUTS + 3;
  private static final int TRIES = 20;

  @TempDir private Path temp;

  private static long silenceMillis(Node follower) {
    return ((RaftNode) follower)
        .replication
        .ratis()
        .division()
        .getInfo()
        .getRoleInfoProto()
        .getFollowerInfo()
        .getLeaderInfo()
        .getLastRpcElapsedTimeMs();
  }

  @Test
  void anIdleFollowerHearsOfItsLeaderInEachHeartbeatInterval() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      cluster.awaitPublished();
      long most = 0;
      // A busy machine gets more tries. It may also make a leader of the follower.
      for (int i = 0; i < TRIES && most <= ENOUGH; i++) {
        most = Math.max(most, timesHeardOf(cluster.node(cluster.follower())));
      }
      long times = most;
      assertTrue(times > ENOUGH, () -> "heard of " + times + " times in " + WATCHED);
    }
  }

  @Test
  void aLeaderTellsHowLongItsHeartbeatsTake() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      // Either may lead.
      TestCluster.until(
          "heartbeats are answered",
          () -> answers(cluster, "n1", "n2") > 2 || answers(cluster, "n2", "n1") > 2);
      TestCluster.until(
          "one of them has a follower that answers",
          () -> follows(cluster, "n1", "n2") != follows(cluster, "n2", "n1"));
    }
  }

  private static boolean follows(TestCluster cluster, String leader, String follower) {
    long id = cluster.node(follower).consensus().memberId();
    return cluster.node(leader).followers().equals(Map.of(id, true));
  }

  private static int answers(TestCluster cluster, String leader, String follower) {
    return cluster.figures(leader).answers(cluster.node(follower).consensus().memberId());
  }

  private static long timesHeardOf(Node follower) throws InterruptedException {
    long end = System.nanoTime() + WATCHED.toNanos();
    long heard = 0;
    long silence = silenceMillis(follower);
    while (System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(3);
      long now = silenceMillis(follower);
      heard += now < silence ? 1 : 0;
      silence = now;
    }
    return heard;
  }
}
