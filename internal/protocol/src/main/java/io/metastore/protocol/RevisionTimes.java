package io.metastore.protocol;

import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.time.Instant;

/**
 * Rule for the revision of a time, which the history and the archive share. A time stands for the
 * last revision that was made at or before it. The time is refused if the next revision has a time
 * in the future, because that revision may in truth be the earlier one. It is also refused near a
 * step back of the cluster's clock. Stateless.
 */
public final class RevisionTimes {
  /** Step back of the cluster's clock that is no fault: two leaders may each be a second off. */
  public static final Duration STEP_MAX = Duration.ofSeconds(2);

  /** Time by which the cluster's clock may be ahead of the reader's. */
  private static final Duration SKEW_MAX = Duration.ofMinutes(1);

  private static final String IN_DOUBT = "the clock may have been wrong near revision ";

  private RevisionTimes() {}

  /** Returns the latest time that does not count as the future, in microseconds since 1970. */
  public static long presentMicros(Instant now) {
    return EpochMicros.of(now.plus(SKEW_MAX));
  }

  /** Returns true if a time is not in the future, but the time of the next revision is. */
  public static boolean isClockAhead(long timeMicros, long nextMicros, long presentMicros) {
    return timeMicros <= presentMicros && nextMicros > presentMicros;
  }

  /** Returns the refusal of a time in doubt, given the last revision with an earlier time. */
  public static String inDoubt(long revision) {
    return IN_DOUBT + revision + ": give a revision instead. The unfiltered history lists them";
  }

  /** Returns true if a refusal is that of a time in doubt. */
  public static boolean isInDoubt(RefusedException refusal) {
    return String.valueOf(refusal.getMessage()).contains(IN_DOUBT);
  }
}
