package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RevisionOrigin;
import io.metastore.protocol.history.KeyHistory;
import io.metastore.protocol.history.OriginFilter;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore history}. */
@Command(name = "history", description = "List the versions of a key, also of a deleted one.")
final class HistoryCommand extends ClientCommand {
  private static final int PAGE_VERSIONS = 1000;

  /** With all digits, so that a time that is copied from the table selects its revision. */
  private static final String LOCAL_TIME = "uuuu-MM-dd HH:mm:ss.SSSSSSXXX";

  @Mixin private KeySyntax syntax = new KeySyntax();

  @Parameters(index = "0", paramLabel = "<key>", description = "The key.")
  private String key = "";

  @Option(
      names = {"--rev", "--at"},
      paramLabel = PastPoint.LABEL,
      description = "Look back from this revision or time.")
  private String point = "0";

  @Option(names = "--limit", paramLabel = "<n>", description = "Versions to list. Default: 20")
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
  public Integer call() throws IOException {
    return connected(this::list);
  }

  private int list(Metastore store) {
    long left = Notation.atLeast(1, "--limit", limit);
    OriginFilter filter =
        new OriginFilter(Optional.ofNullable(user), time("Since", since), time("Until", until));
    boolean withOrigins = detailed || !filter.isEmpty() || out().isTerminal() || out().isJson();
    Bytes name = syntax.key(key);
    long from = filter.start(store, PastPoint.revision(store, out(), "--rev", point, 0));
    KeyHistory page;
    try (OutputTable table = out().table()) {
      do {
        int wanted = (int) Math.min(left, PAGE_VERSIONS);
        page = KeyHistory.read(store, name, from, filter.candidates(wanted));
        var selected =
            filter.select(
                store,
                Keys.one(name),
                page.versions(),
                KeyHistory.Version::revision,
                page.next(),
                wanted);
        // The first page decides on the columns. Another member may answer for the next.
        withOrigins &= selected.supported() || left < limit;
        for (KeyHistory.Version version : selected.changes()) {
          OutputRow row = new OutputRow().with("revision", version.revision());
          RevisionOrigin origin = selected.origins().get(version.revision());
          table.add(withVersion(withOrigins ? withOrigin(row, origin) : row, version));
        }
        left -= selected.changes().size();
        from = selected.next();
      } while (left > 0 && from != 0);
    }
    if (from != 0) {
      out().note("There are earlier versions: continue with --rev " + from + ".");
    } else if (page.isCompacted()) {
      out().note("Compaction has ended the history at revision " + page.oldestRevision() + ".");
    }
    if (left == limit) {
      throw new CommandFailure(
          ExitCodes.NOT_FOUND,
          "there is no " + (filter.isEmpty() ? "" : "such ") + "version of " + SafeText.key(name));
    }
    return 0;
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
    return row.with("time", local.format(origin.time().atZone(ZoneId.systemDefault())))
        .with("by", lease == null ? origin.user().orElse("-") : "expiry of lease " + lease);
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
