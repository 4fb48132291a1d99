package io.metastore.raft.options;

import java.time.Duration;

/**
 * Options of the search for members whose store differs from the others'. Members always compare
 * what they write. Comparisons of their whole stores read everything, so by default they are daily.
 *
 * @param interval time between two comparisons; positive
 * @param rebuild true if a member with a wrong store replaces it by a snapshot of the leader's;
 *     false if it ends
 * @param wholeInterval time between two comparisons of whole stores; zero for none
 * @param afterCompaction true to compare whole stores after each compaction
 * @param atStart true to compare this member's whole store when it has started
 */
public record DivergenceOptions(
    Duration interval,
    boolean rebuild,
    Duration wholeInterval,
    boolean afterCompaction,
    boolean atStart) {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** The defaults. */
  public static final DivergenceOptions DEFAULT =
      new DivergenceOptions(INTERVAL, true, Duration.ofDays(1), false, false);
}
