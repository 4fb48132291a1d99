package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.WriteBatch;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster version of running members. */
class ClusterVersionNodeIT {
  private static final int NEWEST = ClusterVersion.NEWEST.number();

  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private static final VersionRecord LATER =
      VersionRecord.newBuilder().setNumber(99).setRelease("9.9").build();

  @TempDir private Path temp;

  /** Stops a member, and gives its store another version. */
  private static void stopWith(
      TestCluster cluster, String name, VersionRecord version, byte[]... deleted) throws Exception {
    cluster.stop(name);
    try (StorageEngine store =
        new EngineOptions(Nodes.provider("memory"), Map.of())
            .open(cluster.data(name).resolve("store"))) {
      WriteBatch batch = new WriteBatch();
      batch.put(Keyspace.MEMBER, new byte[] {3}, version.toByteArray());
      for (byte[] key : deleted) {
        batch.delete(Keyspace.MEMBER, key);
      }
      store.commit(batch);
      store.flush();
    }
  }

  @Test
  void aNewClusterHasTheNewestVersionAlsoWhileAFounderIsMissing() throws Exception {
    try (TestCluster cluster = new TestCluster(temp, "memory")) {
      for (String name : THREE) {
        cluster.reserve(name);
      }
      cluster.start("n1");
      Node second = cluster.start("n2");
      get(second.ready());
      assertEquals(NEWEST, second.upgrades().version());
      assertTrue(Files.readString(cluster.data("n2").resolve("identity")).contains("format=4"));
    }
  }

  @Test
  void theVersionIsRaisedOnlyWhenAllMembersAnswer() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      for (Node node : cluster.nodes()) {
        get(node.ready());
      }
      for (String name : THREE) {
        stopWith(cluster, name, ClusterVersion.V2.record());
      }
      Upgrades upgrades = cluster.start("n1").upgrades();
      cluster.start("n2");
      UpgradeStatus status = Nodes.read(() -> upgrades.finalizeUpgrade(TIMEOUT));
      assertEquals(2, status.getVersion());
      assertEquals(0, status.getTarget());
      assertTrue(
          status.getMembersList().stream()
              .filter(member -> member.getMax() == 0)
              .map(MemberSupport::getName)
              .anyMatch("n3"::equals));

      Node third = cluster.start("n3");
      TestCluster.until(
          "it is raised",
          () ->
              upgrades
                  .finalizeUpgrade(TIMEOUT)
                  .handle((after, failure) -> failure == null && after.getVersion() == NEWEST)
                  .join());
      assertEquals(NEWEST, Nodes.read(() -> third.upgrades().status(TIMEOUT)).getVersion());
    }
  }

  @Test
  void aReplicaNeedsTheFinalizedUpgradeWhichASilentReplicaDoesNotBlock() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      cluster.startReplica("gone");
      cluster.stop("gone");
      stopWith(cluster, "n1", ClusterVersion.V4.record());
      Node voter = cluster.start("n1");
      get(voter.ready());
      StartException refusal = assertThrows(StartException.class, () -> cluster.startReplica("r"));
      assertTrue(refusal.toString().contains("metastore upgrade finalize"), refusal::toString);

      assertEquals(NEWEST, get(voter.upgrades().finalizeUpgrade(TIMEOUT)).getVersion());
      assertEquals(NEWEST, cluster.startReplica("r").upgrades().version());
      TestCluster.until(
          "a replica that answers counts",
          () -> voter.upgrades().status(TIMEOUT).join().getMembersCount() == 2);
    }
  }

  @Test
  void aBackupHasTheVersionAndOneOfALaterReleaseIsNotRestored() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp.resolve("cluster"), "memory", 1)) {
      RaftNode node = (RaftNode) cluster.node("n1");
      get(node.ready());
      BackupHeader header;
      try (PublishedView view = node.views.acquire()) {
        header = new StoreSource(view, 1).header();
      }
      assertEquals(ClusterVersion.NEWEST.record(), header.getVersion());

      BackupSource later =
          new BackupSource() {
            @Override
            public BackupHeader header() {
              return header.toBuilder().setVersion(LATER).build();
            }

            @Override
            public void copyTo(BackupSink sink) {}
          };
      EngineOptions engine = new EngineOptions(Nodes.provider("memory"), Map.of());
      MemberRestore restore =
          new MemberRestore("n1", temp.resolve("restored"), engine, cluster.founding());
      String refusal =
          String.valueOf(
              assertThrows(BackupException.class, () -> restore.run(later, 0)).getMessage());
      assertTrue(refusal.contains("MetaStore 9.9 or later"), refusal);
    }
  }

  @Test
  void aFoundingThatWasInterruptedAfterTheElectionGetsTheNewestVersion() throws Exception {
    assertEquals(NEWEST, versionAfterFoundingIsResumedAt(ClusterVersion.V2));
  }

  @Test
  void aFoundingThatHasChosenItsVersionKeepsIt() throws Exception {
    assertEquals(ClusterVersion.V7.number(), versionAfterFoundingIsResumedAt(ClusterVersion.V7));
  }

  private int versionAfterFoundingIsResumedAt(ClusterVersion stored) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      get(cluster.node("n1").ready());
      byte[] own =
          ByteBuffer.allocate(1 + Long.BYTES)
              .put((byte) 0)
              .putLong(cluster.node("n1").consensus().memberId())
              .array();
      stopWith(cluster, "n1", stored.record(), own);
      Node again = cluster.start("n1");
      get(again.ready());
      assertTrue(again.upgrades().isFounded());
      return again.upgrades().version();
    }
  }

  @Test
  void aStoreOfALaterVersionIsRefusedWithTheReleaseThatItNeeds() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      stopWith(cluster, "n1", LATER);
      String refusal =
          String.valueOf(
              assertThrows(StartException.class, () -> cluster.start("n1")).getMessage());
      assertTrue(refusal.contains("MetaStore 9.9 or later"), refusal);
    }
  }
}
