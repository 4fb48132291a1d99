package io.metastore.tools;

import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.backup.snapshot.SnapshotFormat;
import io.metastore.backup.snapshot.SnapshotStatus;
import io.metastore.core.message.BackupHeader;
import io.metastore.protocol.text.JsonText;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Output of the figures of a snapshot. Stateless. */
public final class SnapshotFigures {
  private SnapshotFigures() {}

  /** Returns the figures that are known without reading the records. */
  public static Map<String, Object> ofHeader(SnapshotFile file) {
    BackupHeader header = file.contents().header();
    Map<String, Object> figures =
        of(
            file,
            new SnapshotStatus(
                file.format(),
                "",
                new SnapshotStatus.Revisions(header.getRevision(), header.getCompactedRevision()),
                header.getKeys(),
                0,
                new SnapshotStatus.Tables(
                    0, header.getUsersCount(), header.getRolesCount(), header.getAlarmsCount()),
                file.bytes()));
    figures.keySet().removeAll(Set.of("hash", "versions", "leases"));
    return figures;
  }

  /** Returns all figures by their names. */
  public static Map<String, Object> of(SnapshotFile file, SnapshotStatus status) {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("format", status.format().name().toLowerCase(Locale.ROOT));
    figures.put("hash", status.hash());
    if (status.format() == SnapshotFormat.METASTORE) {
      // A cluster that begins empty again with the same settings differs only in the second id.
      BackupHeader header = file.contents().header();
      figures.put("history", "%x-%x".formatted(header.getClusterId(), header.getDescent().getId()));
    }
    figures.put("revision", status.revisions().newest());
    figures.put("compactedRevision", status.revisions().compacted());
    figures.put("totalKey", status.keys());
    figures.put("versions", status.versions());
    figures.put("leases", status.tables().leases());
    figures.put("users", status.tables().users());
    figures.put("roles", status.tables().roles());
    figures.put("alarms", status.tables().alarms());
    figures.put("totalSize", status.bytes());
    return figures;
  }

  /** Prints an object in one line. Names that etcd's tools print too are theirs. */
  public static void printJson(Map<String, Object> figures, PrintStream out) {
    out.println(
        JsonText.object(
            json -> {
              for (Map.Entry<String, Object> figure : figures.entrySet()) {
                json.writeObjectField(figure.getKey(), figure.getValue());
              }
            }));
  }

  /** Prints a line for each figure. */
  public static void printTable(Map<String, Object> figures, PrintStream out) {
    figures.forEach((name, value) -> out.println("%-18s %s".formatted(name, value)));
  }
}
