package io.metastore.bench;

import io.metastore.bench.load.Limits;
import java.util.Map;
import picocli.CommandLine.Option;

/** Option {@code --rate}. */
final class RateOption {
  @Option(
      names = "--rate",
      paramLabel = "<n>",
      description =
          "Requests per second of all clients or streams together (no limit). With a rate, latency"
              + " counts from the time at which a request was due, so that it includes every delay"
              + " by a pause of the server.")
  private double perSecond = Limits.UNPACED;

  double perSecond() {
    return perSecond;
  }

  /** Adds the rate to the settings that are printed with a result, if there is one. */
  void describe(Map<String, Object> settings) {
    if (perSecond < Limits.UNPACED) {
      settings.put("rate", perSecond);
    }
  }
}
