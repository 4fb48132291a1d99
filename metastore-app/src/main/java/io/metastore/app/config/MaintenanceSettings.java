package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.BACKUPS;

import io.metastore.app.config.value.CompactionRetention;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.raft.options.ArchiveOptions;
import io.metastore.raft.options.MaintenanceOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Settings of the work that a member does by itself: compaction, the quota, and the archive. */
final class MaintenanceSettings {
  static final Setting<Path> ARCHIVE_DIR =
      new Setting<>(
          "archive-dir",
          BACKUPS,
          "path",
          "",
          Parsers.path(),
          "Existing directory or mounted bucket that gets snapshots and the log between them, so"
              + " that the cluster can be restored as it was at any time. Members may share it."
              + " Default: no archive");
  static final Setting<Duration> ARCHIVE_RETENTION =
      new Setting<>(
          "archive-retention",
          BACKUPS,
          "duration",
          "168h",
          Parsers.duration(Duration.ZERO),
          "Length of the history in the archive; older files are removed.");
  static final Setting<Duration> ARCHIVE_INTERVAL =
      new Setting<>(
          "archive-interval",
          BACKUPS,
          "duration",
          "1m",
          Parsers.duration(Duration.ofSeconds(1)),
          "Longest time until a write is in the archive; at least 1s.");
  static final Setting<Duration> ARCHIVE_SNAPSHOT_INTERVAL =
      new Setting<>(
          "archive-snapshot-interval",
          BACKUPS,
          "duration",
          "24h",
          Parsers.duration(Duration.ofSeconds(1)),
          "Time between two snapshots in the archive. A restore reads the log since the last one.");

  static final List<Setting<?>> ALL =
      List.of(ARCHIVE_DIR, ARCHIVE_RETENTION, ARCHIVE_INTERVAL, ARCHIVE_SNAPSHOT_INTERVAL);

  private MaintenanceSettings() {}

  static MaintenanceOptions options(Resolution found) throws ConfigException {
    Value retention = found.value(Settings.AUTO_COMPACTION_RETENTION);
    try {
      CompactionRetention kept =
          CompactionRetention.parse(
              found.get(Settings.AUTO_COMPACTION_MODE), retention.text().strip());
      MaintenanceOptions options =
          new MaintenanceOptions(
                  kept.period(),
                  kept.revisions(),
                  found.get(Settings.QUOTA_BACKEND_BYTES),
                  found.get(Settings.QUOTA_AUTO_DISARM))
              .with(CorruptionSettings.options(found));
      return found.present(ARCHIVE_DIR) ? options.withArchive(archive(found)) : options;
    } catch (Setting.Refusal refusal) {
      throw retention.refuse(refusal.reason());
    }
  }

  private static ArchiveOptions archive(Resolution found) throws ConfigException {
    return new ArchiveOptions(
        Resolution.absolute(found.get(ARCHIVE_DIR)),
        found.get(ARCHIVE_RETENTION),
        found.get(ARCHIVE_INTERVAL),
        found.get(ARCHIVE_SNAPSHOT_INTERVAL));
  }
}
