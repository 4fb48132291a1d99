package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.protocol.history.KeyDifference;
import io.metastore.protocol.history.KeyHistory;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.lines.LineHunk;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore diff}. */
@Command(name = "diff", description = "Show how a key or a prefix differs between two revisions.")
final class DiffCommand extends ConnectedCommand {
  @Mixin private KeySelection selection = new KeySelection();

  @Option(
      names = "--from",
      paramLabel = PastPoint.LABEL,
      description = "First revision or time. Default for one key: the one before its last change.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = PastPoint.LABEL,
      description = "Second revision or time. Default: now.")
  private String second = "0";

  @Option(names = "--keys-only", description = "List the keys that differ, without values.")
  private boolean keysOnly;

  @Option(names = "--exit-code", description = "Exit with 1 if there is a difference.")
  private boolean exitCode;

  @Override
  String permission() {
    return selection.permission("read");
  }

  @Override
  int run(Metastore store) {
    long to = PastPoint.revision(store, out(), "--to", second, 0);
    long first =
        from == null
            ? beforeLastChange(store, to)
            : PastPoint.revision(store, out(), "--from", from, 1);
    Iterator<KeyDifference> all =
        KeyDifference.between(store, selection.keys(), first, to).iterator();
    if (!all.hasNext()) {
      out().note("There is no difference.");
      return 0;
    }
    try (OutputTable table = out().table()) {
      all.forEachRemaining(difference -> print(difference, table));
    }
    return exitCode ? ExitCodes.FAILED : 0;
  }

  private long beforeLastChange(Metastore store, long to) {
    if (selection.isPrefix()) {
      throw CommandFailure.usage("--prefix needs --from");
    }
    // Only an absent key needs a search of the history.
    return store
            .range(Range.of(selection.keys()).keysOnly().at(to))
            .first()
            .map(KeyValue::modRevision)
            .or(
                () ->
                    KeyHistory.read(store, selection.bytes(), to, 1).versions().stream()
                        .findFirst()
                        .map(KeyHistory.Version::revision))
            .orElseThrow(selection::notFound)
        - 1;
  }

  private void print(KeyDifference difference, OutputTable table) {
    Optional<Bytes> before = difference.before().map(KeyValue::value);
    Optional<Bytes> after = difference.after().map(KeyValue::value);
    OutputRow row =
        new OutputRow()
            .with("type", difference.kind().name().toLowerCase(Locale.ROOT))
            .with("key", difference.key())
            .styled(style(difference));
    if (keysOnly) {
      table.add(row);
    } else if (out().isJson()) {
      table.add(row.with("before", before.orElse(null)).with("after", after.orElse(null)));
    } else {
      out()
          .line(
              TextStyle.BOLD, "--- " + heading(difference.key(), difference.before().orElse(null)));
      out()
          .line(
              TextStyle.BOLD, "+++ " + heading(difference.key(), difference.after().orElse(null)));
      LineHunk.between(before.orElse(Bytes.EMPTY), after.orElse(Bytes.EMPTY))
          .ifPresentOrElse(
              hunks -> hunks.forEach(this::print),
              () -> out().line("The values differ, and have too many lines to compare them."));
    }
  }

  private void print(LineHunk hunk) {
    out()
        .line(
            TextStyle.CYAN,
            "@@ -"
                + span(hunk, hunk.beforeLine(), '+')
                + " +"
                + span(hunk, hunk.afterLine(), '-')
                + " @@");
    for (LineHunk.Line line : hunk.lines()) {
      ByteBuffer bytes = line.text().asByteBuffer();
      boolean ends = bytes.get(bytes.limit() - 1) == '\n';
      Bytes text = Bytes.copyOf(bytes.limit(bytes.limit() - (ends ? 1 : 0)));
      if (out().isExact()) {
        out().exact(Bytes.of(String.valueOf(line.sign())).concat(text));
        out().line("");
      } else {
        TextStyle changed = line.sign() == '+' ? TextStyle.GREEN : TextStyle.RED;
        out().line(line.sign() == ' ' ? TextStyle.PLAIN : changed, line.sign() + SafeText.of(text));
      }
      // Most values are one line without a line feed. A person need not be told so.
      if (!ends && (out().isExact() || hunk.lines().stream().anyMatch(DiffCommand::hasLineFeed))) {
        out().line(TextStyle.DIM, "\\ No newline at end of value");
      }
    }
  }

  private static boolean hasLineFeed(LineHunk.Line line) {
    return line.text().asByteBuffer().get(line.text().size() - 1) == '\n';
  }

  /** Returns the first line and the number of lines on one side, as a unified diff has them. */
  private static String span(LineHunk hunk, int first, char otherSide) {
    long lines = hunk.lines().stream().filter(line -> line.sign() != otherSide).count();
    return (lines == 0 ? first - 1 : first) + "," + lines;
  }

  private static String heading(Bytes key, @Nullable KeyValue entry) {
    return SafeText.key(key)
        + (entry == null ? " (absent)" : " (revision " + entry.modRevision() + ")");
  }

  static TextStyle style(KeyDifference difference) {
    return switch (difference.kind()) {
      case ADDED -> TextStyle.GREEN;
      case CHANGED -> TextStyle.YELLOW;
      case REMOVED -> TextStyle.RED;
    };
  }
}
