package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.file.FileTrees;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.directory.MemberFiles;
import io.metastore.raft.options.EngineOptions;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Revisions after the ways back from a disaster. */
class RevisionJumpIT {
  @TempDir private Path temp;

  @ParameterizedTest
  @CsvSource({"memory, 1", "rocksdb, 1", "memory, 3", "rocksdb, 3"})
  void aBackupThatIsRestoredTwiceGivesOutNoRevisionTwice(String engine, int founders)
      throws Exception {
    Path backup = temp.resolve("backup");
    long lost;
    try (Node node = Nodes.startReady(Nodes.options(temp.resolve("original"), engine));
        OutputStream out = Files.newOutputStream(backup)) {
      put(node, "a", "0");
      put(node, "a", "1");
      Nodes.get(node.store().writeSnapshot(out));
      lost = put(node, "lost", "1");
    }
    List<String> names = List.of("n1", "n2", "n3").subList(0, founders);
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), engine)) {
      for (String name : names) {
        cluster.reserve(name);
      }
      for (int round = 0; round < 2; round++) {
        for (String name : names) {
          restore(cluster, name, engine, backup);
        }
        // One founder of three has no log entry yet.
        assertTrue(watchAfter(cluster.start("n1"), lost).getCompactRevision() > 0);
        for (String name : names.subList(1, founders)) {
          cluster.start(name);
        }
        cluster.awaitReady();
        assertEquals(List.of("a"), keys(cluster.node("n1")));
        assertEquals("0", valueAt(cluster.node("n1"), 2));
        lost = putAfter(cluster.node("n1"), lost);
        assertEquals(1, watchAfter(cluster.node("n1"), 3).getEventsCount());
        cluster.stop("n1");
        assertTrue(cluster.start("n1").awaitReady(TIMEOUT));
        assertEquals(lost, Nodes.all(cluster.node("n1")).getHeader().getRevision());
        RaftClusterIT.assertEqualHashes(cluster);
        names.forEach(cluster::stop);
      }
    }
  }

  private static void restore(TestCluster cluster, String name, String engine, Path backup)
      throws Exception {
    FileTrees.delete(cluster.data(name));
    var options = new EngineOptions(Nodes.provider(engine), Map.of());
    try (SnapshotFile file = SnapshotFile.open(backup, true)) {
      new MemberRestore(name, cluster.data(name), options, cluster.founding())
          .run(file.contents(), MemberRestore.JUMP);
    }
  }

  @EveryEngine
  void theLastMemberPassesTheRevisionsThatItHasMissed(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, engine, 3)) {
      put(cluster.node("n1"), "a", "1");
      cluster.stop("n1");
      long lost = put(cluster.node("n2"), "lost", "1");
      List.of("n2", "n3").forEach(cluster::stop);
      Node sole = cluster.startForced("n1");
      assertTrue(sole.awaitReady(TIMEOUT));
      assertEquals(List.of("a"), keys(sole));
      var _ = putAfter(sole, lost);
    }
  }

  @Test
  void everyStartCompletesAnInterruptedChangeToTheLastMember() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      long lost = put(cluster.node("n1"), "a", "1") + 1;
      List.of("n2", "n1").forEach(cluster::stop);
      Path marker = Files.createFile(cluster.data("n1").resolve(MemberFiles.FORCING));
      Node sole = cluster.start("n1");
      assertTrue(sole.awaitReady(TIMEOUT));
      assertFalse(Files.exists(marker));
      var _ = putAfter(sole, lost);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLastMemberKeepsTheRevisionIfItIsTold(boolean interrupted) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      long last = put(cluster.node("n1"), "a", "1");
      List.of("n2", "n1").forEach(cluster::stop);
      Node sole = cluster.startForced("n1", /* keepsRevision= */ true);
      if (interrupted) {
        cluster.stop("n1");
        Path data = cluster.data("n1");
        Files.move(data.resolve(MemberFiles.FORCED), data.resolve(MemberFiles.FORCING));
        sole = cluster.start("n1");
      }
      assertTrue(sole.awaitReady(TIMEOUT));
      assertEquals(last + 1, put(sole, "b", "1"));
    }
  }

  static String valueAt(Node node, long revision) throws Exception {
    var range =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setRevision(revision);
    return Nodes.get(node.store().range(range.build(), TIMEOUT))
        .getKvs(0)
        .getValue()
        .toStringUtf8();
  }

  /** Writes a key, checks that a revision counts as lost, and returns the new one. */
  private static long putAfter(Node node, long lost) throws Exception {
    long revision = put(node, "new", "1");
    assertTrue(revision > lost + 1, revision + " follows " + lost);
    assertEquals(revision - 1, watchAfter(node, lost).getCompactRevision());
    return revision;
  }

  static WatchResponse watchAfter(Node node, long lost) throws Exception {
    var watch =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("new"))
            .setStartRevision(lost + 1);
    Answer answer = new Answer(new CompletableFuture<>());
    WatchStream stream = node.store().watch(answer);
    try {
      stream.request(WatchRequest.newBuilder().setCreateRequest(watch).build());
      return Nodes.get(answer.first());
    } finally {
      stream.close();
    }
  }

  private record Answer(CompletableFuture<WatchResponse> first) implements WatchReceiver {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      if (response.getCanceled() || response.getEventsCount() > 0) {
        first.complete(response);
      }
    }

    @Override
    public void readyForRequest() {}

    @Override
    public void end(ErrorCode reason) {}
  }
}
