package io.metastore.protocol.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Time zone of a process, as {@code date} has it. Java reads the variable {@code TZ} in its own
 * way: it inverts the sign of {@code GMT+2}, and guesses an offset for a path or a rule. Stateless.
 */
public final class LocalZone {
  /** POSIX's form without daylight saving. Its offset counts westwards. */
  private static final Pattern FIXED =
      Pattern.compile(
          "(?:[A-Za-z]{3,}|<[-+A-Za-z\\d]{3,}>)([-+]?)(0?\\d|1[0-7])(?::([0-5]\\d))?(?::([0-5]\\d))?");

  private LocalZone() {}

  /**
   * Returns the zone for an environment.
   *
   * @throws IllegalArgumentException if {@code TZ} has a form that is not supported
   */
  public static ZoneId of(Map<String, String> environment) {
    String variable = environment.get("TZ");
    if (variable == null) {
      return ofFile("/etc", "localtime").orElseGet(ZoneId::systemDefault);
    }
    if (variable.isEmpty()) {
      return ZoneId.of("UTC");
    }
    String name = variable.startsWith(":") ? variable.substring(1) : variable;
    String folder = environment.getOrDefault("TZDIR", "");
    return (name.startsWith("/") || !folder.isEmpty() ? ofFile(folder, name) : named(name))
        .or(() -> fixed(name))
        .or(() -> name.startsWith("/") ? ofCopy(name) : Optional.empty())
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the variable TZ=%s is not understood; set it to a name such as Europe/Berlin, or give the time a date and an offset"
                        .formatted(variable.replaceAll("[^ -~]", "?"))));
  }

  /** Returns the zone in which to print a time with its offset: UTC if {@code TZ} is refused. */
  public static ZoneId forOutput(Map<String, String> environment) {
    try {
      return of(environment);
    } catch (IllegalArgumentException e) {
      return ZoneOffset.UTC;
    }
  }

  /** Returns the zone of a file of the time zone database, or of a link to such a file. */
  private static Optional<ZoneId> ofFile(String folder, String name) {
    try {
      return named(
          Path.of(folder).resolve(name).toRealPath().toString().replaceFirst(".*/zoneinfo/", ""));
    } catch (IOException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Returns the zone of a copy of a file of the database, as containers have in /etc/localtime. */
  private static Optional<ZoneId> ofCopy(String file) {
    try {
      for (String id : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
        Path original = Path.of("/usr/share/zoneinfo", id);
        if (Files.exists(original) && Files.mismatch(original, Path.of(file)) < 0) {
          return named(id);
        }
      }
      return Optional.empty();
    } catch (IOException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  private static Optional<ZoneId> named(String name) {
    // Only Java has the zones of SystemV.
    return Optional.of(name.replaceFirst("^posix/", ""))
        .filter(id -> ZoneId.getAvailableZoneIds().contains(id) && !id.startsWith("SystemV/"))
        .map(ZoneId::of);
  }

  private static Optional<ZoneId> fixed(String rule) {
    Matcher parts = FIXED.matcher(rule);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int seconds = 0;
    for (int group = 2; group <= parts.groupCount(); group++) {
      seconds =
          60 * seconds + Integer.parseInt(Objects.requireNonNullElse(parts.group(group), "0"));
    }
    return Optional.of(ZoneOffset.ofTotalSeconds(parts.group(1).equals("-") ? seconds : -seconds));
  }
}
