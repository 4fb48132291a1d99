package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.Metastore;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.MetastoreException;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.location.Location;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.SetAside;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The automatic restore, when most voters have stopped for good and other members still run. */
@Tag("faults")
@Timeout(300)
final class TakeoverIT {
  private final Path temp;
  private final Path archive;
  private final Instances all;

  TakeoverIT(@TempDir Path temp, @TempDir Path archive) {
    this.temp = temp;
    this.archive = archive;
    all = new Instances(temp);
  }

  @AfterEach
  void close() {
    all.close();
  }

  /** Starts three voters. New instances take the addresses that stopped ones have left. */
  private void found(int addresses) throws Exception {
    all.settings =
        AutoCluster.of("test", all.settings.addresses().subList(0, addresses))
            .withReplaceAfter(all.settings.replaceAfter())
            .withStartTimeout(all.settings.startTimeout())
            .withMinVoters(3);
    BackupPlan plan =
        BackupPlan.archive(archive.toUri())
            .withLogInterval(Duration.ofSeconds(1))
            .restoringLostCluster();
    all.adjustment = setup -> setup.backingUp(plan);
    all.start("a", "b", "c");
    all.awaitMembers(3, 0);
  }

  private long put(String name, String key) {
    return Await.answer("a put", () -> all.store(name).put(key, "v")).revision();
  }

  private void assertAllHave(String key) {
    for (String name : all.names()) {
      assertTrue(Await.answer("a get", () -> all.store(name).get(key)).isPresent(), name);
    }
  }

  @Test
  void oneEarlySuccessorAndLaterOnesServeTheData() throws Exception {
    found(4);
    all.start("d");
    long before = put("a", "kept");
    all.stop(List.of("a", "b", "c"));

    all.start("e", "f", "g");

    assertAllHave("kept");
    assertTrue(put("d", "new") > before + 1_000_000);
    all.awaitMembers(3, 1);
  }

  /** Stops all voters after a write that the two other members miss. Returns the names of these. */
  private List<String> leaveLaggingMembers() throws Exception {
    found(5);
    all.start("d", "e");
    List<String> voters = all.voters();
    List<String> learners = all.names().stream().filter(name -> !voters.contains(name)).toList();
    learners.forEach(name -> all.node(name).ignore(ids(voters)));
    voters.forEach(name -> all.node(name).ignore(ids(learners)));
    put(voters.getFirst(), "late");
    all.stop(voters);
    return learners;
  }

  @Test
  void theArchiveHasWhatTheRemainingMembersLack() throws Exception {
    List<String> lagging = leaveLaggingMembers();

    all.start("f", "g", "h");

    assertAllHave("late");
    lagging.forEach(name -> assertTrue(SetAside.wasUsed(temp.resolve(name)), name));
  }

  @Test
  void aDamagedArchiveLeavesTheMembersAsTheyWere() throws Exception {
    List<String> lagging = leaveLaggingMembers();
    long cluster = all.node(lagging.getFirst()).consensus().clusterId();
    for (ArchiveSeries series : ArchiveSeries.in(Location.of(archive))) {
      for (var snapshot : series.snapshots()) {
        Path file = archive.resolve(snapshot.path().path());
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
      }
    }

    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Metastore>> waiting =
          Stream.of("f", "g", "h")
              .map(name -> threads.submit(() -> all.open(name, all.settings)))
              .toList();
      try {
        Await.until(
            "a failed restore",
            () ->
                lagging.stream()
                    .anyMatch(
                        name -> Files.exists(temp.resolve(name).resolve("recovery-failure"))));
      } finally {
        waiting.forEach(start -> start.cancel(true));
      }
    }
    all.start("a", "b", "c");

    assertEquals(cluster, all.node("a").consensus().clusterId());
    assertAllHave("late");
  }

  @Test
  void crashedVotersAreAwaitedAndKeepTheirWrites() throws Exception {
    found(3);
    long cluster = all.node("c").consensus().clusterId();
    // The notes of these stops must not count later.
    all.stop(List.of("a", "b"));
    all.start("a", "b");
    all.node("c").ignore(ids(List.of("a", "b")));
    put("a", "late");
    all.crash(List.of("a", "b"));

    assertNewInstancesWait();
    all.node("c").ignore(Set.of());
    all.start("a", "b");

    assertEquals(cluster, all.node("a").consensus().clusterId());
    assertAllHave("late");
  }

  /** They answer at the addresses of two crashed voters. */
  private void assertNewInstancesWait() {
    AutoCluster brief = all.settings.withStartTimeout(Duration.ofSeconds(15));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Stream.of("d", "e")
          .map(name -> threads.submit(() -> all.open(name, brief)))
          .toList()
          .forEach(start -> assertThrows(ExecutionException.class, start::get));
    }
  }

  @Test
  void allVotersReturnWithoutTheArchiveAndWithdrawTheirNotesLater() throws Exception {
    found(3);
    put("a", "kept");
    all.stop(List.of("a", "b", "c"));
    hideNotes();

    all.start("a", "b", "c");
    assertAllHave("kept");

    Path stops = showNotes();
    Await.until("the end of the notes", () -> stops.toFile().list().length == 0);
  }

  private void hideNotes() throws IOException {
    Path away = Files.move(archive.resolve(".stops"), temp.resolve("away"));
    assertNotEquals(0, away.toFile().list().length);
    // Nothing below a file can be listed or deleted.
    Files.createFile(archive.resolve(".stops"));
  }

  private Path showNotes() throws IOException {
    return Files.move(
        temp.resolve("away"), archive.resolve(".stops"), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void notesFromBeforeAnOutageDoNotCountEvenAfterARestartOfTheSurvivor() throws Exception {
    found(3);
    long cluster = all.node("c").consensus().clusterId();
    all.stop(List.of("a", "b", "c"));
    hideNotes();
    all.start("a", "b", "c");
    all.node("c").ignore(ids(List.of("a", "b")));
    put("a", "late");
    all.crash(List.of("a", "b", "c"));
    showNotes();

    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<Metastore> survivor = threads.submit(() -> all.open("c", all.settings));
      Await.until("a code", () -> Files.exists(temp.resolve("c/recovery-code")));
      assertNewInstancesWait();
      all.start("a", "b");
      survivor.get();
    }

    assertEquals(cluster, all.node("c").consensus().clusterId());
    assertAllHave("late");
  }

  @Test
  void aMemberThatHasSeenAClaimWaitsDuringAnOutageEvenIfAnotherClusterHasALeader()
      throws Exception {
    found(4);
    String claim = MemberIds.hex(all.node("a").consensus().clusterId()) + "-1.takeover";
    all.stop(List.of("a", "b", "c"));
    Files.createFile(archive.resolve(".stops").resolve(claim));
    AutoCluster brief = all.settings.withStartTimeout(Duration.ofSeconds(8));
    assertThrows(MetastoreException.class, () -> all.open("a", brief));
    hideNotes();

    try (ExecutorService threads = Executors.newCachedThreadPool();
        Instances other = new Instances(temp)) {
      Future<Metastore> unaware = threads.submit(() -> all.open("b", all.settings));
      try {
        Await.until("a code", () -> Files.exists(temp.resolve("b/recovery-code")));
        other.open(
            "x", AutoCluster.of("test", List.of(brief.addresses().getLast())).withFounders(1));

        var refusal = assertThrows(MetastoreException.class, () -> all.open("a", brief));

        assertTrue(String.valueOf(refusal.getMessage()).contains(claim), refusal::toString);
      } finally {
        unaware.cancel(true);
      }
    }
  }

  @Test
  void aSoleReturningVoterTakesOverWhenTheArchiveIsBack() throws Exception {
    found(3);
    put("a", "kept");
    all.stop(List.of("a", "b", "c"));
    hideNotes();

    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<Metastore> returning = threads.submit(() -> all.open("a", all.settings));
      Await.until("a code", () -> Files.exists(temp.resolve("a/recovery-code")));
      showNotes();
      all.start("d", "e");
      returning.get();
    }

    assertAllHave("kept");
  }

  private Set<Long> ids(List<String> names) {
    return names.stream()
        .map(name -> all.node(name).consensus().memberId())
        .collect(Collectors.toSet());
  }

  @Test
  void nothingIsTakenOverWhileAVoterMayReturnAndOneThatReturnsLaterJoins() throws Exception {
    found(3);
    put("c", "kept");
    long cluster = all.node("c").consensus().clusterId();
    all.stop(List.of("a", "b"));
    Await.until("a code", () -> Files.exists(temp.resolve("c/recovery-code")));

    AutoCluster brief = all.settings.withStartTimeout(Duration.ofSeconds(8));
    assertThrows(MetastoreException.class, () -> all.open("d", brief));
    all.start("a", "b");
    assertEquals(cluster, all.node("a").consensus().clusterId());

    all.stop(List.of("a", "b"));
    all.start("d", "e");
    all.stop(List.of("e"));
    all.start("a");
    assertNotEquals(cluster, all.node("a").consensus().clusterId());
    assertAllHave("kept");
  }
}
