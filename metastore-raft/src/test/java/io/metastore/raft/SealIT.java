package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.FileTrees;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.core.message.PutRequest;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The automatic restore with real members: seals, epochs, and members that outlive most voters. */
@Tag("faults")
@Timeout(300)
final class SealIT {
  private final Path temp;
  private final Path archive;
  private final Instances all;

  SealIT(@TempDir Path temp) throws IOException {
    this.temp = temp;
    archive = Files.createDirectory(temp.resolve("archive"));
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
    restoreAutomatically();
    all.start("a", "b", "c");
    all.awaitMembers(3, 0);
  }

  private void restoreAutomatically() {
    BackupPlan plan =
        BackupPlan.archive(archive.toUri())
            .withLogInterval(Duration.ofSeconds(1))
            .restoringLostCluster();
    all.adjustment = setup -> setup.backingUp(plan);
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
  void aDamagedArchiveLetsTheVotersReturn() throws Exception {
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
            "members that count as empty",
            () -> lagging.stream().noneMatch(name -> Node.hasData(temp.resolve(name))));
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
    // The seal of these stops must not count later.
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

  private void assertStartFails(String reason, String... names) {
    AutoCluster brief = all.settings.withStartTimeout(Duration.ofSeconds(10));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<String> refusals =
          Stream.of(names)
              .map(name -> threads.submit(() -> all.open(name, brief)))
              .toList()
              .stream()
              .map(start -> assertThrows(ExecutionException.class, start::get).toString())
              .toList();
      assertTrue(refusals.toString().contains(reason), refusals::toString);
    }
  }

  @Test
  void writesDuringTheStopReachTheSuccessorsAndOldDisksCountAsEmpty() throws Exception {
    found(3);
    Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (String name : all.names()) {
        RaftNode node = all.node(name);
        threads.execute(() -> writeUntilRefused(node, name, acknowledged));
      }
      Await.until("writes", () -> acknowledged.size() > 20);
      all.stop(all.names());
    }
    all.start("d", "e", "f");
    put("d", "second");
    acknowledged.add("second");
    all.stop(all.names());

    all.start("a", "b", "g");

    assertEquals(acknowledged, Set.copyOf(Nodes.keys(all.node("a"))));
  }

  private static void writeUntilRefused(RaftNode node, String prefix, Set<String> acknowledged) {
    for (int i = 0; ; i++) {
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix + i)).build();
      if (node.store().put(put, Nodes.TIMEOUT).handle((done, failure) -> failure != null).join()) {
        return;
      }
      acknowledged.add(prefix + i);
    }
  }

  @Test
  void sealedVotersWaitAtAnEmptyMountPointAndGoOnWithTheirArchiveOrWithoutTheSetting()
      throws Exception {
    found(3);
    put("a", "kept");
    long cluster = all.node("a").consensus().clusterId();
    all.stop(all.names());
    Path away = Files.move(archive, temp.resolve("away"));
    Files.createDirectory(archive);
    assertStartFails("sealed", "a", "b", "c");

    FileTrees.delete(archive);
    Files.move(away, archive);
    all.start("a", "b", "c");
    put("a", "later");
    all.stop(all.names());
    all.adjustment = setup -> setup;
    all.start("a", "b", "c");

    put("a", "without");
    assertEquals(cluster, all.node("a").consensus().clusterId());
    assertAllHave("kept");
  }

  @Test
  void anOutageKeepsNoClusterDownAndAStopOutlastsIt() throws Throwable {
    found(3);
    Path away = Files.move(archive, temp.resolve("away"));
    put("a", "kept");
    Await.until("the report", () -> all.names().stream().anyMatch(this::reportsAnObstacle));
    all.crash(all.names());

    all.start("a", "b", "c");

    put("a", "later");
    assertAllHave("kept");
    assertStopOutlasts(25, () -> Files.move(away, archive));
    all.start("d", "e", "f");
    assertAllHave("later");
  }

  @Test
  void aStopOutlastsFailedUploads() throws Throwable {
    all.settings = all.settings.withFounders(1);
    restoreAutomatically();
    all.start("a");
    awaitSnapshot();
    // The next part of the log cannot be collected.
    Path obstacle = temp.resolve("a/archive-log.part");
    Await.until("an obstacle", obstacle.toFile()::mkdir);
    Await.until(
        "a failed upload",
        () -> {
          put("a", "late");
          return !all.node("a").replication.archiver().orElseThrow().isCopying();
        });

    assertStopOutlasts(15, () -> Files.delete(obstacle));

    all.start("b");
    assertAllHave("late");
  }

  @Test
  void aStopOutlastsALongElection() throws Throwable {
    found(3);
    put("a", "late");
    Set<Long> ids = ids(all.names());
    List<RaftNode> nodes = all.names().stream().map(all::node).toList();
    nodes.forEach(node -> node.ignore(ids));
    Await.until("no leader", () -> nodes.stream().noneMatch(node -> node.consensus().hasLeader()));

    assertStopOutlasts(8, () -> nodes.forEach(node -> node.ignore(Set.of())));

    all.start("d", "e", "f");
    assertAllHave("late");
  }

  /** Stops all instances during a fault, which ends after some seconds. */
  private void assertStopOutlasts(int seconds, Executable end) throws Throwable {
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> stop = thread.submit(() -> assertDoesNotThrow(() -> all.stop(all.names())));
      try {
        assertThrows(TimeoutException.class, () -> stop.get(seconds, TimeUnit.SECONDS));
      } finally {
        end.execute();
      }
      stop.get();
    }
  }

  private boolean reportsAnObstacle(String name) {
    return !all.node(name).report().make().join().getRestoreObstacle().isEmpty();
  }

  @Test
  void successorsWaitIfTheArchiveEndsBeforeTheSeal() throws Exception {
    found(3);
    ArchiveSeries series = awaitSnapshot();
    Path folder = archive.resolve(series.name());
    put("a", "kept");
    all.stop(all.names());
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("log-.*|manifest-(?!decision).*")) {
          Files.delete(file);
        }
      }
    }

    all.settings = all.settings.withFounders(1);
    assertStartFails("lacks writes from before the last orderly stop", "d");
    all.start("a", "b", "c");

    assertAllHave("kept");
  }

  private ArchiveSeries awaitSnapshot() throws IOException {
    Location target = Location.of(archive);
    Await.until(
        "a snapshot",
        () ->
            assertDoesNotThrow(() -> ArchiveChoice.in(target)).all().stream()
                .anyMatch(SeriesSummary::hasSnapshot));
    return ArchiveSeries.in(target).getLast();
  }

  @Test
  void disksThatARestoreAfterACrashHasReplacedNeverRunAgain() throws Exception {
    found(3);
    awaitSnapshot();
    all.crash(all.names());
    all.start("d", "e", "f");
    all.crash(all.names());

    assertStartFails("a recovery has replaced its cluster", "a", "b");
    Files.move(archive, temp.resolve("away"));
    assertStartFails("a recovery has replaced its cluster", "a", "b");
  }

  @Test
  void aSealThatHasEndedWithoutTheSettingReplacesNoDisk() throws Exception {
    found(3);
    all.stop(all.names());
    UnaryOperator<EmbeddedSetup> restoring = all.adjustment;
    all.adjustment = setup -> setup;
    all.start("a", "b", "c");
    put("c", "late");
    all.crash(all.names());

    all.adjustment = restoring;
    assertStartFails("the cluster has no leader", "c", "d", "e");

    assertFalse(SetAside.wasUsed(temp.resolve("c")));
  }

  @Test
  void aFixedListEndsTheSeal() throws Exception {
    found(3);
    put("a", "kept");
    Map<String, URI> list = new TreeMap<>();
    all.names()
        .forEach(name -> list.put(name, PeerUrls.url(all.settings.addresses().get(list.size()))));
    all.stop(all.names());

    list.keySet().forEach(name -> all.openListed(name, list));

    put("a", "later");
    assertAllHave("kept");
  }

  @Test
  void oneBackupCanBeRestoredByHandTwice() throws Exception {
    all.settings =
        AutoCluster.of("test", all.settings.addresses().subList(0, 1))
            .withFounders(1)
            .withStartTimeout(all.settings.startTimeout());
    all.start("lost");
    put("lost", "saved");
    Path snapshot = temp.resolve("snapshot");
    all.store("lost").admin().saveSnapshot(snapshot);
    all.stop(all.names());
    restoreAutomatically();

    for (String name : List.of("first", "second")) {
      // As by the command, which gives each restore of one backup the same ids.
      NodeOptions options = Nodes.options(temp.resolve(name), "rocksdb");
      try (SnapshotFile file = SnapshotFile.open(snapshot, true)) {
        var _ =
            MemberRestore.of(options, options.cluster()).run(file.contents(), MemberRestore.JUMP);
      }
      all.start(name);
      put(name, name);
      all.stop(all.names());

      all.start("after-" + name);
      assertEquals(Set.of("saved", name), Set.copyOf(Nodes.keys(all.node("after-" + name))));
      all.stop(all.names());
    }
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
    all.awaitCode("c");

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
