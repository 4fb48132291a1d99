package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static io.metastore.raft.Nodes.settle;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.task.Failures;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.apply.StoreDamage;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.maintenance.FileVerifier;
import io.metastore.raft.options.StartException;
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
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Running members with a flipped bit in a file of their store. */
@Tag("faults")
final class DamagedFileIT {
  @TempDir private Path temp;

  /** Starts members whose logs have lost their beginning. */
  private TestCluster filled(int members) throws Exception {
    TestCluster cluster = TestCluster.startWithLastingLeader(temp, "rocksdb", members);
    cluster.awaitPublished();
    byte[] value = new byte[700_000];
    long revision = 0;
    for (int n = 0; n < 20; n++) {
      new Random(n).nextBytes(value);
      revision =
          put(
              cluster.node(cluster.leader()),
              "key-" + n,
              Base64.getEncoder().encodeToString(value));
    }
    for (Node node : cluster.nodes()) {
      settle(node, revision);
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
            .filter(file -> !kind.equals(".blob") || file.length() > 2_000_000)
            .max(Comparator.comparing(File::getName))
            .orElseThrow();
    flipBit(newest);
    return newest.toPath();
  }

  private static void flipBit(File file) throws IOException {
    try (RandomAccessFile content = new RandomAccessFile(file, "rw")) {
      long at = file.getName().endsWith(".blob") ? content.length() / 2 : 8;
      content.seek(at);
      int old = content.read();
      content.seek(at);
      content.write(old ^ 1);
    }
  }

  private static void awaitRebuilt(TestCluster cluster, String name) throws Exception {
    Path kept = cluster.data(name).resolve(StoreFolders.REPLACED);
    TestCluster.until("the store is replaced", () -> Files.exists(kept));
    TestCluster.until("clients are served", () -> cluster.node(name).store().alarms().isEmpty());
    assertEquals(1, cluster.figures(name).differences());
    RaftClusterIT.assertEqualHashes(cluster);
  }

  @Test
  void aMemberThatCannotHashItsStoreRebuildsIt() throws Exception {
    try (TestCluster cluster = filled(3)) {
      String name = cluster.follower();
      var _ = flipBit(cluster, name, ".blob");
      // Only a request to the leader counts, and the leader may change.
      TestCluster.until(
          "the report",
          () -> {
            cluster.nodes().forEach(node -> ((RaftNode) node).guards.check().requestWhole());
            return cluster.figures(name).differences() > 0;
          });
      awaitRebuilt(cluster, name);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberThatStartsWithoutAllOfABlobFileRebuildsItsStore(boolean cut) throws Exception {
    try (TestCluster cluster = filled(3)) {
      String name = cluster.follower();
      cluster.stop(name);
      Path file = flipBit(cluster, name, ".blob");
      if (cut) {
        Files.write(file, new byte[100]);
      } else {
        Files.delete(file);
      }
      cluster.start(name);
      awaitRebuilt(cluster, name);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWhoseIntactFilesLackAValueRebuildsItsStore(boolean metByAWrite) throws Exception {
    try (TestCluster cluster = filled(3)) {
      String name = cluster.follower();
      RaftNode node = (RaftNode) cluster.node(name);
      claimDamage(cluster, metByAWrite);
      WriteBatch batch = new WriteBatch();
      batch.delete(Keyspace.VALUES, new Revision(2, 0).encoded());
      assertTrue(get(node.applyLoop.applyMaintenance(batch, () -> true)));
      node.engine.flush();
      if (metByAWrite) {
        get(deleteKeys(cluster.node(cluster.other(name))));
        awaitStop(cluster, name);
        claimDamage(cluster, false);
        // Before it stopped, the member may have had the time to report the damage.
        cluster.figures(name).forgetDifferences();
        cluster.start(name);
      } else {
        var read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key-0")).build();
        assertThrows(ExecutionException.class, () -> get(node.store().range(read, TIMEOUT)));
      }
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
      settle(node, 0);
      Path file = flipBit(cluster, name, ".blob");
      node.engine.damage().suspect();
      Exception end = assertThrows(Exception.class, () -> get(node.terminated()));
      assertTrue(end.toString().contains(String.valueOf(file.getFileName())), end::toString);
      cluster.stop(name);
      assertRefused(cluster, name, file, "--on-corruption=stop");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".blob", ".sst", "MANIFEST"})
  void anIntactMemberSendsWhatADamagedLeaderCannot(String kind) throws Exception {
    try (TestCluster cluster = filled(3)) {
      long term = cluster.node(cluster.leader()).consensus().term();
      String leader = cluster.leader();
      String empty = cluster.other(leader);
      cluster.stop(empty);
      FileTrees.delete(cluster.data(empty));
      var _ = flipBit(cluster, leader, kind);
      assertTrue(cluster.start(empty).awaitReady(TIMEOUT));
      if (cluster.figures(leader).differences() == 0) {
        // An election that nobody has asked for came first, so the damaged member has sent nothing.
        assertTrue(cluster.node(empty).consensus().term() > term);
        ((RaftNode) cluster.node(leader)).engine.damage().suspect();
      }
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
        files.add(flipBit(cluster, name, ".blob"));
        new FileVerifier(name, ((RaftNode) cluster.node(name)).engine, Duration.ofMillis(100))
            .start(scope, ((RaftNode) cluster.node(name)).views);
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
      var _ = flipBit(cluster, "n1", ".blob");
      assertThrows(
          StorageException.class, ((RaftNode) cluster.node("n1")).upkeep.checkpoints()::take);
      TestCluster.until("the report", () -> cluster.figures("n1").differences() > 0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberThatAWriteOrAMergeHasStoppedRebuildsAtItsNextStart(boolean merge) throws Exception {
    try (TestCluster cluster = filled(3)) {
      String name = cluster.follower();
      RaftNode node = (RaftNode) cluster.node(name);
      Node other = cluster.node(cluster.other(name));
      // Or a read in the background could start the rebuild first.
      claimDamage(cluster, true);
      var _ = flipBit(cluster, name, ".blob");
      // Without garbage, no merge would read the file.
      put(other, "key-19", "small");
      put(other, "a", "before");
      long revision = put(other, "z", "before");
      if (merge) {
        var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
        get(node.store().compact(compaction.build(), TIMEOUT));
        assertThrows(ExecutionException.class, () -> get(node.engine.reclaimSpace()));
        put(other, "a", "again");
      } else {
        get(deleteKeys(other));
      }
      awaitStop(cluster, name);
      claimDamage(cluster, false);
      put(other, "b", "after");

      get(cluster.start(name).ready());

      Path kept = cluster.data(name).resolve(StoreFolders.REPLACED);
      TestCluster.until("the store is kept", () -> Files.exists(kept));
      RaftClusterIT.assertEqualHashes(cluster);
      assertEquals(merge ? 23 : 3, Nodes.keys(cluster.node(name)).size());
      assertFalse(Files.exists(cluster.data(name).resolve("damaged-store")));
      // The background tasks work on the new store.
      settle(cluster.node(name), put(other, "c", "indexed"));
    }
  }

  @Test
  void aSoleMemberThatAWriteHasStoppedStartsOnlyWithIntactFiles() throws Exception {
    try (TestCluster cluster = filled(1)) {
      Path file = flipBit(cluster, "n1", ".blob");
      put(cluster.node("n1"), "acknowledged", "value");
      assertThrows(ExecutionException.class, () -> get(deleteKeys(cluster.node("n1"))));
      awaitStop(cluster, "n1");

      assertRefused(cluster, "n1", file, "no other voter");

      flipBit(file.toFile());
      get(cluster.start("n1").ready());
      assertEquals(List.of("acknowledged"), Nodes.keys(cluster.node("n1")));
      assertFalse(Files.exists(cluster.data("n1").resolve("damaged-store")));
    }
  }

  /** Has a member find the damage, and waits until it has reported that. */
  private static StoreDamage find(TestCluster cluster, String name) throws Exception {
    StoreDamage damage = ((RaftNode) cluster.node(name)).engine.damage();
    damage.suspect();
    TestCluster.until("the report", () -> cluster.figures(name).differences() > 0);
    return damage;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void afterAFalseAlarmEveryMemberHasItsStore(int alarmed) throws Exception {
    try (TestCluster cluster = filled(3)) {
      String leader = cluster.leader();
      String first = cluster.other(leader);
      List<String> names = List.of(first, cluster.other(leader, first), leader).subList(0, alarmed);
      List<Path> files = new ArrayList<>();
      // The leader believes that its store is intact, unless it is alarmed, but can send no copy.
      Files.createFile(cluster.data(leader).resolve("snapshots"));
      List<StoreDamage> alarms = new ArrayList<>();
      for (String name : names.reversed()) {
        files.add(flipBit(cluster, name, ".blob"));
        alarms.add(find(cluster, name));
      }
      TestCluster.until(
          "attempts to repair",
          () -> alarms.stream().allMatch(alarm -> alarm.lasting().toSeconds() > 11));
      for (Node node : cluster.nodes()) {
        put(node, "another", "value");
      }

      for (Path file : files) {
        flipBit(file.toFile());
      }
      TestCluster.until(
          "the end of the alarms", () -> alarms.stream().allMatch(StoreDamage::hasPassed));
      RaftClusterIT.assertEqualHashes(cluster);
      assertTrue(files.stream().allMatch(Files::exists));
    }
  }

  @Test
  void aMemberTakesWritesDuringItsRepairAndHasThemAfterARestart() throws Exception {
    try (TestCluster cluster = filled(3)) {
      String name = cluster.follower();
      var _ = flipBit(cluster, name, ".blob");
      StoreDamage damage = find(cluster, name);
      TestCluster.until(
          "the repair is near", () -> damage.known().isEmpty() || damage.lasting().toSeconds() > 8);
      int written = 0;
      long began = System.nanoTime();
      while (damage.known().isPresent() && System.nanoTime() - began < TIMEOUT.toNanos()) {
        put(cluster.node(name), "z" + written++, "value");
      }
      awaitRebuilt(cluster, name);

      cluster.stop(name);
      get(cluster.start(name).ready());
      assertEquals(20 + written, Nodes.keys(cluster.node(name)).size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSalvageHasEveryKeyThatItDoesNotReport(boolean writeMeetsDamage) throws Exception {
    try (TestCluster cluster = filled(1)) {
      var _ = flipBit(cluster, "n1", ".blob");
      Node node = cluster.node("n1");
      put(node, "acknowledged", "value");
      Set<String> expected = new TreeSet<>(Set.of("acknowledged"));
      String unreadable = "";
      for (int n = 0; n < 20; n++) {
        var read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key-" + n)).build();
        if (get(node.store().range(read, TIMEOUT).handle((found, failure) -> failure == null))) {
          expected.add("key-" + n);
        } else {
          unreadable = "key-" + n;
        }
      }
      if (writeMeetsDamage) {
        RequestOp.Builder put = RequestOp.newBuilder();
        put.getRequestPutBuilder().setKey(ByteString.copyFromUtf8(unreadable));
        var lost = node.store().txn(ifValuesExist().addSuccess(put).build(), TIMEOUT);
        awaitStop(cluster, "n1");
        assertTrue(lost.isCompletedExceptionally());
        expected.add(unreadable);
      } else {
        cluster.stop("n1");
      }

      Salvaged salvaged = Salvaged.from(cluster.data("n1"), temp);
      assertEquals(expected, salvaged.keys());
      assertEquals("the key " + unreadable, salvaged.missing().getFirst());
      assertEquals(writeMeetsDamage ? 2 : 1, salvaged.missing().size(), salvaged::toString);
    }
  }

  @Test
  void membersThatAFalseAlarmHasStoppedGoOnWithTheirStores() throws Exception {
    try (TestCluster cluster = filled(3)) {
      Map<String, Path> files = new TreeMap<>();
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.stop(name);
        files.put(name, flipBit(cluster, name, ".blob"));
        Files.createFile(cluster.data(name).resolve("damaged-store"));
      }
      for (String name : files.keySet()) {
        assertTrue(((RaftNode) cluster.start(name)).views.isDistrusted());
      }
      for (Map.Entry<String, Path> file : files.entrySet()) {
        flipBit(file.getValue().toFile());
        Node node = cluster.node(file.getKey());
        Exception end = assertThrows(ExecutionException.class, () -> get(node.terminated()));
        assertTrue(end.toString().contains("readable again"), end::toString);
        cluster.stop(file.getKey());
      }
      for (String name : files.keySet()) {
        cluster.start(name);
      }
      cluster.awaitReady();
      RaftClusterIT.assertEqualHashes(cluster);
      assertEquals(20, Nodes.keys(cluster.node("n1")).size());
    }
  }

  private static void claimDamage(TestCluster cluster, boolean damaged) {
    MemberReport claim = MemberReport.newBuilder().setDamaged(damaged).build();
    cluster.nodes().forEach(node -> node.report().addDetails(() -> claim));
  }

  /** Returns a condition that reads the values of all filled keys, which a plain write does not. */
  private static TxnRequest.Builder ifValuesExist() {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.GREATER)
                .setValue(ByteString.EMPTY));
  }

  private static CompletableFuture<?> deleteKeys(Node node) {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();
    RequestOp delete = RequestOp.newBuilder().setRequestDeleteRange(request).build();
    return node.store().txn(ifValuesExist().addSuccess(delete).build(), TIMEOUT);
  }

  private static void awaitStop(TestCluster cluster, String name) {
    Exception end = assertThrows(Exception.class, () -> get(cluster.node(name).terminated()));
    assertTrue(Failures.isDamage(end), end::toString);
    try {
      cluster.stop(name);
    } catch (IllegalStateException lastFlush) {
      assertTrue(Failures.isDamage(lastFlush), lastFlush::toString);
    }
  }

  private static void assertRefused(TestCluster cluster, String name, Path file, String reason) {
    StartException refusal = assertThrows(StartException.class, () -> cluster.start(name));
    assertEquals(StartException.Kind.DATA, refusal.kind());
    assertTrue(refusal.reason().contains(reason), refusal::reason);
    assertTrue(refusal.reason().contains(String.valueOf(file.getFileName())), refusal::reason);
    assertTrue(Files.exists(file));
  }
}
