package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of {@code tests/benchmarks/new-member.sh} with a small store. */
@Tag("loads")
final class NewMemberScriptIT {
  @Test
  void eachRoundIsMeasured(@TempDir Path folder) throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Map<String, String> settings =
        Map.of(
            "WORK",
            folder.toString(),
            "BENCH",
            String.join(" ", Command.metastore("bench")),
            "SERVER_rocksdb",
            String.join(" ", Command.metastore("serve")),
            "PORT",
            Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()),
            "KEYS",
            "100",
            "WARMUP",
            "1",
            "RATE",
            "20",
            "ROUNDS",
            "2");
    String script = Path.of("../tests/benchmarks/new-member.sh").toAbsolutePath().toString();
    Command run = Command.run(folder, settings, script, "rocksdb");
    assertEquals(0, run.exitCode(), run::toString);
    assertTrue(
        run.output().matches("(?s).*rocksdb . [0-9.]+ . [0-9.]+, [0-9.]+ . 1.00 .*"),
        run::toString);
  }
}
