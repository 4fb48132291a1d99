package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of {@code tests/benchmarks/sweep.sh} with one member, and one step of each row. */
@Tag("release")
final class SweepScriptIT {
  private static final String SCRIPT =
      Path.of("../tests/benchmarks/sweep.sh").toAbsolutePath().toString();

  @TempDir private Path folder;

  @Test
  void eachInterfaceIsMeasuredAndTheWorstRatioComesFirst() throws Exception {
    Installed.require(Path.of("/usr/bin/etcd"), "etcd-server");
    Installed.require(Path.of("/usr/bin/etcdctl"), "etcd-client");
    Map<String, String> settings = new HashMap<>();
    settings.put("JAVA_HOME", System.getProperty("java.home"));
    settings.put("SERVER_rocksdb", String.join(" ", Command.metastore("serve")));
    settings.put("BENCH", String.join(" ", Command.metastore("bench")));
    settings.put("WORK", folder.toString());
    settings.put("PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()));
    // The gateway of etcd 3.4 lacks this call.
    settings.put("ROWS", "^(?!gateway: hash)");
    List.of("MEMBERS", "ROUNDS", "WARM_UP", "MEASURED").forEach(name -> settings.put(name, "1"));

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(0, run.exitCode(), run::toString);
    List<Double> ratios =
        Pattern.compile("(?m) ([0-9.]+) \\|$")
            .matcher(run.output())
            .results()
            .map(ratio -> Double.valueOf(ratio.group(1)))
            .toList();
    for (String compared : List.of("grpc", "gateway", "rest", "cli", "remote")) {
      String row = "(?m)^\\| " + compared + ": lock and unlock( \\| [0-9.]+){3} \\|$";
      assertTrue(Pattern.compile(row).matcher(run.output()).find(), run::toString);
    }
    assertEquals(ratios.stream().sorted(Comparator.reverseOrder()).toList(), ratios);
    for (String own : List.of("embedded: put 37 B", "rest: history of 700 versions")) {
      assertTrue(run.output().contains("| " + own + " |  | "), run::toString);
    }
  }
}
