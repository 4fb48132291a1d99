package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.ratis.RatisServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.ratis.server.impl.PrivateAccess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The removal of a member, while the disk of another one has not got it. */
class UnflushedChangeIT {
  @TempDir private Path temp;

  /** Holds the thread that writes a member's log, until a future completes. */
  private static void holdLog(RatisServer member, CompletableFuture<Void> released) {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> held;
    do {
      CompletableFuture<Boolean> attempt = new CompletableFuture<>();
      var _ =
          PrivateAccess.logWorkers(member.division().getRaftLog())
              .drained()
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

  /** Removes a follower while the disk of a member that stays is held. */
  @ParameterizedTest(name = "{0} members, the leader''s disk: {1}")
  @CsvSource({"2, true", "3, true", "3, false"})
  void theMemberThatIsRemovedNeverHasTheLongerLog(int members, boolean ofLeader) throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", members)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      String leaves = cluster.other(leads);
      RaftNode held = (RaftNode) cluster.node(ofLeader ? leads : cluster.other(leads, leaves));
      RatisServer leader = ((RaftNode) cluster.node(leads)).replication.ratis();
      RatisServer leaving = ((RaftNode) cluster.node(leaves)).replication.ratis();
      long id = cluster.node(leaves).consensus().memberId();
      ClusterLog log = new RatisMembership(leader);
      ClusterLog.Configuration all = log.configuration();
      long before = leader.division().getRaftLog().getNextIndex() - 1;
      try {
        holdLog(held.replication.ratis(), released);
        Thread.ofVirtual()
            .start(
                new FutureTask<>(
                    () -> {
                      log.change(all, all.members().stream().filter(m -> m.getID() != id).toList());
                      return id;
                    }));
        TestCluster.until("the leader has the change", () -> isChanging(leader));
        int heartbeats = cluster.figures(leads).answers(id);
        TestCluster.until(
            "time has passed", () -> cluster.figures(leads).answers(id) > heartbeats + 10);

        assertEquals(members, leaving.configuration().getCurrentPeers().size());
      } finally {
        released.complete(null);
      }
      TestCluster.until(
          "the change is done", () -> leader.configuration().getLogEntryIndex() > before + 1);
    }
  }

  /** Each removal is safe alone. After both, the leader would need the stopped member's vote. */
  @Test
  void aRemovalWaitsForOneThatTimedOutAndIsStillInTheLog() throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 4)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(leads);
      List<String> followers =
          Stream.of("n1", "n2", "n3", "n4").filter(name -> !name.equals(leads)).toList();
      cluster.stop(followers.getLast());
      try {
        holdLog(leader.replication.ratis(), released);
        for (String follower : followers.subList(0, 2)) {
          long id = cluster.node(follower).consensus().memberId();
          MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
          var removal = leader.cluster().memberRemove(request, Duration.ofMillis(500));
          assertThrows(ExecutionException.class, () -> Nodes.get(removal));
        }
      } finally {
        released.complete(null);
      }

      Nodes.put(leader, "after", "the removals");
      assertTrue(Nodes.members(leader).size() >= 3, "at most one member is removed");
    }
  }
}
