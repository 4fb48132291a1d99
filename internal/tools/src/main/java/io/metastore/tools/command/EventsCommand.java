package io.metastore.tools.command;

import io.metastore.api.ConnectOptions;
import io.metastore.protocol.history.LocalZone;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.health.ClusterEvents;
import io.metastore.tools.health.ReportJson;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command {@code metastore events}. */
@Command(
    name = "events",
    description = "Show recent elections, alarms, repairs and other events.",
    footer = "%nEach member keeps its events in memory, from its start on. Needs no quorum.")
final class EventsCommand extends ClientCommand {
  private static final int LIMIT_MAX = 100_000;
  private static final String LOCAL_TIME = "uuuu-MM-dd HH:mm:ss.SSSXXX";

  @Option(
      names = "--since",
      paramLabel = "<time>",
      description = "Only events from a time on, such as '12h ago'.")
  private @Nullable String since;

  @Option(
      names = "--limit",
      paramLabel = "<n>",
      description = "Show so many of the newest events. Default: 100")
  private int limit = 100;

  @Override
  public Integer call() throws IOException {
    return locally(this::show);
  }

  private int show() throws IOException {
    Notation.atLeast(1, "--limit", limit);
    if (limit > LIMIT_MAX) {
      throw CommandFailure.usage("--limit must be at most " + LIMIT_MAX);
    }
    Instant from = from();
    ConnectOptions options = access().resolve(streams()).connection(streams());
    print(ClusterEvents.of(EventsClient.read(options, ClusterEvents.request(limit)), from, limit));
    return 0;
  }

  private Instant from() {
    if (since == null) {
      return Instant.MIN;
    }
    TypedTime time = PastPoint.time(since);
    if (time.zoneAssumed()) {
      out().note("Since " + time.describe() + ".");
    }
    return time.instant();
  }

  private void print(ClusterEvents merged) {
    DateTimeFormatter local =
        DateTimeFormatter.ofPattern(LOCAL_TIME, Locale.ROOT)
            .withZone(LocalZone.forOutput(streams().environment()));
    // Also in a pipe: a line feed in a path must not begin what looks like another event.
    try (OutputTable table = out().table().alwaysAligned()) {
      for (ClusterEvents.Event event : merged.events().reversed()) {
        table.add(out().isJson() ? ReportJson.event(event) : row(event, local));
      }
    }
    if (merged.events().isEmpty()) {
      out().note("The members that answer have no events" + (since == null ? "." : " since then."));
    }
    if (merged.more()) {
      out().note("There are older events; raise --limit to see them.");
    }
    merged
        .missing()
        .forEach(gap -> out().note("Member " + gap.member() + " " + gap.reason() + "."));
  }

  private static OutputRow row(ClusterEvents.Event event, DateTimeFormatter local) {
    return new OutputRow()
        .with("time", local.format(event.time()))
        .with("member", event.member())
        .with("severity", event.severity())
        .with("reason", event.description())
        .styled(
            switch (event.severity()) {
              case "critical" -> TextStyle.RED;
              case "warning" -> TextStyle.YELLOW;
              default -> TextStyle.PLAIN;
            });
  }
}
