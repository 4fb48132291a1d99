package io.metastore.spring.shedlock;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Knowledge of one instance about the age of locks, by its monotonic clock. An age is never more
 * than the true one. Thread-safe.
 *
 * <p>A lock's lease alone would end too late, because each new leader of the store gives a lease
 * its full time again. For a lock of 15 minutes whose holder is dead:
 *
 * <pre>
 *    0 min  A acquires; B is refused, and starts to count
 *   10 min  the leader changes, so the lease now ends at 25 min
 *   12 min  B is refused, and writes "passed=12 min" for instances that start later
 *   16 min  B has counted more than 15 minutes, and takes the lock
 * </pre>
 */
final class LockAges {
  /**
   * Bound for programs that make up names of locks. To forget an age only delays the next holder.
   */
  private static final int KEYS_MAX = 10_000;

  /** The period had at least this age at this time of the clock. */
  private record Sighting(String period, Duration age, long nanos) {
    Duration ageAt(long now) {
      return age.plusNanos(now - nanos);
    }
  }

  private final LongSupplier clock;
  private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();

  LockAges(LongSupplier clock) {
    this.clock = clock;
  }

  /** Returns the present time of the monotonic clock, in nanoseconds. */
  long now() {
    return clock.getAsLong();
  }

  /** Returns the time since a result of {@link #now()}. */
  Duration since(long nanos) {
    return Duration.ofNanos(now() - nanos);
  }

  /** Notes a value that the store has had, and returns the least age that its period has now. */
  Duration see(String key, LockValue value) {
    if (sightings.size() > KEYS_MAX) {
      sightings.clear();
    }
    long now = now();
    return sightings
        .merge(
            key,
            new Sighting(value.period(), value.passed(), now),
            (known, fresh) ->
                known.period().equals(fresh.period()) && known.ageAt(now).compareTo(fresh.age()) > 0
                    ? known
                    : fresh)
        .ageAt(now);
  }
}
