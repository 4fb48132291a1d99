package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a lease whose id is granted again while the leader still decides about the first lease. */
@Tag("long")
final class ReusedLeaseIdTest {
  private static final int PLENTY = 1000;
  private static final long ID = 7;

  /** Each entry of the member needs a permit. */
  private final Semaphore entries = new Semaphore(PLENTY);

  private final NodeMetrics gate =
      new NodeMetrics() {
        @Override
        public void proposed(int count) {
          entries.acquireUninterruptibly();
        }
      };

  @Test
  void expiryOfTheFirstLeaseDoesNotEndTheSecond(@TempDir Path data) throws Exception {
    try (RaftNode node =
        (RaftNode) Node.start(Nodes.withMetrics(Nodes.options(data, "memory"), gate))) {
      get(node.ready());
      get(node.store().leaseGrant(grant(100), TIMEOUT));
      assertEquals(100, grantedSeconds(node));
      try {
        expireBehindRevokeAndGrant(node);
      } finally {
        entries.release(PLENTY);
      }
      until("the expiry has left the queue", () -> !proposalWaits(node));
      Nodes.put(node, "after", "the expiry");
      assertEquals(600, grantedSeconds(node));
    }
  }

  private void expireBehindRevokeAndGrant(RaftNode node) throws InterruptedException {
    entries.drainPermits();
    var _ = Nodes.putAsync(node, "holds up", "the next entry");
    until("the put waits", entries::hasQueuedThreads);
    var _ = node.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(ID).build(), TIMEOUT);
    var _ = node.store().leaseGrant(grant(600), TIMEOUT);
    entries.release();
    until("the revoke and the grant are one entry", () -> !proposalWaits(node));
    until(
        "the leader decides on the expiry",
        () -> {
          node.skipLeaseTime(Duration.ofSeconds(100));
          return proposalWaits(node);
        });
  }

  private static boolean proposalWaits(Node node) {
    return node.backlogs().stream()
        .anyMatch(one -> one.name().equals("proposals") && one.bytes() > 0);
  }

  private static LeaseGrantRequest grant(long seconds) {
    return LeaseGrantRequest.newBuilder().setID(ID).setTTL(seconds).build();
  }

  private static long grantedSeconds(Node node) throws Exception {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(ID).build();
    return get(node.store().leaseTimeToLive(request, TIMEOUT)).getGrantedTTL();
  }
}
