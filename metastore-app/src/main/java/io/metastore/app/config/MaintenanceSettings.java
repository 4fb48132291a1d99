package io.metastore.app.config;

import io.metastore.app.config.value.CompactionRetention;
import io.metastore.app.config.value.Setting;
import io.metastore.raft.options.MaintenanceOptions;

/** Settings of the work that a member does by itself: compaction and the quota. */
final class MaintenanceSettings {
  private MaintenanceSettings() {}

  static MaintenanceOptions options(Resolution found) throws ConfigException {
    Value retention = found.value(Settings.AUTO_COMPACTION_RETENTION);
    try {
      CompactionRetention kept =
          CompactionRetention.parse(
              found.get(Settings.AUTO_COMPACTION_MODE), retention.text().strip());
      return new MaintenanceOptions(
          kept.period(),
          kept.revisions(),
          found.get(Settings.QUOTA_BACKEND_BYTES),
          found.get(Settings.QUOTA_AUTO_DISARM),
          CorruptionSettings.options(found));
    } catch (Setting.Refusal refusal) {
      throw retention.refuse(refusal.reason());
    }
  }
}
