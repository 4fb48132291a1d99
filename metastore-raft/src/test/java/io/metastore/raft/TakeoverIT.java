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
import io.metastore.raft.directory.SetAside;
import io.metastore.testkit.Await;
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

    // These answer at the addresses of the crashed voters.
    AutoCluster brief = all.settings.withStartTimeout(Duration.ofSeconds(15));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Stream.of("d", "e")
          .map(name -> threads.submit(() -> all.open(name, brief)))
          .toList()
          .forEach(start -> assertThrows(ExecutionException.class, start::get));
    }
    all.node("c").ignore(Set.of());
    all.start("a", "b");

    assertEquals(cluster, all.node("a").consensus().clusterId());
    assertAllHave("late");
  }

  @Test
  void allVotersReturnWithoutTheArchiveAndWithdrawTheirNotesLater() throws Exception {
    found(3);
    put("a", "kept");
    all.stop(List.of("a", "b", "c"));
    Path stops = archive.resolve(".stops");
    Path away = Files.move(stops, temp.resolve("away"));
    assertNotEquals(0, away.toFile().list().length);
    // Nothing below a file can be listed or deleted.
    Files.createFile(stops);

    all.start("a", "b", "c");
    assertAllHave("kept");

    Files.move(away, stops, StandardCopyOption.REPLACE_EXISTING);
    Await.until("the end of the notes", () -> stops.toFile().list().length == 0);
  }

  @Test
  void aSoleReturningVoterTakesOverWhenTheArchiveIsBack() throws Exception {
    found(3);
    put("a", "kept");
    all.stop(List.of("a", "b", "c"));
    Path stops = archive.resolve(".stops");
    Path away = Files.move(stops, temp.resolve("away"));
    Files.createFile(stops);

    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<Metastore> returning = threads.submit(() -> all.open("a", all.settings));
      Await.until("a code", () -> Files.exists(temp.resolve("a/recovery-code")));
      Files.move(away, stops, StandardCopyOption.REPLACE_EXISTING);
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
