package io.metastore.bench;

import io.metastore.bench.client.Connection;
import io.metastore.bench.load.ClosedLoop;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.WatchFleet;
import io.metastore.bench.load.WatchPlan;
import io.metastore.bench.load.WatchedPuts;
import io.metastore.bench.result.Figures;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Run of the commands with watches, from opening the streams to the result. Used by the main thread
 * only.
 *
 * @param operation name of the command
 * @param options options of every measurement
 * @param plan the watchers and their keys
 * @param hold pause after all watches are created
 * @param writers number of clients that put, each with one outstanding put
 * @param putRate rate of all writers together; {@link Limits#UNPACED} for none
 * @param valueBytes length of a value
 */
record WatchRun(
    String operation,
    RunOptions options,
    WatchPlan plan,
    Duration hold,
    int writers,
    double putRate,
    int valueBytes) {
  private static final long PUTS_DEFAULT = 1000;

  /** Checks the options that depend on each other. */
  static void check(
      OptionChecks checks, RunOptions options, WatchPlan plan, ValueSizeOption valueSize) {
    checks.allow(
        options.conns() <= plan.streams(),
        "--conns",
        options.conns(),
        "must not be more than streams, " + plan.streams());
    checks.allow(
        valueSize.bytes() >= Long.BYTES,
        "--val-size",
        valueSize.bytes(),
        "must be at least " + Long.BYTES + ", as each value has a time");
  }

  /**
   * Executes the run and returns the exit code. The writers get one more connection than {@code
   * --conns}, as their answers must not queue behind events.
   */
  int run(BenchRun run) throws IOException, InterruptedException {
    List<Connection> watching = run.connections().subList(0, options.conns());
    List<Connection> writing = run.connections().subList(options.conns(), options.conns() + 1);
    long opening = System.nanoTime();
    WatchFleet fleet = WatchFleet.open(plan, watching);
    run.awaitCreated(fleet);
    double createSeconds = (System.nanoTime() - opening) / 1e9;
    if (!hold.isZero()) {
      run.say("all %d watches are there".formatted(plan.all()));
      TaskScope.pause(hold.toNanos());
    }
    WatchedPuts puts = new WatchedPuts(plan, valueBytes);
    Limits limits = options.limits(putRate, PUTS_DEFAULT);
    if (plan.watchers() == 0) {
      fleet.checkCounts(puts);
      String headline =
          String.format(Locale.ROOT, "%,d watches in %.2f s", plan.all(), createSeconds);
      return run.report(result(headline, fleet, createSeconds, Map.of(), List.of()));
    }
    warmUp(run, fleet, puts, writing, limits);
    fleet.resetDelays();

    long eventsBefore = fleet.events();
    Duration cpuBefore = ClosedLoop.cpuTime();
    long start = System.nanoTime();
    Measurements written = new ClosedLoop(puts, limits, writing, writers).run(run.progress("puts"));
    boolean all = fleet.awaitEvents(puts.events(), options.giveUp(), run.progress("events"));
    double seconds = Math.max(1, fleet.lastNanos() - start) / 1e9;
    Duration cpu = ClosedLoop.cpuTime().minus(cpuBefore);
    // After a failure events may still arrive, which would change the counts while they are read.
    if (all || fleet.errors().isEmpty()) {
      fleet.checkCounts(puts);
    }
    long events = fleet.events() - eventsBefore;
    Map<String, Object> measured = new LinkedHashMap<>();
    measured.put("seconds", seconds);
    measured.put("puts", written.succeeded());
    measured.put("putsPerSecond", written.perSecond());
    measured.put("events", events);
    measured.put("eventsPerSecond", events / seconds);
    measured.put("delayMillis", Figures.millis(fleet.delays()));
    measured.put("putLatencyMillis", Figures.millis(written.latencyNanos()));
    measured.put("clientCpuCores", cpu.toNanos() / 1e9 / seconds);
    measured.put("clientCpuMicrosPerEvent", cpu.toNanos() / 1e3 / Math.max(1, events));
    String headline =
        String.format(
            Locale.ROOT,
            "%,.0f events per second, %,.0f puts per second",
            events / seconds,
            written.perSecond());
    return run.report(result(headline, fleet, createSeconds, measured, List.of(written)));
  }

  /**
   * Puts and waits for all events, in rounds, until the warm-up time has passed. In one long round
   * without a rate, the server would build up a backlog of events that lasts much longer.
   */
  private void warmUp(
      BenchRun run, WatchFleet fleet, WatchedPuts puts, List<Connection> writing, Limits limits)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + options.warmup().toNanos();
    for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
      Limits round = limits.ending(limits.total(), Duration.ofNanos(left));
      Measurements written =
          new ClosedLoop(puts, round, writing, writers).run(run.progress("warm-up"));
      boolean all = fleet.awaitEvents(puts.events(), options.giveUp(), run.progress("warm-up"));
      if (!all || !written.isClean()) {
        throw new IOException("warm-up failed: " + written.errors() + ", " + fleet.errors());
      }
    }
  }

  private Figures result(
      String headline,
      WatchFleet fleet,
      double createSeconds,
      Map<String, Object> measured,
      List<Measurements> written) {
    Map<String, Object> settings = options.settings();
    settings.put("watchers", plan.watchers());
    settings.put("idleWatchers", plan.idle());
    settings.put("streams", plan.streams());
    settings.put("watchedKeys", plan.watchedKeys());
    settings.put("rangeKeys", plan.blockKeys());
    settings.put("writers", writers);
    if (putRate < Limits.UNPACED) {
      settings.put("putRate", putRate);
    }
    settings.put("valueSize", valueBytes);
    Map<String, Long> errors = new LinkedHashMap<>(fleet.errors());
    for (Measurements outcome : written) {
      errors.putAll(outcome.errors());
      if (outcome.outstanding() > 0) {
        errors.put("put not answered", outcome.outstanding());
      }
    }
    Map<String, Object> fields = Figures.firstFields(operation, settings);
    fields.put("createSeconds", createSeconds);
    fields.putAll(measured);
    fields.put("errors", errors);
    return new Figures(operation + ": " + headline, fields, errors.isEmpty());
  }
}
