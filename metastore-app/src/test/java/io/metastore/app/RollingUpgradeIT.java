package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.version.ClusterVersion;
import io.metastore.support.Installed;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrade of a cluster of the previous release to this build, by the script of docs/upgrading.md,
 * under load, with authentication and with plain peers. It rolls forward, back, and forward again,
 * and is then finalized. No acknowledged write may be lost, and the hash of a revision must stay.
 * {@code .ci/previous-release} builds that release.
 */
@Order(0)
final class RollingUpgradeIT {
  private static final Path SCRIPT = Path.of("../examples/upgrade/upgrade.sh").toAbsolutePath();
  private static final String LOGIN =
      "--user=" + FailoverClient.USER + ":" + FailoverClient.PASSWORD;

  private static final String VERSION = "metastore_cluster_version";
  private static final boolean HAS_NEW_VERSION =
      ClusterVersion.NEWEST.number() > ClusterVersion.PREVIOUS.number();
  private static final int EXIT_NOT_STARTED = 2;
  private static final int ATTEMPTS_MAX = 5;
  private static final Pattern TOO_SLOW =
      Pattern.compile("no answer|does not answer|timed out|leader");

  /** Stands in for ssh and systemd: passes its arguments to the test, and waits for it. */
  private static final String RESTART = "#!/bin/sh\nprintf '%s\\n' \"$1\" \"$2\"\nread -r done\n";

  @TempDir private Path temp;

  @Test
  @Tag("faults")
  void clusterRollsForwardAndBackUntilItIsFinalized() throws Exception {
    upgradeFrom(ClusterVersion.PREVIOUS.number());
  }

  @Test
  @Tag("nightly")
  void clusterThatWasNeverFinalizedRollsToo() throws Exception {
    upgradeFrom(ClusterVersion.V6.number());
  }

  private void upgradeFrom(int version) throws Exception {
    Path previous = Releases.require(Releases.PREVIOUS);
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    try (MixedCluster cluster = new MixedCluster(temp)) {
      try {
        if (version < ClusterVersion.PREVIOUS.number()) {
          // A restore keeps the version of its backup.
          cluster.restore(previous, backupOfVersion6());
        }
        found(cluster, previous);
        try (UpgradeLoad load = new UpgradeLoad(cluster.ports(), cluster.root())) {
          new Upgrade(cluster, load, previous, version).run();
        }
      } catch (Exception | AssertionError e) {
        cluster.printState();
        throw e;
      }
    }
  }

  private Path backupOfVersion6() throws IOException {
    Path fixture = Programs.CHECKOUT.resolve("metastore-raft/src/test/fixtures/cluster-0.6.0.zip");
    try (FileSystem zip = FileSystems.newFileSystem(fixture)) {
      return Files.copy(zip.getPath("empty.snapshot"), temp.resolve("old.snapshot"));
    }
  }

  private static void found(MixedCluster cluster, Path previous) throws IOException {
    for (int i = 0; i < MixedCluster.MEMBERS; i++) {
      cluster.launch(i, previous);
    }
    for (int i = 0; i < MixedCluster.MEMBERS; i++) {
      cluster.awaitReady(i);
    }
    cluster.enableAuthentication();
    cluster.purgeLogs();
  }

  /** Steps of the test, in their order. */
  private final class Upgrade {
    private final MixedCluster cluster;
    private final UpgradeLoad load;
    private final Path previous;
    private final int previousVersion;
    private final Path current;
    private final List<String> urls;
    private final long startNanos = System.nanoTime();

    Upgrade(MixedCluster cluster, UpgradeLoad load, Path previous, int previousVersion)
        throws IOException {
      this.previous = previous;
      this.previousVersion = previousVersion;
      this.cluster = cluster;
      this.load = load;
      this.current = Command.home();
      this.urls = List.of(cluster.url(0), cluster.url(1), cluster.url(2));
    }

    void run() throws Exception {
      putLargeValue("before");
      load.awaitProgress();
      long revision = cluster.revision();
      int previousHash = cluster.checkMembersAt(revision);
      Command backup = script("backup", "before.snapshot", LOGIN);
      assertEquals(0, backup.exitCode(), backup::toString);
      newMemberWithoutDataRejoinsOldOnes();
      oldMemberJoinsNewOnes();
      if (HAS_NEW_VERSION) {
        oldMemberPreventsFinalizing();
      }
      roll(current, 2);
      check("all members are new");
      // One directory was made by this build, and two by the previous release.
      roll(previous, 0, 1, 2);
      check("all members are taken back");
      roll(current, 0, 1, 2);
      check("all members are upgraded");
      if (previousVersion < ClusterVersion.V7.number()) {
        assertEquals(List.of(), blobFiles());
      }
      finalizeUpgrade();
      putLargeValue("after");
      if (HAS_NEW_VERSION) {
        oldReleaseRefusesTheDirectory();
        oldReleaseRefusesTheBackup();
      } else {
        roll(previous, 1);
        check("the previous release opens a directory of the newest version");
      }
      load.finish(cluster.root());
      assertEquals(previousHash, cluster.checkMembersAt(revision));
      assertFalse(cluster.logs().contains("differs"), "members have found a difference");
    }

    private void putLargeValue(String key) {
      var put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("large/" + key))
              .setValue(ByteString.copyFrom(new byte[10_000]));
      var _ = cluster.root().call(to -> KVGrpc.newBlockingStub(to).put(put.build()));
    }

    private List<File> blobFiles() {
      return blobFiles(temp.toFile()).toList();
    }

    /** Unlike {@link Files#walk}, this survives the deletion of a file. */
    private static Stream<File> blobFiles(File file) {
      return file.getName().endsWith(".blob")
          ? Stream.of(file)
          : Stream.ofNullable(file.listFiles()).flatMap(Stream::of).flatMap(Upgrade::blobFiles);
    }

    private void oldReleaseRefusesTheBackup() throws Exception {
      Command backup = script("backup", "after.snapshot", LOGIN);
      assertEquals(0, backup.exitCode(), backup::toString);
      assertFalse(blobFiles().isEmpty());
      String old = previous.resolve("bin/metastore").toString();
      Command restore =
          Command.run(
              temp, Map.of(), old, "snapshot", "restore", "after.snapshot", "--data-dir=restored");
      String needed = "MetaStore " + ClusterVersion.NEWEST.release() + " or later";
      assertTrue(restore.errors().contains(needed), restore::toString);
    }

    private void newMemberWithoutDataRejoinsOldOnes() throws Exception {
      cluster.stop(0);
      cluster.loseData(0);
      // The peer key was on the lost disk.
      Path password =
          Files.writeString(Files.createTempFile(temp, "password", ""), FailoverClient.PASSWORD);
      cluster.launch(0, current, "--initial-root-password-file=" + password);
      cluster.awaitReady(0);
      assertTrue(cluster.hasSnapshot(0));
      check("a new member has the snapshot of an old leader");
      cluster.lead(0);
      check("a new member leads two old ones");
    }

    private void oldMemberJoinsNewOnes() throws Exception {
      roll(current, 1);
      check("two members are new");
      cluster.replace(2);
      cluster.launch(2, previous);
      cluster.awaitReady(2);
      assertTrue(cluster.hasSnapshot(2));
      check("an old member has the snapshot of a new leader");
      cluster.lead(2);
      check("an old member leads two new ones");
    }

    private void oldMemberPreventsFinalizing() throws Exception {
      Command refused = finalizeByScript();
      assertEquals(1, refused.exitCode(), refused::toString);
      assertTrue(refused.errors().contains("is not supported by n2: restart"), refused::toString);
    }

    private void finalizeUpgrade() throws Exception {
      assertEquals(previousVersion, cluster.metric(0, VERSION));
      Command finalized = finalizeByScript();
      assertEquals(0, finalized.exitCode(), finalized::toString);
      check("the upgrade is finalized");
      for (int i = 0; i < MixedCluster.MEMBERS; i++) {
        assertEquals(ClusterVersion.NEWEST.number(), cluster.metric(i, VERSION));
      }
    }

    private void oldReleaseRefusesTheDirectory() throws Exception {
      cluster.stop(1);
      ServerProcess old = cluster.launch(1, previous);
      assertEquals(EXIT_NOT_STARTED, old.exitCode());
      String reason = "MetaStore " + ClusterVersion.NEWEST.release() + " or later";
      assertTrue(old.errors().contains(reason), old.errors());
      cluster.launch(1, current);
      cluster.awaitReady(1);
      check("the previous release has refused a directory, and left it intact");
      cluster.lead(1);
      check("a member that has started after the finalization leads");
    }

    /** Repeats the step if a member was too slow, as its user would. */
    private Command finalizeByScript() throws Exception {
      Command run = script("finalize", LOGIN);
      for (int i = 1;
          i < ATTEMPTS_MAX && run.exitCode() != 0 && TOO_SLOW.matcher(run.errors()).find();
          i++) {
        run = script("finalize", LOGIN);
      }
      System.out.print(run.errors() + run.output());
      return run;
    }

    private void check(String state) {
      load.awaitProgress();
      cluster.checkMembers();
      System.out.println(
          Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s: " + state);
    }

    private Map<String, String> environment() {
      return Map.of(
          "PATH", current.resolve("bin") + ":/usr/bin:/bin",
          // The member that is upgraded last is asked first.
          "ENDPOINTS", String.join(",", urls.reversed()),
          "RESTART", temp.resolve("restart").toString());
    }

    private Command script(String... arguments) throws Exception {
      List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
      command.addAll(List.of(arguments));
      return Command.run(temp, environment(), command.toArray(String[]::new));
    }

    /** Lets the script restart members. The processes stay those of the test. */
    private void roll(Path release, int... members) throws Exception {
      Path restart = Files.writeString(temp.resolve("restart"), RESTART);
      Files.setPosixFilePermissions(restart, PosixFilePermissions.fromString("rwx------"));
      List<String> command =
          new ArrayList<>(List.of(SCRIPT.toString(), "roll", release.toString()));
      for (int member : members) {
        command.add(urls.get(member));
      }
      Process script =
          Command.prepare(temp, environment(), command.toArray(String[]::new))
              .redirectErrorStream(true)
              .start();
      try (BufferedReader requests = script.inputReader();
          Writer answers = script.outputWriter()) {
        for (int member : members) {
          assertEquals(urls.get(member), requests.readLine());
          assertEquals(release.toString(), requests.readLine());
          load.awaitProgress();
          cluster.stop(member);
          cluster.launch(member, release);
          answers.write("\n");
          answers.flush();
        }
        assertEquals(List.of(), requests.lines().toList());
        assertEquals(0, script.waitFor());
      } finally {
        script.descendants().forEach(ProcessHandle::destroy);
        script.destroy();
      }
    }
  }
}
