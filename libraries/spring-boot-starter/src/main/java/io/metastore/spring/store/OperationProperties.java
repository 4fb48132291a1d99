package io.metastore.spring.store;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties for the backups and upgrades of an embedded store.
 *
 * @param archive Backups that restore any moment.
 * @param snapshots Backups without the log.
 * @param finalizeUpgradesAfter Time for which all members must have run a new release until the
 *     upgrade is finalized. By default the store never finalizes by itself.
 */
@ConfigurationProperties("metastore.embedded")
record OperationProperties(
    @Nullable Archive archive,
    @Nullable Snapshots snapshots,
    @Nullable Duration finalizeUpgradesAfter) {
  /**
   * Backups that restore any moment.
   *
   * @param target Existing directory, or s3://bucket/prefix. All members need the same one.
   * @param every Time between two snapshots. By default 1d.
   * @param dailyAt Times of the day for the snapshots instead, in UTC, such as 03:00.
   * @param logInterval Longest time until a write is saved. By default 1m.
   * @param retention Length of the history that the archive keeps. By default 7d.
   * @param restoreLostCluster Whether a cluster with automatic membership begins with the archive's
   *     data after it has lost all disks.
   */
  record Archive(
      @Nullable String target,
      @Nullable Duration every,
      @DefaultValue List<String> dailyAt,
      @Nullable Duration logInterval,
      @Nullable Duration retention,
      @DefaultValue("false") boolean restoreLostCluster) {}

  /**
   * Backups without the log.
   *
   * @param target Existing directory, or s3://bucket/prefix.
   * @param every Time between two snapshots. By default 1h.
   * @param dailyAt Times of the day for the snapshots instead, in UTC, such as 03:00.
   * @param keep Number of snapshots that are kept. By default 24.
   */
  record Snapshots(
      @Nullable String target,
      @Nullable Duration every,
      @DefaultValue List<String> dailyAt,
      @Nullable Integer keep) {}
}
