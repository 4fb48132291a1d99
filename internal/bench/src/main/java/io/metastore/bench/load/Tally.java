package io.metastore.bench.load;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.AtomicHistogram;

/** Latencies and errors of a run so far. Thread-safe. */
final class Tally {
  /** Highest latency that is recorded; a histogram takes about 200 kB for it. */
  static final long LATENCY_MAX_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final long LATENCY_UNIT_NANOS = 1_000;
  private static final int LATENCY_DIGITS = 3;

  private final Workload workload;
  private final AtomicHistogram all = histogram();
  private final List<AtomicHistogram> byKind;
  private final ErrorCounts errors = new ErrorCounts();

  Tally(Workload workload) {
    this.workload = workload;
    this.byKind = workload.kinds().stream().map(kind -> histogram()).toList();
  }

  static AtomicHistogram histogram() {
    return new AtomicHistogram(LATENCY_UNIT_NANOS, LATENCY_MAX_NANOS, LATENCY_DIGITS);
  }

  /** Checks the answer to the request with a number, and counts its latency or its error. */
  void answered(long number, byte[] response, long latencyNanos) {
    try {
      Optional<String> error = workload.error(number, response);
      if (error.isPresent()) {
        errors.add(error.get());
        return;
      }
      long nanos = Math.clamp(latencyNanos, 0, LATENCY_MAX_NANOS);
      if (!byKind.isEmpty()) {
        byKind.get(workload.kindOf(number, response)).recordValue(nanos);
      }
      all.recordValue(nanos);
    } catch (IOException e) {
      errors.add(Workload.MALFORMED);
    }
  }

  void failed(String text) {
    errors.add(text);
  }

  void show(Progress progress, long elapsedNanos) {
    progress.show(all.getTotalCount(), errors.total(), elapsedNanos);
  }

  /** Returns a copy of the figures, because answers may still arrive after a run has given up. */
  Measurements measurements(Duration elapsed, Duration cpu, long outstanding) {
    Map<String, AbstractHistogram> kinds = new LinkedHashMap<>();
    for (int kind = 0; kind < byKind.size(); kind++) {
      kinds.put(workload.kinds().get(kind), byKind.get(kind).copy());
    }
    return new Measurements(all.copy(), kinds, errors.byText(), elapsed, cpu, outstanding);
  }
}
