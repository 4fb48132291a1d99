package io.metastore.core.backup.store;

import static io.metastore.core.backup.store.ArchivingCluster.SILENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Promotion;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random events around one archive, with unrelated clocks. The model is the section "The main line"
 * of docs/reference/backup.md: it knows who serves the clients and which series are the main line,
 * and reads no decision.
 */
final class MainLineModelTest {
  private final WriteOnceTarget target = new WriteOnceTarget();
  private final Location archive = new Location(target, "");
  private final Random random = Seed.random("MainLineModelTest");
  private final Map<ArchiveSeries, ArchivingCluster> mainLine = new LinkedHashMap<>();
  private final Set<ArchivingCluster> everMain = new HashSet<>();
  @TempDir private Path temp;
  private ArchivingCluster production;

  @BeforeEach
  void found() throws IOException {
    target.files.clear();
    mainLine.clear();
    everMain.clear();
    serve(ArchivingCluster.found(archive, temp, random).start());
    production.run(5, true);
  }

  @Test
  @Tag("long")
  void everyRestoreDoesWhatTheManualSays() throws IOException {
    for (int round = 0; round < Integer.getInteger("metastore.rounds", 15); round++) {
      found();
      for (int step = 0; step < 15; step++) {
        switch (random.nextInt(12)) {
          case 0 -> runBeside(restored());
          case 1 -> runBeside(ArchivingCluster.found(archive, temp, random));
          case 2 -> runBeside(olderCopy());
          case 3, 4 -> serve(restored().takeMainLine());
          case 5 -> recoverAfterAnEmptyStart();
          case 6 -> putBackACopy();
          case 7 -> replaceAClusterThatComesBack();
          case 8 -> copyTheArchiveSlowly();
          case 9 -> deleteAnotherSeries();
          case 10 -> beginAfterAGap();
          default -> work(production, random.nextBoolean());
        }
        assertRestored(archive, production.revision());
        assertFalse(production.warns(random.nextBoolean()));
        assertPoint(random.nextLong(2, 12));
        assertPoint(Math.max(2, production.revision() - random.nextInt(5)));
      }
    }
  }

  private void serve(ArchivingCluster cluster) throws IOException {
    production = cluster;
    // A leader ends the first part of a series at once.
    cluster.run(1, false);
    mainLine.put(cluster.series, cluster);
    everMain.add(cluster);
  }

  private void assertRestored(Location from, long revision) throws IOException {
    SeriesSummary chosen = ArchiveChoice.in(from).choose(RestorePoint.NEWEST).orElseThrow();
    assertEquals(production.series.name(), chosen.series().name());
    assertEquals(revision, chosen.revision());
    assertEquals(List.of(), SeriesCheck.of(chosen.series()).faults());
  }

  private void assertRefused(ArchivingCluster... listed) {
    var refusal =
        assertThrows(
            BackupException.class, () -> ArchiveChoice.in(archive).choose(RestorePoint.NEWEST));
    for (ArchivingCluster one : listed) {
      assertTrue(
          String.valueOf(refusal.getMessage()).contains(one.series.name()), refusal::toString);
    }
  }

  /** A revision comes from the main line. It may be refused only if several clusters had it. */
  private void assertPoint(long revision) throws IOException {
    RestorePoint point = RestorePoint.atRevision(revision);
    Set<ArchivingCluster> having = new HashSet<>();
    for (var one : mainLine.entrySet()) {
      if (one.getKey().coverage().filter(range -> range.contains(point)).isPresent()) {
        having.add(one.getValue());
      }
    }
    SeriesSummary chosen;
    try {
      chosen = ArchiveChoice.in(archive).choose(point).orElse(null);
    } catch (BackupException refusal) {
      var makers = everMain.stream().filter(one -> one.contents.containsKey(revision));
      // Nobody knows which of two copies is the ancestor, if both have been the main line.
      boolean copied =
          having.stream().allMatch(one -> everMain.stream().filter(one::hasIdsOf).count() > 1);
      assertTrue(having.isEmpty() || copied || makers.distinct().count() > 1, refusal::toString);
      return;
    }
    assertEquals(having.isEmpty(), chosen == null);
    if (chosen != null) {
      ArchivingCluster source = Objects.requireNonNull(mainLine.get(chosen.series()), "a side");
      for (ArchivingCluster one : having) {
        assertEquals(one.contents.get(revision), source.contents.get(revision));
      }
    }
  }

  /** Runs a cluster for a second with any clock. Its retention must leave the others alone. */
  private void work(ArchivingCluster cluster, boolean writes) throws IOException {
    if (random.nextInt(4) == 0) {
      cluster.clockMillis = random.nextLong(1L << 40);
    }
    Set<String> foreign = new HashSet<>();
    for (ArchiveSeries series : ArchiveSeries.in(archive)) {
      boolean ownPast = mainLine.containsKey(series) && cluster.hasIdsOf(mainLine.get(series));
      if (!cluster.written.contains(series) && !(ownPast && mainLine.containsKey(cluster.series))) {
        foreign.addAll(target.namesIn(series));
      }
    }
    cluster.run(1, writes);
    cluster.snapshot();
    cluster.removeOld(random.nextInt(5));
    assertTrue(target.files.keySet().containsAll(foreign));
  }

  /** Restores production's newest revision, an earlier one, or a file in etcd's format. */
  private ArchivingCluster restored() throws IOException {
    long oldest = Math.max(2, production.series.coverage().orElseThrow().from().getRevision());
    long bump = random.nextBoolean() ? 0 : 1000;
    return switch (random.nextInt(3)) {
      case 0 -> production.restore(production.revision(), bump);
      case 1 -> production.restore(random.nextLong(oldest, production.revision() + 1), bump);
      default -> production.restoreFromEtcd();
    };
  }

  /** Returns a copy of the directories that lacks a write, and may have more of its own. */
  private ArchivingCluster olderCopy() throws IOException {
    ArchivingCluster copy = production.copy();
    production.run(random.nextInt(1, 3), true);
    for (int i = random.nextInt(4); i > 0; i--) {
      var _ = copy.write();
    }
    return copy;
  }

  /** The other cluster may end before it has looked at the archive again. */
  private void runBeside(ArchivingCluster other) throws IOException {
    other.start().run(1, true);
    assertTrue(other.warns(false));
    assertRefused(production, other);
    work(production, random.nextBoolean());
    for (int i = random.nextInt(2 * SILENCE_SECONDS); i > 0; i--) {
      work(other, random.nextBoolean());
      assertTrue(other.warns(false));
      assertRestored(archive, production.revision());
      if (random.nextInt(4) == 0) {
        other.begin(1);
        other.snapshot();
      }
      work(production, random.nextBoolean());
      assertFalse(production.warns(false));
    }
  }

  private void recoverAfterAnEmptyStart() throws IOException {
    ArchivingCluster empty = ArchivingCluster.found(archive, temp, random).start();
    assertRestored(archive, production.revision());
    work(empty, true);
    assertTrue(empty.warns(random.nextBoolean()));
    assertRefused(production, empty);
    serve(restored().takeMainLine());
  }

  private void putBackACopy() throws IOException {
    ArchivingCluster copy = olderCopy().start();
    work(copy, random.nextBoolean());
    assertTrue(copy.warns(random.nextBoolean()));
    assertRefused(production, copy);
    promoteOneOf(production, copy);
  }

  private void replaceAClusterThatComesBack() throws IOException {
    ArchivingCluster old = production;
    serve(restored().takeMainLine());
    production.run(SILENCE_SECONDS, true);
    work(old, random.nextBoolean());
    assertTrue(old.warns(false) && production.warns(false));
    assertRefused(old, production);
    promoteOneOf(old, production);
  }

  /** The other cluster never ends the main line again, even if it outlasts the chosen one. */
  private void promoteOneOf(ArchivingCluster one, ArchivingCluster other) throws IOException {
    boolean first = random.nextBoolean();
    ArchivingCluster loser = first ? other : one;
    serve(first ? one : other);
    if (!production.descendsFrom(loser)) {
      mainLine.values().removeIf(loser::equals);
    }
    everMain.add(loser);
    Promotion.of(ArchiveChoice.in(archive), production.series.name()).write();
    loser.run(1, true);
    assertTrue(loser.warns(true));
  }

  private void copyTheArchiveSlowly() throws IOException {
    List<String> listed = List.copyOf(target.files.keySet());
    long revision = production.revision();
    production.run(random.nextInt(5), true);
    WriteOnceTarget copy = new WriteOnceTarget();
    copy.files.putAll(target.files);
    copy.files.keySet().retainAll(listed);
    assertRestored(new Location(copy, ""), revision);
  }

  private void deleteAnotherSeries() throws IOException {
    List<ArchiveSeries> others = new ArrayList<>(ArchiveSeries.in(archive));
    others.remove(production.series);
    if (!others.isEmpty()) {
      target.namesIn(others.get(random.nextInt(others.size()))).clear();
    }
  }

  private void beginAfterAGap() throws IOException {
    production.begin(random.nextInt(1, 4));
    production.snapshot();
    serve(production);
  }
}
