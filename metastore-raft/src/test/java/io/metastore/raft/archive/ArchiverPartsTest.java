package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Figures;
import io.metastore.raft.Nodes;
import io.metastore.raft.log.LogReader;
import io.metastore.raft.options.EngineOptions;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Decisions of the archiver, without files. */
class ArchiverPartsTest {
  private long applied;
  private long millis;
  private final AppliedTimes times =
      new AppliedTimes(
          () -> new StoreState(applied, 1, 1, StoreState.NEVER_COMPACTED, 0, 0),
          () -> Instant.ofEpochMilli(millis));

  private void observe(long index, long timeMillis) {
    applied = index;
    millis = timeMillis;
    assertEquals(timeMillis, times.observe().timeMillis());
  }

  @Test
  void anEntryHasTheFirstTimeAtWhichItWasSeenApplied() {
    observe(812, 1000);
    observe(812, 1500);
    observe(840, 2000);
    assertEquals(1000, times.at(1));
    assertEquals(1000, times.at(812));
    assertEquals(2000, times.at(813));
    assertEquals(2000, times.at(840));
    assertThrows(IllegalStateException.class, () -> times.at(841));
  }

  @Test
  void theOldestObservationsAreForgotten() {
    for (int index = 1; index <= AppliedTimes.OBSERVATIONS_MAX + 1; index++) {
      observe(index, 10L * index);
    }
    assertEquals(20, times.at(1));
  }

  private static List<LogPosition> manifest(long timeMillis) {
    return List.of(LogPosition.newBuilder().setIndex(5).setTimeMillis(timeMillis).build());
  }

  @Test
  void aMemberStandsInWhileNoOtherOneWrites() {
    StandIn standIn = new StandIn(Duration.ofNanos(30), 0);
    assertFalse(standIn.isNeeded(List.of(), 29));
    assertTrue(standIn.isNeeded(List.of(), 30));
    assertFalse(standIn.isNeeded(manifest(1), 40));
    // The manifest of an idle cluster has a new time only.
    assertFalse(standIn.isNeeded(manifest(2), 69));
    assertFalse(standIn.isNeeded(manifest(2), 98));
    assertTrue(standIn.isNeeded(manifest(2), 99));
  }

  @Test
  void patienceBeginsWithTheFirstEntry() {
    StandIn standIn = new StandIn(Duration.ofNanos(30), 0);
    standIn.restart(50);
    assertFalse(standIn.isNeeded(List.of(), 79));
    assertTrue(standIn.isNeeded(List.of(), 80));
  }

  /** Log of one entry, which is on a disk that hangs. */
  private record HangingLog(CountDownLatch answers) implements LogReader {
    @Override
    public Optional<LoggedEntry> read(long index) throws IOException {
      try {
        answers.await();
        return Optional.of(new LoggedEntry(index, 1, ByteString.copyFromUtf8("entry")));
      } catch (InterruptedException e) {
        throw new InterruptedIOException();
      }
    }
  }

  @Test
  void anArchiveThatHangsRaisesTheAlarm(@TempDir Path temp) throws Exception {
    Figures figures = new Figures();
    CountDownLatch answers = new CountDownLatch(1);
    try (StorageEngine engine =
            new EngineOptions(Nodes.provider("memory"), Map.of())
                .open(Files.createDirectory(temp.resolve("store")));
        StateMachine store = StateMachine.open(engine, LocalProposals.NONE);
        TaskScope scope = TaskScope.open("test")) {
      Duration interval = Duration.ofMillis(10);
      new Archiver(
              BackupPlan.archive(temp.toUri()).withLogInterval(interval),
              new Archiver.Source("n1", 1, 1, temp, new HangingLog(answers), store, () -> 1),
              InstantSource.system(),
              figures)
          .start(scope);
      Await.until("the alarm", () -> figures.archiveFailures().equals(List.of(true)));
      answers.countDown();
      // A slow disk may raise it again.
      Await.until("its end", () -> figures.archiveFailures().size() > 1);
      assertEquals(List.of(true, false), figures.archiveFailures().subList(0, 2));
    }
  }
}
