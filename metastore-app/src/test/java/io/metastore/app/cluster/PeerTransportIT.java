package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.ServerProcess;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code --peer-transport} with processes of the distribution. */
@Tag("operations")
final class PeerTransportIT {
  private static final Map<String, String> GRPC = Map.of("METASTORE_PEER_TRANSPORT", "grpc");

  @TempDir private Path folder;

  private static void put(ProcessCluster cluster, String member, String key) {
    Await.until(
        "a put through " + member,
        () -> cluster.client(member).serves() && isAcknowledged(cluster, member, key));
  }

  private static boolean isAcknowledged(ProcessCluster cluster, String member, String key) {
    try {
      return cluster.client(member).put(key).get().hasHeader();
    } catch (ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void assertKeys(ProcessCluster cluster, int count) throws Exception {
    cluster.awaitServing();
    for (String name : cluster.names()) {
      assertEquals(count, cluster.client(name).withPrefix("k").size());
    }
  }

  /** Follows docs/reference/cluster.md#the-transport-between-members, there and back. */
  @Test
  void aClusterChangesOverAndKeepsItsWrites() throws Exception {
    try (ProcessCluster cluster = ProcessCluster.start(folder, "--storage=memory")) {
      put(cluster, "n1", "k1");
      cluster.stop("n1");
      cluster.launch("n1", GRPC);
      cluster
          .process("n1")
          .awaitLine("has --peer-transport=builtin, and this member has --peer-transport=grpc");
      cluster
          .process("n2")
          .awaitLine("has --peer-transport=grpc, and this member has --peer-transport=builtin");
      put(cluster, "n2", "k2");
      cluster.stop("n2");
      cluster.launch("n2", GRPC);
      put(cluster, "n1", "k3");
      cluster.stop("n3");
      cluster.launch("n3", GRPC);
      assertKeys(cluster, 3);

      for (String name : cluster.names()) {
        cluster.stop(name);
      }
      for (String name : cluster.names()) {
        cluster.launch(name);
      }
      assertKeys(cluster, 3);
    }
  }

  @Test
  void withGrpcAnEmptiedMemberHelpsNobodyToBeElected() throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.start(
            folder,
            "--storage=memory",
            "--peer-transport=grpc",
            "--heartbeat-interval=50",
            "--election-timeout=500")) {
      cluster.kill("n3");
      put(cluster, "n1", "k1");
      cluster.kill("n1");
      cluster.kill("n2");
      try (Stream<Path> files = Files.walk(cluster.data("n2"))) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
      // Neither has the write.
      cluster.launch("n3");
      cluster.launch("n2");
      ServerProcess emptied = cluster.process("n2");
      cluster.await(
          "n2 waits although n3 answers",
          () ->
              emptied
                  .errors()
                  .lines()
                  .anyMatch(line -> line.contains("still waiting") && line.contains(" in term ")));
      assertFalse(cluster.client("n3").serves());
      cluster.launch("n1");
      assertKeys(cluster, 1);
    }
  }

  @Test
  void theBuiltInTransportLoadsNothingOfGrpc() throws Exception {
    Path classes = folder.resolve("classes");
    Map<String, String> logged =
        Map.of(
            "METASTORE_JAVA_OPTS",
            ServerProcess.JAVA_OPTIONS + " -Xlog:class+init:file=" + classes);
    try (ServerProcess server = ServerProcess.launch(folder, FreePorts.next(), logged)) {
      server.awaitServing();
    }
    String used = Files.readString(classes);
    assertTrue(used.contains("io/metastore/raft/transport/FramePort"));
    for (String unwanted :
        List.of("io/metastore/transport/", "ratis/grpc/", "ratis/thirdparty/io/grpc/")) {
      assertFalse(used.contains(unwanted), unwanted);
    }
  }
}
