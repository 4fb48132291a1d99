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

/** Test of {@code tests/benchmarks/cloud-volumes.sh} with short rows. */
@Tag("release")
final class CloudVolumesScriptIT {
  @Test
  void rowsAreMeasuredAndABusyVolumeCostsTheLeadership(@TempDir Path folder) throws Exception {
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
                "VOLUMES", "1:3000:125",
                "ROWS", "steady leader"));
    settings.putAll(Map.of("NODES", "100", "KEYS", "1000", "WARMUP", "1", "STEADY", "5"));
    String script = Path.of("../tests/benchmarks/cloud-volumes.sh").toAbsolutePath().toString();

    Command run = Command.run(folder, settings, script);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern measured = Pattern.compile("p99 of a (write|get), ms \\| [1-9]");
    assertEquals(4, measured.matcher(run.output()).results().count(), run::toString);
    Pattern handedOver = Pattern.compile("is busy: changes of the leader \\| [1-9]");
    assertTrue(handedOver.matcher(run.output()).find(), run::toString);
    assertFalse(
        Files.readString(folder.resolve("generator.log")).contains("events are missing"),
        run::toString);
    assertFalse(Files.readString(Path.of("/proc/mounts")).contains(folder.toString()));
  }
}
