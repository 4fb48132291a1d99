package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.MoveLeaderResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers of the leadership that the target takes late or never. */
class MoveLeaderIT {
  @TempDir private Path temp;

  @Test
  @DisplayName("86: writes continue while the call waits for a target that is down")
  void writesContinueWhileTheCallWaitsForATargetThatIsDown() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      String down = cluster.other(leads);
      MoveLeaderRequest move =
          MoveLeaderRequest.newBuilder()
              .setTargetID(cluster.node(down).consensus().memberId())
              .build();
      cluster.stop(down);

      // The call has more time than the write.
      CompletableFuture<MoveLeaderResponse> waiting =
          leader.cluster().moveLeader(move, TIMEOUT.multipliedBy(3));
      put(leader, "k", "v");
      assertFalse(waiting.isDone(), "answered before the target leads");

      CompletableFuture<MoveLeaderResponse> brief =
          leader.cluster().moveLeader(move, Duration.ofMillis(100));
      ExecutionException late = assertThrows(ExecutionException.class, () -> get(brief));
      assertEquals(
          ErrorCode.TIMEOUT, assertInstanceOf(MetastoreException.class, late.getCause()).code());
    }
  }

  @Test
  void theTransferToASilentTargetBeginsWhenItAnswersAgain() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(leads);
      String down = cluster.other(leads);
      MoveLeaderRequest move = moveTo(cluster.node(down));
      cluster.stop(down);
      awaitSilence(leader, move.getTargetID());

      CompletableFuture<MoveLeaderResponse> waiting = leader.cluster().moveLeader(move, TIMEOUT);
      get(leader.timer.delay(Duration.ofMillis(200)));
      // This write would wait until a transfer that has begun is given up.
      put(leader, "k", "v");
      cluster.start(down);

      get(waiting);
      assertEquals(down, cluster.leader());
    }
  }

  @Test
  void aWaitingMoveDoesNotUndoALaterOne() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(leads);
      String down = cluster.other(leads);
      Node third = cluster.node(cluster.other(leads, down));
      MoveLeaderRequest move = moveTo(cluster.node(down));
      cluster.stop(down);
      awaitSilence(leader, move.getTargetID());

      CompletableFuture<MoveLeaderResponse> waiting =
          leader.cluster().moveLeader(move, Duration.ofSeconds(7));
      put(third, "k", "before");
      get(leader.cluster().moveLeader(moveTo(third), TIMEOUT));
      put(leader, "k", "between");
      get(third.cluster().moveLeader(moveTo(leader), TIMEOUT));
      cluster.start(down);

      assertThrows(ExecutionException.class, () -> get(waiting));
      assertEquals(leads, cluster.leader());
    }
  }

  private static MoveLeaderRequest moveTo(Node target) {
    return MoveLeaderRequest.newBuilder().setTargetID(target.consensus().memberId()).build();
  }

  private static void awaitSilence(RaftNode leader, long target) throws InterruptedException {
    TestCluster.until(
        "the target is silent",
        () -> !leader.replication.ratis().followers().isActive(target, TestCluster.LONG_ELECTION));
  }
}
