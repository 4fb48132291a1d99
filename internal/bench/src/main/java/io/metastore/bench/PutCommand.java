package io.metastore.bench;

import io.metastore.bench.load.AckLog;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Loop;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench put}. */
@Command(
    name = "put",
    description = "Put values as fast as the server acknowledges them, or at a rate.")
final class PutCommand extends MeasuringCommand {
  @Mixin private LoadOptions load = new LoadOptions(options);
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

  @Option(
      names = "--during",
      paramLabel = "<command>",
      description =
          "Command for sh, which starts after the warm-up. The puts are measured"
              + " until it ends, in place of --total and --duration.")
  private String during = "";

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
  int run(BenchRun run) throws IOException, InterruptedException {
    Map<String, Object> settings = load.settings();
    keys.describe(settings);
    if (deleteAfter != null) {
      settings.put("deleteAfter", deleteAfter);
      Workload churn = Workload.putsAndDeletes(keys.keys(), keys.values(), deleteAfter);
      return run.report("put", settings, measure(run, churn));
    }
    Measurements outcome;
    try (AckLog acked = recordAcked == null ? AckLog.none() : AckLog.appendingTo(recordAcked)) {
      outcome = measure(run, Workload.puts(keys.keys(), keys.values(), acked));
    }
    return run.report("put", settings, outcome);
  }

  private Measurements measure(BenchRun run, Workload puts)
      throws IOException, InterruptedException {
    if (during.isEmpty()) {
      return run.measure("put", puts, load);
    }
    run.warmUp(puts, load);
    Loop loop =
        load.loop(puts, load.limits().ending(Long.MAX_VALUE, Limits.UNLIMITED), run.connections());
    Process process =
        new ProcessBuilder("sh", "-c", during)
            .inheritIO()
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      var _ = process.onExit().thenRun(loop::end);
      Measurements outcome = loop.run(run.progress("put"));
      if (outcome.isClean() && process.waitFor() != 0) {
        throw new IOException(during + " ended with exit code " + process.exitValue());
      }
      return outcome;
    } finally {
      process.destroy();
    }
  }
}
