package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code tests/benchmarks/chart.sh}. */
final class BenchmarkChartIT {
  private static final Path IMAGES = Path.of("../docs/images").toAbsolutePath();

  /** A bar's label, its beginning and end on the x axis, and its ratio. */
  private static final Pattern BAR =
      Pattern.compile(">(.*)</text>\n<path d=\"M(\\d+) \\d+H(\\d+)\".*\n.*>(.*)</text>");

  @TempDir private Path folder;

  static Command chart(Path folder, Path figures, String server) throws Exception {
    String script = Path.of("../tests/benchmarks/chart.sh").toAbsolutePath().toString();
    return Command.run(folder, Map.of(), script, figures.toString(), server);
  }

  @Test
  void aHigherRateAndAShorterTimeAreAheadOnALogarithmicScale() throws Exception {
    Path figures =
        Files.writeString(
            folder.resolve("figures.tsv"),
            """
            server row round figure value
            etcd put:8 1 rate 100
            ours put:8 1 rate 200
            etcd tls-kill 1.1 millis 1000
            ours tls-kill 1.1 millis 250
            etcd start 1 seconds 1
            ours start 1 seconds 4
            ours get:8 1 rate 5
            """
                .replace(' ', '\t'));

    Command run = chart(folder, figures, "ours");

    List<MatchResult> bars = BAR.matcher(run.output()).results().toList();
    assertEquals(
        List.of(
            "time to replace a killed leader (TLS): 4.0×, 200",
            "puts per second, 8 clients: 2.0×, 100",
            "time to start a cluster: 4.0×, -200"),
        bars.stream().map(bar -> bar.group(1) + ": " + bar.group(4) + ", " + length(bar)).toList(),
        run::toString);
  }

  private static int length(MatchResult bar) {
    return Integer.parseInt(bar.group(3)) - Integer.parseInt(bar.group(2));
  }

  @Test
  void theChartOfTheReadmeShowsTheFiguresBesideIt() throws Exception {
    Command run = chart(folder, IMAGES.resolve("benchmarks.tsv"), "MetaStore");

    assertEquals(
        Files.readString(IMAGES.resolve("benchmarks.svg")),
        run.output(),
        "the top of chart.sh has the command that draws the chart again");
  }

  @Test
  void aServerWithoutFiguresIsRefused() throws Exception {
    Command run = chart(folder, IMAGES.resolve("benchmarks.tsv"), "absent");

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("no figure that both etcd and absent have"), run::toString);
  }
}
