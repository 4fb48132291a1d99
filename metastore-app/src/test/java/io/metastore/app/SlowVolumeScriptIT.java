package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of {@code tests/benchmarks/slow-volume.sh} with a small store. */
@Tag("loads")
final class SlowVolumeScriptIT {
  @Test
  void everyLoadIsMeasuredAndTheMemberNoticesTheVolume(@TempDir Path folder) throws Exception {
    Installed.require(Path.of("/usr/bin/gcc"), "gcc");
    Map<String, String> settings =
        Map.of(
            "WORK", folder.toString(),
            "BENCH", String.join(" ", Command.metastore("bench")),
            "SERVER_rocksdb",
                String.join(" ", Command.metastore("serve"))
                    + " --storage-option memory-bytes="
                    + (16 << 20),
            "PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()),
            "KEYS", "12000",
            "ROUNDS", "1",
            "WARMUP", "0s",
            "LIMIT", "--total 32",
            "SETTLE", "0");
    String script = Path.of("../tests/benchmarks/slow-volume.sh").toAbsolutePath().toString();

    Command run = Command.run(folder, settings, script);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern measured =
        Pattern.compile("(?m)^\\| (gets|puts|transactions)[^|]*(\\| [0-9.]+ ){4}\\|$");
    assertEquals(3, measured.matcher(run.output()).results().count(), run::toString);
    assertTrue(run.errors().contains("slow_reads\"} 1"), run::toString);
  }
}
