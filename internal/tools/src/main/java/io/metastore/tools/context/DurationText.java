package io.metastore.tools.context;

import io.metastore.tools.terminal.CommandFailure;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parser of the durations in the flags of the server, the client and the bench. The format is Go's:
 * a sequence of numbers with units, such as {@code 1h30m}. It may also begin with days or weeks.
 */
public final class DurationText {
  /** End of the message that refuses a text. */
  public static final String FORM = "must be a duration such as 500ms, 10s or 1h30m";

  private static final Pattern PART =
      Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|[u\\u00b5\\u03bc]s|ms|[smhdw])");
  private static final Duration CLIENT_MAX = Duration.ofDays(100 * 365);

  private DurationText() {}

  /**
   * Parses a duration, which may be negative. Fractions of a nanosecond are dropped.
   *
   * @return empty if the text is no duration, or its nanoseconds do not fit into a long
   */
  public static Optional<Duration> parse(String text) {
    String parts = text.replaceFirst("^[-+]", "").replaceFirst("^0$", "0s");
    Matcher part = PART.matcher(parts);
    BigDecimal nanos = BigDecimal.ZERO;
    for (int at = 0; at < parts.length(); at = part.end()) {
      // Days must come first, because the m of 1m2d may mean months.
      if (!part.region(at, parts.length()).lookingAt()
          || (at > 0 && part.group(2).matches("[dw]"))) {
        return Optional.empty();
      }
      BigDecimal unitNanos = BigDecimal.valueOf(unit(part.group(2)).getDuration().toNanos());
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unitNanos));
    }
    if (parts.isEmpty() || nanos.toBigInteger().bitLength() >= Long.SIZE) {
      return Optional.empty();
    }
    Duration length = Duration.ofNanos(nanos.longValue());
    return Optional.of(text.startsWith("-") ? length.negated() : length);
  }

  /**
   * Parses a duration of the client, which is not negative. A number alone means seconds.
   *
   * @param name the flag or variable, for the message
   */
  public static Duration parse(String name, String text) {
    String withUnit = text.matches("[\\d.]+") ? text + "s" : text;
    return parse(withUnit)
        .filter(found -> !found.isNegative() && found.compareTo(CLIENT_MAX) <= 0)
        .orElseThrow(() -> CommandFailure.usage(name + "=" + text + ": " + FORM));
  }

  private static ChronoUnit unit(String symbol) {
    return switch (symbol) {
      case "ns" -> ChronoUnit.NANOS;
      case "ms" -> ChronoUnit.MILLIS;
      case "s" -> ChronoUnit.SECONDS;
      case "m" -> ChronoUnit.MINUTES;
      case "h" -> ChronoUnit.HOURS;
      case "d" -> ChronoUnit.DAYS;
      case "w" -> ChronoUnit.WEEKS;
      default -> ChronoUnit.MICROS; // in any of their spellings
    };
  }
}
