package io.metastore.bench;

import io.metastore.bench.client.Requester;
import io.metastore.bench.load.Arrivals;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Loop;
import io.metastore.bench.load.OpenLoop;
import io.metastore.bench.load.ProbingPuts;
import io.metastore.bench.result.Figures;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore bench failover}. */
@Command(
    name = "failover",
    description = {
      "Put at equal intervals, run a command that causes a fault, and measure the pause of writes.",
      "The endpoints are the members that stay. The command runs after --warmup. Puts may fail"
          + " meanwhile; the run fails if none is acknowledged for --give-up.",
    })
final class FailoverCommand extends MeasuringCommand {
  @Mixin private KeyOptions keys = new KeyOptions();

  @Option(
      names = "--rate",
      paramLabel = "<n>",
      defaultValue = "200",
      description = "Puts per second, which sets the resolution (${DEFAULT-VALUE}).")
  private double rate;

  @Option(
      names = "--after",
      paramLabel = "<time>",
      defaultValue = "1s",
      description =
          "Time to go on after the first put that follows the command (${DEFAULT-VALUE}). --total"
              + " and --duration have no effect.")
  private Duration after = Duration.ZERO;

  @Parameters(
      paramLabel = "<command>",
      arity = "1..*",
      description = "Program and arguments, after --. Example: -- kill -KILL 4711")
  private List<String> fault = List.of();

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    ProbingPuts puts = new ProbingPuts(keys.keys(), keys.values());
    Limits endless = new Limits(Long.MAX_VALUE, Limits.UNLIMITED, rate, Limits.UNLIMITED);
    Loop loop = new OpenLoop(puts, endless, Requester.inTurns(run.connections()), Arrivals.EVEN, 0);
    Duration firstPut;
    Duration longestPause;
    // Closing the scope ends the loop at once. Puts that went to a lost leader may hang for long.
    try (TaskScope scope = TaskScope.open("bench")) {
      // A platform thread, because it wakes up more punctually.
      scope.forkPlatform("puts", () -> loop.run(run.progress("puts")));
      TaskScope.pause(options.warmup().toNanos());
      var _ = puts.awaitNewPut(options.giveUp());
      var _ = puts.takeLongestPause();
      causeFault();
      firstPut = puts.awaitNewPut(options.giveUp());
      TaskScope.pause(after.toNanos());
      // A pause counts only when it has ended.
      var _ = puts.awaitNewPut(options.giveUp());
      longestPause = puts.takeLongestPause();
    }
    Map<String, Object> settings = options.settings();
    settings.put("rate", rate);
    settings.put("command", fault);
    keys.describe(settings);
    Map<String, Object> fields = Figures.firstFields("failover", settings);
    fields.put("firstPutMillis", firstPut.toNanos() / 1e6);
    fields.put("longestPauseMillis", longestPause.toNanos() / 1e6);
    String headline =
        "failover: first put %d ms after the command, longest pause %d ms"
            .formatted(firstPut.toMillis(), longestPause.toMillis());
    return run.report(new Figures(headline, fields, true));
  }

  private void causeFault() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(fault)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT)
            .start();
    try {
      process.getOutputStream().close();
      if (!process.waitFor(options.giveUp().toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException(fault + " did not end within --give-up");
      }
      if (process.exitValue() != 0) {
        throw new IOException(fault + " ended with exit code " + process.exitValue());
      }
    } finally {
      process.destroy();
    }
  }
}
