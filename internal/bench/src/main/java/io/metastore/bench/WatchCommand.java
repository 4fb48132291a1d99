package io.metastore.bench;

import io.metastore.bench.load.Limits;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench watch}. */
@Command(
    name = "watch",
    description = {
      "Watch keys while putting them, and measure the rate and the delay of events.",
      "The delay is the time from sending the put, by this process, to the arrival of the event.",
      "Every watcher must get every event once, in order; the run ends when all have arrived.",
    })
final class WatchCommand extends MeasuringCommand {
  private static final int WRITERS_MAX = 100_000;

  @Mixin private WatcherOptions watches = new WatcherOptions();
  @Mixin private ValueSizeOption valueSize = new ValueSizeOption();

  @Option(
      names = "--writers",
      paramLabel = "<n>",
      defaultValue = "1",
      description =
          "Clients that put, each with one outstanding put, on a separate connection"
              + " (${DEFAULT-VALUE}).")
  private long writers;

  @Option(
      names = "--put-rate",
      paramLabel = "<n>",
      description = "Puts per second of all writers together (as fast as acknowledged).")
  private double putRate = Limits.UNPACED;

  @Override
  public void check(OptionChecks checks) {
    checks.between("--writers", writers, 1, WRITERS_MAX);
    WatchRun.check(checks, options, watches.plan(), valueSize);
  }

  @Override
  int connections() {
    return options.conns() + 1;
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    return new WatchRun(
            "watch",
            options,
            watches.plan(),
            watches.hold(),
            (int) writers,
            putRate,
            valueSize.bytes())
        .run(run);
  }
}
