package io.metastore.bench.result;

import io.metastore.bench.load.Measurements;
import io.metastore.tools.terminal.JsonOutput;
import java.util.Formatter;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.AbstractHistogram;

/**
 * Result of a load of single requests.
 *
 * @param operation name of the measured operation
 * @param settings settings of the run, in the order to print
 * @param outcome the measurements
 */
public record Report(String operation, Map<String, Object> settings, Measurements outcome)
    implements Printable {
  @Override
  public boolean isClean() {
    return outcome.isClean();
  }

  @Override
  public String text() {
    Formatter text = new Formatter(Locale.ROOT);
    text.format(
        "%s: %,d requests in %.2f s, %,.0f per second%n",
        operation, outcome.succeeded(), seconds(), outcome.perSecond());
    settings.forEach((name, value) -> text.format("  %-15s %s%n", name, value));
    latencies(text, "latency in milliseconds", outcome.latencyNanos());
    outcome
        .byKind()
        .forEach(
            (kind, nanos) ->
                latencies(
                    text,
                    String.format(
                        Locale.ROOT, "of these %,d of kind %s", nanos.getTotalCount(), kind),
                    nanos));
    text.format("client CPU        %.2f cores, %.1f µs per request%n", cores(), cpuMicros());
    if (outcome.outstanding() > 0) {
      text.format("gave up with %,d requests not answered%n", outcome.outstanding());
    }
    if (outcome.errors().isEmpty()) {
      text.format("no errors%n");
    } else {
      text.format("%,d errors%n", outcome.failed());
      outcome.errors().forEach((error, count) -> text.format("  %,9d  %s%n", count, error));
    }
    return text.toString();
  }

  private static void latencies(Formatter text, String heading, AbstractHistogram nanos) {
    text.format("%s%n", heading);
    Figures.millis(nanos).forEach((name, value) -> text.format("  %-15s %.3f%n", name, value));
  }

  @Override
  public String json() {
    Map<String, Object> fields = figures();
    fields.put("errors", outcome.errors());
    return JsonOutput.spaced(fields) + "\n";
  }

  /** Returns the fields of the JSON form without the errors, in a new map that keeps its order. */
  public Map<String, Object> figures() {
    Map<String, Object> fields = Figures.firstFields(operation, settings);
    fields.put("succeeded", outcome.succeeded());
    fields.put("failed", outcome.failed());
    fields.put("outstanding", outcome.outstanding());
    fields.put("seconds", seconds());
    fields.put("perSecond", outcome.perSecond());
    fields.put("latencyMillis", Figures.millis(outcome.latencyNanos()));
    outcome
        .byKind()
        .forEach(
            (kind, nanos) -> {
              fields.put(kind + "s", nanos.getTotalCount());
              fields.put(kind + "LatencyMillis", Figures.millis(nanos));
            });
    fields.put("clientCpuCores", cores());
    return fields;
  }

  private double seconds() {
    return outcome.elapsed().toNanos() / 1e9;
  }

  private double cores() {
    return outcome.elapsed().isZero() ? 0 : outcome.cpu().toNanos() / 1e9 / seconds();
  }

  private double cpuMicros() {
    return outcome.succeeded() == 0 ? 0 : outcome.cpu().toNanos() / 1e3 / outcome.succeeded();
  }
}
