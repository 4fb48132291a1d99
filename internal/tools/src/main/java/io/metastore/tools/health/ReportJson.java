package io.metastore.tools.health;

import io.metastore.core.message.TrafficReport;
import io.metastore.core.message.TrafficRow;
import io.metastore.tools.terminal.OutputRow;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Events and traffic as JSON objects, for the commands and the HTTP API alike. Stateless. */
public final class ReportJson {
  private ReportJson() {}

  /** Returns an event. */
  public static OutputRow event(ClusterEvents.Event event) {
    return new OutputRow()
        .with("time", event.time())
        .with("member", event.member())
        .with("severity", event.severity())
        .with("description", event.description())
        .with("reason", event.reason())
        .with("details", event.details());
  }

  /** Returns a member whose part of a report is missing. */
  public static OutputRow missing(String member, String reason) {
    return new OutputRow().with("member", member).with("reason", reason);
  }

  /** Returns a report of traffic, with each of its lists in the given order. */
  public static OutputRow traffic(
      TrafficReport report, Function<List<TrafficRow>, Stream<TrafficRow>> order) {
    var rows = order.andThen(sorted -> sorted.map(ReportJson::row).toList());
    var missing =
        report.getMissingList().stream().map(one -> missing(one.getMember(), one.getReason()));
    return new OutputRow()
        .with("total", row(report.getTotal()))
        .with("users", rows.apply(report.getUsersList()))
        .with("callers", rows.apply(report.getCallersList()))
        .with("hosts", rows.apply(report.getHostsList()))
        .with("prefixes", rows.apply(report.getPrefixesList()))
        .with("watches", rows.apply(report.getWatchesList()))
        .with("missing", missing.toList());
  }

  private static OutputRow row(TrafficRow row) {
    OutputRow json = new OutputRow();
    if (!row.getAddress().isEmpty()) {
      json.with("address", row.getAddress())
          .with("user", row.getUser())
          .with("program", row.getProgram())
          .with("members", row.getMembersList());
    } else if (!row.getUser().isEmpty()) {
      json.with("user", row.getUser()).with("members", row.getMembersList());
    }
    boolean watch = row.getWatches() > 0;
    return json.with("call", row.getCall().isEmpty() ? null : row.getCall())
        .with("key", row.hasKey() ? row.getKey() : null)
        .with("watches", watch ? row.getWatches() : null)
        .with("requests", watch ? null : row.getRequests())
        .with("millis", watch ? null : row.getMillis())
        .with("bytes", row.getBytes());
  }
}
