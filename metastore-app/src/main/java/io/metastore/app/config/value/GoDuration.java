package io.metastore.app.config.value;

import io.metastore.app.config.value.Setting.Refusal;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parser of durations in Go's format: a sequence of numbers with units, such as {@code 1h30m}. */
public final class GoDuration {
  private static final Pattern PART =
      Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|[u\\u00b5\\u03bc]s|ms|s|m|h)");
  private static final String FORM = "must be a duration such as 10m, 1h30m or 500ms";

  private GoDuration() {}

  /** Parses a duration. Fractions of a nanosecond are dropped. */
  public static Duration parse(String text) throws Refusal {
    Duration length = unsigned(text.replaceFirst("^[-+]", ""));
    return text.startsWith("-") ? length.negated() : length;
  }

  private static Duration unsigned(String text) throws Refusal {
    if (text.isEmpty()) {
      throw new Refusal(FORM);
    }
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    BigDecimal nanos = BigDecimal.ZERO;
    Matcher part = PART.matcher(text);
    int at = 0;
    while (at < text.length()) {
      if (!part.find(at) || part.start() != at) {
        throw new Refusal(FORM);
      }
      nanos =
          nanos.add(
              new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitNanos(part.group(2)))));
      at = part.end();
    }
    try {
      return Duration.ofNanos(nanos.setScale(0, RoundingMode.DOWN).longValueExact());
    } catch (ArithmeticException e) {
      throw new Refusal("must be a shorter duration");
    }
  }

  private static long unitNanos(String unit) {
    return switch (unit) {
      case "ns" -> 1L;
      case "ms" -> 1_000_000L;
      case "s" -> 1_000_000_000L;
      case "m" -> 60_000_000_000L;
      case "h" -> 3_600_000_000_000L;
      default -> 1_000L; // microseconds, in any of their spellings
    };
  }
}
