package io.metastore.raft;

import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.file.FileTrees;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.Promotion;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Ancestor;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.EngineOptions;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters that follow one another in one archive, or write it together. */
class ArchiveDescentIT {
  @TempDir private Path temp;
  @TempDir private Path archive;

  private TestCluster cluster(String name, String engine) throws IOException {
    TestCluster cluster = new TestCluster(temp.resolve(name), engine);
    cluster.archiveTo(options());
    cluster.reserve("n1");
    return cluster;
  }

  private BackupPlan options() {
    Duration day = Duration.ofDays(1);
    return BackupPlan.archive(archive.toUri())
        .keepingFor(day)
        .withLogInterval(Duration.ofSeconds(1))
        .every(day);
  }

  private static long startAndPut(TestCluster cluster) throws Exception {
    cluster.start("n1");
    cluster.awaitReady();
    return put(cluster.node("n1"), "key", "value");
  }

  /** Leaves the member stopped, with a new store. It begins empty only without its archive. */
  private void beginEmpty(TestCluster cluster) throws Exception {
    cluster.stop("n1");
    FileTrees.delete(cluster.data("n1"));
    cluster.archiveNowhere();
    cluster.start("n1");
    cluster.awaitReady();
    cluster.stop("n1");
    cluster.archiveTo(options());
  }

  private SeriesSummary awaitChosen(long revision) {
    List<SeriesSummary> found = new ArrayList<>();
    Await.until(
        "a restore would reach revision " + revision,
        () -> {
          try {
            ArchiveChoice.in(Location.of(archive))
                .choose(RestorePoint.NEWEST)
                .filter(end -> end.log().end().getRevision() == revision)
                .ifPresent(found::add);
            return !found.isEmpty();
          } catch (IOException notYet) {
            return false;
          }
        });
    return found.getFirst();
  }

  private static void awaitAlarm(TestCluster cluster, boolean raised) {
    Await.until(
        "the alarm is " + raised,
        () -> {
          List<Boolean> changes = cluster.figures("n1").archiveFailures();
          return !changes.isEmpty() && changes.getLast() == raised;
        });
  }

  private static void restore(
      TestCluster cluster, String engine, SeriesSummary from, RestorePoint point) throws Exception {
    var options = new EngineOptions(Nodes.provider(engine), Map.of());
    new MemberRestore("n1", cluster.data("n1"), options, cluster.founding())
        .run(from.series(), point, 1000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void aRestoreAndAForcedClusterRecordTheirDescent(String engine) throws Exception {
    try (TestCluster cluster = cluster("cluster", engine)) {
      SeriesSummary first = awaitChosen(startAndPut(cluster));
      awaitChosen(put(cluster.node("n1"), "key", "mistake"));
      cluster.stop("n1");
      FileTrees.delete(cluster.data("n1"));
      restore(cluster, engine, first, RestorePoint.atRevision(first.revision()));
      SeriesSummary second = awaitChosen(startAndPut(cluster));
      assertNotEquals(first.origin().getDescent().getId(), second.origin().getDescent().getId());
      cluster.stop("n1");
      cluster.startForced("n1");
      cluster.awaitReady();
      SeriesSummary third = awaitChosen(put(cluster.node("n1"), "key", "forced"));
      assertEquals(
          List.of(asAncestor(second), asAncestor(first)),
          third.origin().getDescent().getAncestorsList());
    }
  }

  @Test
  void aRestoredMemberThatIsAlsoForcedReplacesItsAncestor() throws Exception {
    try (TestCluster cluster = cluster("cluster", "memory")) {
      SeriesSummary first = awaitChosen(startAndPut(cluster));
      awaitChosen(put(cluster.node("n1"), "key", "mistake"));
      cluster.stop("n1");
      FileTrees.delete(cluster.data("n1"));
      restore(cluster, "memory", first, RestorePoint.atRevision(first.revision()));
      cluster.startForced("n1");
      cluster.awaitReady();
      assertNotEquals(first.series(), awaitChosen(put(cluster.node("n1"), "key", "new")).series());
    }
  }

  private static Ancestor asAncestor(SeriesSummary one) {
    return Ancestor.newBuilder()
        .setClusterId(one.series().clusterId())
        .setId(one.origin().getDescent().getId())
        .setRevision(one.revision())
        .build();
  }

  @Test
  void aDrillBesideProductionReportsThatItIsASideBranch() throws Exception {
    try (TestCluster production = cluster("production", "memory")) {
      SeriesSummary own = awaitChosen(startAndPut(production));
      try (TestCluster drill = cluster("drill", "memory")) {
        // Production may pause for three of these intervals.
        Duration day = Duration.ofDays(1);
        drill.archiveTo(
            BackupPlan.archive(archive.toUri())
                .keepingFor(day)
                .withLogInterval(Duration.ofSeconds(5))
                .every(day));
        restore(drill, "memory", own, RestorePoint.NEWEST);
        startAndPut(drill);
        awaitAlarm(drill, true);
      }
      assertEquals(own.series(), awaitChosen(put(production.node("n1"), "key", "later")).series());
    }
  }

  @Test
  void anOlderCopyOfTheDirectoryIsReportedUntilItIsPromoted() throws Exception {
    try (TestCluster cluster = cluster("cluster", "memory")) {
      long revision = startAndPut(cluster);
      SeriesSummary first = awaitChosen(revision);
      cluster.stop("n1");
      Path data = cluster.data("n1");
      Path copy = temp.resolve("copy");
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.toList()) {
          Files.copy(file, copy.resolve(data.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
      awaitChosen(startAndPut(cluster));
      cluster.stop("n1");
      FileTrees.delete(data);
      Files.move(copy, data);
      cluster.start("n1");
      awaitAlarm(cluster, true);
      ArchiveChoice choice = ArchiveChoice.in(Location.of(archive));
      assertThrows(BackupException.class, () -> choice.choose(RestorePoint.NEWEST));
      Promotion.of(choice, cluster.node("n1").report().make().get().getUnchosenSeries()).write();
      assertNotEquals(first.series(), awaitChosen(revision).series());
      awaitAlarm(cluster, false);
      assertEquals("", cluster.node("n1").report().make().get().getUnchosenSeries());
    }
  }

  @Test
  void anEmptyStartWithTheSameIdIsReportedUntilTheLostSeriesIsMoved() throws Exception {
    try (TestCluster cluster = cluster("cluster", "memory")) {
      SeriesSummary lost = awaitChosen(startAndPut(cluster));
      beginEmpty(cluster);
      cluster.start("n1");
      awaitAlarm(cluster, true);
      assertEquals(lost.series(), awaitChosen(lost.revision()).series());
      Files.move(archive.resolve(lost.series().name()), temp.resolve("moved"));
      awaitAlarm(cluster, false);
      SeriesSummary empty = awaitChosen(1);
      assertEquals(lost.series().clusterId(), empty.series().clusterId());
      assertNotEquals(lost.origin().getDescent().getId(), empty.origin().getDescent().getId());
    }
  }

  @Test
  void aSideBranchThatStartsAloneRecordsThatItIsTheMainLine() throws Exception {
    try (TestCluster cluster = cluster("cluster", "memory")) {
      SeriesSummary lost = awaitChosen(startAndPut(cluster));
      beginEmpty(cluster);
      startAndPut(cluster);
      awaitAlarm(cluster, true);
      cluster.stop("n1");
      Files.move(archive.resolve(lost.series().name()), temp.resolve("moved"));
      long revision = startAndPut(cluster);
      Await.until("the decision", () -> !awaitChosen(revision).decision().getSide());
    }
  }

  @Test
  void anEmptiedArchiveIsReportedAndGetsANewSnapshot() throws Exception {
    try (TestCluster cluster = cluster("cluster", "memory")) {
      SeriesSummary before = awaitChosen(startAndPut(cluster));
      Files.move(archive.resolve(before.series().name()), temp.resolve("lost"));
      long later = put(cluster.node("n1"), "key", "later");
      // A part can be restored before the manifest is written, which has the descent.
      Await.until("a new manifest", () -> awaitChosen(later).origin().hasDescent());
      assertEquals(before.origin().getDescent(), awaitChosen(later).origin().getDescent());
      awaitAlarm(cluster, false);
    }
  }
}
