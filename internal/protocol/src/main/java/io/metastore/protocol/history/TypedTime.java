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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Time as a person has typed it. Every word is understood, or the whole text is refused. Immutable.
 *
 * <pre>
 *   now
 *   amount ... ago                  1h30m ago
 *   day [clock] [zone | offset]     2026-12-22 14:05 +01:00
 *   clock [zone | offset]           14:05
 * </pre>
 *
 * <p>A day is a date, {@code today} or {@code yesterday}. The two words count in the typed zone.
 *
 * @param time in the zone that was typed or assumed; in UTC for an age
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

  /** The date and the clock, both optional, and the rest. */
  private static final Pattern ABSOLUTE =
      Pattern.compile(
          "(?is)(?:(?<year>\\d{4})[-/.](?<month>\\d\\d?+)[-/.](?<day>\\d\\d?+)(?!\\d)"
              + "|(?<word>today|yesterday))?"
              + "(?:(?:^|(?<!^)(?:T|,? ))(?<hour>\\d\\d?):(?<minute>\\d\\d)"
              + "(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?(?: ?(?<half>[ap])m\\b)?)?"
              + "(?<rest>.*)");

  /** In the output of Go and of Java, the name of a zone follows the offset. */
  private static final Pattern OFFSET =
      Pattern.compile(
          "(?i) ?(?<base>UTC|GMT)?(?<sign>[-+])"
              + "(?<hours>\\d\\d?+)(?::?(?<minutes>00|30|45)(?::?00)?)?"
              + "(?: (?<abbreviation>[a-z]+)|\\[(?<name>[-+:\\w/]+)])?");

  private static final Pattern ZONE = Pattern.compile("(?i) ?([a-z][-+\\w/]*)");
  private static final ZoneOffset WESTMOST = ZoneOffset.ofHours(-12);
  private static final ZoneOffset EASTMOST = ZoneOffset.ofHours(14);

  private static final DateTimeFormatter SHOWN =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuu-MM-dd HH:mm:ss")
          .appendFraction(ChronoField.MICRO_OF_SECOND, 0, 6, true)
          .appendOffsetId()
          .toFormatter(Locale.ROOT);

  /** Parses a time by the clock and the {@linkplain LocalZone zone} of this process. */
  public static TypedTime parse(String text) {
    return parse(text, Instant.now(), () -> LocalZone.of(System.getenv()));
  }

  /**
   * Parses a time. A day alone is the start of that day, and a time alone is of today.
   *
   * @param reader returns the zone to assume; called only if the time depends on that zone
   * @throws IllegalArgumentException if the text is no time, or could be two; the message has the
   *     cause and the remedy, and repeats only printable ASCII of the text
   */
  public static TypedTime parse(String text, Instant now, Supplier<ZoneId> reader) {
    // Text that was copied from a document may have other spaces and dashes.
    String plain = text.replaceAll("[\\h\\s]+", " ").replaceAll("[\\p{Pd}−]", "-").strip();
    if (plain.isEmpty() || plain.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "the time is " + (plain.isEmpty() ? "empty; " : "too long; ") + EXAMPLES);
    }
    try {
      if (plain.matches("(?i)now|.+ ago")) {
        Duration age = age(plain.substring(0, Math.max(0, plain.lastIndexOf(' '))));
        return new TypedTime(now.minus(age).atZone(ZoneOffset.UTC), false);
      }
      return absolute(plain, now, reader);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(e.getMessage() + "; " + EXAMPLES, e);
    }
  }

  private static IllegalArgumentException notUnderstood(String words, String remedy) {
    return new IllegalArgumentException(
        "'" + words.strip().replaceAll("[^ -~]", "?") + "' is not understood; " + remedy);
  }

  private static Duration age(String text) {
    Duration age = Duration.ZERO;
    Matcher amount = AMOUNT.matcher(text);
    boolean afterM = false;
    for (int at = 0; at < text.length(); at = amount.end()) {
      if (!amount.region(at, text.length()).lookingAt()) {
        throw notUnderstood(
            text.substring(at), "write an age in s, m, h, d or w, such as '1h30m ago'");
      }
      int unit = UNIT_SECONDS.getOrDefault(Character.toLowerCase(amount.group(2).charAt(0)), 0);
      if (afterM && unit >= Duration.ofDays(1).toSeconds()) {
        // The m of 1m2d may mean months.
        throw notUnderstood(
            text.substring(at), "write an age from its largest unit to its smallest");
      }
      afterM |= amount.group(2).equals("m");
      String number = Objects.requireNonNullElse(amount.group(1), "1");
      age = age.plus(Duration.parse("PT" + number + "S").multipliedBy(unit));
    }
    return age;
  }

  private static TypedTime absolute(String text, Instant now, Supplier<ZoneId> reader) {
    if (text.matches("\\d\\d?[-/.]\\d\\d?[-/.]\\d.*")) {
      throw new IllegalArgumentException(
          "the order of day and month is ambiguous; begin with the year, as in 2026-12-22");
    }
    Matcher parts = ABSOLUTE.matcher(text);
    if (!parts.matches() || parts.start("rest") == 0) {
      throw notUnderstood(text, EXAMPLES);
    }
    String rest = parts.group("rest");
    Matcher offset = OFFSET.matcher(rest);
    if (offset.matches()) {
      if (hasAnotherMeaning(offset, parts)) {
        throw notUnderstood(
            rest, "it may not be an offset from UTC; put UTC before an offset, or " + EXAMPLES);
      }
      ZoneOffset zone = offset(offset);
      ZonedDateTime time = at(date(parts, now, zone), parts, zone);
      requireSameZone(time, offset);
      return new TypedTime(time, false);
    }
    Optional<ZoneId> typed = zone(rest);
    ZoneId zone = typed.orElseGet(reader);
    return new TypedTime(at(date(parts, now, zone), parts, zone), typed.isEmpty());
  }

  /**
   * Returns true if what looks like an offset may be a number of days ({@code yesterday -7}), a
   * time of day ({@code yesterday-10:00}), or the end of a period ({@code 09:00-10:00}).
   */
  private static boolean hasAnotherMeaning(Matcher offset, Matcher parts) {
    if (offset.group("base") != null) {
      return false;
    }
    if (parts.group("hour") == null) {
      return offset.group("minutes") == null || offset.group().startsWith("-");
    }
    int endSeconds = 3600 * number(offset, "hours") + 60 * number(offset, "minutes");
    // If the start of a period has seconds, so has its end.
    String end = parts.group("second") == null ? "-\\d\\d?(:.*)?" : "-\\d\\d?:\\d\\d:.*";
    return parts.group("year") == null
        && offset.group().matches(end)
        && endSeconds > timeOfDay(parts).toSecondOfDay();
  }

  private static LocalDate date(Matcher parts, Instant now, ZoneId zone) {
    if (parts.group("year") != null) {
      return LocalDate.of(number(parts, "year"), number(parts, "month"), number(parts, "day"));
    }
    int daysBack = "yesterday".equalsIgnoreCase(parts.group("word")) ? 1 : 0;
    return LocalDate.ofInstant(now, zone).minusDays(daysBack);
  }

  private static ZonedDateTime at(LocalDate date, Matcher parts, ZoneId zone) {
    if (parts.group("hour") == null) {
      return date.atStartOfDay(zone);
    }
    LocalDateTime local = date.atTime(timeOfDay(parts));
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    if (change != null) {
      throw new IllegalArgumentException(
          "that time is ambiguous, because the clocks of %s %s it; add the offset %s or %s%s"
              .formatted(
                  zone,
                  change.isGap() ? "skip" : "repeat",
                  change.getOffsetBefore(),
                  change.getOffsetAfter(),
                  parts.group("year") == null ? ", and begin with the date" : ""));
    }
    return local.atZone(zone);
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

  private static ZoneOffset offset(Matcher parts) {
    int seconds = 3600 * number(parts, "hours") + 60 * number(parts, "minutes");
    seconds *= parts.group("sign").equals("-") ? -1 : 1;
    if (seconds < WESTMOST.getTotalSeconds() || seconds > EASTMOST.getTotalSeconds()) {
      throw notUnderstood(parts.group(), "an offset from UTC is between -12:00 and +14:00");
    }
    return ZoneOffset.ofTotalSeconds(seconds);
  }

  /** Refuses a word after an offset, unless it names a zone that has this offset at that time. */
  private static void requireSameZone(ZonedDateTime time, Matcher offset) {
    String abbreviation = offset.group("abbreviation");
    String word = abbreviation == null ? offset.group("name") : abbreviation;
    if (word == null) {
      return;
    }
    boolean same =
        abbreviation == null
            ? zoneInAnyCase(word).getRules().getOffset(time.toInstant()).equals(time.getOffset())
            : mayAbbreviateZoneOf(time, word);
    if (!same) {
      throw notUnderstood(
          word,
          "it is not a zone with the offset "
              + offset.group("sign")
              + offset.group("hours")
              + ":"
              + Objects.requireNonNullElse(offset.group("minutes"), "00")
              + "; "
              + EXAMPLES);
    }
  }

  private static ZoneId zoneInAnyCase(String name) {
    return ZoneId.of(
        ZoneId.getAvailableZoneIds().stream()
            .filter(name::equalsIgnoreCase)
            .findAny()
            .orElse(name));
  }

  private static boolean mayAbbreviateZoneOf(ZonedDateTime time, String word) {
    DateTimeFormatter naming = DateTimeFormatter.ofPattern("zzz", Locale.US);
    List<ZoneOffset> offsets =
        ZoneId.getAvailableZoneIds().stream()
            .map(id -> time.withZoneSameInstant(ZoneId.of(id)))
            .filter(there -> naming.format(there).equalsIgnoreCase(word))
            .map(ZonedDateTime::getOffset)
            .toList();
    // Java does not know every abbreviation, for example the German MEZ.
    return offsets.isEmpty() ? word.matches("[A-Z]{2,4}[TZ]") : offsets.contains(time.getOffset());
  }

  private static Optional<ZoneId> zone(String rest) {
    if (rest.isEmpty()) {
      return Optional.empty();
    }
    Matcher zone = ZONE.matcher(rest);
    if (!zone.matches()) {
      throw notUnderstood(rest, EXAMPLES);
    }
    String name = zone.group(1);
    if (name.matches("(?i)Z|UTC|GMT")) {
      return Optional.of(ZoneOffset.UTC);
    }
    if (!name.contains("/") || !ZoneId.getAvailableZoneIds().contains(name)) {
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
