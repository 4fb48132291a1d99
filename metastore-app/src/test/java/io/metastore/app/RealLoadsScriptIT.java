package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Installed;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of {@code tests/benchmarks/real-loads.sh}. Its server is one member of etcd, which starts
 * fastest.
 */
@Tag("benchmarks")
final class RealLoadsScriptIT {
  private static final Path ETCD = Path.of("/usr/bin/etcd");
  private static final String SCRIPT =
      Path.of("../tests/benchmarks/real-loads.sh").toAbsolutePath().toString();

  /** Ports of the script for one server. */
  private static final int PORTS = 20;

  @TempDir private Path folder;

  private Command script(String... settings) throws Exception {
    Map<String, String> environment = new HashMap<>();
    environment.put("WORK", folder.resolve("a folder").toString());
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
  void aRowThatFailsIsNamedAndTheOthersAreMeasured() throws Exception {
    Installed.require(ETCD, "etcd-server");
    Command run =
        script(
            "SERVERS=etcd",
            "SERVER_etcd=" + ETCD + " --heartbeat-interval 10 --election-timeout 100",
            "PORT=" + firstOfConsecutivePorts(),
            "MEMBERS=1",
            "ROUNDS=1",
            "ROWS=far-mix:2000000 far-mix:8 far-cas:8 far-random:100 large:1 connect:1 kube:20",
            "KUBE_APISERVER=" + Programs.require("kube-apiserver"),
            "WARMUP=0",
            "KEYS=50",
            "FAR_WARMUP=0",
            "SETTLE=0",
            "REST=0",
            "DURATION=0.2",
            "RANDOM_DURATION=0.2s");

    assertEquals(1, run.exitCode(), run::toString);
    for (String row :
        new String[] {
          " 8 clients mix", " 8 clients compare", " 100 puts/s", "512 KiB", "connect, get"
        }) {
      Pattern measured = Pattern.compile(row + "[^|]*\\| [0-9.]+ \\| 1.00 \\| [0-9.]+ \\|");
      assertTrue(measured.matcher(run.output()).find(), run::toString);
    }
    assertTrue(
        Pattern.compile("20 ConfigMaps.* 1.00 ").matcher(run.output()).find(), run::toString);
    assertTrue(run.output().contains("requests per s | none (failed) |"), run::toString);
    assertTrue(
        run.output()
            .contains("- far-mix:2000000, etcd: round 1: Invalid value for option '--clients'"),
        run::toString);
  }

  @Test
  void anUnknownRowIsRefused() throws Exception {
    Command run = script("ROWS=mix:8 mix");
    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("unknown row 'mix'"), run::toString);
  }
}
