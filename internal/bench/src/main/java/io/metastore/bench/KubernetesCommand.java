package io.metastore.bench;

import io.metastore.bench.client.Requester;
import io.metastore.bench.load.Arrivals;
import io.metastore.bench.load.KubernetesRequests;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Loop;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.OpenLoop;
import io.metastore.bench.load.WatchFleet;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command {@code metastore bench kubernetes}. */
@Command(
    name = "kubernetes",
    description =
        "Write, get and watch at random times, as a Kubernetes cluster of some size does.")
final class KubernetesCommand extends MeasuringCommand {
  private static final String NAME = "kubernetes";
  private static final int COUNT_MAX = 1_000_000;

  @Option(
      names = "--nodes",
      paramLabel = "<n>",
      defaultValue = "500",
      description = "Nodes of the cluster (${DEFAULT-VALUE}). 100 nodes make 19 writes per second.")
  private long nodes;

  @Option(
      names = "--gets",
      paramLabel = "<n>",
      defaultValue = "50",
      description = "Linearizable gets per second (${DEFAULT-VALUE}).")
  private long gets;

  @Override
  public void check(OptionChecks checks) {
    checks.between("--nodes", nodes, 1, COUNT_MAX);
    checks.between("--gets", gets, 0, COUNT_MAX);
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    Requester inTurns = Requester.inTurns(run.connections());
    KubernetesRequests requests = KubernetesRequests.create(inTurns, (int) nodes, gets);
    WatchFleet fleet = requests.watch(run.connections());
    run.awaitCreated(fleet);
    run.say("the load begins");
    Limits limits = options.limits(requests.perSecond());
    Function<Limits, Loop> loop =
        ending -> new OpenLoop(requests, ending, inTurns, Arrivals.RANDOM, 1);
    run.warmUp(limits, loop);
    Measurements outcome = loop.apply(limits).run(run.progress(NAME));
    Map<String, Object> settings = options.settings();
    settings.put("gets", gets);
    settings.put("nodes", nodes);
    int exitCode = run.report(NAME, settings, outcome);
    if (!fleet.awaitEvents(requests.changes(), options.giveUp(), run.progress("events"))
        || !fleet.errors().isEmpty()) {
      throw new IOException("events are missing or wrong: " + fleet.errors());
    }
    return exitCode;
  }
}
