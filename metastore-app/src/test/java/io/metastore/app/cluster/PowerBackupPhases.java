package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.app.Command;
import io.metastore.app.ServerProcess;
import io.metastore.testkit.Await;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The phases in which a backup is written or restored. What was reported as complete must be whole.
 * Anything else must not pass for complete, and must not prevent the next attempt.
 */
record PowerBackupPhases(PowerCluster cluster) {
  private static final String VICTIM = PowerCluster.VICTIM;
  private static final String BACKUPS = "backups";
  private static final String FILE = BACKUPS + "/saved.snapshot";

  void backup() throws Exception {
    startWriting();
    // The member's syncs would make up for one that the command lacks.
    cluster.load().stop();
    cutDuring(save());
    if (!Files.exists(disk().outside(FILE))) {
      assertFalse(cluster.cutsAtEnd(), "the saved backup is lost");
      cluster.start();
      cluster.complete(save());
    }
    loseData();
    cluster.complete(restoreOf(FILE));
  }

  void restore() throws Exception {
    startWriting();
    cluster.load().stop();
    cluster.complete(save());
    loseData();
    cutDuring(restoreOf(FILE));
    if (!Files.exists(disk().outside("data/identity"))) {
      assertFalse(cluster.cutsAtEnd(), "the restored member is lost");
      if (Files.exists(disk().outside("data/temporary"))) {
        cluster.launch();
        server().awaitLine("holds a restore that was interrupted");
        assertNotEquals(0, server().exitCode());
      }
      cluster.complete(restoreOf(FILE));
    }
    cluster.start();
    assertFalse(
        Files.exists(disk().outside("data/unfinished-restore")),
        "a member's data are marked as an unfinished restore");
  }

  /** Only one snapshot is kept, so the old one must stay until the new one is whole. */
  void schedule() throws Exception {
    createDisk();
    String[] flags = {
      "--snapshot-dir=" + disk().inside(BACKUPS), "--snapshot-schedule=1s", "--snapshot-keep=1"
    };
    cluster.start(flags);
    cluster.write();
    server().awaitLine("snapshot saved");
    cluster.arm();
    cluster.cut();

    String reported =
        server().log().stream().filter(line -> line.contains("snapshot saved")).toList().getLast();
    List<String> snapshots = backups().filter(name -> name.endsWith(".snapshot")).toList();
    assertTrue(snapshots.stream().anyMatch(reported::contains), "lost: " + reported);
    for (String name : snapshots) {
      cluster.complete("snapshot", "status", disk().inside(BACKUPS).resolve(name).toString());
    }
    List<String> before = backups().toList();
    cluster.start(flags);
    server().awaitLine("snapshot saved");
    Await.until("the removal of " + before, () -> backups().noneMatch(before::contains));
  }

  /** The archive must keep what it had, and go on until it has all acknowledged puts. */
  void archive() throws Exception {
    createDisk();
    String[] flags = {"--archive-dir=" + disk().inside(BACKUPS), "--archive-interval=1s"};
    cluster.start(flags);
    cluster.write();
    long archived = awaitArchived();
    cluster.arm();
    cluster.cut();

    assertTrue(isArchived(archived), () -> "revision " + archived + " is lost: " + verify());
    cluster.start(flags);
    awaitArchived();
    loseData();
    cluster.complete(restoreOf(BACKUPS));
  }

  private long awaitArchived() throws Exception {
    long revision = cluster.revision();
    cluster.await("revision " + revision + " in the archive", () -> isArchived(revision));
    return revision;
  }

  private boolean isArchived(long revision) {
    Command verified = verify();
    return verified.exitCode() == 0
        && Pattern.compile("revision (\\d+)")
            .matcher(verified.output())
            .results()
            .anyMatch(found -> Long.parseLong(found.group(1)) >= revision);
  }

  private Command verify() {
    return Command.inThisJvm("snapshot", "verify", disk().outside(BACKUPS));
  }

  private Stream<String> backups() {
    return Stream.of(Objects.requireNonNull(disk().outside(BACKUPS).toFile().list()));
  }

  private void createDisk() throws Exception {
    cluster.create(1);
    DurableFiles.syncName(Files.createDirectory(disk().outside(BACKUPS)));
  }

  private void startWriting() throws Exception {
    createDisk();
    cluster.start();
    cluster.write();
  }

  private void cutDuring(String... command) throws Exception {
    if (cluster.cutsAtEnd()) {
      cluster.complete(command);
    } else {
      cluster.arm();
      cluster.command(command);
    }
    cluster.cut();
  }

  private void loseData() throws Exception {
    server().kill();
    FileTrees.delete(disk().outside("data"));
    disk().commitJournal();
  }

  private String[] save() {
    return new String[] {
      "snapshot",
      "save",
      disk().inside(FILE).toString(),
      "--endpoints=" + server().endpoint(),
      "--command-timeout=300s"
    };
  }

  private String[] restoreOf(String backup) {
    return new String[] {
      "snapshot",
      "restore",
      disk().inside(backup).toString(),
      "--name=" + VICTIM,
      "--data-dir=" + disk().inside("data"),
      "--initial-cluster=" + cluster.processes().initialCluster(),
      "--initial-advertise-peer-urls=" + cluster.processes().peerUrl(VICTIM)
    };
  }

  private LoopDisk disk() {
    return cluster.disk(VICTIM);
  }

  private ServerProcess server() {
    return cluster.processes().process(VICTIM);
  }
}
