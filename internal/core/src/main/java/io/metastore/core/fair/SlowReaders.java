package io.metastore.core.fair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The rule for clients that do not read: a call ends if its client has taken no byte for five
 * seconds, and another call lacks the memory that it holds. Thread-safe.
 */
public final class SlowReaders {
  /** Interval at which the owner calls {@link #check}. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Number of checks within which a client must take a byte. */
  public static final int IDLE_CHECKS_MAX = 5;

  /** Call whose response holds memory until its client has read it. */
  public interface Unread {
    /** Returns whose call this is. */
    Flow flow();

    /** Returns the size of that memory. */
    long heldBytes();

    /** Returns true if the client could have taken a byte since the last check, and did not. */
    boolean isStuck();

    /** Ends the call. */
    void drop();
  }

  private record Stuck(Unread call, long bytes, int checks) {}

  private final Map<Unread, Integer> idleChecks = new ConcurrentHashMap<>();

  /** Starts the time of a call, or starts it again. */
  public void add(Unread call) {
    idleChecks.put(call, 0);
  }

  /** Forgets a call. */
  public void remove(Unread call) {
    idleChecks.remove(call);
  }

  /**
   * Looks at each call. If memory is lacking, ends stuck calls until half of the held memory is
   * free, first those of the caller that holds most.
   */
  public void check(boolean lacking) {
    Holdings holdings = new Holdings();
    List<Stuck> stuck = new ArrayList<>();
    long held = 0;
    for (Unread call : idleChecks.keySet()) {
      boolean idle = call.isStuck();
      Integer checks = idleChecks.computeIfPresent(call, (same, before) -> idle ? before + 1 : 0);
      long bytes = call.heldBytes();
      holdings.add(call.flow(), bytes);
      held += bytes;
      if (lacking && checks != null && checks >= IDLE_CHECKS_MAX) {
        stuck.add(new Stuck(call, bytes, checks));
      }
    }
    stuck.sort(
        Comparator.comparingLong((Stuck one) -> holdings.spared(one.call().flow()))
            .thenComparingInt(Stuck::checks));
    for (long freed = 0; freed < held / 2 && !stuck.isEmpty(); ) {
      Stuck worst = stuck.removeLast();
      freed += worst.bytes();
      worst.call().drop();
    }
  }
}
