package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.ratis.RatisIds;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.ratis.RatisServer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.server.raftlog.segmented.LogWorkers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The removal of one of two members, while the leader's disk has not got it. */
class UnflushedChangeTest {
  @TempDir private Path temp;

  /** Holds the thread that writes a member's log, until a future completes. */
  private static void holdLog(long member, CompletableFuture<Void> released) {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> held;
    do {
      CompletableFuture<Boolean> attempt = new CompletableFuture<>();
      var unused =
          LogWorkers.drained(RatisIds.peer(member))
              .thenRun(
                  () -> {
                    // If the log was quicker than this thread, it is asked again.
                    attempt.complete(!Thread.currentThread().equals(caller));
                    if (attempt.join()) {
                      released.join();
                    }
                  });
      held = attempt;
    } while (!held.join());
  }

  private static boolean isChanging(RatisServer member) {
    return !member.configuration().getPreviousPeers().isEmpty();
  }

  @Test
  void theMemberThatIsRemovedNeverHasTheLongerLog() throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 2)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      RatisServer leader = ((RaftNode) cluster.node(leads)).parts().ratis;
      RatisServer other = ((RaftNode) cluster.node(cluster.other(leads))).parts().ratis;
      long id = cluster.node(leads).consensus().memberId();
      long follower = cluster.node(cluster.other(leads)).consensus().memberId();
      ClusterLog log = new RatisMembership(leader);
      ClusterLog.Configuration both = log.configuration();
      try {
        holdLog(id, released);
        Thread.ofVirtual()
            .start(
                new FutureTask<>(
                    () -> {
                      log.change(
                          both, both.members().stream().filter(m -> m.getID() == id).toList());
                      return id;
                    }));
        TestCluster.until("the leader has the change", () -> isChanging(leader));
        int heartbeats = cluster.figures(leads).answers(follower);
        TestCluster.until(
            "time has passed", () -> cluster.figures(leads).answers(follower) > heartbeats + 10);
        assertTrue(
            other.division().getRaftLog().getNextIndex() - 1
                <= leader.division().getRaftLog().getFlushIndex());
      } finally {
        released.complete(null);
      }
      TestCluster.until(
          "the other one has it", () -> other.configuration().getCurrentPeers().size() == 1);
    }
  }
}
