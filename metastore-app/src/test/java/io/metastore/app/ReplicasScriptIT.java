package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code tests/benchmarks/replicas.sh} with one voter and one replica. */
@Tag("loads")
final class ReplicasScriptIT {
  private static final String SCRIPT =
      Path.of("../tests/benchmarks/replicas.sh").toAbsolutePath().toString();

  @TempDir private Path folder;

  @Test
  void everyCostIsMeasuredTwiceAndTheFrozenReplicaCatchesUp() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Map<String, String> settings =
        Map.ofEntries(
            Map.entry("WORK", folder.toString()),
            Map.entry("BENCH", String.join(" ", Command.metastore("bench"))),
            Map.entry("SERVER_rocksdb", String.join(" ", Command.metastore("serve"))),
            Map.entry("PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts())),
            Map.entry("METASTORE_REQUEST_TIMEOUT", "60000"),
            Map.entry("MEMBERS", "1"),
            Map.entry("KEYS", "10"),
            Map.entry("REPLICAS", "0 1"),
            Map.entry("GET_RATES", "100 200"),
            Map.entry("WATCHES", "10 20"),
            Map.entry("DURATION", "0.02"),
            Map.entry("WARMUP", "0"),
            Map.entry("SETTLE", "0"),
            Map.entry("BEFORE", "0.02"),
            Map.entry("FROZEN", "0.4"),
            Map.entry("AFTER", "0.02"));

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern cost = Pattern.compile("(?m)^\\|[^|]*(\\| -?[0-9.]+ / -?[0-9.]+ ){2}\\|$");
    assertEquals(19, cost.matcher(run.output()).results().count(), run::toString);
    for (String line :
        List.of(
            "for a put, at 1000 per s \\| -?[1-9]",
            "p99 of a put, ms (\\| [0-9.]+ ){3}",
            "leader: resident memory, highest MB (\\| [1-9][0-9]* ){2}",
            "has these revisions, s \\| [0-9]",
            "of every voter \\| [0-9]")) {
      assertTrue(Pattern.compile(line).matcher(run.output()).find(), () -> line + " in " + run);
    }
  }

  @Test
  void theEstimateLimitsTheRequestsOfAReplicaByTheRoundTrip() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Files.writeString(
        Files.createDirectory(folder.resolve("results")).resolve("costs.tsv"),
        """
        0 idle 1 leader 10000
        6 idle 1 leader 22000
        0 put:100 1 leader 900
        0 put:100 2 leader 1100
        6 put:100 1 leader 1600
        0 put:1000 1 leader 490
        6 spread:4000 1 leader-per-index 200
        """
            .replace(' ', '\t'));
    Map<String, String> settings =
        Map.of(
            "WORK", folder.toString(),
            "PARTS", "costs",
            "TABLE_ONLY", "1",
            "ROUND_TRIP_MICROS", "2000");

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(0, run.exitCode(), run::toString);
    // A replica costs 2 ms in each second, and at most 500 appends and 500 read indexes.
    assertTrue(run.output().contains("144 replicas that serve watches, or at 49 "), run::toString);
  }

  @Test
  void numbersOfReplicasThatDoNotRiseAreRefused() throws Exception {
    Map<String, String> settings = Map.of("WORK", folder.toString(), "REPLICAS", "0 6 2");

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("REPLICAS must rise"), run::toString);
  }
}
