package io.metastore.bench;

import io.metastore.api.error.ErrorCode;
import io.metastore.bench.client.Connection;
import io.metastore.bench.client.ConnectionPool;
import io.metastore.bench.client.Requester;
import io.metastore.bench.load.AckLog;
import io.metastore.bench.load.ClosedLoop;
import io.metastore.bench.load.KeySequence;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Loop;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.Progress;
import io.metastore.bench.load.WatchFleet;
import io.metastore.bench.load.Workload;
import io.metastore.bench.result.Printable;
import io.metastore.bench.result.Report;
import io.metastore.tools.ProgressLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;

/**
 * Run of a command on its connections: preparation, warm-up, measurement and report. Used by the
 * main thread only.
 */
final class BenchRun {
  private final RunOptions options;
  private final PrintWriter out;
  private final PrintWriter err;
  private final ConnectionPool pool;
  private final boolean terminal = ProgressLine.isTerminal(2);

  BenchRun(RunOptions options, CommandLine command, ConnectionPool pool) {
    this.options = options;
    this.out = command.getOut();
    this.err = command.getErr();
    this.pool = pool;
  }

  /** Returns the connections, in the order of their endpoints. */
  List<Connection> connections() {
    return pool.all();
  }

  /** Prints a line about the state of the run, for people and for scripts that wait for it. */
  void say(String line) {
    err.println("bench: " + line);
    err.flush();
  }

  /** Returns a progress display with a label. */
  Progress progress(String label) {
    return new Progress(label, err, terminal);
  }

  /**
   * Runs {@code count} requests as fast as possible, without measuring them.
   *
   * @throws IOException if a request fails
   */
  void prepare(String label, Workload workload, long count, int clients)
      throws IOException, InterruptedException {
    Limits limits = new Limits(count, Limits.UNLIMITED, Limits.UNPACED, options.giveUp());
    Measurements outcome =
        new ClosedLoop(workload, limits, connections(), clients).run(progress(label));
    if (!outcome.isClean()) {
      throw new IOException(label + " failed: " + outcome.errors());
    }
  }

  /** Waits until all watches of a fleet are created. */
  void awaitCreated(WatchFleet fleet) throws IOException, InterruptedException {
    if (!fleet.awaitCreated(options.giveUp(), progress("creating watches"))) {
      throw new IOException("not all watches were created: " + fleet.errors());
    }
  }

  /** Puts a value to every key of the key space, without measuring it. */
  void prefill(KeyOptions keys, LoadOptions load) throws IOException, InterruptedException {
    KeySequence all = keys.inOrder();
    Workload puts = Workload.puts(all, keys.values(), AckLog.none());
    prepare("prefill", puts, all.space(), load.preparingClients());
  }

  /** Warms up and measures. */
  Measurements measure(String operation, Workload workload, LoadOptions load)
      throws InterruptedException {
    warmUp(workload, load);
    return load.loop(workload, load.limits(), connections()).run(progress(operation));
  }

  /** Warms up and measures. Client i uses requester i modulo their number. */
  Measurements measure(
      String operation,
      Workload workload,
      List<? extends Requester> requesters,
      int clients,
      Limits limits)
      throws InterruptedException {
    warmUp(limits, warmup -> new ClosedLoop(workload, warmup, requesters, clients));
    return new ClosedLoop(workload, limits, requesters, clients).run(progress(operation));
  }

  /** Loads the server for the warm-up time, without a result. */
  void warmUp(Workload workload, LoadOptions load) throws InterruptedException {
    warmUp(load.limits(), warmup -> load.loop(workload, warmup, connections()));
  }

  /** Runs a loop for the warm-up time, without a result. */
  void warmUp(Limits limits, Function<Limits, Loop> loop) throws InterruptedException {
    if (!options.warmup().isZero()) {
      var _ = loop.apply(limits.ending(Long.MAX_VALUE, options.warmup())).run(progress("warm-up"));
    }
  }

  /** Prints the result of a load of single requests and returns the exit code. */
  int report(String operation, Map<String, Object> settings, Measurements outcome)
      throws IOException {
    return report(new Report(operation, settings, outcome));
  }

  /** Returns the remedy if a report or a failure tells of a missing permission. */
  static Optional<String> remedy(String text) {
    return text.contains(ErrorCode.PERMISSION_DENIED.text())
            || text.contains(ErrorCode.USER_EMPTY.text())
        ? Optional.of(
            "log in with a --user who may read and write the keys of this load."
                + " A user with the role root may run every load")
        : Optional.empty();
  }

  /** Prints a result and returns the exit code. */
  int report(Printable result) throws IOException {
    Path toStdout = Path.of(RunOptions.JSON_TO_STDOUT);
    boolean onlyJson = options.json().filter(toStdout::equals).isPresent();
    out.print(onlyJson ? result.json() : result.text());
    out.flush();
    if (options.json().isPresent() && !onlyJson) {
      Files.writeString(options.json().get(), result.json());
    }
    if (!result.isClean()) {
      remedy(result.text()).ifPresent(this::say);
    }
    return result.isClean() ? 0 : 1;
  }
}
