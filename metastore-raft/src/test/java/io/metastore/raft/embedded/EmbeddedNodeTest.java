package io.metastore.raft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import io.metastore.api.Metastore;
import io.metastore.api.storage.StorageException;
import io.metastore.core.message.PutRequest;
import io.metastore.raft.HookedProvider;
import io.metastore.raft.Node;
import io.metastore.raft.Nodes;
import io.metastore.raft.Supervisor;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Failures that no further start removes, and the threads of a node. */
@Tag("long")
@Isolated
class EmbeddedNodeTest {
  private final StorageException fault = new StorageException("the disk fails");
  private final AtomicBoolean failing = new AtomicBoolean();
  private final AtomicInteger starts = new AtomicInteger();
  @TempDir private Path temp;

  private NodeOptions options(String folder) {
    IntConsumer hook =
        commit -> {
          if (failing.get()) {
            throw fault;
          }
        };
    return Nodes.options(
        temp.resolve(folder), new HookedProvider("memory", hook, () -> {}), FreePorts.next());
  }

  private void assertEndsWithTheFault(NodeOptions checked, NodeOptions started) throws Exception {
    EmbeddedNode.Start start =
        step -> {
          starts.incrementAndGet();
          return new EmbeddedNode.Run(
              Node.start(started), NodeMonitor.NONE, NodeProvider.NO_FRONT_END);
        };
    try (EmbeddedNode embedded = EmbeddedNode.start(checked, Duration.ZERO, start)) {
      Nodes.get(embedded.node().ready());
      failing.set(true);
      var _ =
          embedded
              .node()
              .store()
              .put(
                  PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build(),
                  Duration.ofMinutes(1));

      Await.until("the end", () -> embedded.failure().isDone());
      assertSame(fault, embedded.failure().exceptionNow());
    }
  }

  @Test
  void aLastingFaultEndsTheStoreAfterTheLastAttempt() throws Exception {
    NodeOptions options = options("data");
    assertEndsWithTheFault(options, options);
    assertEquals(1 + Supervisor.ATTEMPTS_MAX, starts.get());
  }

  @Test
  void aLostDirectoryIsNotReplacedByAnEmptyStore() throws Exception {
    assertEndsWithTheFault(options("lost"), options("data"));
    assertEquals(1, starts.get());
  }

  @Test
  void aSoleMemberHasNoThreadsForWhatItDoesNotUse() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (Metastore store = new NodeProvider().open(Metastore.inMemory())) {
      Await.answer("a put", () -> store.put("k", "v"));
      List<String> names =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> !before.contains(thread))
              .map(Thread::getName)
              .filter(name -> name.matches("embedded/(commit|watch-hub|peer-health|cluster-clock)"))
              .toList();
      assertEquals(List.of("embedded/commit"), names);
    }
  }
}
