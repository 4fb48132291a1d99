package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore watch}. */
@Command(name = "watch", description = "Print the changes of a key or a prefix as they happen.")
final class KeyWatchCommand extends ConnectedCommand {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private static final String OUT_OF_TOUCH =
      "No member confirms that it is current, so changes may be missing. They follow when one"
          + " does; `metastore status` says more.";

  @Mixin private KeySelection selection = new KeySelection();

  @Option(
      names = {"--rev", "--at"},
      paramLabel = PastPoint.LABEL,
      description = "Begin at this revision, or after a time such as '10m ago'.")
  private String point = "0";

  @Option(names = "--count", paramLabel = "<n>", description = "End after so many changes.")
  private long count = Long.MAX_VALUE;

  @Override
  String permission() {
    return selection.permission("read");
  }

  @Override
  int run(Metastore store) {
    long revision =
        PastPoint.revision(store, out(), "--rev", point, 0) + (PastPoint.isRevision(point) ? 0 : 1);
    Notation.atLeast(1, "--count", count);
    // A watch would wait for a cluster that does not answer, and say nothing.
    long now = store.range(Range.of(selection.keys()).keysOnly().limit(1)).revision();
    try (Watch watch =
            store.watch(
                WatchOptions.of(selection.keys()).from(revision == 0 ? now + 1 : revision));
        OutputTable table = out().table()) {
      for (long seen = 0; seen < count; seen++) {
        print(next(store, watch), table);
        out().flush();
      }
    }
    return 0;
  }

  /** Waits for the next change. Silence must not pass for unchanged keys, so an outage is told. */
  private WatchEvent next(Metastore store, Watch watch) {
    boolean told = false;
    while (true) {
      Optional<WatchEvent> event = watch.poll(SILENCE_MAX);
      if (event.isPresent()) {
        return event.get();
      }
      if (watch.outcome().isPresent()) {
        throw ended(watch.outcome().get());
      }
      boolean inTouch = isInTouch(store);
      if (inTouch == told) {
        out().note(inTouch ? "The watch follows the cluster again." : OUT_OF_TOUCH);
        out().flush();
      }
      told = !inTouch;
    }
  }

  private boolean isInTouch(Metastore store) {
    try {
      Keys first = Keys.one(selection.bytes().isEmpty() ? Bytes.of("\0") : selection.bytes());
      var _ = store.range(Range.of(first).countOnly());
      return true;
    } catch (MetastoreException e) {
      return e instanceof RefusedException;
    }
  }

  /** Returns the failure for a watch that has ended by itself. */
  static RuntimeException ended(WatchOutcome outcome) {
    return switch (outcome) {
      case WatchOutcome.Compacted compacted ->
          new CommandFailure(
              ExitCodes.NOT_FOUND,
              "the changes before revision "
                  + compacted.revision()
                  + " are compacted, or the store was restored");
      case WatchOutcome.Failed failed -> failed.cause();
      case WatchOutcome.Closed _ -> new CommandFailure(ExitCodes.FAILED, "the watch has ended");
    };
  }

  private void print(WatchEvent event, OutputTable table) {
    KeyValue entry = event instanceof WatchEvent.Stored stored ? stored.entry() : null;
    OutputRow row =
        new OutputRow()
            .with("revision", event.revision())
            .with("type", entry == null ? "delete" : "put")
            .with("key", event.key())
            .with("value", entry == null ? null : entry.value());
    if (out().isJson()) {
      out().json(entry == null ? row : Notation.entry(row, entry));
    } else if (out().isExact()) {
      table.add(row);
    } else if (entry == null) {
      out().line(TextStyle.RED, event.revision() + "  delete  " + SafeText.key(event.key()));
    } else {
      String change = SafeText.key(event.key()) + "  " + OutputTable.beginning(entry.value());
      out().line(TextStyle.GREEN, event.revision() + "  put     " + change);
    }
  }
}
