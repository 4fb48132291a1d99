package io.metastore.bench;

import io.metastore.bench.load.Workload;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench range}. */
@Command(
    name = "range",
    description = "Get single keys, by linearizable reads unless --serializable is given.")
final class RangeCommand extends MeasuringCommand {
  @Mixin private LoadOptions load = new LoadOptions(options);
  @Mixin private KeyOptions keys = new KeyOptions();

  @ArgGroup private Consistency consistency = new Consistency();

  @Option(
      names = "--prefill",
      description = "Put a value to every key of the key space before the measurement.")
  private boolean prefill;

  @Option(names = "--all-keys", description = "Get all keys with the prefix in each request.")
  private boolean allKeys;

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    if (prefill) {
      run.prefill(keys, load);
    }
    Map<String, Object> settings = load.settings();
    keys.describe(settings);
    settings.put("consistency", consistency.isSerializable() ? "serializable" : "linearizable");
    if (allKeys) {
      settings.put("allKeys", true);
    }
    Workload workload =
        allKeys
            ? Workload.lists(keys.keys(), consistency.isSerializable())
            : Workload.gets(keys.keys(), consistency.isSerializable());
    return run.report("range", settings, run.measure("range", workload, load));
  }

  /** Consistency of the reads; the two options exclude each other. */
  private static final class Consistency {
    @Option(
        names = "--linearizable",
        description = "Read the latest committed state (the default).")
    private boolean linearizable;

    @Option(
        names = "--serializable",
        description = "Read the state of the answering member, which may be old.")
    private boolean serializable;

    boolean isSerializable() {
      return serializable && !linearizable;
    }
  }
}
