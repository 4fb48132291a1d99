package io.metastore.api.backup;

import io.metastore.api.host.CheckReturnValue;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where and when a member saves backups by itself. A slow or failing target never delays a write.
 *
 * <p>A target is an existing directory, as {@link java.nio.file.Path#toUri} names it, or {@code
 * s3://bucket/prefix}, which needs the artifact metastore-backup-s3.
 *
 * <p>Immutable. A method throws an {@link IllegalArgumentException} if its value is out of range,
 * or does not apply to this kind of plan.
 */
@CheckReturnValue
public final class BackupPlan {
  private final URI target;
  private final Duration interval;
  private final List<LocalTime> times;
  private final Duration logInterval;
  private final Duration retention;
  private final int kept;
  private final boolean restoresLostCluster;

  private BackupPlan(
      URI target,
      Duration interval,
      List<LocalTime> times,
      Duration logInterval,
      Duration retention,
      int kept,
      boolean restoresLostCluster) {
    this.target = Objects.requireNonNull(target, "target");
    this.interval = interval;
    this.times = times;
    this.logInterval = logInterval;
    this.retention = retention;
    this.kept = kept;
    this.restoresLostCluster = restoresLostCluster;
  }

  /**
   * Returns the plan of an archive, which restores any moment of the last seven days. The leader
   * saves a snapshot each day, and the log each minute. Give all members the same target.
   */
  public static BackupPlan archive(URI target) {
    return new BackupPlan(
        target, Duration.ofDays(1), List.of(), Duration.ofMinutes(1), Duration.ofDays(7), 0, false);
  }

  /**
   * Returns a plan without the log. The member saves the whole store as one file each hour, and
   * keeps 24 of these files.
   */
  public static BackupPlan snapshots(URI target) {
    return new BackupPlan(
        target, Duration.ofHours(1), List.of(), Duration.ZERO, Duration.ZERO, 24, false);
  }

  /**
   * Returns the address of a target that a user has typed: a path, which may begin with {@code
   * file:}, or a URL such as {@code s3://bucket/prefix}. No error repeats the text, which may
   * contain a secret.
   */
  public static URI parseTarget(String text) {
    String fault = "a target is a plain path or s3://bucket/prefix, without quotes or credentials";
    String typed = text.strip().replaceFirst("^file:(//)?", "");
    require(!typed.isEmpty() && !typed.matches("(?s)([\"'~]|s3//).*"), fault);
    try {
      // One letter before a colon is a drive of Windows.
      if (!typed.matches("(?s)\\p{Alpha}[\\p{Alnum}+.-]+:.*")) {
        return Path.of(typed).toUri();
      }
      URI url = new URI(typed);
      require(url.getRawAuthority() != null && !typed.contains("@"), fault);
      return url;
    } catch (URISyntaxException | InvalidPathException e) {
      throw new IllegalArgumentException(fault);
    }
  }

  /** Returns this plan with another time between two snapshots. */
  public BackupPlan every(Duration between) {
    require(between.isPositive(), "the time between snapshots must be positive: " + between);
    return new BackupPlan(
        target, between, List.of(), logInterval, retention, kept, restoresLostCluster);
  }

  /**
   * Returns this plan with a snapshot at each of these times of the day, in UTC. A second call adds
   * times.
   */
  public BackupPlan dailyAt(List<LocalTime> timesOfDay) {
    require(!timesOfDay.isEmpty(), "name at least one time of the day");
    List<LocalTime> sorted =
        Stream.concat(times.stream(), timesOfDay.stream()).sorted().distinct().toList();
    return new BackupPlan(
        target, Duration.ofDays(1), sorted, logInterval, retention, kept, restoresLostCluster);
  }

  /** Returns this archive with another longest time until a write is saved. */
  public BackupPlan withLogInterval(Duration longest) {
    require(isArchive(), "only an archive saves the log");
    require(longest.isPositive(), "the interval of the log must be positive: " + longest);
    return new BackupPlan(target, interval, times, longest, retention, kept, restoresLostCluster);
  }

  /** Returns this archive with another length of the history that it keeps at least. */
  public BackupPlan keepingFor(Duration history) {
    require(isArchive(), "snapshots are kept by their number, not for a time");
    require(!history.isNegative(), "the retention must not be negative: " + history);
    return new BackupPlan(target, interval, times, logInterval, history, kept, restoresLostCluster);
  }

  /** Returns this plan of {@link #snapshots} with another number of files that are kept. */
  public BackupPlan keeping(int count) {
    require(!isArchive(), "an archive is kept for a time, not by a number of snapshots");
    require(count > 0, "at least one snapshot must be kept: " + count);
    return new BackupPlan(target, interval, times, logInterval, retention, count, false);
  }

  /**
   * Returns this archive as the source of a cluster with automatic membership that has lost all
   * disks. The founder then begins with the archive's newest data at a much higher revision. It
   * waits while the archive cannot be read, and begins empty only if the archive is empty.
   *
   * <p>Before orderly stops end the majority, the cluster refuses writes and completes the archive.
   * If that fails, closing the store throws. New instances then replace the cluster without a loss,
   * or its voters return with their disks. Both need the archive, whose target must be able to
   * create a file only if it is absent.
   */
  public BackupPlan restoringLostCluster() {
    require(isArchive(), "only an archive restores a lost cluster");
    return new BackupPlan(target, interval, times, logInterval, retention, kept, true);
  }

  private static void require(boolean valid, String fault) {
    if (!valid) {
      throw new IllegalArgumentException(fault);
    }
  }

  /** Returns the address of the target. */
  public URI target() {
    return target;
  }

  /** Returns true if the log between the snapshots is saved too. */
  public boolean isArchive() {
    return logInterval.isPositive();
  }

  /** Returns the time of the snapshot that follows one that was begun at a time. */
  public Instant snapshotAfter(Instant last) {
    if (times.isEmpty()) {
      return last.plus(interval);
    }
    LocalDate day = LocalDate.ofInstant(last, ZoneOffset.UTC);
    return times.stream()
        .map(time -> day.atTime(time).toInstant(ZoneOffset.UTC))
        .filter(last::isBefore)
        .findFirst()
        .orElseGet(() -> day.plusDays(1).atTime(times.getFirst()).toInstant(ZoneOffset.UTC));
  }

  /** Returns the value of {@link #withLogInterval}; zero unless this is an archive. */
  public Duration logInterval() {
    return logInterval;
  }

  /** Returns the value of {@link #keepingFor}; zero unless this is an archive. */
  public Duration retention() {
    return retention;
  }

  /** Returns the value of {@link #keeping}; 0 for an archive. */
  public int kept() {
    return kept;
  }

  /** Returns true after {@link #restoringLostCluster}. */
  public boolean restoresLostCluster() {
    return restoresLostCluster;
  }

  private List<Object> values() {
    return List.of(target, interval, times, logInterval, retention, kept, restoresLostCluster);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof BackupPlan plan && values().equals(plan.values());
  }

  @Override
  public int hashCode() {
    return values().hashCode();
  }
}
