package io.metastore.app.server;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.List;

/**
 * Decides in rounds how many clients a member asks to reconnect. Not thread-safe.
 *
 * <p>Example: the members have 300, 0 and 0 connections, so the mean is 100. The first member asks
 * 30 clients. The next round finds 280, 10 and 10, so clients can move, and the member goes on
 * until it has at most 110. If that round finds 300, 0 and 0 again, the member pauses four times as
 * long after its next attempt.
 */
final class ConnectionBalance {
  /** Usual pause between rounds. */
  static final Duration PAUSE_MIN = Duration.ofSeconds(5);

  private static final Duration PAUSE_MAX = Duration.ofMinutes(30);
  private static final int PAUSE_FACTOR = 4;

  /** A member begins above this multiple of the mean. */
  private static final double START_RATIO = 1.25;

  /** It goes on down to this multiple. */
  private static final double STOP_RATIO = 1.1;

  /** It does not begin with fewer connections above the mean than this. */
  private static final int EXCESS_MIN = 10;

  /** A round asks one in this many connections, within the limits below. */
  private static final int ROUND_PART = 10;

  private static final int ROUND_MIN = 5;
  private static final int ROUND_MAX = 500;

  /** A round has worked if one in this many of the asked clients has moved. */
  private static final int MOVED_PART = 4;

  private boolean shedding;
  private Duration pause = PAUSE_MIN;
  // Figures of the last round.
  private int asked;
  private int ownBefore;
  private long othersBefore;

  /**
   * Returns the number of clients to ask now.
   *
   * @param own connections of this member
   * @param peers connections of each other member that could take them
   */
  int round(int own, List<Integer> peers) {
    long others = peers.stream().mapToLong(Integer::longValue).sum();
    double mean = (own + others) / (peers.size() + 1.0);
    shedding =
        shedding ? own > STOP_RATIO * mean : own > START_RATIO * mean && own - mean >= EXCESS_MIN;
    // Both sides count: idle clients return late, and other members gain clients of their own.
    long moved = Math.min(ownBefore - own, others - othersBefore);
    boolean inVain = asked > 0 && moved * MOVED_PART < asked;
    pause =
        shedding && inVain
            ? Comparators.min(pause.multipliedBy(PAUSE_FACTOR), PAUSE_MAX)
            : PAUSE_MIN;
    int excess = (int) (own - mean);
    shedding &= excess > 0;
    asked = shedding ? Math.min(excess, Math.clamp(own / ROUND_PART, ROUND_MIN, ROUND_MAX)) : 0;
    ownBefore = own;
    othersBefore = others;
    return asked;
  }

  /** Returns the time until the next round. */
  Duration pause() {
    return pause;
  }
}
