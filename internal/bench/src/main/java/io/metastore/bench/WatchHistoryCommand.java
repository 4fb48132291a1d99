package io.metastore.bench;

import io.metastore.bench.load.History;
import io.metastore.bench.load.HistoryShape;
import io.metastore.bench.load.WatchPlan;
import io.metastore.bench.result.Figures;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench watch-history}. */
@Command(
    name = "watch-history",
    description = {
      "Make a history of puts, then open many watches at its beginning, and measure the time until"
          + " all have every event.",
      "Each shape is measured once: --total, --duration and --warmup have no effect.",
    })
final class WatchHistoryCommand extends MeasuringCommand {
  private static final int WATCHERS_MAX = 100_000;
  private static final int REVISIONS_MAX = 10_000_000;
  private static final int RANGE_KEYS_MAX = 10_000;
  private static final int WRITERS_MAX = 100_000;

  @Mixin private ValueSizeOption valueSize = new ValueSizeOption();

  @Option(
      names = "--revisions",
      paramLabel = "<n>",
      defaultValue = "100000",
      description = "Puts in the history (${DEFAULT-VALUE}).")
  private long revisions;

  @Option(
      names = "--writers",
      paramLabel = "<n>",
      defaultValue = "200",
      description =
          "Clients that make the history (${DEFAULT-VALUE}). With 1, the server stores each put on"
              + " its own.")
  private long writers;

  @Option(
      names = "--watchers",
      paramLabel = "<n>",
      defaultValue = "200",
      description = "Watchers (${DEFAULT-VALUE}).")
  private long watchers;

  @Option(
      names = "--streams",
      paramLabel = "<n>",
      defaultValue = "20",
      description =
          "Streams for the watchers, distributed over the connections (${DEFAULT-VALUE}).")
  private long streams;

  @Option(
      names = "--range-keys",
      paramLabel = "<n>",
      defaultValue = "50",
      description = "Keys for each watcher; all keys are put in turns (${DEFAULT-VALUE}).")
  private long rangeKeys;

  @Option(
      names = "--shapes",
      paramLabel = "<shape>",
      split = ",",
      defaultValue = "own,own-prev,own-spread,shared,shared-prev,shared-spread",
      description = {
        "Shapes to measure, separated by commas (${DEFAULT-VALUE}).",
        "own: each watcher has a range of its own",
        "shared: all have one range, with a twentieth of the keys",
        "own-prev, shared-prev: with prev_kv",
        "own-spread, shared-spread: the starts are all over the first half of the history",
        "all: every watcher gets every event",
      })
  private List<HistoryShape> shapes = List.of();

  @Override
  public void check(OptionChecks checks) {
    checks.between("--revisions", revisions, 1, REVISIONS_MAX);
    checks.between("--writers", writers, 1, WRITERS_MAX);
    checks.between("--watchers", watchers, 1, WATCHERS_MAX);
    checks.between("--streams", streams, 1, watchers);
    checks.between("--range-keys", rangeKeys, 1, RANGE_KEYS_MAX);
    WatchRun.check(checks, options, plan(), valueSize);
  }

  private WatchPlan plan() {
    return new WatchPlan(
        (int) watchers, 0, (int) streams, (int) (watchers * rangeKeys), (int) rangeKeys);
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    History history = new History(plan(), valueSize.bytes(), (int) revisions);
    run.prepare("history", history, revisions, (int) writers);
    Map<String, Object> fields = Figures.firstFields("watch-history", settings());
    Map<String, Long> errors = new LinkedHashMap<>();
    for (HistoryShape shape : shapes) {
      History.Replay replay =
          history.replay(
              shape, run.connections(), options.giveUp(), run.progress(shape.toString()));
      Map<String, Object> figures = new LinkedHashMap<>();
      figures.put("seconds", replay.nanos() / 1e9);
      figures.put("events", replay.fleet().events());
      fields.put(shape.toString(), figures);
      replay.fleet().errors().forEach((text, count) -> errors.put(shape + ": " + text, count));
    }
    fields.put("errors", errors);
    String headline =
        String.format(
            Locale.ROOT, "watch-history: %,d watchers, %,d revisions back", watchers, revisions);
    return run.report(new Figures(headline, fields, errors.isEmpty()));
  }

  private Map<String, Object> settings() {
    Map<String, Object> settings = options.settings();
    settings.put("revisions", revisions);
    settings.put("writers", writers);
    settings.put("watchers", watchers);
    settings.put("streams", streams);
    settings.put("rangeKeys", rangeKeys);
    settings.put("valueSize", valueSize.bytes());
    return settings;
  }
}
