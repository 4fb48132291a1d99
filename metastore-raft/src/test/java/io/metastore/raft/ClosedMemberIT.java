package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.Failures;
import io.metastore.testkit.storage.TestThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that nothing of a closed member runs again. */
final class ClosedMemberIT {
  private static final Duration LONG = Duration.ofHours(1);

  @Test
  void retriesAndTimeoutsEndWithTheMember(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, "memory", 3)) {
      RaftNode node = (RaftNode) cluster.node(cluster.follower());
      cluster.isolate(node);
      TestCluster.until("the loss of the leader", () -> !node.consensus().hasLeader());
      Map<String, CompletableFuture<?>> calls = callsThatRetry(node);

      node.close();

      assertEquals(
          List.of(), calls.entrySet().stream().filter(call -> !call.getValue().isDone()).toList());
      calls.forEach(
          (name, call) ->
              assertInstanceOf(
                  MetastoreException.class, Failures.cause(call.exceptionNow()), name));
      // The timer has ended, so no later call can set it again.
      assertInstanceOf(MetastoreException.class, node.timer.delay(LONG).exceptionNow());
    }
  }

  @Test
  void closingTwiceDuringAFailureLeavesNoThreadAndNoFuture(@TempDir Path directory)
      throws Exception {
    // Each thread inherits this loader from the thread that starts it.
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    ClassLoader mark = new ClassLoader(before) {};
    Thread.currentThread().setContextClassLoader(mark);
    try (TestCluster cluster = TestCluster.start(directory, "memory", 3);
        TestThreads closers = new TestThreads()) {
      RaftNode node = (RaftNode) cluster.node(cluster.leader());
      assertTrue(threads(mark).stream().anyMatch(name -> name.endsWith("/shutdown")));
      cluster.isolate(node);
      Map<String, CompletableFuture<?>> calls = callsThatRetry(node);
      var failed =
          node.applyLoop.applyMaintenance(
              new WriteBatch(),
              () -> {
                throw new IllegalStateException("of this test");
              });
      for (int i = 0; i < 2; i++) {
        closers.run(
            () -> {
              node.close();
              calls.forEach((name, call) -> assertTrue(call.isDone(), name));
              assertFalse(failed.resultNow());
              return 0;
            });
      }
      closers.join();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
    long deadline = System.nanoTime() + Nodes.TIMEOUT.toNanos();
    TestThreads.await(
        "the end of the threads",
        () -> threads(mark).isEmpty() || System.nanoTime() - deadline > 0);
    assertEquals(List.of(), threads(mark));
  }

  private static List<String> threads(ClassLoader mark) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> mark.equals(thread.getContextClassLoader()))
        .map(Thread::getName)
        // Ratis' timers and the JDK's pools belong to the whole JVM.
        .filter(name -> !name.matches("timer\\d+|ForkJoinPool.*"))
        .toList();
  }

  /** Starts calls that, without a leader, are repeated until their timeouts. */
  private static Map<String, CompletableFuture<?>> callsThatRetry(RaftNode node) {
    MetadataStore store = node.store();
    ByteString key = ByteString.copyFromUtf8("a");
    return Map.of(
        "put", store.put(PutRequest.newBuilder().setKey(key).build(), LONG),
        "range", store.range(RangeRequest.newBuilder().setKey(key).build(), LONG),
        "renewal", store.leaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(1).build(), LONG),
        "time to live",
            store.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(1).build(), LONG),
        "member add",
            node.cluster()
                .memberAdd(
                    MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:31300").build(),
                    LONG));
  }
}
