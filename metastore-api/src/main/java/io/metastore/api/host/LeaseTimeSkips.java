package io.metastore.api.host;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Count of how often tests have advanced the time of leases. A lease from before such a skip is
 * older than its client knows, so it must not serve a further holder. Thread-safe.
 */
public final class LeaseTimeSkips {
  // Static, because a test store does not know the clients that connect to it.
  private static final AtomicLong COUNT = new AtomicLong();

  private LeaseTimeSkips() {}

  /** Counts one skip. */
  public static void add() {
    COUNT.incrementAndGet();
  }

  /** Returns the number of skips in this JVM. */
  public static long count() {
    return COUNT.get();
  }
}
