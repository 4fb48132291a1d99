package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.ClusterOperation;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.task.TaskScope;
import io.metastore.tools.context.DurationText;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore top}. */
@Command(name = "top", description = "Show the busiest folders or the busiest callers, live.")
final class TopCommand extends ClientCommand {
  private static final int FOLDERS_SHOWN = 10;
  private static final int DEFAULT_DEPTH = 2;

  /** Folders that are counted in an interval. Changes in further ones count for the prefix. */
  private static final int FOLDERS_MAX = 10_000;

  @Mixin private KeySyntax syntax = new KeySyntax();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "<prefix>",
      description = "Keys to watch. Default: all keys.")
  private String prefix = "";

  @Option(names = "--depth", paramLabel = "<n>", description = "Levels of folders. Default: 2")
  private int depth = DEFAULT_DEPTH;

  @Option(
      names = "--interval",
      paramLabel = "<duration>",
      description = "Time between two screens. Default: 2s")
  private String interval = "2s";

  @Option(names = "--count", paramLabel = "<n>", description = "End after so many screens.")
  private long count = Long.MAX_VALUE;

  @Option(
      names = "--callers",
      description = "Show who reads, writes and watches most, instead of the changed folders.")
  private boolean callers;

  @Option(
      names = "--by",
      paramLabel = "<measure>",
      description = "Order of --callers: requests, bytes, time or all. Default: all")
  private @Nullable String by;

  /** Changes in a folder during one interval. */
  private static final class Activity {
    private long puts;
    private long deletes;
    private long bytes;
  }

  @Override
  public Integer call() throws IOException {
    return callers || by != null ? locally(this::showCallers) : connected(this::show);
  }

  @Override
  String permission() {
    return callers || by != null
        ? Remedies.operation(ClusterOperation.TOP)
        : "name a prefix that you may read, " + Remedies.keys("read", syntax.prefix(prefix), true);
  }

  private long checkedIntervalNanos() {
    long intervalNanos = DurationText.parse("--interval", interval).toNanos();
    if (intervalNanos == 0) {
      throw CommandFailure.usage("--interval must be more than 0");
    }
    Notation.atLeast(1, "--depth", depth);
    Notation.atLeast(1, "--count", count);
    return intervalNanos;
  }

  private int showCallers() throws IOException, InterruptedException {
    long intervalNanos = checkedIntervalNanos();
    if (!prefix.isEmpty() || depth != DEFAULT_DEPTH) {
      throw CommandFailure.usage("--callers covers all keys, so it takes no prefix and no --depth");
    }
    TrafficScreen screen = new TrafficScreen(out(), by == null ? "all" : by);
    try (var client = new OverviewClient(access().resolve(streams()).connection(streams()))) {
      screen.print(client.traffic());
      for (long shown = 1; shown < count; shown++) {
        TaskScope.pause(intervalNanos);
        screen.print(client.traffic());
      }
    }
    return 0;
  }

  private int show(Metastore store) throws IOException, InterruptedException {
    long intervalNanos = checkedIntervalNanos();
    Keys keys = Keys.prefix(syntax.prefix(prefix));
    long clusterId = health().newest().getClusterId();
    long revision = store.range(Range.of(keys).keysOnly().limit(1).serializable()).revision();
    long start = System.nanoTime();
    try (Watch watch = store.watch(WatchOptions.of(keys).from(revision + 1))) {
      for (long screen = 0; screen < count; screen++) {
        Map<Bytes, Activity> folders = collect(watch, System.nanoTime() + intervalNanos);
        long end = System.nanoTime();
        ClusterHealth health = health();
        ResponseHeader now = health.newest();
        long newest = Math.max(revision, now.getRevision());
        // The revision of a new cluster has jumped, so the difference is no number of writes.
        boolean replaced = now.getClusterId() != 0 && now.getClusterId() != clusterId;
        print(health, replaced ? null : newest - revision, folders, (end - start) / 1e9);
        clusterId = replaced ? now.getClusterId() : clusterId;
        revision = newest;
        start = end;
      }
    }
    return 0;
  }

  private Map<Bytes, Activity> collect(Watch watch, long deadlineNanos) {
    Bytes root = syntax.prefix(prefix);
    Map<Bytes, Activity> folders = new TreeMap<>();
    for (long left; (left = deadlineNanos - System.nanoTime()) > 0; ) {
      Optional<WatchEvent> event = watch.poll(Duration.ofNanos(left));
      if (event.isPresent()) {
        Bytes folder = folder(event.get().key(), root.size());
        boolean counted = folders.size() < FOLDERS_MAX || folders.containsKey(folder);
        Activity activity =
            folders.computeIfAbsent(counted ? folder : root, same -> new Activity());
        if (event.get() instanceof WatchEvent.Stored stored) {
          activity.puts++;
          activity.bytes += stored.entry().value().size();
        } else {
          activity.deletes++;
        }
      } else if (watch.outcome().isPresent()) {
        throw KeyWatchCommand.ended(watch.outcome().get());
      }
    }
    return folders;
  }

  /**
   * Returns the folder of a key, at most {@code depth} levels below the prefix, or else the key.
   */
  private Bytes folder(Bytes key, int prefixBytes) {
    ByteBuffer bytes = key.asByteBuffer();
    int end = key.size();
    for (int i = Math.max(1, prefixBytes), levels = 0; i < key.size() && levels < depth; i++) {
      if (bytes.get(i) == '/') {
        end = i + 1;
        levels++;
      }
    }
    return Bytes.copyOf(bytes.limit(end));
  }

  private void print(
      ClusterHealth health,
      @Nullable Long revisions,
      Map<Bytes, Activity> folders,
      double seconds) {
    List<OutputRow> busiest =
        folders.entrySet().stream()
            .sorted(
                Comparator.comparingLong(
                    folder -> -folder.getValue().puts - folder.getValue().deletes))
            .limit(FOLDERS_SHOWN)
            .map(
                folder ->
                    new OutputRow()
                        .with("folder", folder.getKey())
                        .with("puts", folder.getValue().puts)
                        .with("deletes", folder.getValue().deletes)
                        .with("bytes", folder.getValue().bytes))
            .toList();
    int more = folders.size() - busiest.size();
    if (out().isJson()) {
      out()
          .json(
              health
                  .row()
                  .with("millis", Math.round(seconds * 1000))
                  .with("revisions", revisions)
                  .with("more_folders", more == 0 ? null : more)
                  .with("folders", busiest));
    } else {
      out().clearScreen();
      health.print(out());
      out().line("");
      out()
          .line(
              String.format(
                  Locale.ROOT,
                  "%sChanges in the last %.1f s:%s",
                  revisions == null
                      ? ""
                      : String.format(Locale.ROOT, "%.1f revisions/s. ", revisions / seconds),
                  seconds,
                  busiest.isEmpty() ? " none" : ""));
      out().table(busiest.stream());
      if (more > 0) {
        out().line("… " + Notation.count(more, "more folder"));
      }
      if (out().isTerminal()) {
        out().line("`metastore top --callers` shows who reads, writes and watches most.");
      }
    }
    out().flush();
  }
}
