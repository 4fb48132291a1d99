package io.metastore.bench;

import io.metastore.bench.client.ConnectionPool;
import io.metastore.bench.client.ServerAddress;
import io.metastore.bench.load.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of every measurement: the servers, the duration, and the form of the result. */
final class RunOptions implements CheckedOptions {
  static final String JSON_TO_STDOUT = "-";
  private static final long TOTAL_DEFAULT = 100_000;
  private static final int CONNS_MAX = 20_000;
  private static final int THREADS_MAX = 256;

  @Mixin private EndpointsOption endpoints = new EndpointsOption();

  @Option(
      names = "--conns",
      paramLabel = "<n>",
      defaultValue = "1",
      description = "Connections, shared by all clients and streams (${DEFAULT-VALUE}).")
  private long conns;

  @Option(
      names = "--total",
      paramLabel = "<n>",
      description =
          "Requests to measure (100000, with watches 1000, of each list 3; no limit with --duration).")
  private @Nullable Long total;

  @Option(
      names = "--duration",
      paramLabel = "<time>",
      description = "Time during which requests are sent, such as 30s (no limit).")
  private Duration duration = Limits.UNLIMITED;

  @Option(
      names = "--warmup",
      paramLabel = "<time>",
      defaultValue = "2s",
      description = "Time of load before the measurement (${DEFAULT-VALUE}; 0s for none).")
  private Duration warmup = Duration.ZERO;

  @Option(
      names = "--give-up",
      paramLabel = "<time>",
      defaultValue = "10s",
      description = "Silence of the server after which the run ends (${DEFAULT-VALUE}).")
  private Duration giveUp = Duration.ZERO;

  @Option(
      names = "--threads",
      paramLabel = "<n>",
      description = "Event loops (a quarter of the processors, at least 1).")
  // Few, because a benchmark mostly shares its machine with the server.
  private long threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);

  @Option(
      names = "--json",
      paramLabel = "<file>",
      arity = "0..1",
      fallbackValue = JSON_TO_STDOUT,
      description =
          "Write the result as JSON to a file; without <file>, print it instead of the summary.")
  private @Nullable Path json;

  @Override
  public void check(OptionChecks checks) {
    endpoints.check(checks);
    checks.between("--conns", conns, 1, CONNS_MAX);
    checks.between("--total", total == null ? 1 : total, 1, Long.MAX_VALUE);
    checks.between("--threads", threads, 1, THREADS_MAX);
    checks.positive("--duration", duration);
    checks.positive("--give-up", giveUp);
    int servers = endpoints.list().size();
    checks.allow(
        conns >= servers,
        "--conns",
        conns,
        "must be at least 1 for each of the " + servers + " endpoints");
  }

  /** Connects to the servers in turn. */
  ConnectionPool connect(int connections) throws IOException, InterruptedException {
    return endpoints.connect(connections, (int) threads);
  }

  int conns() {
    return (int) conns;
  }

  Duration warmup() {
    return warmup;
  }

  Duration giveUp() {
    return giveUp;
  }

  Optional<Path> json() {
    return Optional.ofNullable(json);
  }

  /** Returns the limits of a measurement at a rate. */
  Limits limits(double perSecond) {
    return limits(perSecond, TOTAL_DEFAULT);
  }

  /**
   * Returns the limits of a measurement at a rate.
   *
   * @param totalDefault number of requests if the options limit neither number nor duration
   */
  Limits limits(double perSecond, long totalDefault) {
    long unset = duration.equals(Limits.UNLIMITED) ? totalDefault : Long.MAX_VALUE;
    return new Limits(total == null ? unset : total, duration, perSecond, giveUp);
  }

  /** Returns these options for a report, in a new map to which a command adds its own. */
  Map<String, Object> settings() {
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("endpoints", endpoints.list().stream().map(ServerAddress::toString).toList());
    settings.put("connections", conns);
    settings.put("warmupSeconds", warmup.toMillis() / 1e3);
    return settings;
  }
}
