package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.RangeRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Time that a close takes while other members are silent or missing. */
@Isolated
class CloseTimeIT {
  private static final int TRIES = 5;

  @TempDir private Path temp;

  /** Close of a new node. */
  @FunctionalInterface
  private interface Closing {
    /** Starts a node with its data in a folder, and returns how long its close takes. */
    long millis(Path folder) throws Exception;
  }

  /** Tries again after a slow close: a busy machine delays some, and a defect all. */
  private void assertQuick(long max, Closing closing) throws Exception {
    long quickest = Long.MAX_VALUE;
    for (int i = 0; i < TRIES && quickest > max; i++) {
      quickest = Math.min(quickest, closing.millis(temp.resolve("try" + i)));
    }
    long millis = quickest;
    assertTrue(millis <= max, () -> "took " + millis + " ms");
  }

  private static long closeMillis(Node node) {
    long begun = System.nanoTime();
    node.close();
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
  }

  @Test
  void aCloseDoesNotWaitForTheLogsThreadToLookAtTheClock() throws Exception {
    // Unchanged Ratis takes a second.
    assertQuick(
        500,
        folder -> {
          Node node = Nodes.startReady(Nodes.options(folder, "memory"));
          Nodes.put(node, "k", "v");
          return closeMillis(node);
        });
  }

  @Test
  void aCloseDoesNotWaitForAMajorityThatIsNotThere() throws Exception {
    assertQuick(1200, CloseTimeIT::withoutMajority);
  }

  private static long withoutMajority(Path folder) throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, "memory", 3)) {
      Node left = cluster.node("n1");
      cluster.stop("n2");
      cluster.stop("n3");
      TestCluster.until("no leader", () -> !left.consensus().hasLeader());
      CompletableFuture<?> put = Nodes.putAsync(left, "k", "v");
      CompletableFuture<?> read = left.store().range(RangeRequest.getDefaultInstance(), TIMEOUT);
      long millis = closeMillis(left);
      assertTrue(put.isDone() && read.isDone(), "a call was left open");
      return millis;
    }
  }

  @Test
  void aMemberThatIsSilentDoesNotHoldUpAClose() throws Exception {
    assertQuick(2500, CloseTimeIT::besideSilence);
  }

  private static long besideSilence(Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, "memory");
        ServerSocket silent = new ServerSocket()) {
      // Accepts connections and never answers. Unchanged Ratis waits for it for at least 3 s.
      int port = cluster.reserve("n3").getPort();
      silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      cluster.reserve("n1");
      cluster.reserve("n2");
      cluster.start("n1");
      cluster.start("n2");
      cluster.awaitReady();
      Nodes.put(cluster.node("n1"), "k", "v");
      return closeMillis(cluster.node(cluster.leader()));
    }
  }
}
