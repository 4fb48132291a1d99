package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.BACKUPS;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.setting.StoreSetting;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Table of the settings for the backups that a server saves by itself. */
final class BackupSettings {
  static final Setting<String> SNAPSHOT_DIR =
      new Setting<>(
          "snapshot-dir",
          BACKUPS,
          "path|url",
          "",
          text -> text,
          "Existing directory or s3://bucket/prefix in which this member saves the whole store as"
              + " one file, on a schedule. Default: none, and no snapshots");
  static final Setting<UnaryOperator<BackupPlan>> SNAPSHOT_SCHEDULE =
      new Setting<>(
          "snapshot-schedule",
          BACKUPS,
          "interval|times",
          "1h",
          BackupSettings::schedule,
          "Time between these snapshots, or their times of the day in UTC: 6h, or 02:30,14:30.");
  static final Setting<Integer> SNAPSHOT_KEEP =
      new Setting<>(
          "snapshot-keep",
          BACKUPS,
          "count",
          "24",
          Parsers.number(1, 1_000_000),
          "Number of these snapshots that are kept; older ones are deleted.");

  static final Setting<String> ARCHIVE_DIR =
      new Setting<>(
          "archive-dir",
          BACKUPS,
          "path|url",
          "",
          text -> text,
          "Existing directory or s3://bucket/prefix that gets snapshots and the log between them, so"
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

  static final Setting<Boolean> ARCHIVE_RESTORE =
      Setting.offByDefault(
          "archive-restore",
          BACKUPS,
          "With --auto-cluster: if no instance has data, or most voters have stopped in order,"
              + " restore the cluster. The instances wait while the archive cannot be read.");

  static final List<Setting<?>> ALL =
      List.of(
          SNAPSHOT_DIR,
          SNAPSHOT_SCHEDULE,
          SNAPSHOT_KEEP,
          ARCHIVE_DIR,
          ARCHIVE_RETENTION,
          ARCHIVE_INTERVAL,
          ARCHIVE_SNAPSHOT_INTERVAL,
          ARCHIVE_RESTORE);

  private BackupSettings() {}

  /** Returns a warning for each kind of backup that the settings mention, but do not turn on. */
  static List<String> warnings(Resolution found) {
    List<String> warnings = new ArrayList<>();
    for (Setting<String> target : List.of(SNAPSHOT_DIR, ARCHIVE_DIR)) {
      if (found.present(target)) {
        continue;
      }
      String kind = target.name().replace("-dir", "");
      String spellings = "(?i)(metastore_|etcd_)?" + kind + "[-_]dir";
      Stream<String> empty =
          found.typed().keySet().stream()
              .filter(name -> name.matches(spellings))
              .map(name -> name + " names no target")
              .sorted();
      Stream<String> idle =
          ALL.stream()
              .filter(setting -> setting.name().startsWith(kind) && !setting.isBoolean())
              .filter(setting -> found.value(setting).given())
              .map(setting -> found.value(setting).spelled() + " lacks " + target.flag());
      Stream.concat(empty, idle)
          .findFirst()
          .ifPresent(cause -> warnings.add(cause + ", so no " + kind + " is saved"));
    }
    return warnings;
  }

  static List<BackupPlan> plans(Resolution found) throws ConfigException {
    List<BackupPlan> plans = new ArrayList<>();
    UnaryOperator<BackupPlan> schedule = found.get(SNAPSHOT_SCHEDULE);
    int kept = found.get(SNAPSHOT_KEEP);
    if (found.present(SNAPSHOT_DIR)) {
      plans.add(schedule.apply(BackupPlan.snapshots(target(found, SNAPSHOT_DIR))).keeping(kept));
    } else if (found.value(SNAPSHOT_SCHEDULE).given()) {
      throw found.value(SNAPSHOT_SCHEDULE).refuse("needs --snapshot-dir, a directory for them");
    }
    boolean restores = found.get(ARCHIVE_RESTORE);
    if (found.present(ARCHIVE_DIR)) {
      BackupPlan archive =
          BackupPlan.archive(target(found, ARCHIVE_DIR))
              .keepingFor(found.get(ARCHIVE_RETENTION))
              .withLogInterval(found.get(ARCHIVE_INTERVAL))
              .every(found.get(ARCHIVE_SNAPSHOT_INTERVAL));
      plans.add(restores ? archive.restoringLostCluster() : archive);
    } else if (restores) {
      throw found.value(ARCHIVE_RESTORE).refuse("needs --archive-dir");
    }
    return List.copyOf(plans);
  }

  /** A refusal does not repeat the value, because a wrong URL may contain a secret. */
  private static URI target(Resolution found, Setting<String> setting) throws ConfigException {
    String text = found.get(setting);
    try {
      return text.contains("://") || text.isBlank()
          ? BackupPlan.parseTarget(text)
          : Resolution.absolute(Path.of(text)).toUri();
    } catch (IllegalArgumentException e) {
      throw new ConfigException(setting.flag() + ": " + e.getMessage());
    }
  }

  /** Parses an interval, such as {@code 6h}, or times of the day. */
  static UnaryOperator<BackupPlan> schedule(String text) throws Setting.Refusal {
    if (!text.contains(":")) {
      Duration interval = Parsers.duration(Duration.ofSeconds(1)).parse(text);
      return plan -> plan.every(interval);
    }
    try {
      List<LocalTime> times = StoreSetting.timesOfDay(text);
      return plan -> plan.dailyAt(times);
    } catch (IllegalArgumentException e) {
      throw new Setting.Refusal("must be an interval such as 6h, or times such as 02:30,14:30");
    }
  }
}
