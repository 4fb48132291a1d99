package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code tests/benchmarks/real-loads.sh}, mostly with etcd, which starts fastest. */
@Tag("release")
final class RealLoadsScriptIT {
  private static final Path ETCD = Path.of("/usr/bin/etcd");
  private static final String SCRIPT =
      Path.of("../tests/benchmarks/real-loads.sh").toAbsolutePath().toString();

  private static final String FAST_ETCD = ETCD + " --heartbeat-interval 10 --election-timeout 100";

  /** Ports of the script for two servers. */
  private static final int PORTS = 40;

  /** Cells of a server that is the first one: median, extremes, ratio, CPU time and switches. */
  private static final String MEASURED =
      "[^|]*\\| etcd \\| [0-9.]+ \\| [0-9.]+ \\| [0-9.]+ \\| 1.00 \\| [0-9.]+ \\| [0-9.]+ \\|";

  @TempDir private Path folder;

  private Path work() {
    return folder.resolve("a folder");
  }

  private Command script(String... settings) throws Exception {
    Map<String, String> environment = new HashMap<>();
    environment.put("WORK", work().toString());
    environment.put("BENCH", String.join(" ", Command.metastore("bench")));
    for (String setting : settings) {
      int equals = setting.indexOf('=');
      environment.put(setting.substring(0, equals), setting.substring(equals + 1));
    }
    return Command.run(folder, environment, SCRIPT);
  }

  static int firstOfConsecutivePorts() {
    int first = FreePorts.next();
    for (int count = 1; count < PORTS; count++) {
      int next = FreePorts.next();
      if (next != first + count) {
        first = next;
        count = 0;
      }
    }
    return first;
  }

  @Test
  void aRollingRestartIsMeasured() throws Exception {
    Installed.require(ETCD, "etcd-server");
    Command run =
        script(
            "SERVERS=etcd",
            "SERVER_etcd=" + FAST_ETCD,
            "PORT=" + firstOfConsecutivePorts(),
            "ROUNDS=1",
            "ROWS=roll:20",
            "SETTLE=0",
            "DURATION=0.2");

    assertEquals(0, run.exitCode(), run::toString);
    for (String row : List.of("20 puts/s: p99, ms", "a member is ready, s", "answers, s")) {
      assertTrue(
          Pattern.compile(row + " \\| etcd \\| [0-9]").matcher(run.output()).find(), run::toString);
    }
  }

  @Test
  void aRowThatFailsIsNamedAndTheOthersAreMeasured() throws Exception {
    Installed.require(ETCD, "etcd-server");
    Command run =
        script(
            "SERVERS=etcd",
            "SERVER_etcd=" + FAST_ETCD,
            "PORT=" + firstOfConsecutivePorts(),
            "MEMBERS=1",
            "ROUNDS=1",
            "ROWS=tls-far-mix:2000000 tls-far-mix:8 tls-far-cas:8 tls-start tls-new-random:100"
                + " tls-new-large:1 tls-new-connect:1 tls-kube:20"
                + " putflood:2 smallflood:8 listflood:1 tls-new-blob:2 tls-new-bulk:2",
            "BULK_KEYS=200",
            "KUBE_APISERVER=" + Programs.require("kube-apiserver"),
            "WARMUP=0",
            "KEYS=50",
            "SETTLE=0",
            "REST=0",
            "DURATION=0.2",
            "RANDOM_DURATION=0.2s");

    assertEquals(1, run.exitCode(), run::toString);
    for (String row :
        new String[] {
          " 8 clients mix",
          " 8 clients compare",
          " 100 puts/s",
          "300 KiB",
          "connect, get",
          "puts of 100 KiB",
          "200 keys of 1 kB"
        }) {
      Pattern measured = Pattern.compile("mutual TLS,[^|]*" + row + MEASURED);
      assertTrue(measured.matcher(run.output()).find(), run::toString);
    }
    for (String flood : List.of("2 puts of 100 KiB", "8 small gets and puts", "1 lists of 20 MB")) {
      Pattern measured = Pattern.compile("beside " + flood + "[^|]*\\| etcd \\| [0-9]+ \\|");
      assertTrue(measured.matcher(run.output()).find(), run::toString);
    }
    assertTrue(
        Pattern.compile("20 ConfigMaps.* 1.00 ").matcher(run.output()).find(), run::toString);
    assertTrue(Pattern.compile("healthy, s .* 1.00 ").matcher(run.output()).find(), run::toString);
    assertTrue(run.output().contains("requests per s | etcd | none (failed) |"), run::toString);
    assertTrue(
        run.output()
            .contains("- tls-far-mix:2000000, etcd: round 1: Invalid value for option '--clients'"),
        run::toString);
  }

  @Test
  void twoClustersTakeTurnsAndOneHasOptionsOfItsOwn() throws Exception {
    Installed.require(ETCD, "etcd-server");
    Command run =
        script(
            "SERVERS=etcd tuned",
            "SERVER_etcd=" + ETCD,
            "SERVER_rocksdb=" + String.join(" ", Command.metastore("serve")),
            "OPTIONS_tuned=-XshowSettings:properties -Dchosen=yes",
            "PORT=" + firstOfConsecutivePorts(),
            "ROUNDS=2",
            "ROWS=put:8 get:8",
            "WARMUP=0.2",
            "WARMUP_LOADS=put:8",
            "KEYS=50",
            "SETTLE=0",
            "DURATION=0.2");

    assertEquals(0, run.exitCode(), run::toString);
    List<String[]> switches =
        Files.readAllLines(work().resolve("results/figures.tsv")).stream()
            .map(line -> line.split("\t", -1))
            .filter(columns -> columns[3].equals("switches"))
            .toList();
    assertEquals(
        "etcd put:8 1, tuned put:8 1, etcd get:8 1, tuned get:8 1, "
            + "tuned put:8 2, etcd put:8 2, tuned get:8 2, etcd get:8 2",
        switches.stream()
            .map(columns -> String.join(" ", columns[0], columns[1], columns[2]))
            .collect(Collectors.joining(", ")));
    assertTrue(switches.stream().allMatch(columns -> Double.parseDouble(columns[4]) > 0));
    assertTrue(Pattern.compile("only put" + MEASURED).matcher(run.output()).find(), run::toString);
    assertTrue(Files.readString(work().resolve("server-tuned-m3.log")).contains("chosen = yes"));
  }

  @Test
  void aRatioIsTheMedianOfTheRatiosWithinEachRound() throws Exception {
    Files.writeString(
        Files.createDirectories(work().resolve("results")).resolve("figures.tsv"),
        """
        etcd put:8 1 rate 100
        etcd put:8 2 rate 200
        etcd put:8 3 rate 400
        old put:8 1 rate 600
        old put:8 3 rate 2000
        new put:8 1 rate 300
        new put:8 2 rate 220
        new put:8 3 rate 800
        new put:8 1 cpu 0.5
        new put:8 1 switches 7
        new put:8 1 memory 90
        """
            .replace(' ', '\t'));

    Command run = script("TABLE_ONLY=1", "SERVERS=etcd old new", "BASELINE=old", "ROWS=put:8");

    assertEquals(0, run.exitCode(), run::toString);
    assertTrue(run.output().contains("| highest | to etcd | to old |"), run::toString);
    assertTrue(
        run.output().contains("| new | 300 | 220 | 800 | 2.00 | 0.45 | 0.500 | 7.0 | 90 |"),
        run::toString);

    Command once = script("TABLE_ONLY=1", "SERVERS=etcd new", "BASELINE=etcd", "ROWS=put:8");

    assertTrue(once.output().contains("| highest | to etcd | CPU ms"), once::toString);
    assertTrue(once.output().contains("| 800 | 2.00 | 0.500 |"), once::toString);
  }

  @Test
  void anUnknownRowIsRefused() throws Exception {
    Command run = script("ROWS=mix:8 mix");
    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("unknown row 'mix'"), run::toString);
  }
}
