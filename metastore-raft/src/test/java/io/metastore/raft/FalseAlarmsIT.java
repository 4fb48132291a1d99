package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.raft.disk.WatchedDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs of trouble on all members at once, which must cost no key. */
final class FalseAlarmsIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final long TTL_SECONDS = 5;

  @TempDir private Path temp;

  private static void assertWhole(TestCluster cluster) throws Exception {
    cluster.awaitReady();
    for (Node node : cluster.nodes()) {
      assertEquals(List.of("key"), Nodes.keys(node));
      put(node, "key", "again");
    }
    RaftClusterIT.assertEqualHashes(cluster);
  }

  @Test
  void disksThatAllSeemToStallCostNoLease() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      MetadataStore store = cluster.node(cluster.leader()).store();
      long lease =
          get(store.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build(), TIMEOUT))
              .getID();
      get(
          store.put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("key"))
                  .setLease(lease)
                  .build(),
              TIMEOUT));
      List<WatchedDisk> disks =
          cluster.nodes().stream().map(node -> ((RaftNode) node).disks.store()).toList();

      List<WatchedDisk.Call> writes = disks.stream().map(WatchedDisk::write).toList();
      TestCluster.until(
          "the TTL is over",
          () -> disks.stream().allMatch(disk -> disk.stalledFor().toSeconds() > TTL_SECONDS + 1));
      writes.forEach(WatchedDisk.Call::close);
      assertWhole(cluster);
    }
  }

  @Test
  void whatLooksLikeTheRemainsOfACrashGoesWithoutTheData() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "rocksdb", 3)) {
      put(cluster.node(cluster.leader()), "key", "value");
      RaftClusterIT.assertEqualHashes(cluster);
      cluster.nodes().forEach(Nodes::flushAndPurge);
      NAMES.forEach(cluster::stop);
      for (String name : NAMES) {
        Path data = cluster.data(name);
        DataCopies.copy(data.resolve("store"), data.resolve("store-2"));
        Files.write(DataCopies.newestSegment(data), new byte[] {100, 8}, StandardOpenOption.APPEND);
        cluster.start(name);
        assertFalse(Files.exists(data.resolve("store-2")));
      }
      assertWhole(cluster);
    }
  }
}
