package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.testing.TestHooks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases on a whole node with its real clock. Each test takes a few seconds. */
final class LeaseNodeIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  @DisplayName("57, 63: a lease gets the shortest TTL, lives for it from each renewal, and ends")
  void leaseIsKeptAliveAndExpires(String engine) throws Exception {
    try (Node node = Nodes.startReady(Nodes.options(directory.resolve("data"), engine))) {
      long lease = 5;
      OptionalLong renewed = keptAlive(node, lease);
      while (renewed.isEmpty()) {
        lease++;
        renewed = keptAlive(node, lease);
      }
      awaitNoKeys(node);
      long lived = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - renewed.getAsLong());
      assertTrue(lived >= 1900, "lived only " + lived + " ms");
      assertEquals(0, keepAlive(node, lease));
      assertEquals(-1, timeToLive(node, lease).getTTL());
    }
  }

  /**
   * Renews a new lease for longer than its TTL. Returns the time before the last renewal; empty if
   * the lease has ended because this machine paused between two renewals.
   */
  private static OptionalLong keptAlive(Node node, long lease) throws Exception {
    long begun = System.nanoTime();
    long renewed = begun;
    long longestStep = 0;
    try {
      assertEquals(2, grant(node, lease, 1), "one and a half election timeouts at least");
      put(node, lease);
      while (renewed - begun < TimeUnit.SECONDS.toNanos(3)) {
        long now = System.nanoTime();
        longestStep = Math.max(longestStep, now - renewed);
        renewed = now;
        assertEquals(2, keepAlive(node, lease));
        assertEquals(1, keys(node));
        Thread.sleep(20);
      }
      return OptionalLong.of(renewed);
    } catch (AssertionError | ExecutionException e) {
      longestStep = Math.max(longestStep, System.nanoTime() - renewed);
      // Two renewals are at most two steps apart.
      if (longestStep < TimeUnit.MILLISECONDS.toNanos(900)) {
        throw e;
      }
      return OptionalLong.empty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  @DisplayName("62: a lease survives a restart with its keys, and ends")
  void leaseSurvivesARestartAndExpires(String engine) throws Exception {
    NodeOptions options = Nodes.options(directory.resolve("data"), engine);
    try (Node node = Nodes.startReady(options)) {
      grant(node, -7, 1000);
      grant(node, 8, 100_000);
      put(node, -7);
    }
    try (Node node = Nodes.startReady(options)) {
      assertEquals(
          List.of(-7L, 8L),
          get(node.store().leaseLeases(LeaseLeasesRequest.getDefaultInstance(), TIMEOUT))
              .getLeasesList()
              .stream()
              .map(lease -> lease.getID())
              .toList());
      LeaseTimeToLiveResponse left = timeToLive(node, -7);
      assertEquals(List.of(KEY), left.getKeysList());
      assertEquals(1000, left.getGrantedTTL());
      assertEquals(1, keys(node));
      ((TestHooks) node).skipLeaseTime(Duration.ofSeconds(2000));
      awaitNoKeys(node);
      assertTrue(timeToLive(node, 8).getTTL() > 90_000);
      get(node.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(8).build(), TIMEOUT));
      assertEquals(-1, timeToLive(node, 8).getTTL());
    }
  }

  @Test
  @DisplayName("60: what a follower says of a lease is as new as what the leader says")
  void aFollowerKnowsWhatWasDoneThroughAnotherMember() throws Exception {
    // A follower learns of a commit with the next heartbeat, long after the response.
    try (TestCluster cluster =
        TestCluster.startWithRareHeartbeats(directory, "memory", 3, Duration.ofMillis(150))) {
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      Node follower = cluster.node(cluster.other(leads));
      for (long id = 1; id <= 2; id++) {
        assertEquals(100, grant(leader, id, 100));
        LeaseTimeToLiveResponse granted = timeToLive(follower, id);
        assertEquals(100, granted.getGrantedTTL());
        long revision = put(leader, id);
        LeaseTimeToLiveResponse attached = timeToLive(follower, id);
        assertEquals(List.of(KEY), attached.getKeysList());
        assertEquals(revision, attached.getHeader().getRevision());
        assertEquals(revision + 1, put(leader, id));
        assertEquals(
            revision + 1,
            Nodes.read(
                    () ->
                        follower
                            .store()
                            .leaseLeases(LeaseLeasesRequest.getDefaultInstance(), TIMEOUT))
                .getHeader()
                .getRevision());
      }
    }
  }

  private static void awaitNoKeys(Node node) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (keys(node) > 0) {
      assertTrue(System.nanoTime() < deadline, "the lease does not expire");
      Thread.sleep(20);
    }
  }

  private static long grant(Node node, long id, long ttl) throws Exception {
    return get(node.store()
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build(), TIMEOUT))
        .getTTL();
  }

  private static long keepAlive(Node node, long id) throws Exception {
    return get(node.store()
            .leaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(id).build(), TIMEOUT))
        .getTTL();
  }

  private static LeaseTimeToLiveResponse timeToLive(Node node, long id) throws Exception {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
    return Nodes.read(() -> node.store().leaseTimeToLive(request, TIMEOUT));
  }

  private static long put(Node node, long lease) throws Exception {
    return get(node.store()
            .put(PutRequest.newBuilder().setKey(KEY).setLease(lease).build(), TIMEOUT))
        .getHeader()
        .getRevision();
  }

  private static long keys(Node node) throws Exception {
    return get(node.store().range(RangeRequest.newBuilder().setKey(KEY).build(), TIMEOUT))
        .getCount();
  }
}
