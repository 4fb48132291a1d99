package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.core.message.TrafficReport;
import io.metastore.core.message.TrafficRow;
import io.metastore.tools.health.ReportJson;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.SafeText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Screen of {@code metastore top --callers}. */
final class TrafficScreen {
  private static final int CALLERS_SHOWN = 10;
  private static final int OTHERS_SHOWN = 5;

  private final CommandOutput out;
  private final ToDoubleFunction<TrafficRow> measure;

  TrafficScreen(CommandOutput out, String by) {
    this.out = out;
    this.measure =
        switch (by) {
          case "all" -> row -> 0; // keeps the order of the report
          case "requests" -> TrafficRow::getRequests;
          case "bytes" -> TrafficRow::getBytes;
          case "time" -> TrafficRow::getMillis;
          default ->
              throw CommandFailure.usage("--by=" + by + ": must be requests, bytes, time or all");
        };
  }

  void print(TrafficReport report) {
    if (out.isJson()) {
      out.json(ReportJson.traffic(report, this::sorted));
    } else {
      printTables(report);
    }
    out.flush();
  }

  private void printTables(TrafficReport report) {
    TrafficRow total = report.getTotal();
    out.clearScreen();
    out.line(
        String.format(
            Locale.ROOT,
            "All clients in the last 10 to 20 s: %.1f requests/s, %s/s, %.0f ms/s",
            total.getRequests(),
            size(total),
            total.getMillis()));
    for (TrafficReport.Missing missing : report.getMissingList()) {
      out.line("Missing: member " + missing.getMember() + " " + missing.getReason());
    }
    table(
        report.getUsersList(),
        OTHERS_SHOWN,
        row -> activity(new OutputRow().with("user", row.getUser()), row));
    table(report.getCallersList(), CALLERS_SHOWN, row -> activity(caller("caller", row), row));
    table(report.getHostsList(), OTHERS_SHOWN, row -> activity(host("host", row), row));
    table(
        report.getPrefixesList(),
        OTHERS_SHOWN,
        row -> costs(new OutputRow().with("prefix", keys(row)), row));
    table(
        report.getWatchesList(),
        OTHERS_SHOWN,
        row ->
            caller("watcher", row)
                .with("watches", row.getWatches())
                .with("bytes/s", size(row))
                .with("keys", row.hasKey() ? keys(row) : "(other keys)"));
  }

  private Stream<TrafficRow> sorted(List<TrafficRow> rows) {
    return rows.stream().sorted(Comparator.comparingDouble(measure).reversed());
  }

  private void table(List<TrafficRow> rows, int shown, Function<TrafficRow, OutputRow> cells) {
    if (rows.isEmpty()) {
      return;
    }
    out.line("");
    try (OutputTable table = out.table().alwaysAligned()) {
      sorted(rows).limit(shown).map(cells).forEachOrdered(table::add);
    }
    if (rows.size() > shown) {
      out.line("… more with --json");
    }
  }

  private static OutputRow host(String heading, TrafficRow row) {
    String user = row.getUser().isEmpty() ? "" : row.getUser() + "@";
    return new OutputRow().with(heading, user + row.getAddress());
  }

  private static OutputRow caller(String heading, TrafficRow row) {
    return host(heading, row)
        .with("program", row.getProgram())
        .with("member", row.getMembersList());
  }

  private static OutputRow activity(OutputRow cells, TrafficRow row) {
    return costs(cells, row).with("mostly", row.getCall() + (row.hasKey() ? " " + keys(row) : ""));
  }

  private static OutputRow costs(OutputRow cells, TrafficRow row) {
    return cells
        .with("requests/s", String.format(Locale.ROOT, "%.1f", row.getRequests()))
        .with("bytes/s", size(row))
        .with("ms/s", Math.round(row.getMillis()));
  }

  private static String size(TrafficRow row) {
    return Notation.size(Math.round(row.getBytes()));
  }

  private static String keys(TrafficRow row) {
    return row.getKey().isEmpty()
        ? "(all keys)"
        : SafeText.key(Bytes.copyOf(row.getKey().toByteArray()));
  }
}
