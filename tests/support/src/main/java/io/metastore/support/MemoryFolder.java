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
 * process leaves.
 */
public final class MemoryFolder implements TempDirFactory {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long ROOM_BYTES = 2L << 30;

  /** Creates a factory, as JUnit does. */
  public MemoryFolder() {}

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
      throws IOException {
    String prefix = "metastore-test";
    return Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= ROOM_BYTES
        ? Files.createTempDirectory(MEMORY, prefix)
        : Files.createTempDirectory(prefix);
  }

  /**
   * Maker of folders that are in memory in a developer's build. They are on the disk if the
   * environment variable {@code CI} is set, because a slow disk changes the order of threads.
   */
  public static final class OutsideCi implements TempDirFactory {
    private final TempDirFactory factory =
        System.getenv("CI") == null ? new MemoryFolder() : TempDirFactory.Standard.INSTANCE;

    /** Creates a factory, as JUnit does. */
    public OutsideCi() {}

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
        throws Exception {
      return factory.createTempDirectory(element, test);
    }
  }
}
