package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.WriteBatch;
import io.metastore.backup.BackupSink;
import io.metastore.backup.ContentHash;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups that consist of RocksDB's files. */
final class CheckpointBackupIT {
  private static final Duration SECOND = Duration.ofSeconds(1);
  @TempDir private Path temp;
  @TempDir private Path archive;

  private BackupFile save(Node node) throws Exception {
    Path file = Files.createTempFile(temp, "backup", null);
    try (OutputStream out = Files.newOutputStream(file)) {
      Nodes.get(node.store().writeSnapshot(out));
    }
    return BackupFile.open(file);
  }

  private NodeOptions original() throws IOException {
    return Nodes.options(temp.resolve("original"), "rocksdb");
  }

  private static MemberRestore restore(NodeOptions options) {
    return MemberRestore.of(options, options.cluster());
  }

  private static long hash(Node node) {
    try (PublishedView view = ((RaftNode) node).views.acquire()) {
      StoreSource store = new StoreSource(view, 0);
      ContentHash hash =
          new ContentHash(
              store.header(),
              new BackupSink() {
                @Override
                public void lease(BackupLease lease) {}

                @Override
                public void version(BackupVersion version) {}
              });
      store.copyTo(hash);
      return hash.value();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3, 1_000_000_000})
  void theFilesRestoreAsTheirRecordsDoInAnotherEngine(long bump) throws Exception {
    BackupFile backup;
    long expected;
    Random random = new Random(bump);
    try (Node node = Nodes.startReady(original())) {
      Nodes.get(node.ready());
      for (int i = 0; i < 100; i++) {
        String key = "k" + random.nextInt(20);
        long revision = Nodes.put(node, key, "v" + i);
        if (random.nextInt(3) == 0) {
          Nodes.delete(node, key);
        }
        if (i == 30) {
          Nodes.get(
              node.store()
                  .compact(
                      CompactionRequest.newBuilder().setRevision(revision).build(), Nodes.TIMEOUT));
        }
      }
      Nodes.get(
          node.store()
              .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(1000).build(), Nodes.TIMEOUT));
      backup = save(node);
      expected = hash(node);
    }
    assertTrue(backup.isCheckpoint());
    Set<List<Long>> results = new HashSet<>();
    for (String engine : List.of("rocksdb", "memory")) {
      NodeOptions options = Nodes.options(temp.resolve(engine), engine);
      restore(options).run(backup, bump);
      try (Node node = Nodes.startReady(options)) {
        assertEquals(bump == 0, expected == hash(node));
        assertEquals(1, Nodes.members(node).size());
        assertEquals(backup.header().getRevision() + bump + 1, Nodes.put(node, "new", "1"));
        results.add(List.of(hash(node), node.consensus().clusterId()));
      }
    }
    assertEquals(1, results.size(), results::toString);
  }

  @Test
  void aRestoreKeepsAnUpgradeUnfinishedUnlessTheRevisionJumps() throws Exception {
    NodeOptions options = original();
    try (Node node = Nodes.startReady(options)) {
      Nodes.get(node.ready());
    }
    try (StorageEngine store = options.engine().open(temp.resolve("original/store"))) {
      WriteBatch batch = new WriteBatch();
      batch.put(Keyspace.MEMBER, new byte[] {3}, ClusterVersion.V5.record().toByteArray());
      store.commit(batch);
      store.flush();
    }
    NodeOptions restored = Nodes.options(temp.resolve("restored"), "rocksdb");
    NodeOptions jumped = Nodes.options(temp.resolve("jumped"), "rocksdb");
    long first;
    try (Node node = Nodes.startReady(options)) {
      first = Nodes.put(node, "a", "0");
      Nodes.put(node, "a", "1");
      restore(restored).run(save(node), 0);
      restore(jumped).run(save(node), MemberRestore.JUMP);
    }
    try (Node node = Nodes.startReady(restored)) {
      Nodes.get(node.ready());
      assertFalse(save(node).isCheckpoint());
      assertEquals(5, node.upgrades().version());
    }
    try (Node node = Nodes.startReady(jumped)) {
      assertEquals("0", RevisionJumpIT.valueAt(node, first));
      assertEquals(ClusterVersion.NEWEST.number(), node.upgrades().version());
    }
  }

  private ArchiveSeries awaitArchived(long revision) throws IOException {
    Await.until(
        "revision " + revision + " in the archive",
        () -> {
          try {
            return ArchiveChoice.in(Location.of(archive))
                .choose(RestorePoint.NEWEST)
                .filter(end -> end.revision() >= revision)
                .isPresent();
          } catch (IOException noSnapshotYet) {
            return false;
          }
        });
    return ArchiveChoice.in(Location.of(archive))
        .choose(RestorePoint.NEWEST)
        .orElseThrow()
        .series();
  }

  @EveryEngine
  void anArchiveRestoresItsEndARevisionAndATime(String engine) throws Exception {
    Map<RestorePoint, List<String>> expected = new HashMap<>();
    ArchiveSeries series;
    try (Node node =
        Node.startWith(
            original(),
            null,
            List.of(BackupPlan.archive(archive.toUri()).withLogInterval(SECOND)))) {
      Nodes.get(node.ready());
      awaitArchived(Nodes.put(node, "a", "1"));
      expected.put(RestorePoint.atRevision(Nodes.put(node, "b", "1")), List.of("a", "b"));
      long third = Nodes.put(node, "c", "1");
      expected.put(RestorePoint.atTime(Instant.now()), List.of("a", "b", "c"));
      awaitArchived(third);
      series = awaitArchived(Nodes.put(node, "d", "1"));
      expected.put(RestorePoint.NEWEST, List.of("a", "b", "c", "d"));
    }
    assertTrue(series.files().snapshots().getFirst().intact().isCheckpoint());
    for (var point : expected.entrySet()) {
      NodeOptions options = Nodes.options(Files.createTempDirectory(temp, "restored"), engine);
      restore(options).run(series, point.getKey(), 0);
      try (Node node = Nodes.startReady(options)) {
        assertEquals(point.getValue(), Nodes.keys(node));
      }
    }
  }

  @Test
  @Tag("faults")
  void embeddedInstancesWithoutDisksWaitForTheirArchiveAndBeginWithIt() throws Exception {
    try (Instances all = new Instances(temp)) {
      all.settings = AutoCluster.of("test", all.settings.addresses().subList(0, 3));
      all.adjustment =
          setup ->
              setup.backingUp(
                  BackupPlan.archive(archive.toUri())
                      .withLogInterval(SECOND)
                      .restoringLostCluster());
      all.start("a", "b", "c");
      long revision = Nodes.put(all.node("a"), "kept", "1");
      awaitArchived(revision);
      all.crash(all.names());

      Path away = Files.move(archive, temp.resolve("away"));
      AutoCluster alone = all.settings.withFounders(1).withStartTimeout(SECOND.multipliedBy(3));
      String refusal =
          assertThrows(MetastoreException.class, () -> all.open("d", alone)).toString();
      assertTrue(refusal.contains("the archive cannot be restored"), refusal);
      Files.move(away, archive);

      Files.createDirectories(temp.resolve("e/temporary"));
      Files.createFile(temp.resolve("e/unfinished-restore"));
      all.start("d", "e", "f");
      for (String name : all.names()) {
        assertEquals(List.of("kept"), Nodes.keys(all.node(name)));
      }
      assertTrue(Nodes.put(all.node("f"), "new", "1") > revision + 1_000_000_000);
    }
  }
}
