package io.metastore.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.testkit.Await;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that the chart renders, run as processes under the names of their pods. */
@Tag("operations")
final class ChartMembersIT {
  @TempDir private Path folder;

  @Test
  void aReleaseWithTlsLosesNoWriteInItsLife() throws Exception {
    try (ChartProcesses release = new ChartProcesses(folder, true);
        SteadyWriter writer = new SteadyWriter(release::clients)) {
      release.createUnpublished(0, 1, 2);
      release.awaitAll("startupProbe");
      release.reconcile();
      Map<String, Long> founders = voters(release, 3);
      writer.assertNothingLost();

      release.render("replicaCount=5");
      release.reconcile();
      Map<String, Long> five = voters(release, 5);
      writer.assertNothingLost();

      loseAVolumeBeforeScalingDown(release);
      assertEquals(five, voters(release, 5));
      writer.assertNothingLost();

      scaleDown(release);
      assertEquals(founders, voters(release, 3));
      long revision = writer.assertNothingLost();

      release.render("image.tag=next", "snapshots.schedule=5s");
      release.reconcile();
      assertEquals(founders, voters(release, 3));
      writer.assertNothingLost();
      assertSnapshotAfter(revision, release.volume("snapshots", 0));
      assertRestoreTakesTheFlagsOfAPod(release);

      returnWithTheOldVolume(release);
      assertNotEquals(five.get(release.name(3)), voters(release, 4).get(release.name(3)));
      writer.assertNothingLost();
    }
  }

  private static void loseAVolumeBeforeScalingDown(ChartProcesses release) throws Exception {
    release.delete(0);
    release.loseData(0);
    release.render("replicaCount=3");
    Pod job = release.startJob("--wait=0");
    assertNotEquals(0, job.exitCode(), job::log);
    assertTrue(job.log().contains(release.name(0) + " does not answer"), job::log);
    release.render("replicaCount=5");
    release.reconcile();
  }

  private static void scaleDown(ChartProcesses release) throws Exception {
    release.render("replicaCount=3");
    assertJobSucceeds(release);
    assertEndsAsRemoved(release.pod(3));
    assertEndsAsRemoved(release.pod(4));
    // The kubelet restarts a container until its pod is deleted.
    release.pod(4).restartIfEnded();
    assertEndsAsRemoved(release.pod(4));
    release.reconcile();
  }

  private static void returnWithTheOldVolume(ChartProcesses release) throws Exception {
    release.render("replicaCount=4");
    release.create(3);
    assertEndsAsRemoved(release.pod(3));
    release.delete(3);
    release.loseData(3);
    release.create(3);
    release.awaitAll("readinessProbe");
  }

  @Test
  void theFirstMemberFoundsNoSecondClusterWhileTheOthersAreAway() throws Exception {
    try (ChartProcesses release = new ChartProcesses(folder, false);
        SteadyWriter writer = new SteadyWriter(release::clients)) {
      shrinkBeforeTheThirdPodHasRun(release);
      writer.assertNothingLost();
      release.render("replicaCount=3");
      release.create(1, 2);
      release.awaitAll("readinessProbe");
      Map<String, Long> members = voters(release, 3);
      writer.assertNothingLost();

      for (int ordinal = 0; ordinal < 3; ordinal++) {
        release.delete(ordinal);
      }
      release.loseData(0);
      release.create(0);
      release.awaitAll("startupProbe");
      release.await("it waits", () -> release.pod(0).log().contains("still waiting"));
      assertFalse(release.pod(0).passes("readinessProbe"));
      // The job does not leave the empty member alone.
      release.render("replicaCount=1");
      Pod job = release.startJob("--command-timeout=1s");
      assertNotEquals(0, job.exitCode(), job::log);
      release.render("replicaCount=3");

      release.reconcile();
      assertEquals(members, voters(release, 3));
      writer.assertNothingLost();
    }
  }

  private static void shrinkBeforeTheThirdPodHasRun(ChartProcesses release) throws Exception {
    // Argo CD runs the job before the first sync.
    assertJobSucceeds(release);
    release.create(0, 1);
    release.awaitAll("startupProbe");
    release.render("replicaCount=1");
    assertJobSucceeds(release);
    release.delete(0);
    release.reconcile();
  }

  @Test
  void aReleaseWithAuthenticationIsClosedWhenItIsReady() throws Exception {
    try (ChartProcesses release = new ChartProcesses(folder, false)) {
      release.render("enableAuthentication=true", "rootPasswordSecret=root");
      Path password = Files.createDirectory(folder.resolve("root")).resolve("password");
      Files.writeString(password, "secret");
      release.reconcile();
      assertOnlyUsersAreServed(release);

      release.delete(0);
      release.loseData(0);
      release.reconcile();
      Files.delete(password);
      release.delete(1);
      release.reconcile();
      assertOnlyUsersAreServed(release);
    }
  }

  @Test
  void thePasswordAdmitsNewVotersAndReadReplicasWithoutTls() throws Exception {
    try (ChartProcesses release = new ChartProcesses(folder, false)) {
      Files.writeString(
          Files.createDirectory(folder.resolve("root")).resolve("password"), "secret");
      release.render(
          "enableAuthentication=true",
          "rootPasswordSecret=root",
          "replicaCount=1",
          "readReplicas.count=1",
          "settings.request-timeout=120000");
      release.applyReplicas();
      release.create(0);
      assertRootReads(release, release.replica(0), "started before the voter");

      release.scaleReplicas(0);
      release.scaleReplicas(1);
      assertRootReads(release, release.replica(0), "without its volume");

      release.render("replicaCount=3");
      release.reconcile();
      assertRootReads(release, release.pod(2), "scaled up");
    }
  }

  private static void assertRootReads(ChartProcesses release, Pod pod, String value) {
    release.awaitAll("readinessProbe");
    try (Metastore voter = asRoot(release.pod(0));
        Metastore reader = asRoot(pod)) {
      var _ = Await.answer("a put", () -> voter.put("key", value));
      assertEquals(value, Await.answer("a get", () -> reader.get("key")).orElseThrow().valueText());
    }
  }

  private static Metastore asRoot(Pod pod) {
    String url = "http://" + pod.address() + ":" + pod.port("client");
    return Metastore.remote(url).asUser("root", "secret").connect();
  }

  private static void assertOnlyUsersAreServed(ChartProcesses release) {
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      Pod pod = release.pod(ordinal);
      Metastore anonymous = release.connect(pod).withTimeout(Duration.ofMinutes(2));
      assertEquals(
          ErrorCode.USER_EMPTY,
          assertThrows(RefusedException.class, () -> anonymous.get("key")).code());
      try (Metastore root = asRoot(pod)) {
        assertTrue(Await.answer("a get", () -> root.get("key")).isEmpty());
      }
    }
  }

  @Test
  void readReplicasWithTlsAndUsersScaleToZeroAndBack() throws Exception {
    try (ChartProcesses release = new ChartProcesses(folder, true)) {
      release.render("replicaCount=1", "readReplicas.count=2", "settings.request-timeout=120000");
      release.applyReplicas();
      release.create(0);
      assertReplicasRead(release, "started before the voter");
      enableAuthentication(release);
      Map<String, Long> first = replicas(release);
      assertEquals(
          List.of(release.replicaName(0), release.replicaName(1)), List.copyOf(first.keySet()));

      // The kubelet restarts the first replica with its volume. The second is a new pod.
      release.replica(0).stop();
      release.scaleReplicas(1);
      release.scaleReplicas(2);
      assertReplicasRead(release, "restarted");
      assertEquals(first, replicas(release));

      // With a wrong password the job removes nobody, but lets the upgrade go on.
      release.render("readReplicas.count=0", "rootPasswordSecret=root");
      Path password = Files.createDirectory(folder.resolve("root")).resolve("password");
      Files.writeString(password, "wrong");
      assertJobSucceeds(release);
      assertEquals(first, replicas(release));

      Files.writeString(password, "secret");
      Pod job = release.startJob("--command-timeout=2m");
      assertEquals(0, job.exitCode(), job::log);
      assertEquals(Map.of(), replicas(release), job::log);
      release.applyReplicas();

      release.render("readReplicas.count=2");
      release.applyReplicas();
      assertReplicasRead(release, "back from zero");
      assertEquals(first.keySet(), replicas(release).keySet());
    }
  }

  private void enableAuthentication(ChartProcesses release) {
    AccessControl access =
        release.clients().getFirst().withTimeout(Duration.ofMinutes(2)).admin().access();
    access.addRole("root");
    access.addUser("root", "secret");
    access.grantRole("root", "root");
    // The name in the certificate of the test's clients.
    access.addUserWithoutPassword("tls");
    access.grantRole("tls", "root");
    access.enable();
  }

  private static void assertReplicasRead(ChartProcesses release, String value) {
    release.awaitAll("readinessProbe");
    var _ = Await.answer("a put", () -> release.clients().getFirst().put("key", value));
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      Metastore replica = release.connect(release.replica(ordinal));
      assertEquals(
          value, Await.answer("a read", () -> replica.get("key")).orElseThrow().value().utf8());
    }
  }

  /** Returns the ids of the read replicas by name. */
  private static Map<String, Long> replicas(ChartProcesses release) {
    Map<String, Long> ids = new TreeMap<>();
    Await.answer("the members", () -> release.clients().getFirst().admin().members()).stream()
        .filter(ClusterMember::replica)
        .forEach(member -> ids.put(member.name(), member.id()));
    return ids;
  }

  private void assertRestoreTakesTheFlagsOfAPod(ChartProcesses release) throws Exception {
    List<String> words = new ArrayList<>(List.of("snapshot", "restore", "--data-dir=restored"));
    words.add(newestSnapshot(release.volume("snapshots", 0)));
    words.addAll(release.restoreFlags(0));
    Command restore =
        Command.run(folder, Map.of(), Command.metastore(words.toArray(String[]::new)));
    assertEquals(0, restore.exitCode(), restore::errors);
  }

  private static void assertJobSucceeds(ChartProcesses release) throws Exception {
    Pod job = release.startJob();
    assertEquals(0, job.exitCode(), job::log);
  }

  private static void assertEndsAsRemoved(Pod pod) throws InterruptedException {
    assertEquals(1, pod.exitCode(), pod::log);
    assertTrue(pod.log().contains("with an empty data directory"), pod::log);
  }

  /** Checks that the first pods are the members and have votes, and returns their ids by name. */
  private static Map<String, Long> voters(ChartProcesses release, int count) {
    Metastore client = release.clients().getFirst();
    Map<String, Long> ids = new TreeMap<>();
    for (ClusterMember member : Await.answer("the members", () -> client.admin().members())) {
      assertFalse(member.learner(), member::toString);
      ids.put(member.name(), member.id());
    }
    assertEquals(
        IntStream.range(0, count).mapToObj(release::name).toList(), List.copyOf(ids.keySet()));
    return ids;
  }

  private void assertSnapshotAfter(long revision, Path volume) throws Exception {
    String before = newestSnapshot(volume);
    Await.until("a scheduled snapshot", () -> !newestSnapshot(volume).equals(before));
    Command status =
        Command.run(
            folder,
            Map.of(),
            Command.metastore("snapshot", "status", newestSnapshot(volume), "--json"));
    assertEquals(0, status.exitCode(), status::errors);
    assertTrue(
        Long.parseLong(Document.parse(status.output()).text("revision")) >= revision,
        status::output);
  }

  private static String newestSnapshot(Path volume) {
    return Arrays.stream(Objects.requireNonNull(volume.toFile().listFiles()))
        .map(File::getPath)
        .filter(file -> file.endsWith(".snapshot"))
        .max(String::compareTo)
        .orElse("");
  }
}
