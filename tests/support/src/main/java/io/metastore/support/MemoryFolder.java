package io.metastore.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Maker of temporary folders in memory, if the machine has a file system for that with enough room.
 * Servers wait for the disk at every write, which affects neither their answers nor what a killed
 * process leaves. A slow disk changes the order of threads, so {@code -Dmetastore.on-disk=true}
 * keeps the folders on the disk.
 */
public final class MemoryFolder implements TempDirFactory {
  private static final boolean ON_DISK = Boolean.getBoolean("metastore.on-disk");
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long ROOM_BYTES = 2L << 30;

  /** Creates a factory, as JUnit does. */
  public MemoryFolder() {}

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
      throws IOException {
    String prefix = "metastore-test";
    return !ON_DISK && Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= ROOM_BYTES
        ? Files.createTempDirectory(MEMORY, prefix)
        : Files.createTempDirectory(prefix);
  }
}
