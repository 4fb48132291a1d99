package io.metastore.core.fair;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What each caller holds of one resource, and the room that it must leave to the others.
 * Thread-safe.
 */
public final class Holdings {
  private static final double SPARED_DIVISOR = 8;

  // By user, by caller and by flow. Whoever holds nothing has no entry.
  private final Map<Object, Long> held = new ConcurrentHashMap<>();

  /**
   * Returns the room that a request must leave free: an eighth of what its caller holds, and an
   * eighth of what its connection holds. So one connection gets four fifths of a resource, and one
   * caller at most eight ninths.
   */
  public static double spared(long ofCaller, long ofConnection) {
    return (double) ofCaller / SPARED_DIVISOR + (double) ofConnection / SPARED_DIVISOR;
  }

  /**
   * Returns what counts as a caller's holding: the mean of its own and that of its user. So a user
   * leaves room on any number of hosts, and a greedy caller leaves room to the others of its user.
   */
  public static long counted(long ofUser, long ofCaller) {
    return (ofUser + ofCaller) / 2;
  }

  /** Returns the room that a further request of a flow must leave free. */
  public long spared(Flow flow) {
    return (long) Math.ceil(spared(ofCaller(flow), ofConnection(flow)));
  }

  /** Returns what is {@linkplain #counted counted} for a caller on all its connections. */
  public long ofCaller(Flow flow) {
    long own = held.getOrDefault(flow.caller(), 0L);
    return flow.user() == null ? own : counted(held.getOrDefault(flow.user(), 0L), own);
  }

  /** Returns what a caller holds on one connection. */
  public long ofConnection(Flow flow) {
    return held.getOrDefault(flow, 0L);
  }

  /** Counts an amount that a flow takes, or gives back if it is negative. */
  public void add(Flow flow, long amount) {
    if (amount != 0) {
      count(flow, amount);
      count(flow.caller(), amount);
      if (flow.user() != null) {
        count(flow.user(), amount);
      }
    }
  }

  private void count(Object holder, long amount) {
    held.merge(holder, amount, (before, more) -> before + more == 0 ? null : before + more);
  }
}
