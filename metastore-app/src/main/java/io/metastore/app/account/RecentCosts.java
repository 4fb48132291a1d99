package io.metastore.app.account;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Costs of the last 10 to 20 seconds, as a sample of fixed size. Thread-safe.
 *
 * <p>This is priority sampling (Duffield, Lund and Thorup, 2007), once each for requests, bytes and
 * time. The priority of a cost is its amount divided by a random number between 0 and 1. A sample
 * keeps the highest priorities. Its threshold is the highest priority that it has dropped, and each
 * kept cost counts as at least that much. For example, 100 places for 5000 requests give a
 * threshold of about 50, so each kept request stands for 50.
 *
 * <p>Sums by caller or by prefix are then unbiased, however many callers and keys there are. They
 * are exact until a sample is full. Under load, few requests pass the threshold and take the lock.
 */
final class RecentCosts {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Cause of a cost.
   *
   * @param prefix common beginning of the keys; null for a call without keys
   */
  record CostSource(Account account, String call, @Nullable ByteString prefix) {}

  /** Estimated rates for which a kept cost stands. */
  record SampledCost(CostSource source, CostRates rates) {}

  private record KeptCost(CostSource source, long amount, double priority)
      implements Comparable<KeptCost> {
    @Override
    public int compareTo(KeptCost other) {
      return Double.compare(priority, other.priority);
    }
  }

  private final Object lock = new Object();
  private final int sampleSizeMax;
  private volatile SamplePeriod current; // written under lock
  private SamplePeriod previous; // guarded by lock

  RecentCosts(int sampleSizeMax, long nowNanos) {
    this.sampleSizeMax = sampleSizeMax;
    current = new SamplePeriod(nowNanos);
    previous = new SamplePeriod(nowNanos);
  }

  /** Counts a request, or a message of a stream. */
  void add(
      CallMeter call, @Nullable NamedKeys keys, int requests, long bytes, long nanos, long now) {
    double boost = 1 / (1 - ThreadLocalRandom.current().nextDouble());
    SamplePeriod period = current;
    if (now - period.startNanos < PERIOD_NANOS
        && !period.requests.takes(requests, boost)
        && !period.bytes.takes(bytes, boost)
        && !period.nanos.takes(nanos, boost)) {
      return;
    }
    var source = new CostSource(call.account(), call.name(), keys == null ? null : keys.prefix());
    synchronized (lock) {
      advanceTo(now);
      current.requests.offer(source, requests, boost);
      current.bytes.offer(source, bytes, boost);
      current.nanos.offer(source, nanos, boost);
    }
  }

  /** Returns the kept costs. */
  List<SampledCost> read(long nowNanos) {
    List<SampledCost> all = new ArrayList<>();
    synchronized (lock) {
      advanceTo(nowNanos);
      double perSecond = 1 / Math.max(1, (nowNanos - previous.startNanos) / 1e9);
      for (SamplePeriod period : List.of(previous, current)) {
        period.requests.addTo(all, new CostRates(perSecond, 0, 0));
        period.bytes.addTo(all, new CostRates(0, perSecond, 0));
        period.nanos.addTo(all, new CostRates(0, 0, perSecond / 1e6));
      }
    }
    return all;
  }

  private void advanceTo(long nowNanos) {
    long periods = (nowNanos - current.startNanos) / PERIOD_NANOS;
    if (periods > 0) {
      long start = current.startNanos + periods * PERIOD_NANOS;
      previous = periods == 1 ? current : new SamplePeriod(start - PERIOD_NANOS);
      current = new SamplePeriod(start);
    }
  }

  /** The three samples of one period. */
  private final class SamplePeriod {
    private final long startNanos;
    private final PrioritySample requests = new PrioritySample();
    private final PrioritySample bytes = new PrioritySample();
    private final PrioritySample nanos = new PrioritySample();

    SamplePeriod(long startNanos) {
      this.startNanos = startNanos;
    }
  }

  /** Sample of one measure. Only {@link #takes} may be called without the lock. */
  private final class PrioritySample {
    private final PriorityQueue<KeptCost> kept = new PriorityQueue<>();
    private volatile double threshold; // written under lock

    boolean takes(long amount, double boost) {
      return (double) amount * boost > threshold;
    }

    void offer(CostSource source, long amount, double boost) {
      if (takes(amount, boost)) {
        kept.add(new KeptCost(source, amount, (double) amount * boost));
        if (kept.size() > sampleSizeMax) {
          threshold = kept.remove().priority();
        }
      }
    }

    void addTo(List<SampledCost> all, CostRates unit) {
      for (KeptCost cost : kept) {
        double estimate = Math.max((double) cost.amount(), threshold);
        all.add(new SampledCost(cost.source(), unit.times(estimate)));
      }
    }
  }
}
