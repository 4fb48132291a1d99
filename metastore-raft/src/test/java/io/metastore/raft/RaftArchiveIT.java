package io.metastore.raft;

import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static io.metastore.raft.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.location.Location;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.EngineOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Archives that running members write. */
class RaftArchiveIT {
  // A follower that sees no series for three intervals begins one, also if the leader is just slow.
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  @TempDir private Path temp;
  private Path archive;
  private BackupPlan options;

  @BeforeEach
  void options() {
    archive = temp.resolve("archive");
    options =
        BackupPlan.archive(archive.toUri())
            .keepingFor(Duration.ofDays(1))
            .withLogInterval(INTERVAL)
            .every(Duration.ofSeconds(2));
  }

  /** Waits until a revision can be restored from the newest series, and returns the series. */
  private ArchiveSeries archived(long revision) throws Exception {
    until(
        "revision " + revision + " is archived",
        () -> newest().filter(all -> all.to().getRevision() >= revision).isPresent());
    return ArchiveSeries.in(Location.of(archive)).getLast();
  }

  private Optional<Coverage> newest() {
    try {
      List<ArchiveSeries> all = ArchiveSeries.in(Location.of(archive));
      return all.isEmpty() ? Optional.empty() : all.getLast().coverage();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertIntact(int series) throws IOException {
    List<ArchiveSeries> all = ArchiveSeries.in(Location.of(archive));
    assertEquals(series, all.size(), all::toString);
    for (ArchiveSeries one : all) {
      assertEquals(List.of(), SeriesCheck.of(one).faults());
    }
  }

  private static MemberRestore restore(TestCluster cluster, String name) {
    return new MemberRestore(
        name,
        cluster.data(name),
        new EngineOptions(Nodes.provider("memory"), Map.of()),
        cluster.founding());
  }

  @Test
  void theArchiveHasNoGapWhenTheLeaderChanges() throws Exception {
    Files.createDirectory(archive);
    long last = 0;
    long first;
    try (TestCluster cluster = new TestCluster(temp.resolve("cluster"), "memory")) {
      cluster.archiveTo(options);
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.reserve(name);
      }
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.start(name);
      }
      cluster.awaitReady();
      first = put(cluster.node("n1"), "key0", "value");
      archived(first);
      for (int i = 1; i <= 4; i++) {
        String leader = cluster.leader();
        cluster.stop(leader);
        last = put(cluster.node(cluster.leader()), "key" + i, "value");
        cluster.start(leader);
        cluster.awaitReady();
        last = put(cluster.node(leader), "more" + i, "value");
      }
      archived(last);
    }
    assertIntact(1);
    ArchiveSeries series = ArchiveSeries.in(Location.of(archive)).getFirst();
    try (TestCluster restored = new TestCluster(temp.resolve("restored"), "memory")) {
      for (String name : List.of("n1", "n2", "n3")) {
        restored.reserve(name);
      }
      for (String name : List.of("n1", "n2", "n3")) {
        assertEquals(last, restore(restored, name).run(series, RestorePoint.NEWEST, 0).revision());
        assertEquals(
            List.of("identity", "lock", "log", "store"),
            MemberRestoreIT.names(restored.data(name)));
      }
      for (String name : List.of("n1", "n2", "n3")) {
        restored.start(name);
      }
      restored.awaitReady();
      assertEquals(9, keys(restored.node("n2")).size());
      RaftClusterIT.assertEqualHashes(restored);
    }
    try (TestCluster past = new TestCluster(temp.resolve("past"), "memory")) {
      past.reserve("n1");
      restore(past, "n1").run(series, RestorePoint.atRevision(first), 0);
      past.start("n1");
      past.awaitReady();
      assertEquals(List.of("key0"), keys(past.node("n1")));
    }
  }

  @Test
  @Tag("loads")
  void anArchiveThatABulkLoadOutrunsCatchesUp(
      @TempDir(factory = TempDirFactory.Standard.class) Path disk) throws Exception {
    archive = Files.createDirectory(disk.resolve("archive"));
    byte[] noise = new byte[750_000];
    new Random(1).nextBytes(noise);
    String megabyte = Base64.getEncoder().encodeToString(noise);
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (TestCluster cluster = new TestCluster(disk.resolve("cluster"), "rocksdb")) {
      cluster.archiveTo(BackupPlan.archive(archive.toUri()).withLogInterval(Duration.ofHours(1)));
      cluster.reserve("n1");
      cluster.start("n1");
      cluster.awaitReady();
      archived(1);
      long last = 0;
      try {
        for (int n = 0; n < 900; n++) {
          if (n == 150) {
            cluster.figures("n1").onArchived(resumed::join);
          }
          last = put(cluster.node("n1"), "key" + n, megabyte);
        }
      } finally {
        resumed.complete(null);
      }
      // The rest does not fill a part.
      archived(last - 100);
    }
    assertIntact(1);
  }

  @Test
  void anArchiveThatCannotBeWrittenHoldsNothingUpAndIsWrittenLater() throws Exception {
    try (TestCluster cluster = new TestCluster(temp.resolve("cluster"), "memory")) {
      cluster.reserve("n1");
      // A first start needs backups that can be read.
      cluster.start("n1");
      cluster.awaitReady();
      cluster.stop("n1");
      cluster.archiveTo(options);
      cluster.start("n1");
      cluster.awaitReady();
      Figures figures = cluster.figures("n1");
      until("the alarm", () -> figures.archiveFailures().equals(List.of(true)));
      long revision = put(cluster.node("n1"), "a", "1");
      Files.createDirectory(archive);
      archived(revision);
      // A slow disk may raise it again.
      until("the end of the alarm", () -> figures.archiveFailures().size() > 1);
      assertEquals(List.of(true, false), figures.archiveFailures().subList(0, 2));
      // A closing member archives its last writes.
      revision = put(cluster.node("n1"), "b", "1");
      cluster.stop("n1");
      assertEquals(revision, newest().orElseThrow().to().getRevision());
    }
    assertIntact(1);
  }

  @Test
  void aFollowerArchivesIfTheLeaderDoesNot() throws Exception {
    Files.createDirectory(archive);
    try (TestCluster cluster = TestCluster.start(temp.resolve("cluster"), "memory", 3)) {
      String follower = cluster.follower();
      cluster.stop(follower);
      cluster.archiveTo(options);
      cluster.start(follower);
      cluster.awaitReady();
      archived(put(cluster.node(cluster.leader()), "a", "1"));
    }
    assertIntact(1);
  }

  @Test
  void aSecondRestoreOfTheSameBackupDoesNotContinueTheFirst() throws Exception {
    Files.createDirectory(archive);
    ArchiveSeries original;
    try (TestCluster cluster = new TestCluster(temp.resolve("original"), "memory")) {
      cluster.archiveTo(options);
      cluster.reserve("n1");
      cluster.start("n1");
      cluster.awaitReady();
      original = archived(put(cluster.node("n1"), "a", "1"));
    }
    archive = Files.createDirectory(temp.resolve("archive-of-restored"));
    options =
        BackupPlan.archive(archive.toUri())
            .keepingFor(Duration.ofDays(1))
            .withLogInterval(INTERVAL)
            .every(Duration.ofHours(1));
    try (TestCluster cluster = new TestCluster(temp.resolve("restored"), "memory")) {
      cluster.archiveTo(options);
      cluster.reserve("n1");
      for (int i = 1; i <= 2; i++) {
        restore(cluster, "n1").run(original, RestorePoint.NEWEST, 0);
        cluster.start("n1");
        cluster.awaitReady();
        // The first cluster writes more, so its history has all indexes of the second.
        for (int k = i; k <= 3; k++) {
          put(cluster.node("n1"), "key" + k, "in cluster " + i);
        }
        long revision = put(cluster.node("n1"), "last", "in cluster " + i);
        long found = i;
        until("a series of its own", () -> series() == found);
        archived(revision);
        cluster.stop("n1");
        Files.move(cluster.data("n1"), temp.resolve("lost-" + i));
      }
    }
    assertIntact(2);
    List<ArchiveSeries> both = ArchiveSeries.in(Location.of(archive));
    assertEquals(both.getFirst().clusterId(), both.getLast().clusterId());
    assertTrue(
        both.getFirst().coverage().orElseThrow().to().getRevision()
            > both.getLast().coverage().orElseThrow().to().getRevision());
  }

  private int series() {
    try {
      return ArchiveSeries.in(Location.of(archive)).size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
