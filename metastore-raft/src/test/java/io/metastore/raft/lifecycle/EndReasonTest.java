package io.metastore.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EndReasonTest {
  @TempDir private Path directory;

  private EndReason reason(Throwable cause) {
    return EndReason.of(cause, directory);
  }

  @Test
  void failureOfTheDiskNamesTheFileSystem() {
    IOException full = new IOException("No space left on device");
    EndReason log = reason(new IOException("the log in /data/log failed", new IOException(full)));
    assertEquals("the log in /data/log failed: No space left on device", log.description());
    assertEquals("its disk is full", log.forClients());
    EndReason.Disk disk = log.disk().orElseThrow();
    assertTrue(disk.name().matches("/.* \\(.+\\)"), disk::name);
    assertTrue(disk.totalBytes() >= disk.freeBytes() && disk.freeBytes() > 0, disk::toString);

    String words = "cannot flush in /data/store: 000012.sst: checksum mismatch";
    EndReason engine =
        reason(
            new StorageException(
                words, new IllegalStateException("000012.sst: checksum mismatch")));
    assertEquals(words, engine.description());
    assertEquals("its storage failed", engine.forClients());
  }

  @Test
  void diskWithoutRoomIsFullWhateverTheSystemCallsIt() {
    EndReason.Disk disk = new EndReason.Disk("/data (/dev/sdb1)", 0, 1L << 30);
    assertEquals(
        "its disk is full",
        new EndReason("Auf dem Gerät ist kein Speicherplatz mehr verfügbar", Optional.of(disk))
            .forClients());
  }

  @Test
  void defectNamesNoDisk() {
    EndReason reason = reason(new IllegalStateException("7 is not 8"));
    assertEquals("java.lang.IllegalStateException: 7 is not 8", reason.description());
    assertEquals(Optional.empty(), reason.disk());
    assertEquals("it failed", reason.forClients());
  }
}
