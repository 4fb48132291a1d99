package io.metastore.raft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.RefusedException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.location.Location;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ArchiveRestoreTest {
  @TempDir private Path temp;
  @TempDir private Path archive;

  @Test
  void aProgramRestoresTheArchiveThatItHasSaved() throws Exception {
    EmbeddedSetup copy = Metastore.embedded(temp.resolve("copy"));
    assertThrows(RefusedException.class, () -> copy.restoreSnapshot(archive, 1000));

    BackupPlan plan = BackupPlan.archive(archive.toUri()).withLogInterval(Duration.ofSeconds(1));
    long revision;
    try (Metastore store = Metastore.embedded(temp.resolve("lost")).backingUp(plan).open()) {
      revision = Await.answer("a put", () -> store.put("k", "v")).revision();
      Await.until("the backup", () -> archivedRevision() >= revision);
    }

    copy.restoreSnapshot(archive, 1000);
    try (Metastore store = copy.open()) {
      assertEquals("v", Await.answer("a get", () -> store.get("k")).orElseThrow().valueText());
      assertEquals(revision + 1000, store.status().revision());
    }
  }

  private long archivedRevision() {
    try {
      return ArchiveChoice.in(Location.of(archive))
          .choose(RestorePoint.NEWEST)
          .map(end -> end.revision())
          .orElse(0L);
    } catch (IOException noSnapshotYet) {
      return 0;
    }
  }
}
