package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.MemberLog;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.archive.WriterRules;
import io.metastore.backup.location.Location;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.backup.store.StoreCheckpoints;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Figures;
import io.metastore.raft.Nodes;
import io.metastore.raft.options.EngineOptions;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiveSnapshotsTest {
  private final Figures figures = new Figures();
  private final ArchiveAlarm alarm = new ArchiveAlarm("n1", figures);
  @TempDir private Path temp;
  @TempDir private Path archive;
  private StorageEngine engine;
  private StateMachine store;

  @BeforeEach
  void open() throws Exception {
    engine = new EngineOptions(Nodes.provider("memory"), Map.of()).open(temp);
    store = StateMachine.open(engine, LocalProposals.NONE);
  }

  @AfterEach
  void close() {
    store.close();
    engine.close();
  }

  /** Returns a series with a snapshot at each time, and one log entry between two of them. */
  private ArchiveSeries series(long firstIndex, long... millis) throws IOException {
    var start =
        LogPosition.newBuilder().setIndex(firstIndex).setRevision(1).setTimeMillis(millis[0]);
    Location folder = Location.of(archive);
    Descent descent = Descent.getDefaultInstance();
    ArchiveChoice choice = ArchiveChoice.in(folder);
    LineDecision decision =
        WriterRules.decide(choice, new MemberLog(1, 1, descent, firstIndex, true, Map.of()));
    try (var log =
        SeriesWriter.begin(folder, 1, descent, 1, start.build(), temp, decision, choice.marks())) {
      for (int i = 0; i < millis.length; i++) {
        var header =
            BackupHeader.newBuilder()
                .setAppliedIndex(firstIndex + i)
                .setRevision(1)
                .setTimeMillis(millis[i]);
        new SeriesSnapshots(log.series(), 1).add(new ScheduledSnapshotsTest.Empty(header.build()));
      }
      return log.series();
    }
  }

  private ArchiveSnapshots layout(ArchiveSeries written) {
    return new ArchiveSnapshots(
        BackupPlan.archive(archive.toUri()).keepingFor(Duration.ofMillis(5)),
        new Archiver.Source("n1", 1, 1, temp, index -> Optional.empty(), store, () -> 1),
        () -> Optional.of(written),
        new StoreCheckpoints(
            Nodes.provider("memory"), engine, temp, 1, InstantSource.system(), () -> {}),
        figures,
        alarm);
  }

  @Test
  void eachKindOfFailureIsLoggedOnceInAnOutage() {
    var log = ArchiveAlarm.Work.LOG;
    alarm.failed(log, new IOException("no answer"));
    assertTrue(alarm.addReason(log, "log-1-2f: denied"));
    assertFalse(alarm.addReason(log, "log-1-a30: denied"));
    assertFalse(alarm.addReason(log, "no answer"));
    alarm.succeeded(log);
    assertTrue(alarm.addReason(log, "no answer"));
  }

  @Test
  void aFailedSnapshotIsRetriedOnDemand() throws IOException {
    ArchiveSnapshots layout = layout(series(1, 1));
    assertTrue(layout.folder().isPresent());
    layout.failed(new IOException("no answer"), Instant.MAX);

    assertFalse(layout.isLost());
    layout.retry();
    assertTrue(layout.isLost());
    assertFalse(layout.isLost());
  }

  @Test
  void aMemberThatCannotWriteKeepsTheHistoryThatOthersWrite() throws IOException {
    ArchiveSeries series = series(1, 1, 2, 3);
    alarm.failed(ArchiveAlarm.Work.LOG, new IOException("denied"));
    Await.until("a failure beyond the retention", () -> alarm.failingFor().toMillis() > 10);
    layout(series).removeOld(Instant.ofEpochMilli(3));
    assertEquals(3, series.files().snapshots().size());
    layout(series).removeOld(Instant.ofEpochMilli(100));
    assertEquals(1, series.files().snapshots().size());
  }

  @Test
  void aSeriesFromAClockThatWasAheadDoesNotRemoveItsSuccessor() throws IOException {
    series(1, 1000, 2000);
    ArchiveSeries current = series(10, 100);
    layout(current).removeOld(Instant.ofEpochMilli(100));
    assertEquals(1, current.files().snapshots().size());
  }

  @Test
  void aDamagedOldSeriesDoesNotStopTheRetention() throws IOException {
    Location base = series(1, 10, 20, 30, 40).files().snapshots().get(1).path();
    Files.writeString(archive.resolve(base.path()), "damage", StandardOpenOption.APPEND);
    ArchiveSeries current = series(10, 100, 200);
    layout(current).removeOld(Instant.ofEpochMilli(200));
    assertEquals(List.of(current), ArchiveSeries.in(Location.of(archive)));
  }

  @Test
  void oldFilesThatStayRaiseTheAlarmUntilTheyGo() throws IOException {
    ArchiveSeries series = series(1, 10, 20, 30, 40);
    Path base = archive.resolve(series.files().snapshots().get(1).path().path());
    byte[] intact = Files.readAllBytes(base);
    Files.writeString(base, "damage", StandardOpenOption.APPEND);
    assertFalse(layout(series).removeOld(Instant.ofEpochMilli(40)));
    assertEquals(List.of(true), figures.archiveFailures());
    Files.write(base, intact);
    assertTrue(layout(series).removeOld(Instant.ofEpochMilli(40)));
    assertEquals(List.of(true, false), figures.archiveFailures());
  }

  @Test
  void aNewLeaderFindsOldFilesThatStayBeforeItsFirstSnapshot() throws IOException {
    ArchiveSeries series = series(1, 10, 20, 30, 40);
    Path base = archive.resolve(series.files().snapshots().get(1).path().path());
    Files.writeString(base, "damage", StandardOpenOption.APPEND);
    try (TaskScope scope = TaskScope.open("test")) {
      new ScheduledSnapshots(
              BackupPlan.archive(archive.toUri()),
              layout(series),
              CompletableFuture::completedFuture,
              () -> Instant.ofEpochMilli(40))
          .start(scope);
      Await.until("the alarm", () -> alarm.isFailing(ArchiveAlarm.Work.REMOVAL));
    }
  }

  @Test
  void aLogThatDoesNotAdvanceRaisesTheAlarmWithoutAFailure() {
    var progress = new ArchiveProgress(Duration.ofSeconds(10), alarm, figures);
    long start = System.nanoTime();
    progress.check(false, start + TimeUnit.SECONDS.toNanos(1000));
    progress.check(true, start + TimeUnit.SECONDS.toNanos(1090));
    assertEquals(List.of(), figures.archiveFailures());
    progress.check(true, start + TimeUnit.SECONDS.toNanos(1091));
    assertEquals(List.of(true), figures.archiveFailures());
    progress.archived(1);
    assertEquals(List.of(true, false), figures.archiveFailures());
  }

  @Test
  void theAlarmEndsIfNoSnapshotIsDueAfterAFailure() throws IOException {
    ArchiveSnapshots layout = layout(series(1, 0));
    layout.failed(new IOException("no listing"), Instant.EPOCH);
    try (TaskScope scope = TaskScope.open("test")) {
      new ScheduledSnapshots(
              BackupPlan.archive(archive.toUri()),
              layout,
              CompletableFuture::completedFuture,
              () -> Instant.EPOCH)
          .start(scope);
      Await.until("its end", () -> figures.archiveFailures().equals(List.of(true, false)));
    }
  }
}
