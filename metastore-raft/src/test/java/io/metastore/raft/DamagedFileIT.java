package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageException;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.maintenance.FileVerifier;
import io.metastore.raft.snapshot.StoreReplacement;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Running members with a flipped bit in a file that no write needs. */
final class DamagedFileIT {
  @TempDir private Path temp;

  /** Starts members whose logs have lost their beginning. */
  private TestCluster filled(int members) throws Exception {
    TestCluster cluster = TestCluster.startWithLastingLeader(temp, "rocksdb", members);
    cluster.awaitPublished();
    byte[] value = new byte[700_000];
    for (int n = 0; n < 20; n++) {
      new Random(n).nextBytes(value);
      put(cluster.node(cluster.leader()), "key-" + n, Base64.getEncoder().encodeToString(value));
    }
    for (Node node : cluster.nodes()) {
      assertTrue(node.awaitReady(TIMEOUT));
      Nodes.flushAndPurge(node);
      // A later merge would meet the damage, and stop the member.
      get(((RaftNode) node).engine.reclaimSpace());
    }
    return cluster;
  }

  private static Path flipBit(TestCluster cluster, String name, String kind) throws IOException {
    File[] files =
        cluster
            .data(name)
            .resolve("store")
            .toFile()
            .listFiles((folder, file) -> file.contains(kind));
    // The newest, because RocksDB deletes the inputs of a merge some time after it.
    File newest =
        Stream.of(files)
            .filter(file -> !kind.equals(".sst") || file.length() > 500_000)
            .max(Comparator.comparing(File::getName))
            .orElseThrow();
    try (RandomAccessFile content = new RandomAccessFile(newest, "rw")) {
      long at = kind.equals(".sst") ? content.length() / 2 : 8;
      content.seek(at);
      int old = content.read();
      content.seek(at);
      content.write(old ^ 1);
    }
    return newest.toPath();
  }

  private static void awaitRebuilt(TestCluster cluster, String name) throws Exception {
    Path kept = cluster.data(name).resolve(StoreReplacement.WRONG_STORE);
    TestCluster.until("the store is replaced", () -> Files.exists(kept));
    TestCluster.until("clients are served", () -> cluster.node(name).store().alarms().isEmpty());
    assertEquals(1, cluster.figures(name).differences());
    RaftClusterIT.assertEqualHashes(cluster);
  }

  @Test
  void aMemberThatCannotHashItsStoreRebuildsIt() throws Exception {
    try (TestCluster cluster = filled(3)) {
      String name = cluster.follower();
      Path unused = flipBit(cluster, name, ".sst");
      ((RaftNode) cluster.node(cluster.leader())).guards.hashes().request();
      awaitRebuilt(cluster, name);
    }
  }

  @Test
  void aMemberThatMustNotRebuildStopsAndKeepsItsFile() throws Exception {
    try (TestCluster cluster = filled(3)) {
      String name = cluster.follower();
      cluster.stop(name);
      cluster.stopOnCorruption();
      RaftNode node = (RaftNode) cluster.start(name);
      assertTrue(node.awaitReady(TIMEOUT));
      Path file = flipBit(cluster, name, ".sst");
      node.engine.damage().suspect();
      Exception end = assertThrows(Exception.class, () -> get(node.terminated()));
      assertTrue(end.toString().contains(String.valueOf(file.getFileName())), end::toString);
      cluster.stop(name);
      assertTrue(Files.exists(file));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".sst", "MANIFEST"})
  void anIntactMemberSendsWhatADamagedLeaderCannot(String kind) throws Exception {
    try (TestCluster cluster = filled(3)) {
      String leader = cluster.leader();
      String empty = cluster.follower();
      cluster.stop(empty);
      FileTrees.delete(cluster.data(empty));
      Path unused = flipBit(cluster, leader, kind);
      assertTrue(cluster.start(empty).awaitReady(TIMEOUT));
      awaitRebuilt(cluster, leader);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void withoutAnIntactMemberDamageIsReportedAndTheFilesStay(int members) throws Exception {
    try (TestCluster cluster = filled(members);
        TaskScope scope = TaskScope.open("test")) {
      List<String> names = List.of("n1", "n2").subList(0, members);
      List<Path> files = new ArrayList<>();
      // Or the first one would take the second one for intact.
      cluster.isolate(cluster.node("n1"));
      for (String name : names) {
        files.add(flipBit(cluster, name, ".sst"));
        new FileVerifier(name, ((RaftNode) cluster.node(name)).engine, Duration.ofMillis(100))
            .start(scope);
        TestCluster.until("the report", () -> cluster.figures(name).differences() > 0);
      }
      scope.cancel();
      cluster.heal();
      for (Node node : cluster.nodes()) {
        assertTrue(node.awaitReady(TIMEOUT));
        put(node, "another", "value");
        assertTrue(get(node.report().make()).getDamaged());
        assertEquals(List.of(), node.store().alarms());
      }
      assertTrue(files.stream().allMatch(Files::exists));
    }
  }

  @Test
  void aBackupThatFindsDamageTellsTheMember() throws Exception {
    try (TestCluster cluster = filled(1)) {
      Path unused = flipBit(cluster, "n1", ".sst");
      assertThrows(
          StorageException.class, ((RaftNode) cluster.node("n1")).upkeep.checkpoints()::take);
      TestCluster.until("the report", () -> cluster.figures("n1").differences() > 0);
    }
  }
}
