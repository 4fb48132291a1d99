package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.QuotaCommand;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.QuotaStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.io.TempDir;

/** Quotas in a cluster, whose members count in the background. */
final class QuotaIT {
  private static final ByteString PREFIX = ByteString.copyFromUtf8("/a/");
  private static final QuotaSetRequest LIMITS =
      QuotaSetRequest.newBuilder().setPrefix(PREFIX).setBytesMax(300).build();

  /** With the key and the fixed cost, a version has 100 bytes. */
  private static final String VALUE = "v".repeat(64);

  @TempDir private Path temp;

  private static void awaitUse(Node node, long bytes, long historyBytes, long keys)
      throws InterruptedException {
    QuotaStatus expected =
        QuotaStatus.newBuilder()
            .setPrefix(PREFIX)
            .setBytesMax(LIMITS.getBytesMax())
            .setBytes(bytes)
            .setHistoryBytes(historyBytes)
            .setKeys(keys)
            .setComplete(true)
            .build();
    until("the use " + expected, () -> node.store().quotas().equals(List.of(expected)));
  }

  @EveryEngine
  void nextLeaderFinishesACountAndAllMembersRefuseAlike(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, engine, 3)) {
      String first = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(first);
      for (String key : List.of("/a/1", "/a/2", "/a/2")) {
        Nodes.put(leader, key, VALUE);
      }
      // Past the façade, which would ask for the count at once.
      Proposal set =
          Proposal.newBuilder().setQuota(QuotaCommand.newBuilder().setSet(LIMITS)).build();
      get(leader.replication.consensus().log().propose(set, TIMEOUT));

      cluster.stop(first);
      awaitUse(cluster.node(cluster.leader()), 300, 100, 2);
      get(cluster.start(first).ready());

      for (Node node : cluster.nodes()) {
        awaitUse(node, 300, 100, 2);
        var failure =
            assertThrows(ExecutionException.class, () -> get(Nodes.putAsync(node, "/a/1", "")));
        assertEquals(
            ErrorCode.QUOTA_EXCEEDED,
            assertInstanceOf(RefusedException.class, failure.getCause()).code());
        Nodes.put(node, "/b/1", VALUE);
        assertEquals(List.of(), node.store().alarms());
      }
      Node follower = cluster.node(cluster.follower());
      long revision = Nodes.put(follower, "/b/1", VALUE);
      var compaction = CompactionRequest.newBuilder().setRevision(revision).build();
      get(follower.store().compact(compaction, TIMEOUT));
      awaitUse(follower, 200, 0, 2);
      Nodes.put(follower, "/a/3", VALUE);
      for (Node node : cluster.nodes()) {
        awaitUse(node, 300, 0, 3);
      }
    }
  }
}
