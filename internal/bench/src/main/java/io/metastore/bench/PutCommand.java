package io.metastore.bench;

import io.metastore.bench.load.AckLog;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench put}. */
@Command(
    name = "put",
    description = "Put values as fast as the server acknowledges them, or at a rate.")
final class PutCommand extends CheckedCommand {
  @Mixin private LoadOptions load = new LoadOptions();
  @Mixin private KeyOptions keys = new KeyOptions();

  @Option(
      names = "--record-acked",
      paramLabel = "<file>",
      description =
          "Append the key of every acknowledged put, warm-up included, one per line; 'bench verify'"
              + " reads the file. Use it with --sequential-keys.")
  private @Nullable Path recordAcked;

  @Option(
      names = "--delete-after",
      paramLabel = "<n>",
      description =
          "Delete each key this many puts after its put (never). Puts and deletes then take turns,"
              + " and both count as requests.")
  private @Nullable Long deleteAfter;

  @Override
  public void check(OptionChecks checks) {
    if (deleteAfter != null) {
      checks.between("--delete-after", deleteAfter, 1, Integer.MAX_VALUE);
      checks.allow(
          recordAcked == null,
          "--delete-after",
          deleteAfter,
          "must not be given with --record-acked");
    }
  }

  @Override
  int run() throws InterruptedException {
    return BenchRun.with(load.run(), command(), this::run);
  }

  private int run(BenchRun run) throws IOException, InterruptedException {
    Map<String, Object> settings = new LinkedHashMap<>();
    load.describe(settings);
    keys.describe(settings);
    if (deleteAfter != null) {
      settings.put("deleteAfter", deleteAfter);
      Workload churn = Workload.putsAndDeletes(keys.keys(), keys.values(), deleteAfter);
      return run.report("put", settings, run.measure("put", churn, load));
    }
    Measurements outcome;
    try (AckLog acked = recordAcked == null ? AckLog.none() : AckLog.appendingTo(recordAcked)) {
      outcome = run.measure("put", Workload.puts(keys.keys(), keys.values(), acked), load);
    }
    return run.report("put", settings, outcome);
  }
}
