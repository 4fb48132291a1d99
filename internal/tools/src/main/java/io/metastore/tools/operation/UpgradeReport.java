package io.metastore.tools.operation;

import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.protocol.UpgradeObstacle;
import io.metastore.tools.terminal.JsonOutput;
import io.metastore.tools.terminal.OutputRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** State of an upgrade in words, and as JSON. Immutable. */
record UpgradeReport(UpgradeStatus status) {
  /** Returns the version, and a line for each member. */
  List<String> table() {
    int width = members().stream().mapToInt(member -> member.getName().length()).max().orElse(0);
    String row = "%-16s  %-" + Math.max(width, "NAME".length()) + "s  %s";
    List<String> lines = new ArrayList<>();
    lines.add("Cluster version: " + status.getVersion());
    lines.add(row.formatted("ID", "NAME", "SUPPORTS"));
    for (MemberSupport member : members()) {
      lines.add(row.formatted(id(member), member.getName(), range(member)));
    }
    return lines;
  }

  /** Returns a sentence with the next step. */
  String advice() {
    return UpgradeObstacle.of(status)
        .map(obstacle -> "The version cannot be raised, because " + obstacle + ".")
        .orElse(
            status.getTarget() > status.getVersion()
                ? "`metastore upgrade finalize` raises the version to %d. Until then, members can go back."
                    .formatted(status.getTarget())
                : "This is the newest version that the members support.");
  }

  /** Returns an object in one line. */
  String json() {
    return JsonOutput.compact(
        new OutputRow()
            .with("version", status.getVersion())
            .with("target", status.getTarget())
            .with("members", members().stream().map(UpgradeReport::row).toList()));
  }

  private static OutputRow row(MemberSupport member) {
    return new OutputRow()
        .with("id", id(member))
        .with("name", member.getName())
        .with("min", member.getMin())
        .with("max", member.getMax());
  }

  private List<MemberSupport> members() {
    return status.getMembersList().stream()
        .sorted(Comparator.comparing(MemberSupport::getName))
        .toList();
  }

  private static String id(MemberSupport member) {
    return Long.toHexString(member.getId());
  }

  private static String range(MemberSupport member) {
    if (member.getMax() == 0) {
      return "no answer";
    }
    return member.getMin() == member.getMax()
        ? String.valueOf(member.getMax())
        : member.getMin() + " to " + member.getMax();
  }
}
