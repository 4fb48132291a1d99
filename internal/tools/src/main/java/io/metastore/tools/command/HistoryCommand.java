package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.RevisionOrigin;
import io.metastore.protocol.history.KeyHistory;
import io.metastore.protocol.history.LocalZone;
import io.metastore.protocol.history.OriginFilter;
import io.metastore.protocol.history.PastKeys;
import io.metastore.protocol.history.PrefixChanges;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore history}. */
@Command(
    name = "history",
    description = "List the versions of a key, also of a deleted one, or the changes of a prefix.")
final class HistoryCommand extends ConnectedCommand {
  private static final int PAGE_VERSIONS = 1000;

  /** With all digits, so that a time that is copied from the table selects its revision. */
  private static final String LOCAL_TIME = "uuuu-MM-dd HH:mm:ss.SSSSSSXXX";

  /**
   * Changes of one kind, the newest first.
   *
   * @param next the revision at which older changes begin; 0 if there are none
   */
  private record Page(List<Change> changes, long next, long oldestRevision) {}

  /** A revision, and what adds its cells to a row. */
  private record Change(long revision, UnaryOperator<OutputRow> cells) {}

  @Mixin private KeySelection selection = new KeySelection();

  @Option(
      names = {"--rev", "--at"},
      paramLabel = PastPoint.LABEL,
      description = "Look back from this revision or time.")
  private String point = "0";

  @Option(names = "--limit", paramLabel = "<n>", description = "Revisions to list. Default: 20")
  private long limit = 20;

  @Option(names = "--by", paramLabel = "<user>", description = "Only the changes of this user.")
  private @Nullable String user;

  @Option(
      names = "--since",
      paramLabel = "<time>",
      description = "Only changes from a time on, such as '10m ago'.")
  private @Nullable String since;

  @Option(names = "--until", paramLabel = "<time>", description = "Only changes up to a time.")
  private @Nullable String until;

  @Option(
      names = {"-l", "--long"},
      description = "Print the time and the origin also in a pipe, as a filter does.")
  private boolean detailed;

  @Override
  String permission() {
    return selection.permission("read");
  }

  @Override
  int run(Metastore store) {
    long left = Notation.atLeast(1, "--limit", limit);
    OriginFilter filter =
        new OriginFilter(Optional.ofNullable(user), time("Since", since), time("Until", until));
    boolean withOrigins = detailed || !filter.isEmpty() || out().isTerminal() || out().isJson();
    Bytes name = selection.bytes();
    String noun = selection.isPrefix() ? "change" : "version";
    long from = filter.start(store, PastPoint.revision(store, out(), "--rev", point, 0));
    Page page;
    boolean hidesUser = false;
    try (OutputTable table = out().table()) {
      do {
        int wanted = (int) Math.min(left, PAGE_VERSIONS);
        page = read(store, name, from, filter.candidates(wanted));
        var selected =
            filter.select(
                store, selection.keys(), page.changes(), Change::revision, page.next(), wanted);
        // The first page decides on the columns. Another member may answer for the next.
        withOrigins &= selected.supported() || left < limit;
        for (Change change : selected.changes()) {
          OutputRow row = new OutputRow().with("revision", change.revision());
          RevisionOrigin origin = selected.origins().get(change.revision());
          hidesUser |= !withOrigins && origin != null && origin.user().isPresent();
          table.add(change.cells().apply(withOrigins ? withOrigin(row, origin) : row));
        }
        left -= selected.changes().size();
        from = selected.next();
      } while (left > 0 && from != 0);
    }
    if (hidesUser) {
      out().note("A pipe gets no times and no users; add --long for them.");
    }
    if (from != 0) {
      out()
          .note(
              (selection.isPrefix() ? "There may be" : "There are")
                  + " earlier "
                  + noun
                  + "s: continue with --rev "
                  + from
                  + ".");
    } else if (page.oldestRevision() > 1) {
      out()
          .note(
              "Compaction has ended the history at revision "
                  + page.oldestRevision()
                  + "; "
                  + PastKeys.FROM_BACKUP
                  + ".");
    }
    if (left == limit) {
      throw new CommandFailure(
          ExitCodes.NOT_FOUND,
          "there is no " + (filter.isEmpty() ? "" : "such ") + noun + " of " + SafeText.key(name));
    }
    return 0;
  }

  private Page read(Metastore store, Bytes name, long from, int count) {
    if (selection.isPrefix()) {
      PrefixChanges found = PrefixChanges.read(store, name, from, count, key -> {});
      return new Page(
          found.changes().stream()
              .map(each -> new Change(each.revision(), row -> withCounts(row, each)))
              .toList(),
          found.next(),
          found.oldestRevision());
    }
    KeyHistory found = KeyHistory.read(store, name, from, count);
    return new Page(
        found.versions().stream()
            .map(each -> new Change(each.revision(), row -> withVersion(row, each)))
            .toList(),
        found.next(),
        found.oldestRevision());
  }

  private Optional<Instant> time(String meaning, @Nullable String text) {
    Optional<TypedTime> time = Optional.ofNullable(text).map(PastPoint::time);
    time.filter(TypedTime::zoneAssumed)
        .ifPresent(local -> out().note(meaning + " " + local.describe() + "."));
    return time.map(TypedTime::instant);
  }

  private OutputRow withOrigin(OutputRow row, @Nullable RevisionOrigin origin) {
    if (origin == null) {
      return out().isJson() ? row : row.with("time", "unknown").with("by", "unknown");
    }
    String lease = origin.expiredLease() == 0 ? null : Notation.id(origin.expiredLease());
    if (out().isJson()) {
      return row.with("time", origin.time())
          .with("user", origin.user().orElse(null))
          .with("expired_lease", lease);
    }
    DateTimeFormatter local = DateTimeFormatter.ofPattern(LOCAL_TIME, Locale.ROOT);
    return row.with(
            "time", local.format(origin.time().atZone(LocalZone.forOutput(System.getenv()))))
        .with("by", lease == null ? origin.user().orElse("-") : "expiry of lease " + lease);
  }

  private static OutputRow withCounts(OutputRow row, PrefixChanges.Change change) {
    return row.with("puts", change.puts())
        .with("deletes", change.deletes())
        .with("key", change.firstKey())
        .styled(change.deletes() == 0 ? TextStyle.PLAIN : TextStyle.RED);
  }

  private static OutputRow withVersion(OutputRow row, KeyHistory.Version version) {
    Optional<KeyValue> entry = version.entry();
    return row.with("type", entry.isPresent() ? "put" : "delete")
        .with("version", entry.map(KeyValue::version).orElse(null))
        .with("lease", entry.map(Notation::lease).orElse(null))
        .with("value", entry.map(KeyValue::value).orElse(null))
        .styled(entry.isPresent() ? TextStyle.PLAIN : TextStyle.RED);
  }
}
