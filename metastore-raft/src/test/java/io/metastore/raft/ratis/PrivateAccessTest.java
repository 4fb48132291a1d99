package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.raftlog.segmented.LogWorkers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the access to the private threads of Ratis' server. */
final class PrivateAccessTest {
  @TempDir private Path temp;

  @Test
  void thePauseMonitorEnds() throws Exception {
    // The monitor inherits this group, which tells it from those of other tests.
    ThreadGroup group = new ThreadGroup("starter");
    FutureTask<LoneFollower> start = new FutureTask<>(() -> new LoneFollower(temp, false, true));
    Thread.ofPlatform().group(group).start(start);
    try (LoneFollower member = start.get()) {
      assertEquals(1, pauseMonitors(group));
      PrivateAccess.stopPauseMonitor(member.division().getRaftServer());
      assertEquals(0, pauseMonitors(group));
    }
  }

  private static long pauseMonitors(ThreadGroup group) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> group.equals(thread.getThreadGroup()))
        .filter(thread -> thread.getName().startsWith("JvmPauseMonitor"))
        .count();
  }

  @Test
  void aLogIsDrainedWhenItsWritesAreOnTheDiskAndNeverAfterItsClose() throws Exception {
    LogWorkers workers;
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      workers = PrivateAccess.logWorkers(member.division().getRaftLog());
      member.flushed = new CompletableFuture<>();
      var _ = member.append(LoneFollower.entries(2, 1, LoneFollower.entry(1, 0)));
      CompletableFuture<Void> drained = workers.drained();
      assertFalse(drained.isDone());

      member.flushed.complete(null);
      Nodes.get(drained);
      assertEquals(0, member.division().getRaftLog().getFlushIndex());
    }
    assertTrue(workers.drained().isCompletedExceptionally());
  }
}
