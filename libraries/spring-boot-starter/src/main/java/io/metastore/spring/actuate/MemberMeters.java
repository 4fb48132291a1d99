package io.metastore.spring.actuate;

import io.metastore.api.Metastore;
import io.metastore.api.error.UnavailableException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The metrics of an embedded member as meters, with dots in place of underscores. A reading of any
 * meter also adds the series that are new. Thread-safe.
 */
final class MemberMeters implements MeterBinder {
  /** Time for which one reading serves all meters. */
  private static final Duration AGE_MAX = Duration.ofSeconds(1);

  private static final String TYPE = "# TYPE ";

  /** Leaves out the metrics of gRPC, whose names the application may use itself. */
  private static final Pattern SAMPLE = Pattern.compile("((?:etcd|metastore)_\\w+)(.*) (\\S+)");

  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*+)\"");

  private record Series(String type, String name, String labels) {
    boolean isGauge() {
      return !type.equals("counter") && !type.equals("histogram");
    }
  }

  private final Supplier<String> metrics;
  private final Duration ageMax;
  private final Map<Series, Double> values = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock, like the fields below.
  private final Map<MeterRegistry, Map<Series, Meter>> registries = new HashMap<>();
  private Map<Series, Double> last = Map.of();
  private long readNanos;
  private boolean remote;
  private volatile boolean running;

  MemberMeters(Metastore store) {
    this(() -> store.admin().metrics(), AGE_MAX);
  }

  MemberMeters(Supplier<String> metrics, Duration ageMax) {
    this.metrics = metrics;
    this.ageMax = ageMax;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    lock.lock();
    try {
      registries.put(registry, new HashMap<>());
      read();
      if (!remote) {
        Gauge.builder("metastore.member.running", () -> isRunning() ? 1 : 0)
            .description("0 while the embedded member starts again, or after it has stopped")
            .register(registry);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isRunning() {
    // No wait, because a registry may read a meter under the lock that adding a meter needs.
    if (!lock.isHeldByCurrentThread() && lock.tryLock()) {
      try {
        if (System.nanoTime() - readNanos >= ageMax.toNanos()) {
          read();
        }
      } finally {
        lock.unlock();
      }
    }
    return running;
  }

  private double value(Series series) {
    return isRunning() || !series.isGauge() ? values.getOrDefault(series, Double.NaN) : Double.NaN;
  }

  private void read() {
    try {
      update(parse(metrics.get()));
      running = true;
    } catch (RuntimeException e) {
      // The application's own bean may be a fake, which throws anything.
      running = false;
      remote = !(e instanceof UnavailableException);
    }
    readNanos = System.nanoTime();
  }

  private static Map<Series, Double> parse(String text) {
    Map<Series, Double> samples = new HashMap<>();
    String type = "";
    for (String line : text.lines().toList()) {
      Matcher sample = SAMPLE.matcher(line);
      if (line.startsWith(TYPE)) {
        type = line.substring(line.lastIndexOf(' ') + 1);
      } else if (sample.matches()) {
        samples.put(
            new Series(type, sample.group(1), sample.group(2)),
            Double.valueOf(sample.group(3).replace("Inf", "Infinity")));
      }
    }
    return samples;
  }

  private void update(Map<Series, Double> now) {
    // A member that has started again counts from zero, but Micrometer's counters must not fall.
    boolean restarted =
        now.entrySet().stream()
            .anyMatch(
                one ->
                    !one.getKey().isGauge()
                        && one.getValue() < last.getOrDefault(one.getKey(), 0.0));
    now.forEach(
        (series, value) -> {
          if (series.isGauge()) {
            values.put(series, value);
          } else {
            values.merge(
                series, value - (restarted ? 0 : last.getOrDefault(series, 0.0)), Double::sum);
          }
        });
    values.keySet().retainAll(now.keySet());
    last = now;
    registries.forEach(
        (registry, meters) -> {
          meters.forEach(
              (series, meter) -> {
                if (!now.containsKey(series)) {
                  registry.remove(meter);
                }
              });
          meters.keySet().retainAll(now.keySet());
          now.keySet()
              .forEach(series -> meters.computeIfAbsent(series, added -> add(added, registry)));
        });
  }

  private Meter add(Series series, MeterRegistry registry) {
    Tags tags = Tags.empty();
    for (Matcher label = LABEL.matcher(series.labels()); label.find(); ) {
      tags = tags.and(label.group(1), label.group(2).translateEscapes());
    }
    String name = series.name().replace('_', '.');
    if (series.isGauge()) {
      return Gauge.builder(name, () -> value(series)).tags(tags).register(registry);
    }
    // Micrometer cannot take over a histogram, so its parts are counters. Registries for Prometheus
    // reserve the ending "bucket".
    String counter = name.replaceFirst("\\.total$", "").replaceFirst("\\.bucket$", ".histogram");
    return FunctionCounter.builder(counter, this, own -> own.value(series))
        .tags(tags)
        .register(registry);
  }
}
