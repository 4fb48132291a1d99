package io.metastore.bench;

import io.metastore.bench.load.WatchPlan;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench watch-latency}. */
@Command(
    name = "watch-latency",
    description = {
      "Measure the delay of events at a low load: few watchers, each on its own stream, of one key"
          + " that one writer puts at a fixed rate.",
      "The delay is the time from sending the put, by this process, to the arrival of the event.",
    })
final class WatchLatencyCommand extends MeasuringCommand {
  private static final int WATCHERS_MAX = 100_000;

  @Mixin private ValueSizeOption valueSize = new ValueSizeOption();

  @Option(
      names = "--watchers",
      paramLabel = "<n>",
      defaultValue = "10",
      description = "Watchers (${DEFAULT-VALUE}).")
  private long watchers;

  @Option(
      names = "--put-rate",
      paramLabel = "<n>",
      defaultValue = "100",
      description = "Puts per second (${DEFAULT-VALUE}).")
  private double putRate;

  @Override
  public void check(OptionChecks checks) {
    checks.between("--watchers", watchers, 1, WATCHERS_MAX);
    WatchRun.check(checks, options, plan(), valueSize);
  }

  private WatchPlan plan() {
    return new WatchPlan((int) watchers, 0, (int) watchers, 1, 1);
  }

  @Override
  int connections() {
    return options.conns() + 1;
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    return new WatchRun(
            "watch-latency", options, plan(), Duration.ZERO, 1, putRate, valueSize.bytes())
        .run(run);
  }
}
