package io.metastore.bench;

import io.metastore.bench.client.EtcdMethod;
import io.metastore.bench.load.AckLog;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Loop;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.SingleCalls;
import io.metastore.bench.load.Workload;
import io.metastore.bench.result.Figures;
import io.metastore.core.message.CompactionRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench compact}. */
@Command(
    name = "compact",
    description = {
      "Measure puts before, during and after a compaction of the whole history.",
      "The compaction is physical: the server answers when all old data is removed.",
    })
final class CompactCommand extends MeasuringCommand {
  @Mixin private LoadOptions load = new LoadOptions(options);
  @Mixin private KeyOptions keys = new KeyOptions();

  @Option(
      names = "--around",
      paramLabel = "<time>",
      defaultValue = "10s",
      description =
          "Time to measure before the compaction, and again after it (${DEFAULT-VALUE}). --total and"
              + " --duration have no effect.")
  private Duration around = Duration.ZERO;

  @Option(
      names = {"-y", "--yes"},
      description = "Agree that the history of all keys in the cluster is discarded.")
  private boolean agreed;

  @Override
  public void check(OptionChecks checks) {
    checks.positive("--around", around);
    if (!agreed) {
      throw checks.refused("this discards the history of all keys in the cluster: add --yes");
    }
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    Workload puts = Workload.puts(keys.keys(), keys.values(), AckLog.none());
    Limits unlimited = load.limits().ending(Long.MAX_VALUE, Limits.UNLIMITED);
    Limits limits = unlimited.ending(Long.MAX_VALUE, around);
    run.warmUp(puts, load);
    Measurements before = load.loop(puts, limits, run.connections()).run(run.progress("before"));
    long revision = SingleCalls.revision(run.connections().getFirst());
    Measurements during = during(run, puts, unlimited, revision);
    Measurements after = load.loop(puts, limits, run.connections()).run(run.progress("after"));

    Map<String, Object> settings = load.settings();
    keys.describe(settings);
    Map<String, Object> fields = Figures.firstFields("compact", settings);
    fields.put("revision", revision);
    fields.put("before", figures(before));
    fields.put("during", figures(during));
    fields.put("after", figures(after));
    String headline =
        "compact: to revision %,d in %.2f s".formatted(revision, during.elapsed().toNanos() / 1e9);
    boolean clean = before.isClean() && during.isClean() && after.isClean();
    return run.report(new Figures(headline, fields, clean));
  }

  private static Map<String, Object> figures(Measurements outcome) {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("seconds", outcome.elapsed().toNanos() / 1e9);
    figures.put("succeeded", outcome.succeeded());
    figures.put("perSecond", outcome.perSecond());
    figures.putAll(Figures.millis(outcome.latencyNanos()));
    figures.put("clientCpuSeconds", outcome.cpu().toMillis() / 1e3);
    if (!outcome.isClean()) {
      figures.put("outstanding", outcome.outstanding());
      figures.put("errors", outcome.errors());
    }
    return figures;
  }

  /** Loads the server until it answers the compaction. */
  private Measurements during(BenchRun run, Workload puts, Limits limits, long revision)
      throws IOException, InterruptedException {
    Loop loop = load.loop(puts, limits, run.connections());
    byte[] request =
        CompactionRequest.newBuilder()
            .setRevision(revision)
            .setPhysical(true)
            .build()
            .toByteArray();
    CompletableFuture<byte[]> compacted =
        SingleCalls.send(run.connections().getFirst(), EtcdMethod.COMPACT, request);
    var ignored = compacted.whenComplete((answer, failure) -> loop.end());
    Measurements outcome = loop.run(run.progress("during"));
    var _ = SingleCalls.await(compacted);
    return outcome;
  }
}
