package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.raft.backup.LoadedStore;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that begin with the contents of a backup. */
class MemberRestoreIT {
  private static final List<String> KEYS = List.of("a", "b");

  @TempDir private Path temp;

  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  /** Returns a backup of a store with the keys "a" and "b" and some history. */
  private BackupSource backup(String engine) throws Exception {
    Path data = temp.resolve("original");
    try (Node node = Nodes.startReady(Nodes.options(data, engine))) {
      put(node, "a", "1");
      put(node, "b", "1");
      put(node, "c", "1");
      Nodes.delete(node, "c");
      Nodes.flushAndPurge(node);
    }
    StorageEngine store =
        new EngineOptions(Nodes.provider(engine), Map.of()).open(data.resolve("store"));
    PublishedView view = StoreMeta.publish(store);
    // The last one is closed first.
    open.push(store);
    open.push(view);
    return new StoreSource(view, 1);
  }

  @AfterEach
  void closeBackup() throws Exception {
    for (AutoCloseable resource : open) {
      resource.close();
    }
  }

  private MemberRestore restore(TestCluster cluster, String name, String engine) {
    return new MemberRestore(
        name,
        cluster.data(name),
        new EngineOptions(Nodes.provider(engine), Map.of()),
        cluster.founding());
  }

  @EveryEngine
  void membersFromOneBackupAreACluster(String engine) throws Exception {
    BackupSource backup = backup(engine);
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), engine)) {
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.reserve(name);
      }
      for (String name : List.of("n1", "n2", "n3")) {
        restore(cluster, name, engine).run(backup, 0);
      }
      Node first = cluster.start("n1");
      cluster.start("n2");
      cluster.awaitReady();
      assertEquals(KEYS, keys(first));
      assertTrue(first.consensus().term() > backup.header().getAppliedTerm());
      assertEquals(backup.header().getRevision() + 1, put(first, "d", "1"));
      // The third one has nothing of the new log, of which the others need no more themselves.
      cluster.nodes().forEach(Nodes::flushAndPurge);
      cluster.stop("n1");
      cluster.start("n1");
      assertTrue(cluster.start("n3").awaitReady(TIMEOUT));
      assertEquals(List.of("a", "b", "d"), keys(cluster.node("n3")));
      RaftClusterIT.assertEqualHashes(cluster);
      cluster.awaitPublished();
      assertEquals(3, Nodes.members(cluster.node("n3")).size());
    }
  }

  @EveryEngine
  void aMemberThatJoinsLaterGetsTheBackupToo(String engine) throws Exception {
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), engine)) {
      cluster.reserve("n1");
      restore(cluster, "n1", engine).run(backup(engine), 0);
      Node first = cluster.start("n1");
      cluster.awaitReady();
      get(
          first
              .cluster()
              .memberAdd(
                  MemberAddRequest.newBuilder()
                      .addPeerURLs(cluster.reserve("n2").toString())
                      .build(),
                  TIMEOUT));
      assertTrue(cluster.join("n2").awaitReady(TIMEOUT));
      assertEquals(KEYS, keys(cluster.node("n2")));
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void theLogIsWhereItIsWantedAndAnEarlierOneStays() throws Exception {
    BackupSource backup = backup("memory");
    Path logs = temp.resolve("fast");
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), "memory")) {
      cluster.reserve("n1");
      cluster.reserve("n2");
      MemberRestore restore = restore(cluster, "n1", "memory");
      MemberRestore elsewhere =
          new MemberRestore(
              "n1",
              restore.dataDirectory(),
              restore.engine(),
              restore.cluster(),
              Optional.of(logs),
              LoadedStore::findEngine);
      assertThrows(BackupException.class, () -> elsewhere.run(new Damaged(() -> {}), 0));
      elsewhere.run(backup, 0);
      Files.move(restore.dataDirectory(), temp.resolve("old"));
      elsewhere.run(backup, 0);
      assertEquals(2, names(logs).size(), () -> "logs of " + restore);
      assertRefused(elsewhere, backup, "belongs to member n1");
      // The other founder is lost for good.
      Node sole = cluster.startForced("n1");
      assertTrue(sole.awaitReady(TIMEOUT));
      put(sole, "c", "1");
      cluster.stop("n1");
      cluster.start("n1");
      cluster.awaitReady();
      assertEquals(List.of("a", "b", "c"), keys(cluster.node("n1")));
      assertTrue(Files.isSymbolicLink(restore.dataDirectory().resolve("log")));
    }
  }

  @Test
  void membersFromDifferentBackupsAreStrangers() throws Exception {
    BackupSource backup = backup("memory");
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), "memory")) {
      cluster.reserve("n1");
      cluster.reserve("n2");
      restore(cluster, "n1", "memory").run(backup, 0);
      MemberRestore.Restored ahead = restore(cluster, "n2", "memory").run(backup, 1000);
      assertEquals(backup.header().getRevision() + 1000, ahead.revision());
      assertEquals(ahead.revision(), ahead.compactedRevision());
      assertNotEquals(
          cluster.start("n1").consensus().clusterId(), cluster.start("n2").consensus().clusterId());
    }
  }

  /** Backup with the contents of another one, from a later position in the log. */
  private record Later(BackupSource earlier, long entries, long terms) implements BackupSource {
    @Override
    public BackupHeader header() {
      BackupHeader header = earlier.header();
      return header.toBuilder()
          .setAppliedIndex(header.getAppliedIndex() + entries)
          .setAppliedTerm(header.getAppliedTerm() + terms)
          .build();
    }

    @Override
    public void copyTo(BackupSink sink) throws IOException {
      earlier.copyTo(sink);
    }
  }

  @Test
  void membersFromEqualContentsAtDifferentPositionsAreStrangers() throws Exception {
    BackupSource backup = backup("memory");
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), "memory")) {
      List<String> names = List.of("n1", "n2", "n3");
      for (String name : names) {
        cluster.reserve(name);
      }
      restore(cluster, "n1", "memory").run(backup, 0);
      restore(cluster, "n2", "memory").run(new Later(backup, 30, 0), 0);
      restore(cluster, "n3", "memory").run(new Later(backup, 0, 3), 0);
      Set<Long> clusterIds = new HashSet<>();
      for (String name : names) {
        clusterIds.add(DataDirectory.owner(cluster.data(name)).orElseThrow().clusterId());
      }
      assertEquals(names.size(), clusterIds.size());
    }
  }

  /** Backup that ends with an error. */
  private record Damaged(BackupHeader header, Runnable meanwhile) implements BackupSource {
    Damaged(Runnable meanwhile) {
      this(BackupHeader.newBuilder().setRevision(2).build(), meanwhile);
    }

    @Override
    public void copyTo(BackupSink sink) throws IOException {
      sink.version(
          BackupVersion.newBuilder()
              .setKeyValue(
                  KeyValue.newBuilder()
                      .setKey(ByteString.copyFromUtf8("a"))
                      .setCreateRevision(2)
                      .setModRevision(2)
                      .setVersion(1))
              .build());
      meanwhile.run();
      throw new BackupException("backup is damaged at byte 7");
    }
  }

  @EveryEngine
  void aRestoreThatFailsLeavesNothing(String engine) throws Exception {
    try (TestCluster cluster = new TestCluster(temp, engine)) {
      cluster.reserve("n1");
      MemberRestore restore = restore(cluster, "n1", engine);
      assertThrows(BackupException.class, () -> restore.run(new Damaged(() -> {}), 0));
      assertFalse(Files.exists(restore.dataDirectory()));
      Files.createDirectory(restore.dataDirectory());
      assertThrows(BackupException.class, () -> restore.run(new Damaged(() -> {}), 0));
      assertEquals(List.of(), names(restore.dataDirectory()));
    }
  }

  static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static void assertRefused(MemberRestore restore, BackupSource backup, String... words) {
    StartException refusal = assertThrows(StartException.class, () -> restore.run(backup, 0));
    for (String word : words) {
      assertTrue(String.valueOf(refusal.getMessage()).contains(word), refusal::toString);
    }
  }

  @Test
  void noDataAreReplaced() throws Exception {
    BackupSource backup = backup("memory");
    try (TestCluster cluster = new TestCluster(temp, "memory")) {
      cluster.reserve("n1");
      MemberRestore restore = restore(cluster, "n1", "memory");
      restore.run(backup, 0);
      assertRefused(restore, backup, "belongs to member n1");
      cluster.start("n1");
      assertRefused(restore, backup, "belongs to member n1");
      cluster.awaitReady();
      assertEquals(KEYS, keys(cluster.node("n1")));
      Path letters = Files.createDirectory(temp.resolve("letters"));
      Files.writeString(letters.resolve("store"), "dear");
      MemberRestore elsewhere =
          new MemberRestore("n1", letters, restore.engine(), restore.cluster());
      assertRefused(elsewhere, backup, "has no identity file, but contains store");
      assertEquals(List.of("store"), names(letters));
    }
  }

  @Test
  void anInterruptedRestoreIsNoMemberAndIsRepeated() throws Exception {
    BackupSource backup = backup("memory");
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), "memory")) {
      cluster.reserve("n1");
      MemberRestore restore = restore(cluster, "n1", "memory");
      Path killed = temp.resolve("killed");
      Damaged interrupted =
          new Damaged(
              () -> {
                assertRefused(restore, backup, "in use");
                try {
                  DataCopies.copy(restore.dataDirectory(), killed);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
      assertThrows(BackupException.class, () -> restore.run(interrupted, 0));
      Files.move(killed, restore.dataDirectory());
      StartException refusal = assertThrows(StartException.class, () -> cluster.start("n1"));
      assertTrue(String.valueOf(refusal.getMessage()).contains("interrupted"), refusal::toString);
      restore.run(backup, 0);
      assertEquals(
          List.of("identity", "lock", "log", "restored-from", "store"),
          names(restore.dataDirectory()));
      cluster.start("n1");
      cluster.awaitReady();
      assertEquals(KEYS, keys(cluster.node("n1")));
    }
  }
}
