package io.metastore.bench;

import io.metastore.bench.client.Connection;
import io.metastore.bench.client.Requester;
import io.metastore.bench.load.Arrivals;
import io.metastore.bench.load.ClosedLoop;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Loop;
import io.metastore.bench.load.OpenLoop;
import io.metastore.bench.load.Workload;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of a load of single requests: the clients or the arrivals, and the rate. */
final class LoadOptions implements CheckedOptions {
  private static final int CLIENTS_MAX = 1_000_000;
  private static final int PREPARING_CLIENTS = 100;

  private final RunOptions run;

  @Option(
      names = "--clients",
      paramLabel = "<n>",
      defaultValue = "1",
      description = "Clients, each with one request outstanding (${DEFAULT-VALUE}).")
  private long clients;

  @Mixin private RateOption rate = new RateOption();

  @Option(
      names = "--arrivals",
      paramLabel = "<kind>",
      description =
          "Send each request when it is due at --rate, however many are outstanding, in place of"
              + " --clients: 'random' (Poisson) or 'even'. Requests take turns over the connections.")
  private @Nullable Arrivals arrivals;

  @Option(
      names = "--arrivals-seed",
      paramLabel = "<n>",
      defaultValue = "1",
      description = "Seed of random arrivals (${DEFAULT-VALUE}).")
  private long arrivalsSeed;

  @Option(
      names = "--round-robin",
      description =
          "Send each request on the next connection, as etcd's Go client does (a client keeps its"
              + " connection).")
  private boolean roundRobin;

  @Option(
      names = "--skip-lost",
      description = "With --arrivals or --round-robin, skip a connection while it is lost.")
  private boolean skipLost;

  @Option(names = "--reconnect", description = "Open and close a connection for each request.")
  private boolean reconnect;

  LoadOptions(RunOptions run) {
    this.run = run;
  }

  @Override
  public void check(OptionChecks checks) {
    checks.between("--clients", clients, 1, CLIENTS_MAX);
    checks.allow(
        !skipLost || ((arrivals != null || roundRobin) && !reconnect),
        "--skip-lost",
        true,
        "needs --arrivals or --round-robin, and must not be given with --reconnect");
    if (arrivals != null) {
      checks.allow(rate.perSecond() < Limits.UNPACED, "--arrivals", arrivals, "needs --rate");
      checks.allow(clients == 1, "--clients", clients, "must not be given with --arrivals");
    }
    checks.allow(
        run.conns() <= clients || arrivals != null || roundRobin,
        "--conns",
        run.conns(),
        "must not be more than --clients, " + clients);
  }

  /** Returns a run of a workload by these clients or with these arrivals. */
  Loop loop(Workload workload, Limits limits, List<Connection> open) {
    List<? extends Requester> connections =
        reconnect ? open.stream().map(Connection::reconnecting).toList() : open;
    Requester inTurns =
        skipLost ? Connection.inTurnsOfEstablished(open) : Requester.inTurns(connections);
    return arrivals == null
        ? new ClosedLoop(
            workload, limits, roundRobin ? List.of(inTurns) : connections, (int) clients)
        : new OpenLoop(workload, limits, inTurns, arrivals, arrivalsSeed);
  }

  /** Returns the number of clients that prepare a measurement. */
  int preparingClients() {
    return arrivals == null ? (int) clients : PREPARING_CLIENTS;
  }

  /** Returns the limits of a measurement. */
  Limits limits() {
    return run.limits(rate.perSecond());
  }

  /** Returns {@link RunOptions#settings} with these options added. */
  Map<String, Object> settings() {
    Map<String, Object> settings = run.settings();
    if (arrivals == null) {
      settings.put("clients", clients);
    } else {
      settings.put("arrivals", arrivals);
      settings.put("arrivalsSeed", arrivalsSeed);
    }
    if (roundRobin) {
      settings.put("roundRobin", true);
    }
    if (reconnect) {
      settings.put("reconnect", true);
    }
    if (skipLost) {
      settings.put("skipLost", true);
    }
    rate.describe(settings);
    return settings;
  }
}
