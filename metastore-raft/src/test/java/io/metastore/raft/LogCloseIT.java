package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.ratis.RatisServer;
import io.metastore.testkit.storage.TestThreads;
import java.nio.file.Path;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Order in which a log ends its threads. */
class LogCloseIT {
  @Test
  void evictionEndsBeforeTheCloseTakesTheLockThatEvictionNeeds(@TempDir Path temp)
      throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1);
        TestThreads closing = new TestThreads()) {
      RatisServer ratis = ((RaftNode) cluster.node("n1")).replication.ratis();
      String name = ratis.division().getMemberId() + "-cacheEviction";
      Thread eviction =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().startsWith(name))
              .findFirst()
              .orElseThrow();
      AutoCloseableLock held = ((RaftLogBase) ratis.division().getRaftLog()).readLock();
      try (held) {
        closing.run(
            () -> {
              ratis.close();
              return true;
            });
        assertTrue(eviction.join(Nodes.TIMEOUT), "eviction still runs");
      }
      closing.join();
    }
  }
}
