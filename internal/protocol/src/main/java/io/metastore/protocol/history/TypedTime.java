package io.metastore.protocol.history;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Time as a person has typed it, such as {@code 10m ago}, {@code 14:05} or {@code 2026-12-29
 * 14:05+01:00}. Immutable.
 *
 * @param time in the zone that was typed, or else in that of the reader
 * @param zoneAssumed true if the text has no zone, and would be another time in another zone
 */
public record TypedTime(ZonedDateTime time, boolean zoneAssumed) {
  private static final int CHARS_MAX = 100;
  private static final String EXAMPLES =
      "write a time such as '10m ago', 14:05, 2026-12-22 or '2026-12-22 14:05:30+01:00'";

  /** A capital M alone is left out, because it may mean months. */
  private static final Pattern AMOUNT =
      Pattern.compile(
          "(?i)(?:(\\d{1,9}(?:\\.\\d{1,9})?) ?|an? )"
              + "((?:sec|second|min|minute|hr|hour|day|week)s?|[shdw]|(?-i:m))(?![a-z]),? ?");

  private static final Map<Character, Integer> UNIT_SECONDS =
      Map.of('s', 1, 'm', 60, 'h', 3600, 'd', 86_400, 'w', 604_800);

  private static final Pattern ABSOLUTE =
      Pattern.compile(
          "(?i)(?=\\d|today|yesterday)"
              + "(?:(?<year>\\d{4})[-/.](?<month>\\d\\d?+)[-/.](?<day>\\d\\d?+)|(?<word>today|yesterday))?"
              + "(?:(?:^|T|,? )(?<hour>\\d\\d?):(?<minute>\\d\\d)"
              + "(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?(?: ?(?<half>[ap])m\\b)?)?"
              // As in the output of Go and Java, the name of a zone may follow its offset.
              + " ?(?:(?:UTC|GMT)?(?<offset>[-+][\\d:]+)(?: (?![ap]m$)[a-z]+|\\[.+])?"
              + "|(?<zone>[a-z][-+\\w/]*))?");

  private static final DateTimeFormatter SHOWN =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuu-MM-dd HH:mm:ss")
          .appendFraction(ChronoField.MICRO_OF_SECOND, 0, 6, true)
          .appendOffsetId()
          .toFormatter(Locale.ROOT);

  /**
   * Parses a time. A date alone is the start of that day, and a time alone is of today.
   *
   * @param now the present, in the zone to assume
   * @throws IllegalArgumentException if the text is no time, or could be two; the message has the
   *     remedy, and does not repeat the text
   */
  public static TypedTime parse(String text, ZonedDateTime now) {
    // Text that was copied from a document may have other spaces and dashes.
    String plain = text.replaceAll("[\\h\\s]+", " ").replaceAll("[\\p{Pd}−]", "-").strip();
    if (plain.length() > CHARS_MAX) {
      throw new IllegalArgumentException(EXAMPLES);
    }
    try {
      if (plain.equalsIgnoreCase("now")) {
        return new TypedTime(now, false);
      }
      return plain.matches("(?i).+ ago")
          ? new TypedTime(now.minus(age(plain.substring(0, plain.lastIndexOf(' ')))), false)
          : absolute(plain, now);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(e.getMessage() + "; " + EXAMPLES, e);
    }
  }

  private static Duration age(String text) {
    Duration age = Duration.ZERO;
    Matcher amount = AMOUNT.matcher(text);
    for (int at = 0; at < text.length(); at = amount.end()) {
      if (!amount.region(at, text.length()).lookingAt()) {
        throw new IllegalArgumentException("write an age in s, m, h, d or w, such as '1h30m ago'");
      }
      int unit = UNIT_SECONDS.getOrDefault(Character.toLowerCase(amount.group(2).charAt(0)), 0);
      String number = Objects.requireNonNullElse(amount.group(1), "1");
      age = age.plus(Duration.parse("PT" + number + "S").multipliedBy(unit));
    }
    return age;
  }

  private static TypedTime absolute(String text, ZonedDateTime now) {
    if (text.matches("\\d\\d?[-/.]\\d\\d?[-/.]\\d.*")) {
      throw new IllegalArgumentException(
          "the order of day and month is ambiguous; begin with the year, as in 2026-12-22");
    }
    Matcher parts = ABSOLUTE.matcher(text);
    // In 2026-12-22-14:05 the last part may be an offset or a time.
    if (!parts.matches() || text.matches("[\\d/.-]{8,10}-[\\d:]+")) {
      throw new IllegalArgumentException(EXAMPLES);
    }
    Optional<ZoneId> typed = zone(parts);
    ZoneId zone = typed.orElse(now.getZone());
    LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
    LocalDate date =
        parts.group("year") == null
            ? today.minusDays("yesterday".equalsIgnoreCase(parts.group("word")) ? 1 : 0)
            : LocalDate.of(number(parts, "year"), number(parts, "month"), number(parts, "day"));
    if (parts.group("hour") == null) {
      return new TypedTime(date.atStartOfDay(zone), typed.isEmpty());
    }
    LocalDateTime local = date.atTime(timeOfDay(parts));
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    if (change != null) {
      throw new IllegalArgumentException(
          "that time is ambiguous, because the clocks of %s %s it; add the offset %s or %s"
              .formatted(
                  zone,
                  change.isGap() ? "skip" : "repeat",
                  change.getOffsetBefore(),
                  change.getOffsetAfter()));
    }
    return new TypedTime(local.atZone(zone), typed.isEmpty());
  }

  private static LocalTime timeOfDay(Matcher parts) {
    int hour = number(parts, "hour");
    if (parts.group("half") != null) {
      hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12;
      hour += "p".equalsIgnoreCase(parts.group("half")) ? 12 : 0;
    }
    String nanos = Objects.requireNonNullElse(parts.group("fraction"), "") + "000000000";
    return LocalTime.of(
        hour, number(parts, "minute"), number(parts, "second"), Integer.parseInt(nanos, 0, 9, 10));
  }

  private static Optional<ZoneId> zone(Matcher parts) {
    String name = parts.group("zone");
    if (name == null) {
      return Optional.ofNullable(parts.group("offset"))
          .map(offset -> ZoneId.of(offset.replaceFirst("^(.)(\\d:)", "$10$2")));
    }
    if (name.matches("(?i)Z|UTC|GMT")) {
      return Optional.of(ZoneOffset.UTC);
    }
    if (!name.contains("/")) {
      throw new IllegalArgumentException(
          "the zone "
              + name
              + " is unknown or ambiguous; write one such as +01:00 or Europe/Berlin");
    }
    return Optional.of(ZoneId.of(name));
  }

  private static int number(Matcher parts, String name) {
    return Integer.parseInt(Objects.requireNonNullElse(parts.group(name), "0"));
  }

  /** Returns the time without its zone. */
  public Instant instant() {
    return time.toInstant();
  }

  /** Returns the time in full, and the zone that was assumed. */
  public String describe() {
    return SHOWN.format(time) + (zoneAssumed ? " (assuming the zone " + time.getZone() + ")" : "");
  }
}
