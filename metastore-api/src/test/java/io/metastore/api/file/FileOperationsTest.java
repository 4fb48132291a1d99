package io.metastore.api.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The operations of this package, on the platform that runs the test. */
final class FileOperationsTest {
  private static final byte[] CONTENT = {1, 2};

  @TempDir private Path folder;

  @Test
  void anInterruptedThreadReplacesAFileAndStaysInterrupted() throws IOException {
    Path target = Files.writeString(folder.resolve("target"), "old");
    Thread.currentThread().interrupt();
    try {
      DurableFiles.write(folder.resolve("new"), CONTENT);
      DurableFiles.replace(folder.resolve("new"), target);
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertArrayEquals(CONTENT, Files.readAllBytes(target));
  }

  @Test
  void aLockHasOneHolderAtATime() throws IOException {
    LockFile first = lock();
    first.close();
    try (LockFile second = lock()) {
      first.close();
      assertEquals(
          "this process", assertThrows(IllegalStateException.class, this::lock).getMessage());
      second.delete();
    }
    assertFalse(Files.exists(folder.resolve("lock")));
  }

  @Test
  void aLockThatCouldNotBeOpenedCanBeTakenLater() throws IOException {
    Path obstacle = Files.createDirectory(folder.resolve("lock"));
    assertThrows(FileSystemException.class, this::lock);
    Files.delete(obstacle);
    lock().close();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "links need a privilege")
  void deletingATreeFollowsNoLink() throws IOException {
    Path kept = Files.createDirectories(folder.resolve("other/kept"));
    Path inner = Files.createDirectories(folder.resolve("tree/inner"));
    Files.createSymbolicLink(inner.resolve("link"), folder.resolve("other"));
    Files.createSymbolicLink(inner.resolve("dangling"), folder.resolve("missing"));
    FileTrees.delete(folder.resolve("tree"));
    assertFalse(Files.exists(folder.resolve("tree")));
    assertTrue(Files.exists(kept));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no POSIX permissions")
  void onlyANewFileBecomesPrivate() throws IOException {
    Path file = folder.resolve("key");
    PrivateFiles.open(file, CREATE, WRITE).close();
    assertFalse(PrivateFiles.isShared(file));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    PrivateFiles.open(file, CREATE, WRITE).close();
    assertTrue(PrivateFiles.isShared(file));
  }

  private LockFile lock() throws IOException {
    return LockFile.take(folder, "lock", IllegalStateException::new);
  }
}
