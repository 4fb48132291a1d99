package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.RaftLogOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of a member whose writes do not wait for the disk. */
final class UnsyncedLogTest {
  @Test
  void anotherThreadSyncsTheLog(@TempDir Path directory) throws Exception {
    NodeOptions usual = Nodes.options(directory, "memory");
    MemberOptions synced = usual.member();
    MemberOptions unsynced =
        new MemberOptions(
            synced.name(),
            directory,
            synced.peerSockets(),
            synced.advertisePeerUrls(),
            synced.advertiseClientUrls(),
            synced.security(),
            new RaftLogOptions(Optional.empty(), false, "builtin"));
    NodeOptions options = Nodes.with(usual, unsynced, usual.maintenance());
    try (Node node = Nodes.startReady(options)) {
      assertEquals(2, Nodes.put(node, "key", "value"));
      // Ratis' executor starts this thread with its first task.
      List<String> threads =
          Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList();
      assertTrue(
          threads.stream().anyMatch(name -> name.contains("SegmentedRaftLogWorker-flush")),
          threads::toString);
    }
    try (Node node = Nodes.startReady(options)) {
      assertEquals(List.of("key"), Nodes.keys(node));
    }
  }
}
