package io.metastore.core.fair;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What each caller holds of one resource, and the room that it must leave to the others.
 * Thread-safe.
 */
public final class Holdings {
  private static final double SPARED_DIVISOR = 8;

  // By caller and by flow. Whoever holds nothing has no entry.
  private final Map<Object, Long> held = new ConcurrentHashMap<>();

  /**
   * Returns the room that a request must leave free: an eighth of what its caller holds, and an
   * eighth of what its connection holds. So one connection gets four fifths of a resource, and one
   * caller at most eight ninths.
   */
  public static double spared(long ofCaller, long ofConnection) {
    return (double) ofCaller / SPARED_DIVISOR + (double) ofConnection / SPARED_DIVISOR;
  }

  /** Returns the room that a further request of a flow must leave free. */
  public long spared(Flow flow) {
    return (long) Math.ceil(spared(ofCaller(flow), ofConnection(flow)));
  }

  /** Returns what a caller holds on all its connections. */
  public long ofCaller(Flow flow) {
    return held.getOrDefault(flow.caller(), 0L);
  }

  /** Returns what a caller holds on one connection. */
  public long ofConnection(Flow flow) {
    return held.getOrDefault(flow, 0L);
  }

  /** Counts an amount that a flow takes, or gives back if it is negative. */
  public void add(Flow flow, long amount) {
    if (amount != 0) {
      for (Object holder : List.of(flow.caller(), flow)) {
        held.merge(holder, amount, (before, more) -> before + more == 0 ? null : before + more);
      }
    }
  }
}
