package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.metastore.raft.options.NodeOptions;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member's limit for requests is no limit for the entries of its log. */
final class RequestLimitIT {
  private static final String LARGE = incompressible(5 << 20);

  @TempDir Path directory;

  @Test
  void membersWithALowerLimitAppendAndReplicateALargeEntry() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(directory, "memory", 3)) {
      String raised = cluster.follower();
      cluster.stop(raised);
      Node follower = cluster.startWithRequestsUpTo(raised, 2 * LARGE.length());
      cluster.awaitReady();
      Nodes.put(follower, "large", LARGE);
      for (Node node : cluster.nodes()) {
        assertHasLargeValue(node);
      }
    }
  }

  @Test
  void aMemberStartsWithALowerLimitThanItsEntriesHad() throws Exception {
    NodeOptions options = Nodes.options(directory, "memory");
    try (Node node = Nodes.startReady(Nodes.withRequestsUpTo(options, 2 * LARGE.length()))) {
      Nodes.put(node, "large", LARGE);
      Nodes.put(node, "small", "x");
    }
    try (Node node = Nodes.startReady(options)) {
      assertHasLargeValue(node);
      assertEquals(List.of("large", "small"), Nodes.keys(node));
    }
  }

  /** Returns a text that has at least this size when its entry is packed. */
  private static String incompressible(int bytes) {
    byte[] random = new byte[bytes];
    new Random(1).nextBytes(random);
    return Base64.getEncoder().encodeToString(random);
  }

  private static void assertHasLargeValue(Node node) throws Exception {
    assertEquals(ByteString.copyFromUtf8(LARGE), Nodes.all(node).getKvs(0).getValue());
  }
}
