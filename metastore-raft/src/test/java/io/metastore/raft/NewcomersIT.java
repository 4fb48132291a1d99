package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.MetastoreException;
import io.metastore.raft.autopilot.Entrance;
import io.metastore.raft.autopilot.InstanceAddress;
import io.metastore.raft.bootstrap.LocalPeers;
import io.metastore.raft.bootstrap.StartingDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.testkit.Await;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** New instances that have an id but no data, when their cluster vanishes. */
@Tag("faults")
@Timeout(300)
final class NewcomersIT {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  @TempDir private Path temp;
  @TempDir private Path archive;
  private Instances all;

  @BeforeEach
  void create() {
    all = new Instances(temp);
    all.settings =
        AutoCluster.of("test", all.settings.addresses().subList(0, 3))
            .withReplaceAfter(all.settings.replaceAfter());
    all.adjustment = setup -> setup.backingUp(plan());
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
    threads.close();
    all.close();
  }

  private BackupPlan plan() {
    return BackupPlan.archive(archive.toUri())
        .withLogInterval(Duration.ofSeconds(1))
        .restoringLostCluster();
  }

  private void foundAndArchive() {
    all.open("old", all.settings.withFounders(1).withReplaceAfter(Duration.ofMinutes(1)))
        .put("kept", "v");
    Await.until("the key is in the archive", this::isArchived);
  }

  private boolean isArchived() {
    EmbeddedSetup trial = Metastore.embedded(temp.resolve(UUID.randomUUID().toString()));
    try {
      trial.restoreSnapshot(archive, 0);
    } catch (MetastoreException | UncheckedIOException noSnapshotYet) {
      return false;
    }
    try (Metastore restored = trial.open()) {
      return restored.get("kept").isPresent();
    }
  }

  /** Begins the start of an instance, and ends it before its log opens. Returns its id. */
  private long enrol(String name) throws Exception {
    List<AutoCloseable> parts = new ArrayList<>();
    BiConsumer<String, AutoCloseable> opened = (what, part) -> parts.addFirst(part);
    NodeOptions options =
        InstanceAddress.choose(Nodes.options(temp.resolve(name), "rocksdb"), all.settings, opened);
    LocalPeer stranger = LocalPeers.open(options, opened);
    DataDirectory.Identity place =
        new Entrance(options, all.settings, stranger, plan()).identity(NextStep.START);
    StartingDirectory.open(options, place, stranger, opened);
    for (AutoCloseable part : parts) {
      part.close();
    }
    return place.memberId();
  }

  private static AutoCluster alone() {
    return AutoCluster.of("test", Instances.atNewAddresses().addresses().subList(0, 1));
  }

  private void assertAllHaveTheKey() {
    for (String name : all.names()) {
      assertTrue(Await.answer("a get", () -> all.store(name).get("kept")).isPresent(), name);
    }
  }

  private void assertWaits(String name, AutoCluster settings, String reason) {
    AutoCluster brief = settings.withFounders(1).withStartTimeout(Duration.ofSeconds(1));
    String refusal = assertThrows(MetastoreException.class, () -> all.open(name, brief)).toString();
    assertTrue(refusal.contains(reason), refusal);
  }

  @Test
  void theyRestoreTheArchiveWhetherTheyRunOrStartAgain() throws Exception {
    foundAndArchive();
    all.node("old").ignore(Set.of(enrol("a"), enrol("b")));
    Future<Metastore> running = threads.submit(() -> all.open("a", all.settings));
    Await.until("a store", () -> Files.exists(temp.resolve("a/store")));
    all.crash(List.of("old"));

    all.start("b", "c");

    running.get();
    assertAllHaveTheKey();
  }

  @Test
  void oneThatFailsWhileItGivesUpItsIdStillRestores() throws Exception {
    foundAndArchive();
    Path aside = SetAside.folder(temp.resolve("a"), enrol("a"));
    all.crash(List.of("old"));
    Files.createDirectories(temp.resolve("a/store"));
    Path obstacle = Files.createDirectories(aside.resolve("store/obstacle"));
    assertWaits("a", all.settings, "data-dir=");
    Files.delete(obstacle);
    Files.delete(aside.resolve("store"));

    all.open("a", alone().withFounders(1).withStartTimeout(Duration.ofSeconds(20)));

    assertAllHaveTheKey();
  }

  @Test
  void theyRestoreNothingWhileTheirClusterMayReturn() throws Exception {
    foundAndArchive();
    enrol("a");
    enrol("b");
    long cluster = all.node("old").consensus().clusterId();
    all.crash(List.of("old"));

    assertWaits("a", all.settings, "may have data");
    assertWaits("b", all.settings, "may have data");

    all.start("old", "a", "b");
    assertEquals(cluster, all.node("a").consensus().clusterId());
    assertAllHaveTheKey();
  }

  @Test
  void nobodyRestoresAClusterThatIsOnlyOutOfSight() throws Exception {
    foundAndArchive();
    all.adjustment = setup -> setup.backingUp(plan().withLogInterval(Duration.ofMinutes(1)));

    assertWaits("a", Instances.atNewAddresses(), "may still run");
    assertWaits("b", alone().withJoinOnly(true), "may still run");

    all.start("a", "b");
    assertAllHaveTheKey();
  }

  @Test
  void joinOnlyAllowsTheRestoreButNoEmptyCluster() throws Exception {
    assertWaits("a", alone().withJoinOnly(true), "it has no data");
    foundAndArchive();
    all.crash(List.of("old"));

    all.settings = all.settings.withJoinOnly(true);
    assertWaits("a", all.settings, "may have data");
    all.start("a", "b", "c");

    assertAllHaveTheKey();
  }
}
