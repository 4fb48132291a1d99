package io.metastore.bench;

import io.metastore.tools.context.DurationText;
import java.time.Duration;
import java.util.List;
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

  /** Parses a duration that is not negative. */
  static Duration duration(String text) {
    return DurationText.parse(text)
        .filter(found -> !found.isNegative())
        .orElseThrow(() -> new TypeConversionException("'" + text + "' " + DurationText.FORM));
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
