package io.metastore.bench.result;

import io.metastore.tools.terminal.JsonOutput;
import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.AbstractHistogram;

/**
 * Result that consists of named figures, some of them in groups.
 *
 * @param headline first line of the text
 * @param fields figures by name, in the order to print; a value that is a map is a group
 * @param isClean true if there was no error
 */
public record Figures(String headline, Map<String, Object> fields, boolean isClean)
    implements Printable {
  private static final double NANOS_PER_MILLI = 1e6;

  /** Returns the fields with which every result begins, in a new map that keeps its order. */
  public static Map<String, Object> firstFields(String operation, Map<String, Object> settings) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("operation", operation);
    fields.put("settings", settings);
    return fields;
  }

  @Override
  public String text() {
    Formatter text = new Formatter(Locale.ROOT);
    text.format("%s%n", headline);
    fields.forEach(
        (name, value) -> {
          if (value instanceof Map<?, ?> group) {
            text.format("%s%s%n", name, group.isEmpty() ? ": none" : "");
            group.forEach((inner, figure) -> text.format("  %-20s %s%n", inner, shown(figure)));
          } else {
            text.format("%-22s %s%n", name, shown(value));
          }
        });
    return text.toString();
  }

  @Override
  public String json() {
    return JsonOutput.spaced(fields) + "\n";
  }

  private static Object shown(Object value) {
    return switch (value) {
      case Double number -> String.format(Locale.ROOT, "%,.3f", number);
      case Long number -> String.format(Locale.ROOT, "%,d", number);
      default -> value;
    };
  }

  /** Returns the mean and the percentiles of times in nanoseconds, converted to milliseconds. */
  public static Map<String, Double> millis(AbstractHistogram nanos) {
    Map<String, Double> millis = new LinkedHashMap<>();
    millis.put("mean", nanos.getMean() / NANOS_PER_MILLI);
    millis.put("p50", percentile(nanos, 50));
    millis.put("p90", percentile(nanos, 90));
    millis.put("p99", percentile(nanos, 99));
    millis.put("p99.9", percentile(nanos, 99.9));
    millis.put("max", nanos.getMaxValue() / NANOS_PER_MILLI);
    return millis;
  }

  private static double percentile(AbstractHistogram nanos, double percentile) {
    return nanos.getValueAtPercentile(percentile) / NANOS_PER_MILLI;
  }
}
