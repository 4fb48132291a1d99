package io.metastore.bench;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parsers of option values. Each error names the allowed values. */
final class OptionValues {
  private OptionValues() {}

  /** Parser of whole numbers, which may have underscores between digits. */
  static final class Count implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return Long.valueOf(text.replaceAll("(?<=\\d)_(?=\\d)", ""));
      } catch (NumberFormatException e) {
        throw new TypeConversionException("'" + text + "' must be a whole number");
      }
    }
  }

  /** Parser of rates in events per second. */
  static final class Rate implements ITypeConverter<Double> {
    private static final int MAX = 1_000_000_000;

    @Override
    public Double convert(String text) {
      try {
        double rate = Double.parseDouble(text);
        if (rate > 0 && rate <= MAX) {
          return rate;
        }
      } catch (NumberFormatException e) {
        // Reported below.
      }
      throw new TypeConversionException(
          "'" + text + "' must be a number per second, above 0 and at most " + MAX);
    }
  }

  /** Parser of durations as in Go's tools, with one unit: {@code 500ms}, {@code 2s}, {@code 1m}. */
  static final class Time implements ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})(ms|s|m|h)");

    @Override
    public Duration convert(String text) {
      Matcher matcher = FORM.matcher(text);
      if (!matcher.matches()) {
        throw new TypeConversionException(
            "'" + text + "' must be a duration such as 500ms, 10s, 2m or 1h");
      }
      long amount = Long.parseLong(matcher.group(1));
      return switch (matcher.group(2)) {
        case "ms" -> Duration.ofMillis(amount);
        case "s" -> Duration.ofSeconds(amount);
        case "m" -> Duration.ofMinutes(amount);
        default -> Duration.ofHours(amount);
      };
    }
  }

  /** Converter of one of some values, each named by its {@code toString}. */
  static final class Choice<T> implements ITypeConverter<T> {
    private final List<T> values;

    Choice(T[] values) {
      this.values = List.of(values);
    }

    @Override
    public T convert(String text) {
      List<String> names = values.stream().map(Object::toString).toList();
      if (!names.contains(text)) {
        throw new TypeConversionException(
            "'" + text + "' must be one of " + String.join(", ", names));
      }
      return values.get(names.indexOf(text));
    }
  }
}
