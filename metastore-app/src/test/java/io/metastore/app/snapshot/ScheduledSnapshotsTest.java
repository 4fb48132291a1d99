package io.metastore.app.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.FakeStore;
import io.metastore.app.config.SnapshotOptions;
import io.metastore.app.config.value.SnapshotSchedule;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScheduledSnapshotsTest {
  private static final Instant START = Instant.parse("2026-12-24T18:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir private Path temp;
  private volatile Instant now = START;

  private ScheduledSnapshots start(Path directory) {
    SnapshotOptions options = new SnapshotOptions(directory, new SnapshotSchedule.Every(HOUR), 2);
    return ScheduledSnapshots.start("a/b", options, new FakeStore(), () -> now);
  }

  private static void awaitNewest(ScheduledSnapshots snapshots, Instant time) {
    Await.until(
        "a snapshot of " + time,
        () -> snapshots.newest().map(ScheduledSnapshots.Newest::time).equals(Optional.of(time)));
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(temp)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void snapshotsAreSavedWhenTheyAreDueAlsoAfterARestart() throws Exception {
    Files.createFile(temp.resolve("a%2Fb-20261224T170000Z.snapshot.1.part"));
    Files.createFile(temp.resolve("a%2Fb-c-20261224T170000Z.snapshot.1.part"));
    try (ScheduledSnapshots snapshots = start(temp)) {
      awaitNewest(snapshots, START);
      now = START.plus(HOUR);
      awaitNewest(snapshots, now);
    }
    now = now.plus(HOUR).minusSeconds(1);
    try (ScheduledSnapshots snapshots = start(temp)) {
      awaitNewest(snapshots, START.plus(HOUR));
      now = START.plus(HOUR.multipliedBy(2));
      awaitNewest(snapshots, now);
    }
    assertEquals(
        List.of(
            "a%2Fb-20261224T190000Z.snapshot",
            "a%2Fb-20261224T200000Z.snapshot", "a%2Fb-c-20261224T170000Z.snapshot.1.part"),
        names());
    try (SnapshotFile file = SnapshotFile.open(temp.resolve(names().getFirst()), true)) {
      assertEquals(1, file.contents().header().getRevision());
    }
  }

  @Test
  void aFailureIsCountedAndTriedAgain() throws Exception {
    Path directory = temp.resolve("backups");
    try (ScheduledSnapshots snapshots = start(directory)) {
      Await.until("a failure", () -> snapshots.failures() == 1);
      assertEquals(Optional.empty(), snapshots.newest());
      Files.createDirectory(directory);
      now = START.plus(Duration.ofMinutes(1));
      awaitNewest(snapshots, now);
    }
  }
}
