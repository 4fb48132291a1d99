package io.metastore.raft;

import static io.metastore.raft.Erasures.SECRET;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.location.Location;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Defragmentations in a cluster, whose log others may need. */
final class ErasureIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private Path temp;
  private final Map<String, Erasures> said = new HashMap<>();

  private void start(TestCluster cluster, String name) throws Exception {
    try (Erasures erasures = new Erasures(cluster.data(name))) {
      said.put(name, erasures);
      cluster.start(name);
    }
  }

  private void startAll(TestCluster cluster) throws Exception {
    for (String name : NAMES) {
      cluster.reserve(name);
    }
    for (String name : NAMES) {
      start(cluster, name);
    }
    cluster.awaitReady();
  }

  private Erasures saidBy(String name) {
    return Objects.requireNonNull(said.get(name));
  }

  private static void putAndRemoveSecret(Node node) throws Exception {
    var _ = Nodes.put(node, "password", SECRET);
    Nodes.delete(node, "password");
    Erasures.compactAll(node);
  }

  private void erase(TestCluster cluster, String name) throws Exception {
    get(Erasures.defragment(cluster.node(name)));
    saidBy(name).awaitClaims(1);
    assertEquals(List.of(), Erasures.filesWith(SECRET, cluster.data(name)));
  }

  @Test
  void leaderAndFollowersEraseAndAnAbsentOneCatchesUp() throws Exception {
    try (TestCluster cluster = new TestCluster(temp, "rocksdb")) {
      startAll(cluster);
      String absent = cluster.follower();
      var _ = Nodes.put(cluster.node(absent), "password", SECRET);
      cluster.stop(absent);
      String leader = cluster.leader();
      putAndRemoveSecret(cluster.node(leader));

      erase(cluster, cluster.other(leader, absent));
      erase(cluster, leader);
      start(cluster, absent);
      cluster.awaitReady();
      assertEquals(List.of("last"), Nodes.keys(cluster.node(absent)));
      erase(cluster, absent);
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void theLogStaysUntilTheArchiveHasIt() throws Exception {
    Path archive = Files.createDirectory(temp.resolve("archive"));
    try (TestCluster cluster = new TestCluster(temp.resolve("cluster"), "memory")) {
      // Only a change of the leader or an erasure ends a part.
      cluster.archiveTo(BackupPlan.archive(archive.toUri()).withLogInterval(Duration.ofMinutes(5)));
      startAll(cluster);
      String leader = cluster.leader();
      String follower = cluster.other(leader);
      putAndRemoveSecret(cluster.node(leader));

      get(Erasures.defragment(cluster.node(follower)));
      saidBy(follower).awaitObstacle("the archive lacks");
      assertNotEquals(List.of(), Erasures.filesWith(SECRET, cluster.data(follower)));
      erase(cluster, leader);
      // A follower learns of the archive's progress once in each interval.
      ((RaftNode) cluster.node(follower)).replication.archiver().orElseThrow().hurry();
      saidBy(follower).awaitClaims(1);
      assertEquals(List.of(), Erasures.filesWith(SECRET, cluster.data(follower)));
      cluster.stop(leader);
      var _ = Nodes.put(cluster.node(cluster.leader()), "next", "");
    }
    List<ArchiveSeries> all = ArchiveSeries.in(Location.of(archive));
    assertEquals(1, all.size(), all::toString);
    assertEquals(List.of(), SeriesCheck.of(all.getFirst()).faults());
  }
}
