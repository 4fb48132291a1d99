package io.metastore.raft.archive;

import io.metastore.core.mvcc.StoreState;
import java.time.InstantSource;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Times at which this member had applied the entries of its log. Every member records them, because
 * any of them may have to archive the last minute of a lost one.
 *
 * <pre>
 *   observed   index 812 at 10:00:00.0    index 840 at 10:00:00.5
 *   at(812)    10:00:00.0
 *   at(813)    10:00:00.5
 * </pre>
 *
 * <p>Thread-safe.
 */
final class AppliedTimes {
  /** Number of observations that are kept: half an hour under load. */
  static final int OBSERVATIONS_MAX = 3600;

  /** State of the store at a time. A part of the archive can end only at such a state. */
  record Observation(StoreState state, long timeMillis) {}

  private final Supplier<StoreState> states;
  private final InstantSource clock;
  // Makes the order of the states that of their times.
  private final ReentrantLock observing = new ReentrantLock();
  // By log index.
  private final NavigableMap<Long, Observation> observations = new ConcurrentSkipListMap<>();

  AppliedTimes(Supplier<StoreState> states, InstantSource clock) {
    this.states = states;
    this.clock = clock;
  }

  /** Returns the present state and time, and records them if the state has further entries. */
  Observation observe() {
    observing.lock();
    try {
      Observation now = new Observation(states.get(), clock.millis());
      long index = now.state().appliedIndex();
      if (observations.ceilingKey(index) == null) {
        observations.put(index, now);
      }
      if (observations.size() > OBSERVATIONS_MAX) {
        observations.remove(observations.firstKey());
      }
      return now;
    } finally {
      observing.unlock();
    }
  }

  /**
   * Returns a time at which an entry was applied, as early as it is known.
   *
   * @param index not after the last observed entry
   */
  long at(long index) {
    Map.Entry<Long, Observation> observation = observations.ceilingEntry(index);
    if (observation == null) {
      throw new IllegalStateException("entry " + index + " is after " + observations.lastKey());
    }
    return observation.getValue().timeMillis();
  }

  /** Returns the observation at which an entry was the last applied one, if there was one. */
  Optional<Observation> after(long index) {
    return Optional.ofNullable(observations.get(index));
  }
}
