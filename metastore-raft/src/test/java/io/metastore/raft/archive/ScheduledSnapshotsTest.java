package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Descent;
import io.metastore.core.task.TaskScope;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScheduledSnapshotsTest {
  private static final Instant START = Instant.parse("2026-12-24T18:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir private Path temp;
  private final AtomicInteger reads = new AtomicInteger();
  private CompletableFuture<Void> current = CompletableFuture.completedFuture(null);
  private Descent descent = Descent.getDefaultInstance();
  private long revision = 1;
  private int filesThatFit = Integer.MAX_VALUE;
  private volatile Instant now = START;

  private static final class Running implements NodeMetrics, AutoCloseable {
    private final TaskScope scope = TaskScope.open("test");
    private final AtomicInteger failures = new AtomicInteger();
    private volatile long newestMillis;
    private volatile long settledMillis;
    private volatile boolean failing;

    @Override
    public void newestSnapshot(long bytes, long timeMillis) {
      newestMillis = timeMillis;
      failing = false;
    }

    @Override
    public void snapshotFailed(String reason) {
      failures.incrementAndGet();
      failing = true;
    }

    Optional<Instant> newest() {
      return Optional.of(settledMillis).filter(time -> time != 0).map(Instant::ofEpochMilli);
    }

    int failures() {
      return failures.get();
    }

    @Override
    public void close() {
      scope.close();
    }
  }

  private Running start(Path directory) {
    BackupPlan plan = BackupPlan.snapshots(directory.toUri()).every(HOUR).keeping(2);
    Running running = new Running();
    var member =
        new SnapshotFiles.Source(
            "a/b",
            cluster(),
            () -> descent,
            () -> revision,
            name -> name.startsWith("gone"),
            this::writeStore);
    // The first look at the clock after a snapshot comes when the old files are removed.
    InstantSource clock =
        () -> {
          running.settledMillis = running.newestMillis;
          return now;
        };
    new ScheduledSnapshots(
            plan,
            new SnapshotFiles(plan, member, running),
            timeout -> {
              reads.incrementAndGet();
              return current;
            },
            clock)
        .start(running.scope);
    return running;
  }

  private void writeStore(OutputStream out) throws IOException {
    if (names().size() > filesThatFit) {
      throw new IOException("No space left on device");
    }
    BackupFile.write(
        new Empty(
            BackupHeader.newBuilder()
                .setClusterId(cluster())
                .setDescent(descent)
                .setRevision(revision)
                .build()),
        out);
  }

  @Test
  void aFullTargetRecoversWhenFewerFilesAreKept() throws Exception {
    filesThatFit = 3;
    for (String time : List.of("20260101T00", "20260102T00", "20260103T00")) {
      earlier(time, cluster(), 1);
    }
    assertLeft("20260103T00", "20261224T18");
  }

  @Test
  void roomIsMadeOnlyIfThatHelpsAndAnIntactSnapshotStays() throws Exception {
    String departed = "gone-0000000a-20260101T000000Z.snapshot";
    write(departed, cluster(), 1);
    for (int day = 2; day <= 5; day++) {
      earlier("2026010" + day + "T00", cluster(), day);
    }
    long size = Files.size(temp.resolve(departed));
    try (FileChannel file =
        FileChannel.open(temp.resolve(name("20260104T00")), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {-1, -1}), size - 2);
    }
    List<String> before = names();
    var folder = new SnapshotFolder(Location.of(temp), "a/b", header -> true);
    // Revision 5 is lost data, and revision 4 is damaged.
    assertEquals(List.of(), folder.free(4 * size + 1, name -> true, 4, START));
    assertEquals(List.of(), folder.free(2 * size + 1, name -> true, 4, START));
    assertEquals(before, names());
    assertEquals(2, folder.free(size + 1, name -> true, 4, START).size());
    assertEquals(List.of(name("20260103T00"), name("20260104T00"), name("20260105T00")), names());
  }

  private static void awaitNewest(Running snapshots, Instant time) {
    Await.until("a snapshot of " + time, () -> snapshots.newest().equals(Optional.of(time)));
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
    try (Running snapshots = start(temp)) {
      awaitNewest(snapshots, START);
      now = START.plus(HOUR);
      awaitNewest(snapshots, now);
    }
    now = now.plus(HOUR).minusSeconds(1);
    try (Running snapshots = start(temp)) {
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
    try (Running snapshots = start(directory)) {
      Await.until("a failure", () -> snapshots.failures() == 1);
      assertEquals(Optional.empty(), snapshots.newest());
      Files.createDirectory(directory);
      now = START.plus(Duration.ofMinutes(1));
      awaitNewest(snapshots, now);
    }
  }

  @Test
  void aFileThatCannotBeDeletedIsAFailureUntilItGoesAndStopsNoSnapshot() throws Exception {
    Path unfinished = temp.resolve("gone-0123abcd-20261201T170000Z.snapshot.1.part");
    Files.createDirectories(unfinished.resolve("held"));
    Files.setLastModifiedTime(unfinished, FileTime.fromMillis(0));
    try (Running snapshots = start(temp)) {
      awaitNewest(snapshots, START);
      now = START.plus(HOUR);
      awaitNewest(snapshots, now);
      Await.until("the failure", () -> snapshots.failing);
      Files.delete(unfinished.resolve("held"));
      Files.setLastModifiedTime(unfinished, FileTime.fromMillis(0));
      now = now.plus(HOUR.dividedBy(2));
      Await.until("its end before the next snapshot", () -> !snapshots.failing);
      assertEquals(Optional.of(START.plus(HOUR)), snapshots.newest());
    }
  }

  @Test
  void aRestartFindsAFileThatCannotBeDeletedBeforeTheNextSnapshot() throws Exception {
    earlier("20261224T18", cluster(), 1);
    Path unfinished = temp.resolve("gone-0123abcd-20261201T170000Z.snapshot.1.part");
    Files.createDirectories(unfinished.resolve("held"));
    Files.setLastModifiedTime(unfinished, FileTime.fromMillis(0));
    try (Running snapshots = start(temp)) {
      Await.until("the failure", () -> snapshots.failing);
    }
  }

  record Empty(BackupHeader header) implements BackupSource {
    @Override
    public void copyTo(BackupSink sink) {
      // It has no keys.
    }
  }

  private static String name(String time) {
    return "a%2Fb-" + time + "0000Z.snapshot";
  }

  private void earlier(String time, long clusterId, long revision) throws IOException {
    write(name(time), clusterId, revision);
  }

  private void write(String file, long clusterId, long revision) throws IOException {
    try (OutputStream out = Files.newOutputStream(temp.resolve(file))) {
      BackupFile.write(
          new Empty(
              BackupHeader.newBuilder().setClusterId(clusterId).setRevision(revision).build()),
          out);
    }
  }

  private static long cluster() {
    return 5;
  }

  /** Saves the snapshot that is due, and checks which files remain. */
  private void assertLeft(String... times) throws IOException {
    try (Running snapshots = start(temp)) {
      Await.until(
          "a result",
          () -> snapshots.failures() > 0 || snapshots.newest().equals(Optional.of(now)));
      assertEquals(0, snapshots.failures());
    }
    assertEquals(Stream.of(times).map(ScheduledSnapshotsTest::name).toList(), names());
  }

  @Test
  void aStoreIsSavedOnlyWhenItIsCurrent() throws Exception {
    current = new CompletableFuture<>();
    try (Running snapshots = start(temp)) {
      Await.until("a read or a snapshot", () -> reads.get() > 0 || snapshots.newest().isPresent());
      assertEquals(List.of(), names());
      current.complete(null);
      awaitNewest(snapshots, START);
      assertEquals(0, snapshots.failures());
    }
  }

  @Test
  @Tag("long")
  void aMemberThatStaysWithoutALeaderCountsFailures() throws Exception {
    current = CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NO_LEADER));
    try (Running snapshots = start(temp)) {
      Await.until(
          "a failure or a snapshot",
          () -> {
            now = now.plusSeconds(1);
            return snapshots.failures() > 0 || snapshots.newest().isPresent();
          });
      assertEquals(List.of(), names());
    }
  }

  @Test
  void higherRevisionsAndOtherClustersStay() throws Exception {
    earlier("20260101T00", cluster(), 2);
    earlier("20260102T00", cluster() + 1, 1);
    Files.writeString(temp.resolve(name("20260103T00")), "of an unknown cluster");
    earlier("20260104T00", cluster(), 1);
    earlier("20260105T00", cluster(), 1);
    assertLeft("20260101T00", "20260102T00", "20260103T00", "20260105T00", "20261224T18");
  }

  @Test
  void aClusterThatBeganEmptyWithTheSameIdKeepsTheLostSnapshots() throws Exception {
    earlier("20260101T00", cluster(), 2);
    descent = Descent.newBuilder().setId(2).build();
    revision = 3;
    assertLeft("20260101T00", "20261224T18");
    descent = Descent.newBuilder().setId(4).build();
    revision = 4;
    now = now.plus(HOUR);
    assertLeft("20260101T00", "20261224T18", "20261224T19");
    now = now.plus(HOUR);
    assertLeft("20260101T00", "20261224T18", "20261224T19", "20261224T20");
    now = now.plus(HOUR);
    assertLeft("20260101T00", "20261224T18", "20261224T20", "20261224T21");
  }

  @Test
  void aWrongClockAndWrongDeparturesLeaveTheNewestSnapshots() throws Exception {
    List<String> others =
        List.of(
            "gone-0000000a-20261224T160000Z.snapshot", "gone-0000000b-20261224T170000Z.snapshot");
    for (String file : others) {
      write(file, cluster(), 1);
    }
    var folder = new SnapshotFolder(Location.of(temp), "n1", header -> true);
    BackupPlan plan = BackupPlan.snapshots(temp.toUri()).every(HOUR).keeping(2);
    try (var upload =
        Location.of(temp).resolve("gone-0000000a-20261224T180000Z.snapshot").write()) {
      folder.removeDeparted(name -> true, plan, 1, START.plus(Duration.ofDays(1000)));
      upload.complete();
    }
    assertTrue(names().containsAll(others));
  }

  @Test
  void theNewSnapshotStaysBesideThoseOfALostLogThatWasLonger() throws Exception {
    var lost = BackupHeader.newBuilder().setClusterId(cluster()).setRevision(1).setAppliedIndex(9);
    for (String time : List.of("20260101T00", "20260102T00")) {
      try (OutputStream out = Files.newOutputStream(temp.resolve(name(time)))) {
        BackupFile.write(new Empty(lost.build()), out);
      }
    }
    assertLeft("20260102T00", "20261224T18");
  }

  @Test
  void theSnapshotOfAnotherClusterIsNotTheNewest() throws Exception {
    now = START.plus(HOUR.dividedBy(2));
    earlier("20261224T18", cluster() + 1, 1);
    try (Running snapshots = start(temp)) {
      Await.until("a snapshot", () -> snapshots.newest().isPresent());
      assertEquals(now, snapshots.newest().orElseThrow());
    }
  }

  @Test
  void namesFromAClockThatWasAheadDisplaceNothing() throws Exception {
    earlier("20300101T00", cluster(), 1);
    earlier("20300102T00", cluster(), 1);
    assertLeft("20261224T18", "20300102T00");
    now = START.plus(HOUR);
    assertLeft("20261224T18", "20261224T19");
  }

  @Test
  void snapshotsGoOnWhenTheClockIsSetBack() throws Exception {
    now = START.plus(Duration.ofDays(1000));
    try (Running snapshots = start(temp)) {
      awaitNewest(snapshots, now);
      now = START;
      awaitNewest(snapshots, START);
    }
  }

  @Test
  void snapshotsOfDepartedInstancesGoWhenTheirTimeIsOver() throws Exception {
    write("gone-0000000a-20261201T000000Z.snapshot", cluster() + 1, 1);
    write("gone-0000000a-20261202T000000Z.snapshot", cluster(), 2);
    write("gone-by-hand-20261201T000000Z.snapshot", cluster(), 1);
    write("here-0000000b-20261201T000000Z.snapshot", cluster(), 1);
    for (String instance : List.of("gone-0000000a", "gone-0000000c", "gone-0000000d")) {
      write(instance + "-20261224T170000Z.snapshot", cluster(), 1);
    }
    List<String> kept = Stream.concat(Stream.of(name("20261224T18")), names().stream()).toList();
    write("gone-0000000a-20261224T160000Z.snapshot", cluster(), 1);
    Files.setLastModifiedTime(
        Files.createFile(temp.resolve("gone-0000000e-20261201T000000Z.snapshot.1.part")),
        FileTime.fromMillis(0));
    try (Running snapshots = start(temp)) {
      awaitNewest(snapshots, now);
    }
    assertEquals(kept, names());
  }
}
