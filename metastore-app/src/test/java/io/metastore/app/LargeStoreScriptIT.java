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

/** Tests of {@code tests/benchmarks/large-store.sh} with a small store. */
@Tag("loads")
final class LargeStoreScriptIT {
  private static final String SCRIPT =
      Path.of("../tests/benchmarks/large-store.sh").toAbsolutePath().toString();

  @TempDir private Path folder;

  @Test
  void everyFigureIsMeasuredOnBothServersAndCanBeDrawn() throws Exception {
    Installed.require(Path.of("/usr/bin/etcd"), "etcd-server");
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Map<String, String> settings =
        Map.of(
            "WORK", folder.toString(),
            "BENCH", String.join(" ", Command.metastore("bench")),
            "SERVER_rocksdb", String.join(" ", Command.metastore("serve")),
            "PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()),
            "KEYS", "200",
            "RATE", "100",
            "WARMUP", "0s",
            "DURATION", "200ms",
            "RETENTION", "1s");

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern measured = Pattern.compile("(?m)^\\|[^|]*(\\| [0-9.]+ ){3}\\|$");
    assertEquals(7, measured.matcher(run.output()).results().count(), run::toString);
    Command chart =
        BenchmarkChartIT.chart(folder, folder.resolve("results/figures.tsv"), "rocksdb");
    assertEquals(
        4,
        chart.output().lines().filter(line -> line.contains(">large store: ")).count(),
        chart::toString);
  }

  @Test
  void aSizeThatIsNoNumberIsRefused() throws Exception {
    Command run = Command.run(folder, Map.of("WORK", folder.toString(), "KEYS", "2M"), SCRIPT);

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("KEYS must be a whole number"), run::toString);
  }
}
