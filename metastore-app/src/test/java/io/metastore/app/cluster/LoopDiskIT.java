package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.DurableFiles;
import io.metastore.app.Command;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the disk on which {@link PowerCutsIT} relies. */
@Tag("faults")
final class LoopDiskIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs"})
  void aCutKeepsOnlyWhatWasSynced(String fileSystem) throws Exception {
    try (LoopDisk disk = LoopDisk.create(folder, fileSystem)) {
      DurableFiles.syncContent(Files.writeString(disk.outside("synced"), "text"));
      Files.writeString(disk.outside("written"), "text");
      disk.commitJournal();
      disk.cut();
      disk.remount();

      assertEquals("text", Files.readString(disk.outside("synced")));
      assertNotEquals("text", Files.readString(disk.outside("written")));
    }
  }

  @Test
  void anotherFileSystemInItsPlaceIsNotCut() throws Exception {
    try (LoopDisk disk = LoopDisk.create(folder, "ext4")) {
      disk.run(
          """
          truncate --size=16M "$IMAGE-2"
          mkfs.ext4 -q "$IMAGE-2"
          mount -o loop "$IMAGE-2" "$MOUNT"
          """);

      String refusal = assertThrows(IOException.class, disk::cut).toString();
      assertTrue(refusal.contains("is not the mount of"), refusal);
      disk.commitJournal();
    }
  }

  @Test
  void closingFreesTheDeviceAlsoAfterACut() throws Exception {
    try (LoopDisk disk = LoopDisk.create(folder, "xfs")) {
      disk.cut();
      assertTrue(hasDevice());
    }
    Await.until("the device is free", () -> !hasDevice());
  }

  private boolean hasDevice() {
    try {
      return !Command.run(folder, Map.of(), "/sbin/losetup", "--associated", "image")
          .output()
          .isEmpty();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
