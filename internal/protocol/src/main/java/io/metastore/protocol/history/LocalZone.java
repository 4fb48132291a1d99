package io.metastore.protocol.history;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;

/**
 * Time zone of a process. The variable {@code TZ} must have the name of a zone, because Java reads
 * other forms unlike {@code date}: it inverts the sign of {@code GMT+2}. Stateless.
 */
public final class LocalZone {
  private LocalZone() {}

  /**
   * Returns the zone for an environment.
   *
   * @throws IllegalArgumentException if {@code TZ} names no zone
   */
  public static ZoneId of(Map<String, String> environment) {
    String variable = environment.get("TZ");
    if (variable == null) {
      return ZoneId.systemDefault();
    }
    String name = variable.isEmpty() ? "UTC" : variable.replaceFirst("^:", "");
    if (!ZoneId.getAvailableZoneIds().contains(name)) {
      throw new IllegalArgumentException(
          "the variable TZ=%s is not understood; set it to a name such as Europe/Berlin, or give the time a date and an offset"
              .formatted(variable.replaceAll("[^ -~]", "?")));
    }
    return ZoneId.of(name);
  }

  /** Returns the zone in which to print a time with its offset: UTC if {@code TZ} is refused. */
  public static ZoneId forOutput(Map<String, String> environment) {
    try {
      return of(environment);
    } catch (IllegalArgumentException e) {
      return ZoneOffset.UTC;
    }
  }
}
