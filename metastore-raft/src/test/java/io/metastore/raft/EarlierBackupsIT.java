package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.file.FileTrees;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.location.Location;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No cluster begins empty beside backups that may have its data. */
final class EarlierBackupsIT {
  @TempDir private Path temp;
  @TempDir private Path backups;

  private EmbeddedSetup alone(BackupPlan plan) {
    return Metastore.embedded(temp.resolve("alone")).backingUp(plan);
  }

  private static void assertRefused(String reason, EmbeddedSetup setup) {
    MetastoreException refusal = assertThrows(MetastoreException.class, () -> setup.open().close());
    assertTrue(refusal.toString().contains(reason), refusal::toString);
  }

  private Path saveSnapshot(Metastore store) throws IOException {
    Path file = backups.resolve("lost-20260101T000000Z.snapshot");
    store.admin().saveSnapshot(file);
    return file;
  }

  @Test
  void aStoreThatHasLostItsDirectoryIsRefusedBesideItsArchive() throws Exception {
    BackupPlan plan = BackupPlan.archive(backups.toUri()).withLogInterval(Duration.ofSeconds(1));
    try (Metastore store = alone(plan).open()) {
      EmbeddedMembers.write(store);
      Await.until("the archive has the write", this::isArchived);
    }
    alone(plan).open().close();
    FileTrees.delete(temp.resolve("alone"));

    assertRefused("backups of an earlier cluster", alone(plan));
    AutoCluster automatic =
        AutoCluster.of("test", List.of("127.0.0.1:" + FreePorts.next())).withFounders(1);
    assertRefused("backups of an earlier cluster", alone(plan).inCluster(automatic));
    assertFalse(Node.hasData(temp.resolve("alone")), "a restore needs an empty directory");
    Metastore.inMemory().backingUp(plan).open().close();
  }

  private boolean isArchived() {
    try {
      return ArchiveChoice.in(Location.of(backups)).all().stream()
          .anyMatch(series -> series.revision() > 1);
    } catch (IOException stillWritten) {
      return false;
    }
  }

  @Test
  void onlyAnEmptyPlaceForBackupsLetsAStoreBeginEmpty() throws Exception {
    assertRefused("cannot be read", alone(BackupPlan.snapshots(temp.resolve("missing").toUri())));
    EmbeddedSetup setup = alone(BackupPlan.snapshots(backups.toUri()));
    Path beforeTheFirstWrite;
    try (Metastore lost = Metastore.inMemory().open()) {
      beforeTheFirstWrite = saveSnapshot(lost);
    }
    assertRefused("backups of an earlier cluster", setup);
    Files.delete(beforeTheFirstWrite);
    setup.open().close();
  }

  @Test
  void oneFoundersBackupsHoldAllBackButKeepNobodyFromReturning() throws Exception {
    Path snapshot;
    try (Metastore lost = Metastore.inMemory().open()) {
      EmbeddedMembers.write(lost);
      snapshot = saveSnapshot(lost);
    }
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      Metastore a = members.open(members.founder("a", "a", "b"));
      EmbeddedSetup second =
          members
              .options(members.founder("b", "a", "b"))
              .backingUp(BackupPlan.snapshots(backups.toUri()));
      try (Metastore b = second.open()) {
        Metastore impatient = a.withTimeout(TestCluster.ELECTION.multipliedBy(5));
        assertThrows(UnavailableException.class, () -> impatient.get("k"));

        Files.delete(snapshot);
        EmbeddedMembers.write(b);
        saveSnapshot(b);
      }
      members.empty("b");

      try (Metastore b = second.open()) {
        EmbeddedMembers.awaitWritten(b);
      }
    }
  }

  @Test
  void theOnlyFounderOfAClusterThatHasGrownReturnsToItButFoundsNoOther() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      EmbeddedSetup founder =
          members
              .options(members.founder("a", "a"))
              .backingUp(BackupPlan.snapshots(backups.toUri()));
      try (Metastore a = founder.open()) {
        members.open(members.joiner("b", members.url("a")));
        members.open(members.joiner("c", members.url("a")));
        EmbeddedMembers.awaitVoters(a, 3);
        EmbeddedMembers.write(a);
        saveSnapshot(a);
      }
      members.empty("a");

      try (Metastore a = founder.open()) {
        EmbeddedMembers.awaitWritten(a);
      }

      members.stop("b", "c");
      members.empty("a");
      assertRefused("start those first", founder);
      assertFalse(Files.exists(temp.resolve("a")), "a refusal leaves nothing behind");
    }
  }
}
