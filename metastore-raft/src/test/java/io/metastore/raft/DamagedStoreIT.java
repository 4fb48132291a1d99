package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static io.metastore.raft.Nodes.settle;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageException;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberReport;
import io.metastore.raft.options.StartException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member with damaged data files, from its error message to its replacement. */
class DamagedStoreIT {
  private static final int KEYS = 150;

  @TempDir private Path temp;

  private static String value(int n) {
    // Too small for a blob file, for which RocksDB's error has no name.
    byte[] bytes = new byte[2000];
    new Random(n).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Returns the newest file that is large enough to have the records. */
  private static Path dataFile(Path directory) {
    File[] large =
        directory
            .resolve("store")
            .toFile()
            .listFiles(file -> file.getName().endsWith(".sst") && file.length() > 100_000);
    return Stream.of(large).max(Comparator.naturalOrder()).orElseThrow().toPath();
  }

  /**
   * Changes a byte in every kilobyte, except at the end, where the engine would notice it when it
   * opens the file.
   */
  private static void damage(Path file) throws IOException {
    try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
      assertTrue(content.length() > 100_000, () -> file + " is too small to be the data");
      for (long at = 1000; at < content.length() - 20_000; at += 1000) {
        content.seek(at);
        int old = content.read();
        content.seek(at);
        content.write(old ^ 1);
      }
    }
  }

  @ParameterizedTest(name = "while it runs: {0}")
  @ValueSource(booleans = {false, true})
  void damagedMemberStopsNamingItsFileAndIsRebuiltFromItsPeers(boolean running) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "rocksdb", 3)) {
      Node through = cluster.node(cluster.leader());
      long revision = 0;
      for (int n = 0; n < KEYS; n++) {
        revision = put(through, "key-" + n, value(n));
      }
      cluster.awaitPublished();
      String name = cluster.follower();
      long id = cluster.node(name).consensus().memberId();
      // Otherwise a background task could read the intact records into the cache after the start.
      settle(cluster.node(name), revision);
      cluster.stop(name);
      Path file = dataFile(cluster.data(name));
      if (!running) {
        damage(file);
      }
      // Without an intact leader the guard does nothing, so only the write can stop the member.
      for (Node other : cluster.nodes()) {
        other.report().addDetails(() -> MemberReport.newBuilder().setDamaged(true).build());
      }
      Node damaged = cluster.start(name);
      if (running) {
        assertTrue(damaged.awaitReady(TIMEOUT));
        // After a start, RocksDB may write the file anew.
        settle(damaged, revision);
        file = dataFile(cluster.data(name));
        damage(file);
      }
      // The put reads the damaged record that it replaces.
      put(cluster.node(cluster.other(name)), "key-7", "new");
      ExecutionException end =
          assertThrows(
              ExecutionException.class,
              () -> damaged.terminated().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      String said =
          String.valueOf(
              assertInstanceOf(StorageException.class, end.getCause(), end::toString).getMessage());
      assertTrue(said.contains(file.getFileName().toString()), said);
      assertTrue(said.contains("replace this member"), said);
      cluster.stop(name);

      Node leader = cluster.node(cluster.leader());
      get(
          leader
              .cluster()
              .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build(), TIMEOUT));
      cluster.forget(name);
      MemberAddRequest again =
          MemberAddRequest.newBuilder().addPeerURLs(cluster.reserve("n4").toString()).build();
      get(leader.cluster().memberAdd(again, TIMEOUT));
      assertTrue(cluster.join("n4").awaitReady(TIMEOUT));
      RaftClusterIT.assertEqualHashes(cluster);
      put(cluster.node("n4"), "key-8", "new");
    }
  }

  @Test
  void memberThatHasLostItsLogDoesNotTakePartAnyMore() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String name = cluster.follower();
      put(cluster.node(cluster.leader()), "k", "v");
      DataCopies.awaitMark(cluster.node(name), cluster.data(name));
      Path killed = temp.resolve("killed");
      DataCopies.copy(cluster.data(name), killed);
      cluster.stop(name);
      FileTrees.delete(cluster.data(name));
      Files.move(killed, cluster.data(name));
      Path segment = DataCopies.newestSegment(cluster.data(name));
      // Each term has a segment of its own, and there may have been a second election.
      String first = segment.getFileName().toString().replace("log_inprogress_", "");
      Damage.ZEROED.to(segment);

      StartException refused = assertThrows(StartException.class, () -> cluster.start(name));
      assertTrue(
          refused.reason().contains("entries from " + first + " on are lost"), refused::reason);
    }
  }
}
