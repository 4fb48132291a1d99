package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.backup.BackupPlan;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.raft.options.NodeOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member whose background tasks fail for reasons other than its log and its store. */
@Tag("long")
final class FailingTasksTest {
  private final AtomicInteger parts = new AtomicInteger();
  private final AtomicInteger measurements = new AtomicInteger();
  private final NodeMetrics failing =
      new NodeMetrics() {
        @Override
        public void archived(long timeMillis) {
          parts.incrementAndGet();
          throw new UncheckedIOException(new IOException("of this test"));
        }

        @Override
        public void diskMeasured(String disk, long freeBytes, long reserveBytes) {
          measurements.incrementAndGet();
          throw new IllegalStateException("of this test");
        }
      };

  @Test
  void memberServesAndItsTasksStartAgain(@TempDir Path data, @TempDir Path archive)
      throws Exception {
    NodeOptions plain = Nodes.options(data, "memory");
    Duration day = Duration.ofDays(1);
    BackupPlan plan =
        BackupPlan.archive(archive.toUri())
            .keepingFor(day)
            .withLogInterval(Duration.ofSeconds(1))
            .every(day);
    NodeOptions options = Nodes.withMetrics(plain, failing);
    try (Node node = Node.startWith(options, null, List.of(plan))) {
      Nodes.get(node.ready());
      TestCluster.until("each task has run again", () -> parts.get() > 1 && measurements.get() > 1);
      Nodes.put(node, "key", "value");
      assertFalse(node.terminated().isDone());
    }
  }
}
