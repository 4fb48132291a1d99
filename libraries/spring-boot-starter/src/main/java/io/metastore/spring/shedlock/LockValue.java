package io.metastore.spring.shedlock;

import io.metastore.api.KeyValue;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Value of a lock's key. It has durations but no time of day, so the wall clocks of the instances
 * do not matter.
 *
 * @param holder random id of the acquisition, which extensions keep
 * @param period random id of the period that began with the acquisition or its last extension
 * @param length time from the start of the period until the lock is free
 * @param passed time that had passed at least, since the start of the period, when this was written
 */
record LockValue(String holder, String period, Duration length, Duration passed) {
  private static final Pattern FORM =
      Pattern.compile("holder=(\\S+) period=(\\S+) length=(\\S+) passed=(\\S+)");

  /**
   * Parses the value of an entry.
   *
   * @throws LockException if something else has written the key
   */
  static LockValue of(KeyValue entry) {
    String problem = "The key " + entry.key() + " is not a lock. Delete it, or use another prefix.";
    Matcher parts = FORM.matcher(entry.valueText());
    if (!parts.matches()) {
      throw new LockException(problem);
    }
    try {
      return new LockValue(
          parts.group(1),
          parts.group(2),
          Duration.parse(parts.group(3)),
          Duration.parse(parts.group(4)));
    } catch (DateTimeParseException e) {
      throw new LockException(problem, e);
    }
  }

  LockValue with(Duration newLength, Duration newPassed) {
    return new LockValue(holder, period, newLength, newPassed);
  }

  String text() {
    return "holder=%s period=%s length=%s passed=%s".formatted(holder, period, length, passed);
  }
}
