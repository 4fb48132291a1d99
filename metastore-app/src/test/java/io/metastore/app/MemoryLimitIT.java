package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the way of the memory limit through the start script to the limits of a server. */
final class MemoryLimitIT {
  @Test
  void heapAndCachesFollowTheLimitInTheFile(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("metastore.yaml"), "memory-limit: '640 MiB'\n");
    try (ServerProcess server = ServerProcess.start(folder, "--config-file=" + file)) {
      server.awaitLine("memory limits");
      String log = server.errors();
      assertTrue(log.contains(" budget-mib=256 "), log);
      assertTrue(log.contains(" engine-mib=64"), log);
      assertFalse(log.contains("may be exceeded"), log);
    }
  }
}
