package io.metastore.raft.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.disk.WatchedDisk.Change;
import io.metastore.testkit.Await;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WatchedDiskTest {
  @TempDir private Path folder;

  private List<Change> looks(WatchedDisk disk, int count) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      changes.add(disk.look());
    }
    changes.removeIf(change -> change == Change.NONE);
    return changes;
  }

  @Test
  void aWriteThatDoesNotFinishStallsTheDiskOnce() {
    WatchedDisk disk = new WatchedDisk("log", folder);
    WatchedDisk.Call write = disk.write();
    assertEquals(List.of(), looks(disk, WatchedDisk.LOOKS_IN_LIMIT));
    assertFalse(disk.isStalled());
    assertEquals(List.of(Change.STALLS), looks(disk, 100));
    assertTrue(disk.isStalled());
    assertTrue(disk.trouble().orElseThrow().contains(folder.toString()));
    write.close();
    assertEquals(List.of(Change.WORKS_AGAIN), looks(disk, 100));
    assertFalse(disk.isStalled());
    assertTrue(disk.trouble().isEmpty());
    assertTrue(disk.hasStalledRecently());
    assertEquals(List.of(), looks(disk, 60 * WatchedDisk.LOOKS_IN_LIMIT));
    assertFalse(disk.hasStalledRecently());
  }

  @Test
  void manyShortWritesDoNotStallTheDisk() {
    WatchedDisk disk = new WatchedDisk("log", folder);
    for (int i = 0; i < 100; i++) {
      WatchedDisk.Call write = disk.write();
      assertEquals(List.of(), looks(disk, WatchedDisk.LOOKS_IN_LIMIT));
      write.close();
    }
  }

  @Test
  void aDiskThatIsAlwaysSlowStallsOnce() {
    WatchedDisk disk = new WatchedDisk("log", folder);
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      WatchedDisk.Call write = disk.write();
      changes.addAll(looks(disk, 2 * WatchedDisk.LOOKS_IN_LIMIT));
      write.close();
    }
    assertEquals(List.of(Change.STALLS), changes);
  }

  @Test
  void aLongFlushStallsTheDiskIfAProbeDoes() throws Exception {
    // The probe's file is a pipe, so that it cannot be written before somebody reads.
    Path file = folder.resolve("store-probe");
    assertEquals(0, new ProcessBuilder("mkfifo", file.toString()).start().waitFor());
    WatchedDisk disk = new WatchedDisk("store", folder);
    WatchedDisk.Call flush = disk.writeMuch();
    assertEquals(List.of(), looks(disk, 100));
    Thread prober = Thread.ofPlatform().start(() -> loop(disk));
    Await.until(
        "the disk stalls",
        () -> {
          var _ = disk.look();
          return disk.isStalled();
        });
    flush.close();
    assertEquals(List.of(), looks(disk, 100));
    InputStream reader = Files.newInputStream(file);
    prober.interrupt();
    prober.join();
    reader.close();
    assertEquals(List.of(Change.WORKS_AGAIN), looks(disk, 100));
  }

  private static void loop(WatchedDisk disk) {
    try {
      disk.probeLoop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
