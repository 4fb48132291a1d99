package io.metastore.api.setting;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Table of the optional settings of automatic membership and of backups. Each front end has its own
 * prefixes and error messages, and its own notation of durations, which it passes on in ISO 8601.
 *
 * @param <T> what the setting changes
 * @param setter parses a text and returns a changed copy, or throws an {@link
 *     IllegalArgumentException}
 */
public record StoreSetting<T>(String name, boolean isDuration, BiFunction<T, String, T> setter) {
  public static final List<StoreSetting<AutoCluster>> AUTO_CLUSTER =
      List.of(
          of("founders", StoreSetting::count, AutoCluster::withFounders),
          of("voters", StoreSetting::count, AutoCluster::withVoters),
          of("min-voters", StoreSetting::count, AutoCluster::withMinVoters),
          duration("replace-after", AutoCluster::withReplaceAfter),
          of("recovery-code", String::strip, AutoCluster::withRecoveryCode),
          of("join-only", StoreSetting::bool, AutoCluster::withJoinOnly),
          of("zone", String::strip, AutoCluster::withZone),
          of("node", String::strip, AutoCluster::withNode));

  public static final List<StoreSetting<BackupPlan>> ARCHIVE =
      List.of(
          duration("every", BackupPlan::every),
          of("daily-at", StoreSetting::timesOfDay, BackupPlan::dailyAt),
          duration("log-interval", BackupPlan::withLogInterval),
          duration("retention", BackupPlan::keepingFor));

  public static final List<StoreSetting<BackupPlan>> SNAPSHOTS =
      List.of(
          duration("every", BackupPlan::every),
          of("daily-at", StoreSetting::timesOfDay, BackupPlan::dailyAt),
          of("keep", StoreSetting::count, BackupPlan::keeping));

  private static <T, V> StoreSetting<T> of(
      String name, Function<String, V> parser, BiFunction<T, V, T> set) {
    return new StoreSetting<>(name, false, (old, text) -> set.apply(old, parser.apply(text)));
  }

  private static <T> StoreSetting<T> duration(String name, BiFunction<T, Duration, T> set) {
    return new StoreSetting<>(name, true, (old, text) -> set.apply(old, Duration.parse(text)));
  }

  private static int count(String text) {
    int count = Integer.parseInt(text);
    if (count < 1) {
      throw new IllegalArgumentException("'" + text + "' is not positive");
    }
    return count;
  }

  private static boolean bool(String text) {
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException("'" + text + "' is neither true nor false");
    }
    return Boolean.parseBoolean(text);
  }

  /** Parses times such as {@code 3:00, 15:30}, or throws an {@link IllegalArgumentException}. */
  public static List<LocalTime> timesOfDay(String text) {
    try {
      return Stream.of(text.split(",", -1))
          .map(String::strip)
          .map(time -> LocalTime.parse(time.replaceFirst("^\\d:", "0$0")))
          .toList();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not of the form 03:00 or 03:00,15:00 (in YAML with quotes)", e);
    }
  }
}
