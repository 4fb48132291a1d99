package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code tests/benchmarks/long-run.sh} with a small store, and of its report. */
@Tag("release")
final class LongRunScriptIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath();
  private static final String SCRIPT = ROOT.resolve("tests/benchmarks/long-run.sh").toString();

  @TempDir private Path folder;

  @Test
  void hashesAgreeAfterAllFaultsAndEachLoadIsMeasured() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Map<String, String> settings =
        Map.of(
            "WORK", folder.toString(),
            "METASTORE", String.join(" ", Command.metastore()),
            "BENCH", String.join(" ", Command.metastore("bench")),
            "PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()),
            "METASTORE_REQUEST_TIMEOUT", "60000",
            "KEYS", "1000",
            "VALUE_SIZE", "128",
            "RATE", "10",
            "DURATION", "1",
            "ROUND", "1");

    // Before the deadline of the command, whose SIGKILL would leave the members running.
    Command run = Command.run(folder, settings, "timeout", "290", SCRIPT);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern load = Pattern.compile("(?m)^\\| [a-z]+ \\| [1-9][0-9]* (\\| [0-9.]+ ){4}\\|$");
    assertEquals(4, load.matcher(run.output()).results().count(), run::toString);
    Pattern step = Pattern.compile(", s \\| [0-9]+ \\|");
    assertEquals(6, step.matcher(run.output()).results().count(), run::toString);
  }

  @Test
  void aStoreThatTheDiskCannotHoldIsRefused() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Map<String, String> settings =
        Map.of("WORK", folder.toString(), "KEYS", "1000000000", "VALUE_SIZE", "1000000");

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("MB free, but the run needs"), run::toString);
  }

  @Test
  void theManualShowsThePublishedSamples() throws Exception {
    assertEquals(Files.readString(ROOT.resolve("docs/images/long-run.svg")), report("plot"));
    String tables = report("tables");
    assertTrue(Files.readString(ROOT.resolve("docs/benchmarks.md")).contains(tables), tables);
  }

  private String report(String kind) throws Exception {
    String script = ROOT.resolve("tests/benchmarks/long-run-report.sh").toString();
    String samples = ROOT.resolve("docs/images/long-run.tsv").toString();
    Command run = Command.run(folder, Map.of(), script, kind, samples);
    assertEquals(0, run.exitCode(), run::toString);
    return run.output();
  }
}
