package io.metastore.bench;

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
import io.metastore.bench.load.Workload;
import io.metastore.bench.result.Printable;
import io.metastore.bench.result.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  private final boolean terminal = Progress.stderrIsTerminal();

  private BenchRun(RunOptions options, CommandLine command, ConnectionPool pool) {
    this.options = options;
    this.out = command.getOut();
    this.err = command.getErr();
    this.pool = pool;
  }

  /** Part of a command that needs connections; it returns the exit code. */
  interface Body {
    int run(BenchRun run) throws IOException, InterruptedException;
  }

  /** Runs a command's body. A failed server or file gives one line and exit code 1. */
  static int with(RunOptions options, CommandLine command, Body body) throws InterruptedException {
    return with(options, options.conns(), command, body);
  }

  /** Runs a command's body on another number of connections than that of the options. */
  static int with(RunOptions options, int connections, CommandLine command, Body body)
      throws InterruptedException {
    try (ConnectionPool pool = options.connect(connections)) {
      return body.run(new BenchRun(options, command, pool));
    } catch (IOException e) {
      command.getErr().println("bench: " + e.getMessage());
      return 1;
    }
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
      var unused =
          loop.apply(limits.ending(Long.MAX_VALUE, options.warmup())).run(progress("warm-up"));
    }
  }

  /** Prints the result of a load of single requests and returns the exit code. */
  int report(String operation, Map<String, Object> details, Measurements outcome)
      throws IOException {
    Map<String, Object> settings = new LinkedHashMap<>();
    options.describe(settings);
    settings.putAll(details);
    return report(new Report(operation, settings, outcome));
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
    return result.isClean() ? 0 : 1;
  }
}
