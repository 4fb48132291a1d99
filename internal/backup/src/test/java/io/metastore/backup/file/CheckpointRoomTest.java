package io.metastore.backup.file;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.backup.DiskReserve;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.core.message.BackupHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // a reserve holds for the whole process
final class CheckpointRoomTest {
  @TempDir private Path folder;

  private CheckpointBackup checkpoint(String name) throws IOException {
    return new CheckpointBackup(
        BackupHeader.getDefaultInstance(),
        new CheckpointFolder(Files.createDirectory(folder.resolve(name))));
  }

  @Test
  void aCheckpointGivesWayUnlessTheDiskWasFullBefore() throws IOException {
    try (DiskReserve reserve = DiskReserve.open(folder);
        CheckpointBackup early = checkpoint("early")) {
      reserve.keep(folder.toFile().getTotalSpace());
      assertFalse(Files.exists(early.folder().path()));
      try (CheckpointBackup late = checkpoint("late")) {
        reserve.keep(folder.toFile().getTotalSpace());
        assertTrue(Files.exists(late.folder().path()));
      }
    }
  }
}
