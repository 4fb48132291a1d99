package io.metastore.bench;

import io.metastore.bench.load.CompareAndPuts;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.WatchFleet;
import io.metastore.bench.load.WatchPlan;
import io.metastore.bench.result.Figures;
import io.metastore.bench.result.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench compare-and-put}. */
@Command(
    name = "compare-and-put",
    description = {
      "Update watched keys as Kubernetes does: put if the mod revision is the known one, else get.",
      "Every watcher must get every event of its range once, in order, with the previous value.",
    })
final class CompareAndPutCommand extends MeasuringCommand {
  private static final String NAME = "compare-and-put";
  private static final int WATCHERS_MAX = 1_000_000;

  /** One reply lists all keys. */
  private static final int KEYS_MAX = 100_000;

  @Mixin private LoadOptions load = new LoadOptions(options);
  @Mixin private ValueOptions values = new ValueOptions();

  @Option(
      names = "--watchers",
      paramLabel = "<n>",
      defaultValue = "20",
      description = "Watches with prev_kv, each of one range, in turns (${DEFAULT-VALUE}).")
  private long watchers;

  @Option(
      names = "--ranges",
      paramLabel = "<n>",
      defaultValue = "10",
      description =
          "Ranges of keys, which are updated in turns (${DEFAULT-VALUE}). With 1, every watcher"
              + " gets every event.")
  private long ranges;

  @Option(
      names = "--range-keys",
      paramLabel = "<n>",
      defaultValue = "100",
      description =
          "Keys in a range (${DEFAULT-VALUE}). Updates conflict if all ranges together have fewer"
              + " keys than there are outstanding requests.")
  private long rangeKeys;

  @Option(
      names = "--random-keys",
      description = "Update the keys of a range at random (in turns). Some updates then conflict.")
  private boolean randomKeys;

  @Override
  public void check(OptionChecks checks) {
    checks.between("--watchers", watchers, 0, WATCHERS_MAX);
    checks.between("--ranges", ranges, 1, KEYS_MAX);
    checks.between("--range-keys", rangeKeys, 1, KEYS_MAX / ranges);
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    int streams = (int) Math.min(watchers, options.conns());
    WatchPlan plan =
        new WatchPlan((int) watchers, 0, streams, (int) (ranges * rangeKeys), (int) rangeKeys);
    CompareAndPuts updates = new CompareAndPuts(plan, values.values(), randomKeys);
    Duration giveUp = options.giveUp();
    WatchFleet fleet = updates.listAndWatch(run.connections());
    run.awaitCreated(fleet);
    run.warmUp(updates, load);
    if (!updates.awaitEvents(fleet, giveUp, run.progress("warm-up"))) {
      throw new IOException("events of the warm-up are missing or wrong: " + fleet.errors());
    }
    fleet.resetDelays();
    long eventsBefore = fleet.events();
    Measurements outcome =
        load.loop(updates, load.limits(), run.connections()).run(run.progress(NAME));
    boolean all = updates.awaitEvents(fleet, giveUp, run.progress("events"));
    // After a failure events may still arrive, which would change the counts while they are read.
    if (all || fleet.errors().isEmpty()) {
      updates.checkEvents(fleet);
    }
    return run.report(result(outcome, fleet, fleet.events() - eventsBefore));
  }

  private Figures result(Measurements outcome, WatchFleet fleet, long events) {
    Map<String, Object> settings = load.settings();
    values.describe(settings);
    settings.put("watchers", watchers);
    settings.put("ranges", ranges);
    settings.put("rangeKeys", rangeKeys);
    if (randomKeys) {
      settings.put("keyOrder", "random");
    }
    Map<String, Long> errors = new TreeMap<>(outcome.errors());
    errors.putAll(fleet.errors());
    Map<String, Object> fields = new Report(NAME, settings, outcome).figures();
    fields.put("events", events);
    fields.put("delayMillis", Figures.millis(fleet.delays()));
    fields.put("errors", errors);
    String headline =
        String.format(
            Locale.ROOT, "%s: %,.0f per second, %,d events", NAME, outcome.perSecond(), events);
    return new Figures(headline, fields, outcome.isClean() && errors.isEmpty());
  }
}
