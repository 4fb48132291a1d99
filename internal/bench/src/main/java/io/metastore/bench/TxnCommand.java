package io.metastore.bench;

import io.metastore.bench.load.Workload;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench txn}. */
@Command(
    name = "txn",
    description = {
      "Execute transactions with one comparison, then gets and puts of consecutive keys.",
      "The quickest way to fill a server: --txn-ops 100 --txn-gets 0 --sequential-keys.",
    })
final class TxnCommand extends MeasuringCommand {
  private static final int OPS_MAX = 100_000;

  @Mixin private LoadOptions load = new LoadOptions(options);
  @Mixin private KeyOptions keys = new KeyOptions();

  @Option(
      names = "--txn-ops",
      paramLabel = "<n>",
      defaultValue = "2",
      description = "Operations in a transaction (${DEFAULT-VALUE}); servers allow 128 by default.")
  private long operations;

  @Option(
      names = "--txn-gets",
      paramLabel = "<n>",
      defaultValue = "1",
      description = "Gets among the operations; the others are puts (${DEFAULT-VALUE}).")
  private long gets;

  @Override
  public void check(OptionChecks checks) {
    checks.between("--txn-ops", operations, 1, OPS_MAX);
    checks.between("--txn-gets", gets, 0, operations);
    checks.allow(
        operations <= keys.keys().space(),
        "--txn-ops",
        operations,
        "must not be more than --key-space: a transaction puts a key once");
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    Map<String, Object> settings = load.settings();
    keys.describe(settings);
    settings.put("operations", operations);
    settings.put("gets", gets);
    Workload workload =
        Workload.transactions(keys.keys(), keys.values(), (int) operations, (int) gets);
    return run.report("txn", settings, run.measure("txn", workload, load));
  }
}
