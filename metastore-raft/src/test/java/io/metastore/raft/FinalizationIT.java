package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.member.StoredSeal;
import io.metastore.core.message.Seal;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.raft.options.EngineOptions;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A finalization and a forced cluster raise the cluster version. Nothing automatic does. */
@Tag("faults")
class FinalizationIT {
  private static final ClusterVersion OLD = ClusterVersion.V5;
  private static final int NEWEST = ClusterVersion.NEWEST.number();

  @TempDir private Path temp;

  /** Gives the store of a stopped member the version of the previous release. */
  private static void makeOld(Path data, String engine) throws Exception {
    try (StorageEngine store =
        new EngineOptions(Nodes.provider(engine), Map.of())
            .open(new StoreFolders(data).current())) {
      WriteBatch batch = new WriteBatch();
      batch.put(Keyspace.MEMBER, new byte[] {3}, OLD.record().toByteArray());
      store.commit(batch);
      store.flush();
    }
  }

  private static void assertOld(Node node) throws Exception {
    Nodes.get(node.ready());
    assertEquals(
        OLD.number(), Nodes.read(() -> node.upgrades().status(Nodes.TIMEOUT)).getVersion());
  }

  @Test
  void aCallOrTheSettingFinalizes() throws Exception {
    EmbeddedSetup setup =
        Metastore.embedded(temp).withStorage("memory").withRequestTimeout(Nodes.TIMEOUT);
    NodeProvider.Member first = NodeProvider.openMember(setup);
    Nodes.get(first.node().ready());
    first.store().close();
    makeOld(temp, "memory");
    try (Metastore store = new NodeProvider().open(setup)) {
      assertEquals(OLD.number(), store.admin().clusterVersion());
      assertEquals(NEWEST, store.admin().finalizeUpgrade());
    }
    makeOld(temp, "memory");
    try (Metastore store =
        new NodeProvider().open(setup.finalizingUpgradesAfter(Duration.ofMillis(1)))) {
      Await.until("the finalization", () -> store.admin().clusterVersion() == NEWEST);
    }
  }

  @Test
  void aForcedClusterRaisesTheVersionInOrderToKeepItsHistory() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      long first = Nodes.put(cluster.node("n1"), "a", "0");
      Nodes.put(cluster.node("n1"), "a", "1");
      List.of("n1", "n2", "n3").forEach(cluster::stop);
      makeOld(cluster.data("n1"), "memory");
      Node sole = cluster.startForced("n1");
      Nodes.get(sole.ready());
      assertEquals("0", RevisionJumpIT.valueAt(sole, first));
      assertEquals(NEWEST, sole.upgrades().version());
    }
  }

  @Test
  void aStopBeforeTheFinalizationCompletesTheArchiveWithoutASeal(@TempDir Path archive)
      throws Exception {
    try (Instances all = new Instances(temp)) {
      all.settings = all.settings.withFounders(1);
      all.start("a");
      all.stop(List.of("a"));
      makeOld(temp.resolve("a"), "rocksdb");
      BackupPlan plan = BackupPlan.archive(archive.toUri()).withLogInterval(Duration.ofSeconds(1));
      all.adjustment = setup -> setup.backingUp(plan.restoringLostCluster());
      all.start("a");
      RaftNode first = all.node("a");
      Nodes.put(first, "kept", "v");
      all.stop(List.of("a"));
      assertFalse(first.views.state().isSealed());

      all.start("b");

      assertOld(all.node("b"));
      assertEquals(List.of("kept"), Nodes.keys(all.node("b")));
      assertEquals(Seal.getDefaultInstance(), all.node("b").views.query(StoredSeal::of));
    }
  }

  @Test
  void aRejoinARecoveryAndANewCopyKeepTheVersion() throws Exception {
    try (Instances all = new Instances(temp)) {
      all.open("voter", all.settings.withFounders(1));
      all.start("a");
      for (String name : List.of("a", "voter")) {
        all.stop(List.of(name));
        makeOld(temp.resolve(name), "rocksdb");
      }
      all.start("voter");
      all.start("a");
      assertOld(all.node("a"));

      all.crash(List.of("voter"));
      all.open("new", all.settings.withRecoveryCode(all.awaitCode("a")));
      assertOld(all.node("new"));
    }
  }
}
