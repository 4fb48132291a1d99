package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.Identity;
import io.metastore.core.fair.Flow;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.Failures;
import io.metastore.raft.log.RecordingTicket;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order in which a member serves long scans. The test holds its two threads at first. */
final class FloodOrderTest {
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("k"))
          .setRangeEnd(ByteString.copyFromUtf8("l"))
          .setSerializable(true)
          .setKeysOnly(true)
          .build();

  private static CompletableFuture<?> scan(Node node, Flow flow, boolean left, Runnable served) {
    return node.store()
        .as(Identity.TRUSTED, new RecordingTicket(flow, left, served))
        .range(ALL, Nodes.TIMEOUT);
  }

  @Test
  void aQuietCallerWaitsForOneScanOfAHundredConnections(@TempDir Path folder) throws Exception {
    try (Node node = Nodes.startReady(Nodes.options(folder, "memory"))) {
      // A scan of keys would not pass values that are stored separately, and would count as short.
      for (int i = 0; i < 300; i++) {
        Nodes.put(node, "k" + i, "v".repeat(4000));
      }
      Semaphore threads = new Semaphore(0);
      List<String> order = new CopyOnWriteArrayList<>();
      List<CompletableFuture<?>> scans = new ArrayList<>();
      try {
        for (int i = 0; i < 2; i++) {
          var _ = scan(node, new Flow("test", i), false, threads::acquireUninterruptibly);
        }
        Await.until("both threads are held", () -> threads.getQueueLength() == 2);
        for (int i = 0; i < 300; i++) {
          scans.add(scan(node, new Flow("pool", i % 100), false, () -> order.add("pool")));
        }
        scans.add(scan(node, new Flow("quiet", 0), false, () -> order.add("quiet")));
        threads.release();
        Nodes.get(CompletableFuture.allOf(scans.toArray(CompletableFuture<?>[]::new)));
      } finally {
        threads.release(2);
      }
      assertEquals(1, order.indexOf("quiet"));
      var dropped = scan(node, new Flow("gone", 0), true, () -> {});
      Throwable failure = Failures.cause(Nodes.get(dropped.handle((done, thrown) -> thrown)));
      assertEquals(ErrorCode.CANCELED, ((MetastoreException) failure).code());
    }
  }
}
