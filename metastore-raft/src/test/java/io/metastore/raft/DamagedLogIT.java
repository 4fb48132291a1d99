package io.metastore.raft;

import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members with a bad sector in their log. */
final class DamagedLogIT {
  private static final int KEYS = 20;
  private static final int SECTOR_BYTES = 512;

  @TempDir private Path temp;

  private static void fill(Node node, int from, int to) throws Exception {
    for (int n = from; n < to; n++) {
      put(node, "key-" + n, "value-" + n + "-" + "x".repeat(700));
    }
  }

  /** Overwrites the sector of the log that has a text. Returns its file. */
  private static Path overwrite(Path data, String text, int filling) throws IOException {
    try (Stream<Path> files = Files.walk(data.resolve("log"))) {
      for (Path file :
          files
              .filter(path -> path.getFileName().toString().startsWith("log_"))
              .sorted()
              .toList()) {
        int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
        if (at >= 0) {
          byte[] sector = new byte[SECTOR_BYTES];
          Arrays.fill(sector, (byte) filling);
          try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.seek(at - at % SECTOR_BYTES);
            content.write(sector);
          }
          return file;
        }
      }
    }
    throw new AssertionError("the log lacks " + text);
  }

  private Node start(Path data) throws Exception {
    return Nodes.startReady(Nodes.withoutPeers(Nodes.options(data, "rocksdb")));
  }

  @ParameterizedTest
  @CsvSource({"RaftLog1, 90", "value-9-, 90", "value-9-, 0", "value-19-, 255", "value-19-, 0"})
  void aSoleMemberStartsWithAllKeysAlsoAfterACrashInItsRepair(String text, int filling)
      throws Exception {
    Path data = temp.resolve("data");
    try (Node node = start(data)) {
      Nodes.awaitPublished(node);
      fill(node, 0, KEYS);
    }
    Path file = overwrite(data, text, filling);
    byte[] damaged = Files.readAllBytes(file);
    StoppedMember.open(data, new EngineOptions(Nodes.provider("rocksdb"), Map.of())).close();
    // As after a crash just before the file was deleted.
    Files.write(file, damaged);

    for (int keys = KEYS; keys < KEYS + 2; keys++) {
      try (Node node = start(data)) {
        assertEquals(keys, Nodes.keys(node).size());
        fill(node, keys, keys + 1);
      }
    }
  }

  /** Returns a directory as after a kill, whose store has the first half of the keys. */
  private Path killed() throws Exception {
    Path data = temp.resolve("data");
    try (Node node = start(data)) {
      Nodes.awaitPublished(node);
      fill(node, 0, KEYS / 2);
      ((RaftNode) node).engine.checkpoint(temp.resolve("half"));
      fill(node, KEYS / 2, KEYS);
    }
    FileTrees.delete(data.resolve("store"));
    Nodes.provider("rocksdb").restore(temp.resolve("half"), data.resolve("store"));
    return data;
  }

  @Test
  void entriesAfterTheDamageAreStillApplied() throws Exception {
    Path data = killed();
    overwrite(data, "value-4-", 'Z');
    try (Node node = start(data)) {
      assertEquals(KEYS, Nodes.keys(node).size());
    }
  }

  @Test
  void damageToAnEntryThatTheStoreLacksIsRefusedAndCanBeSalvaged() throws Exception {
    Path data = killed();
    overwrite(data, "value-4-", 'Z');
    Path file = overwrite(data, "value-15-", 'Z');
    byte[] damaged = Files.readAllBytes(file);
    assertEquals(
        StartException.Kind.DATA, assertThrows(StartException.class, () -> start(data)).kind());
    assertArrayEquals(damaged, Files.readAllBytes(file));

    Salvaged salvaged = Salvaged.from(data, temp);
    int lost = KEYS - salvaged.keys().size();
    assertTrue(lost <= 2 && !salvaged.keys().contains("key-15"), salvaged::toString);
    assertTrue(
        salvaged.missing().getFirst().startsWith("the writes in " + lost + " log entries"),
        salvaged::toString);
  }

  @Test
  void damageOnAllMembersLeavesTheClusterWhole() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "rocksdb", 3)) {
      cluster.awaitPublished();
      String lagging = cluster.follower();
      fill(cluster.node(lagging), 0, KEYS / 2);
      cluster.stop(lagging);
      fill(cluster.node(cluster.leader()), KEYS / 2, KEYS);
      RaftClusterIT.assertEqualHashes(cluster);
      String second = cluster.other(lagging);
      List<String> others = List.of(second, cluster.other(lagging, second));
      others.forEach(cluster::stop);

      overwrite(cluster.data(lagging), "value-4-", 'Z');
      cluster.start(lagging);
      for (String name : others) {
        overwrite(cluster.data(name), "value-15-", 'Z');
        cluster.start(name);
      }
      cluster.awaitReady();
      assertEquals(KEYS, Nodes.keys(cluster.node(lagging)).size());
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void aFollowerCatchesUpAlthoughItsLeaderCannotReadTheEntries() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "rocksdb", 3)) {
      cluster.awaitPublished();
      String lagging = cluster.follower();
      cluster.stop(lagging);
      fill(cluster.node(cluster.leader()), 0, KEYS);
      String second = cluster.other(lagging);
      List<String> others = List.of(second, cluster.other(lagging, second));
      // Each term has a segment, and a start keeps only the last one in memory.
      for (int term = 0; term < 2; term++) {
        others.forEach(cluster::stop);
        for (String name : others) {
          cluster.start(name);
        }
        put(cluster.node(cluster.leader()), "key-0", "again");
        RaftClusterIT.assertEqualHashes(cluster);
      }
      for (String name : others) {
        overwrite(cluster.data(name), "value-9-", 'Z');
      }

      get(cluster.start(lagging).ready());
      assertEquals(KEYS, Nodes.keys(cluster.node(lagging)).size());
      assertTrue(
          Files.exists(cluster.data(lagging).resolve("store-2")), "the entries came from memory");
    }
  }
}
