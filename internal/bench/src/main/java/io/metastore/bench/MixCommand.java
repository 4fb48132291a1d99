package io.metastore.bench;

import io.metastore.bench.load.Workload;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench mix}. */
@Command(
    name = "mix",
    description = "Mix linearizable gets and puts at random, and measure the latency of each kind.")
final class MixCommand extends MeasuringCommand {
  private static final int SHARE_MAX = 1_000_000;

  @Mixin private LoadOptions load = new LoadOptions(options);
  @Mixin private KeyOptions keys = new KeyOptions();

  @Option(
      names = "--gets",
      paramLabel = "<n>",
      defaultValue = "9",
      description = "Gets for each --puts puts, on average (${DEFAULT-VALUE}).")
  private long gets;

  @Option(
      names = "--puts",
      paramLabel = "<n>",
      defaultValue = "1",
      description = "Puts for each --gets gets (${DEFAULT-VALUE}).")
  private long puts;

  @Option(
      names = "--prefill",
      description = "Put a value to every key of the key space before the measurement.")
  private boolean prefill;

  @Override
  public void check(OptionChecks checks) {
    checks.between("--gets", gets, 0, SHARE_MAX);
    checks.between("--puts", puts, 0, SHARE_MAX);
    checks.allow(gets + puts > 0, "--puts", puts, "must be above 0 if --gets is 0");
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    if (prefill) {
      run.prefill(keys, load);
    }
    Map<String, Object> settings = load.settings();
    keys.describe(settings);
    settings.put("gets", gets);
    settings.put("puts", puts);
    Workload mix = Workload.mix(keys.keys(), keys.values(), (double) puts / (gets + puts));
    return run.report("mix", settings, run.measure("mix", mix, load));
  }
}
