package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.support.Installed;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of {@code tests/benchmarks/backups.sh} with a small store. */
@Tag("loads")
final class BackupBenchmarkIT {
  @TempDir private Path folder;

  @Test
  void everyFigureIsMeasured() throws Exception {
    Installed.require(Path.of("/usr/bin/etcd"), "etcd-server");
    Installed.require(Path.of("/usr/bin/etcdctl"), "etcd-client");
    Map<String, String> settings =
        Map.of(
            "WORK", folder.toString(),
            "BENCH", String.join(" ", Command.metastore("bench")),
            "SERVER_rocksdb", String.join(" ", Command.metastore("serve")),
            "PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()),
            "KEYS", "1000",
            "WARMUP", "200ms");

    Command run =
        Command.run(
            folder,
            settings,
            Path.of("../tests/benchmarks/backups.sh").toAbsolutePath().toString());

    assertEquals(0, run.exitCode(), run::toString);
    Pattern ofBoth = Pattern.compile("(?m)^\\|[^|]*(\\| [0-9.]+ ){2}\\|");
    assertEquals(10, ofBoth.matcher(run.output()).results().count(), run::toString);
    Pattern ofArchive = Pattern.compile("(?m)^\\|[^|]*\\| +\\| [0-9.]+ \\|");
    assertEquals(4, ofArchive.matcher(run.output()).results().count(), run::toString);
  }
}
