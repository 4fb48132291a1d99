package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SnapshotDeadlineTest {
  private static SnapshotDeadline every(long seconds) {
    var deadline =
        new SnapshotDeadline(
            BackupPlan.snapshots(URI.create("file:/b")).every(Duration.ofSeconds(seconds)));
    deadline.setResponsible(true);
    return deadline;
  }

  private static boolean isOverdue(SnapshotDeadline deadline, long second) {
    return deadline
        .overdue(Instant.ofEpochSecond(second), TimeUnit.SECONDS.toNanos(second))
        .isPresent();
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 130", "600, 0, 700", "86400, 0, 3700", "600, 1000, 3100"})
  void aSnapshotIsReportedOnceAfterItsGrace(long period, long took, long reported) {
    SnapshotDeadline deadline = every(period);
    deadline.met(Instant.ofEpochSecond(100), Duration.ofSeconds(took));
    assertEquals(
        List.of(reported),
        LongStream.range(0, 10_000).filter(at -> isOverdue(deadline, at)).boxed().toList());
  }

  @Test
  void aJumpOfTheClockIsNoDelay() {
    SnapshotDeadline deadline = every(60);
    deadline.met(Instant.ofEpochSecond(60), Duration.ZERO);
    assertFalse(isOverdue(deadline, 0));
    assertTrue(deadline.overdue(Instant.ofEpochSecond(1_000_000), 1).isEmpty());
  }

  @Test
  void theTimeCountsFromWhenTheSnapshotsAreThisMembersWork() {
    SnapshotDeadline deadline = every(60);
    deadline.setResponsible(false);
    assertFalse(isOverdue(deadline, 0) || isOverdue(deadline, 1000));
    deadline.setResponsible(true);
    assertFalse(isOverdue(deadline, 1001) || isOverdue(deadline, 1060));
    assertTrue(isOverdue(deadline, 1061));
  }
}
