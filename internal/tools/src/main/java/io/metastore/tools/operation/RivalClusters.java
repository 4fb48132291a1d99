package io.metastore.tools.operation;

import io.metastore.api.file.ShellWords;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchivedCluster;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesRole;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Ancestor;
import io.metastore.tools.terminal.OutputTable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Comparison of the clusters among which a person must choose, with the commands that do so. */
record RivalClusters(
    Location archive, ArchiveChoice choice, List<ArchivedCluster> rivals, RestorePoint point) {
  private static final String UNKNOWN = "unknown";
  private static final String LACKS_POINT = "none: the archive lacks that point";

  private List<String> table() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("CLUSTER", "ROLE", "BEGAN", "LAST WROTE", "PARENT", "REVISIONS"));
    rivals.forEach(cluster -> rows.add(row(cluster)));
    List<String> lines = new ArrayList<>(OutputTable.aligned(rows));
    lines.add("");
    return lines;
  }

  /** Returns the comparison for a restore of keys into the running cluster, which has an id. */
  List<String> linesForKeys(long clusterId) {
    List<String> lines = table();
    lines.add("To take the keys of a cluster, run the command again with its series:");
    for (ArchivedCluster cluster : rivals) {
      String flag =
          cluster
              .having(point)
              .map(one -> "--from " + ShellWords.quoted(one.series().folder().address()))
              .orElse(LACKS_POINT);
      boolean isOwn = cluster.last().series().clusterId() == clusterId;
      lines.add("  " + number(cluster) + "  " + flag + (isOwn ? "  # has this cluster's id" : ""));
    }
    return lines;
  }

  List<String> lines() {
    List<String> lines = table();
    lines.add("To restore a cluster, add the flags of your member to its command:");
    rivals.forEach(cluster -> lines.add("  " + number(cluster) + "  " + restore(cluster)));
    boolean undecided =
        rivals.size() > 1
            || choice.all().stream().anyMatch(one -> one.role() == SeriesRole.PROMOTING);
    if (point.equals(RestorePoint.NEWEST) && undecided) {
      lines.add("To make a cluster the main line, stop the others and run its command:");
      for (ArchivedCluster cluster : rivals) {
        lines.add(
            "  %s  metastore snapshot promote %s %s"
                .formatted(
                    number(cluster),
                    ShellWords.quoted(archive.address()),
                    ShellWords.quoted(cluster.last().name())));
      }
    }
    return lines;
  }

  private String number(ArchivedCluster cluster) {
    return String.valueOf(rivals.indexOf(cluster) + 1);
  }

  private List<String> row(ArchivedCluster cluster) {
    SeriesSummary first = cluster.series().getLast();
    SeriesSummary last = cluster.last();
    String began = seconds(first.series().begun());
    String role =
        cluster.role() == SeriesRole.UNKNOWN
            ? UNKNOWN
            : choice.isOnMainLine(cluster) ? "main line" : "side branch";
    if (last.revision() == 0) {
      return List.of(number(cluster), role, began, UNKNOWN, UNKNOWN, UNKNOWN);
    }
    return List.of(
        number(cluster),
        role,
        began,
        seconds(Instant.ofEpochMilli(last.mark().getEnd().getTimeMillis())),
        last.parent().map(this::parent).orElse("none"),
        Math.max(1, last.origin().getDescent().getFirstRevision()) + " to " + last.revision());
  }

  private String parent(Ancestor ancestor) {
    var listed = rivals.stream().filter(cluster -> cluster.last().isOf(ancestor)).toList();
    String name =
        listed.size() == 1 ? "cluster " + number(listed.getFirst()) : "an earlier cluster";
    return name + " at revision " + ancestor.getRevision();
  }

  private String restore(ArchivedCluster cluster) {
    boolean isNewest = point.equals(RestorePoint.NEWEST);
    Optional<SeriesSummary> series = isNewest ? cluster.restorable() : cluster.having(point);
    if (series.isEmpty()) {
      return isNewest ? "none: no snapshot can be read" : LACKS_POINT;
    }
    String address = ShellWords.quoted(series.get().series().folder().address());
    long revision = series.get().revision();
    // The flag shows that the series ends before the last revision of its cluster.
    boolean endsEarly = isNewest && revision < cluster.last().revision();
    return "metastore snapshot restore " + address + (endsEarly ? " --until=" + revision : until());
  }

  private String until() {
    if (point.equals(RestorePoint.NEWEST)) {
      return "";
    }
    return " --until="
        + (point.revision() == Long.MAX_VALUE
            ? Instant.EPOCH.plus(point.timeMicros(), ChronoUnit.MICROS)
            : point.revision());
  }

  private static String seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
