package io.metastore.bench;

import io.metastore.bench.client.Connection;
import io.metastore.bench.load.AckLog;
import io.metastore.bench.load.ClosedLoop;
import io.metastore.bench.load.KeySequence;
import io.metastore.bench.load.Limits;
import io.metastore.bench.load.ListKind;
import io.metastore.bench.load.Lister;
import io.metastore.bench.load.Measurements;
import io.metastore.bench.load.Workload;
import io.metastore.bench.result.Figures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore bench list}. */
@Command(
    name = "list",
    description = {
      "List all keys with a prefix in several ways, check the answers, and measure the time.",
      "The prefix must have exactly the keys of --key-space, as --prefill puts them. Some lists"
          + " overwrite keys.",
    })
final class ListCommand extends MeasuringCommand {
  private static final long REPEATS_DEFAULT = 3;
  private static final int FILL_PUTS_MAX = 100;
  private static final int FILL_BYTES_MAX = 512 << 10;
  private static final int FILL_CLIENTS = 8;

  /** Clients that put during a list: enough to keep the rate when some puts are slow. */
  private static final int PUT_CLIENTS = 32;

  @Mixin private KeyOptions keys = new KeyOptions();

  @Option(
      names = "--prefill",
      description = "Put a value to every key of the key space before the measurement.")
  private boolean prefill;

  @Option(
      names = "--lists",
      paramLabel = "<list>",
      split = ",",
      description = {
        "Lists to measure, separated by commas (all). --warmup, --total and --duration apply to"
            + " each.",
        "pages: all keys in pages at one revision, with a put between pages",
        "count: count only",
        "first: limit 1",
        "keys: keys only",
        "whole: the whole range in one answer",
        "last: limit 1, descending by key",
        "newest: limit 1, descending by mod revision",
        "filtered: limit 1, with the last put as the least mod revision",
      })
  private List<ListKind> lists = List.of(ListKind.values());

  @Option(
      names = "--page-size",
      paramLabel = "<n>",
      defaultValue = "500",
      description = "Keys in a page (${DEFAULT-VALUE}).")
  private long pageSize;

  @Option(
      names = "--puts-during",
      paramLabel = "<list>",
      split = ",",
      description =
          "Lists during which the latency of puts is measured, beside that without a list (none)."
              + " The puts overwrite listed keys, on a separate connection.")
  private List<ListKind> putsDuring = List.of();

  @Option(
      names = "--put-rate",
      paramLabel = "<n>",
      defaultValue = "500",
      description = "Puts per second for --puts-during (${DEFAULT-VALUE}).")
  private double putRate;

  @Option(
      names = "--put-time",
      paramLabel = "<time>",
      defaultValue = "10s",
      description = "Time of each measurement of puts (${DEFAULT-VALUE}).")
  private Duration putTime = Duration.ZERO;

  private final Map<String, Object> measured = new LinkedHashMap<>();
  private final Map<String, Object> errors = new LinkedHashMap<>();

  @Override
  public void check(OptionChecks checks) {
    checks.between("--page-size", pageSize, 1, Long.MAX_VALUE);
    checks.positive("--put-time", putTime);
  }

  @Override
  int connections() {
    // A separate connection for the puts, as their answers must not queue behind a list.
    return options.conns() + 1;
  }

  @Override
  int run(BenchRun run) throws IOException, InterruptedException {
    if (prefill) {
      fill(run);
    }
    Connection listing = run.connections().getFirst();
    Lister lister = new Lister(listing, keys.keys(), keys.values(), pageSize, options.giveUp());
    for (ListKind kind : lists) {
      try {
        measured.put(kind.toString(), measure(lister, kind));
      } catch (IOException e) {
        errors.put(kind.toString(), String.valueOf(e.getMessage()));
      }
    }
    if (!putsDuring.isEmpty()) {
      measurePuts(run, lister);
    }
    return run.report(result());
  }

  private void fill(BenchRun run) throws IOException, InterruptedException {
    KeySequence all = keys.inOrder();
    long fitting = Math.min(all.space(), FILL_BYTES_MAX / (all.size() + keys.values().sizeMax()));
    int puts = Math.clamp(fitting, 1, FILL_PUTS_MAX);
    Workload transactions = Workload.transactions(all, keys.values(), puts, 0);
    run.prepare("prefill", transactions, Math.ceilDiv(all.space(), puts), FILL_CLIENTS);
  }

  private Map<String, Object> measure(Lister lister, ListKind kind)
      throws IOException, InterruptedException {
    repeat(lister, kind, after(options.warmup()));
    Limits limits = options.limits(Limits.UNPACED, REPEATS_DEFAULT);
    BooleanSupplier over = after(limits.duration());
    List<Double> millis = new ArrayList<>();
    Lister.Listed listed;
    do {
      listed = lister.list(kind, () -> false);
      millis.add(listed.nanos() / 1e6);
    } while (millis.size() < limits.total() && !over.getAsBoolean());
    millis.sort(null);
    int runs = millis.size();
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("runs", runs);
    figures.put("medianMillis", (millis.get(runs / 2) + millis.get((runs - 1) / 2)) / 2);
    figures.put("minMillis", millis.getFirst());
    figures.put("maxMillis", millis.getLast());
    figures.put("bytes", listed.bytes());
    return figures;
  }

  private void measurePuts(BenchRun run, Lister lister) throws InterruptedException {
    Workload puts = Workload.puts(keys.keys(), keys.values(), AckLog.none());
    List<Connection> writing = List.of(run.connections().getLast());
    Limits limits = new Limits(Long.MAX_VALUE, putTime, putRate, options.giveUp());
    addPuts("putsWithoutList", run.measure("puts", puts, writing, PUT_CLIENTS, limits));
    for (ListKind kind : putsDuring) {
      String name = "putsDuring-" + kind;
      ClosedLoop loop = new ClosedLoop(puts, limits, writing, PUT_CLIENTS);
      FutureTask<Measurements> putting = new FutureTask<>(() -> loop.run(run.progress(name)));
      // The thread only waits for the loop, and ends with it.
      Thread.ofVirtual().start(putting);
      try {
        repeat(lister, kind, putting::isDone);
      } catch (IOException e) {
        errors.put(kind + " with puts", String.valueOf(e.getMessage()));
      } finally {
        loop.end();
      }
      try {
        addPuts(name, putting.get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the loop of " + name + " failed", e);
      }
    }
  }

  private void addPuts(String name, Measurements outcome) {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("succeeded", outcome.succeeded());
    figures.putAll(Figures.millis(outcome.latencyNanos()));
    measured.put(name, figures);
    if (!outcome.isClean()) {
      errors.put(name, outcome.outstanding() + " not answered, failed: " + outcome.errors());
    }
  }

  private static void repeat(Lister lister, ListKind kind, BooleanSupplier enough)
      throws IOException, InterruptedException {
    while (!enough.getAsBoolean()) {
      lister.list(kind, enough);
    }
  }

  /** Returns a condition that holds when a time from now on has passed. */
  private static BooleanSupplier after(Duration time) {
    long start = System.nanoTime();
    return () -> System.nanoTime() - start >= time.toNanos();
  }

  private Figures result() {
    Map<String, Object> settings = options.settings();
    keys.describe(settings);
    settings.put("pageSize", pageSize);
    if (!putsDuring.isEmpty()) {
      settings.put("putRate", putRate);
    }
    Map<String, Object> fields = Figures.firstFields("list", settings);
    fields.putAll(measured);
    fields.put("errors", errors);
    String headline = String.format(Locale.ROOT, "list: %,d keys", keys.keys().space());
    return new Figures(headline, fields, errors.isEmpty());
  }
}
