package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Load on a server that has the memory of a small container. */
@Tag("packages")
final class SmallContainerIT {
  private static final long MEMORY_BYTES = 512L << 20;

  @TempDir private Path folder;

  @Test
  void halfAGigabyteIsEnoughForAServerUnderLoad() throws Exception {
    Optional<MemoryGroup> created = MemoryGroup.create(MEMORY_BYTES);
    assumeTrue(created.isPresent(), "a control group with a limit needs root");
    try (MemoryGroup group = created.orElseThrow()) {
      // Without the options that the tests otherwise use to save memory and processor time.
      Map<String, String> plain = Map.of("METASTORE_JAVA_OPTS", "");
      try (ServerProcess server =
          ServerProcess.launch(group.wrapper(), folder, FreePorts.next(), plain)) {
        server.awaitServing();
        for (String size : new String[] {"256", "100000"}) {
          Command load =
              Command.run(
                  Files.createDirectory(folder.resolve("load" + size)),
                  Map.of(),
                  Command.metastore(
                      "bench",
                      "put",
                      "--endpoints=" + server.endpoint(),
                      "--clients=200",
                      "--conns=20",
                      "--total=" + 400_000_000 / (Integer.parseInt(size) + 20_000),
                      "--val-size=" + size,
                      "--warmup=0s"));
          assertEquals(0, load.exitCode(), load::toString);
        }
        server.terminate();
        assertEquals(0, server.exitCode(), server.errors());
      }
    }
  }
}
