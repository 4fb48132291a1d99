package io.metastore.bench;

import io.metastore.bench.client.ConnectionPool;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/** Command that measures a server, with the options and the connections that all of them have. */
abstract class MeasuringCommand extends CheckedCommand {
  @Mixin final RunOptions options = new RunOptions();

  @Override
  final int run() throws IOException, InterruptedException {
    try (ConnectionPool pool = options.connect(connections())) {
      return run(new BenchRun(options, command(), pool));
    }
  }

  /** Measures, reports, and returns the exit code. */
  abstract int run(BenchRun run) throws IOException, InterruptedException;

  /** Returns the number of connections to open. */
  int connections() {
    return options.conns();
  }
}
