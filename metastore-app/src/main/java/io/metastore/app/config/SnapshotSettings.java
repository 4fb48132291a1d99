package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.BACKUPS;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.SnapshotSchedule;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Table of the settings for snapshots that a server saves by itself. */
final class SnapshotSettings {
  static final Setting<Path> SNAPSHOT_DIR =
      new Setting<>(
          "snapshot-dir",
          BACKUPS,
          "path",
          "",
          Parsers.path(),
          "Directory in which this member saves snapshots of the store by itself, best on another"
              + " disk. Default: none, and no snapshots");
  static final Setting<SnapshotSchedule> SNAPSHOT_SCHEDULE =
      new Setting<>(
          "snapshot-schedule",
          BACKUPS,
          "interval|times",
          "1h",
          SnapshotSchedule.parser(),
          "Time between these snapshots, or their times of the day in UTC: 6h, or 02:30,14:30.");
  static final Setting<Integer> SNAPSHOT_KEEP =
      new Setting<>(
          "snapshot-keep",
          BACKUPS,
          "count",
          "24",
          Parsers.number(1, 1_000_000),
          "Number of these snapshots that are kept; older ones are deleted.");

  static final List<Setting<?>> ALL = List.of(SNAPSHOT_DIR, SNAPSHOT_SCHEDULE, SNAPSHOT_KEEP);

  private SnapshotSettings() {}

  static Optional<SnapshotOptions> options(Resolution found) throws ConfigException {
    SnapshotSchedule schedule = found.get(SNAPSHOT_SCHEDULE);
    int kept = found.get(SNAPSHOT_KEEP);
    if (found.present(SNAPSHOT_DIR)) {
      return Optional.of(
          new SnapshotOptions(Resolution.absolute(found.get(SNAPSHOT_DIR)), schedule, kept));
    }
    if (found.value(SNAPSHOT_SCHEDULE).given()) {
      throw found.value(SNAPSHOT_SCHEDULE).refuse("needs --snapshot-dir, a directory for them");
    }
    return Optional.empty();
  }
}
