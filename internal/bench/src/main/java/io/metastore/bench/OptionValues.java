package io.metastore.bench;

import io.metastore.tools.context.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parsers of option values. Each error names the allowed values. */
final class OptionValues {
  private static final int RATE_MAX = 1_000_000_000;

  private OptionValues() {}

  /** Parses a whole number, which may have underscores between digits. */
  static long count(String text) {
    try {
      return Long.parseLong(text.replaceAll("(?<=\\d)_(?=\\d)", ""));
    } catch (NumberFormatException e) {
      throw new TypeConversionException("'" + text + "' must be a whole number");
    }
  }

  /** Parses a rate in events per second. */
  static double rate(String text) {
    try {
      double rate = Double.parseDouble(text);
      if (rate > 0 && rate <= RATE_MAX) {
        return rate;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new TypeConversionException(
        "'" + text + "' must be a number per second, above 0 and at most " + RATE_MAX);
  }

  /** Parses a duration that is not negative. */
  static Duration duration(String text) {
    return DurationText.parse(text)
        .filter(found -> !found.isNegative())
        .orElseThrow(() -> new TypeConversionException("'" + text + "' " + DurationText.FORM));
  }

  /** Returns a converter to one of some values, by their texts. */
  static <T> ITypeConverter<T> oneOf(T[] values) {
    List<String> names = Stream.of(values).map(Object::toString).toList();
    return text -> {
      if (!names.contains(text)) {
        throw new TypeConversionException(
            "'" + text + "' must be one of " + String.join(", ", names));
      }
      return values[names.indexOf(text)];
    };
  }
}
