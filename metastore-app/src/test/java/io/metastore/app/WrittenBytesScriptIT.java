package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.support.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of {@code tests/benchmarks/written-bytes.sh} with short rows. */
@Tag("release")
final class WrittenBytesScriptIT {
  @Test
  void eachRowIsMeasured(@TempDir Path folder) throws Exception {
    Installed.require(Path.of("/usr/bin/pkg-config"), "pkg-config and libfuse3-dev");
    assumeTrue(
        Files.isWritable(Path.of("/dev/loop-control")) && Files.exists(Path.of("/dev/fuse")),
        "volumes need root, loop devices and FUSE");
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "WORK", folder.toString(),
                "BENCH", String.join(" ", Command.metastore("bench")),
                "SERVER_rocksdb", String.join(" ", Command.metastore("serve")),
                "PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()),
                "SERVERS", "rocksdb",
                "ROWS", "objects peers volume large cold"));
    // With fewer keys, many updates are conflicts, whose values are sent but not counted.
    settings.putAll(
        Map.of("ROUNDS", "1", "KEYS", "6000", "WARMUP", "1", "DURATION", "2", "COLD", "3"));
    String script = Path.of("../tests/benchmarks/written-bytes.sh").toAbsolutePath().toString();

    Command run = Command.run(folder, settings, script);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern measured = Pattern.compile("(each byte|directory.*|per s) \\| (0\\.)?[1-9]");
    assertEquals(10, measured.matcher(run.output()).results().count(), run::toString);
    // Unpacked values would be at least 2: each of them reaches two members.
    Pattern packed = Pattern.compile("between the members for each byte \\| 1\\.");
    assertTrue(packed.matcher(run.output()).find(), run::toString);
    assertTrue(run.output().matches("(?s).*together, s \\| [0-9].*"), run::toString);
    assertFalse(Files.readString(Path.of("/proc/mounts")).contains(folder.toString()));
  }
}
