package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.Failures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that nothing of a closed member runs again. */
final class ClosedMemberIT {
  private static final Duration LONG = Duration.ofHours(1);

  @Test
  void retriesAndTimeoutsEndWithTheMember(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, "memory", 3)) {
      RaftNode node = (RaftNode) cluster.node(cluster.follower());
      cluster.isolate(node);
      TestCluster.until("the loss of the leader", () -> !node.consensus().hasLeader());
      Map<String, CompletableFuture<?>> calls = callsThatRetry(node);

      node.close();

      assertEquals(
          List.of(), calls.entrySet().stream().filter(call -> !call.getValue().isDone()).toList());
      calls.forEach(
          (name, call) ->
              assertInstanceOf(
                  MetastoreException.class, Failures.cause(call.exceptionNow()), name));
      // The timer has ended, so no later call can set it again.
      assertInstanceOf(MetastoreException.class, node.parts().timer.delay(LONG).exceptionNow());
    }
  }

  /** Starts calls that, without a leader, are repeated until their timeouts. */
  private static Map<String, CompletableFuture<?>> callsThatRetry(RaftNode node) {
    MetadataStore store = node.store();
    ByteString key = ByteString.copyFromUtf8("a");
    return Map.of(
        "put", store.put(PutRequest.newBuilder().setKey(key).build(), LONG),
        "range", store.range(RangeRequest.newBuilder().setKey(key).build(), LONG),
        "renewal", store.leaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(1).build(), LONG),
        "time to live",
            store.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(1).build(), LONG),
        "member add",
            node.cluster()
                .memberAdd(
                    MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:31300").build(),
                    LONG));
  }
}
