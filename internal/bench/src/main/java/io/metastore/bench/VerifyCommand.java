package io.metastore.bench;

import io.metastore.bench.client.ConnectionPool;
import io.metastore.bench.load.AckLog;
import io.metastore.bench.load.ClosedLoop;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.Progress;
import io.metastore.bench.load.Workload;
import io.metastore.tools.ProgressLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench verify}. */
@Command(
    name = "verify",
    description = {
      "Check that the server has every put in a file of 'bench put --record-acked'.",
      "Prints keys that are missing or have another value; the exit code is then 1.",
    })
final class VerifyCommand extends CheckedCommand {
  private static final int CLIENTS = 100;
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  @Mixin private EndpointsOption endpoints = new EndpointsOption();
  @Mixin private ValueOptions values = new ValueOptions();

  @Option(
      names = "--acked",
      paramLabel = "<file>",
      required = true,
      description = "File written by 'bench put --record-acked'.")
  private Path acked = Path.of("");

  private List<byte[]> keys = List.of();

  @Override
  public void check(OptionChecks checks) {
    try {
      keys = AckLog.read(acked);
    } catch (IOException e) {
      throw checks.refused("--acked", acked, "must be a file that can be read");
    }
  }

  @Override
  int run() throws IOException, InterruptedException {
    try (ConnectionPool pool = endpoints.connect(endpoints.list().size(), 1)) {
      return verify(command(), pool);
    }
  }

  private int verify(CommandLine command, ConnectionPool pool) throws InterruptedException {
    Workload workload = Workload.verification(keys, values.values(), command.getOut());
    Limits limits = new Limits(keys.size(), Limits.UNLIMITED, Limits.UNPACED, SILENCE_MAX);
    Measurements outcome =
        new ClosedLoop(workload, limits, pool.all(), CLIENTS)
            .run(new Progress("verify", command.getErr(), ProgressLine.isTerminal(2)));
    command
        .getOut()
        .printf("verified %d of %d acknowledged puts%n", outcome.succeeded(), keys.size());
    outcome.errors().forEach((text, count) -> command.getOut().printf("%9d  %s%n", count, text));
    command.getOut().flush();
    return outcome.isClean() && outcome.succeeded() == keys.size() ? 0 : 1;
  }
}
