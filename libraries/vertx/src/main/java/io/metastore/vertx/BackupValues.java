package io.metastore.vertx;

import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Values of the settings for backups, as people type them. Stateless. */
final class BackupValues {
  private static final System.Logger LOG = System.getLogger(BackupValues.class.getName());

  private BackupValues() {}

  /** An empty value unsets, but it is also what a template leaves of a missing variable. */
  static void warnOfEmptyTargets(String prefix, Map<String, String> values) {
    for (String target : List.of("archive.target", "snapshots.target")) {
      if ("".equals(values.get(target))) {
        LOG.log(
            System.Logger.Level.WARNING,
            "{0}{1} is empty, so these backups are off",
            prefix,
            target);
      }
    }
  }

  static List<LocalTime> timesOfDay(String text) {
    try {
      return Stream.of(text.split(",", -1))
          .map(String::strip)
          .map(time -> LocalTime.parse(time.replaceFirst("^\\d:", "0$0")))
          .toList();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(text + " is not of the form 03:00 or 03:00,15:00", e);
    }
  }
}
