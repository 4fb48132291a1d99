package io.metastore.bench;

import io.metastore.bench.client.Connection;
import io.metastore.bench.client.StreamRequester;
import io.metastore.bench.load.LeaseWorkloads;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Measurements;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench lease-keepalive}. */
@Command(
    name = "lease-keepalive",
    description = {
      "Renew leases in turns, on streams with one outstanding renewal each.",
      "The leases are granted before the measurement and revoked after it.",
    })
final class LeaseKeepAliveCommand extends MeasuringCommand {
  private static final int LEASES_MAX = 10_000_000;
  private static final int STREAMS_MAX = 100_000;
  private static final long TTL_MAX = 9_000_000_000L;
  private static final int GRANT_CLIENTS = 100;

  @Option(
      names = "--leases",
      paramLabel = "<n>",
      defaultValue = "1000",
      description = "Leases to renew (${DEFAULT-VALUE}).")
  private long leases;

  @Option(
      names = "--ttl",
      paramLabel = "<seconds>",
      defaultValue = "300",
      description = "The leases' time to live (${DEFAULT-VALUE}).")
  private long ttl;

  @Option(
      names = "--streams",
      paramLabel = "<n>",
      defaultValue = "10",
      description = "Streams, distributed over the connections (${DEFAULT-VALUE}).")
  private long streams;

  @Mixin private RateOption rate = new RateOption();

  @Override
  public void check(OptionChecks checks) {
    checks.between("--leases", leases, 1, LEASES_MAX);
    checks.between("--ttl", ttl, 1, TTL_MAX);
    checks.between("--streams", streams, options.conns(), STREAMS_MAX);
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    LeaseWorkloads set = new LeaseWorkloads((int) leases, ttl);
    run.prepare("grant", set.grant(), leases, GRANT_CLIENTS);
    List<Connection> connections = run.connections();
    List<StreamRequester> requesters =
        IntStream.range(0, (int) streams)
            .mapToObj(i -> new StreamRequester(connections.get(i % connections.size())))
            .toList();
    Limits limits = options.limits(rate.perSecond());
    Measurements outcome =
        run.measure("lease-keepalive", set.renew(), requesters, (int) streams, limits);
    if (outcome.isClean()) {
      run.prepare("revoke", set.revoke(), leases, GRANT_CLIENTS);
    }
    Map<String, Object> settings = options.settings();
    settings.put("leases", leases);
    settings.put("ttlSeconds", ttl);
    settings.put("streams", streams);
    rate.describe(settings);
    return run.report("lease-keepalive", settings, outcome);
  }
}
