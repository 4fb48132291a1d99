package io.metastore.core.compact;

import java.util.concurrent.TimeUnit;

/**
 * Size of each step of a purge, and length of the pause after it.
 *
 * <p><b>A purge is faster than the writes.</b> For every four changes that are written during a
 * purge, it owes five entries of LOG. A debt of one step ends the pause, and a larger debt makes
 * the steps larger. So the history shrinks during a purge at any rate of writes.
 *
 * <pre>
 *   changes during a step and its pause     100    400    8000
 *   pause                                   full   ends   none
 *   entries in a step                       500    500    10 000
 * </pre>
 *
 * <p><b>Without a debt, it leaves the machine to the writers.</b> A removal costs the engine more
 * time than the step took, later and in threads of its own. While there are writes, the pause is
 * therefore a multiple of the step's time. The factor begins at 1, because a short purge ends
 * before that cost matters, and grows with each step. Without writes it is 1. If a purge is not
 * complete when the next mark arrives, the pause is halved, and again with each further mark.
 *
 * <p>On a busy machine, the time of a step includes waiting for a processor, which costs the engine
 * nothing. The pause therefore depends on the shortest of the last steps.
 *
 * <p>Not thread-safe.
 */
final class PurgePace {
  /** Number of entries in a usual step: a write waits about a millisecond for its commit. */
  static final int STEP_ENTRIES_MIN = 500;

  /** Number of entries in the largest step, which bounds its memory. */
  static final int STEP_ENTRIES_MAX = 1 << 16;

  /** Entries that a purge owes for each change. More would cost the writers latency. */
  private static final double ENTRIES_PER_CHANGE = 1.25;

  /** Fraction of the debt that one step pays, so that a burst of writes makes no long step. */
  private static final int DEBT_PART = 8;

  /**
   * Number of marks after which the pause is not halved any further: it is practically zero then.
   */
  private static final int BEHIND_MAX = 16;

  /** Number of steps after which the factor grows by one. */
  private static final int STEPS_PER_GROWTH = 2;

  /** Fraction by which the time of a step may grow from one step to the next. */
  private static final int LONGER_PART = 8;

  /**
   * Limit of a multiplied pause. Steps with long keys are slow, and few writes would hold them up.
   */
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(150);

  private final int factorMax;
  private long written;
  private int behind;
  private long steps;
  // Number of entries that the purge owes.
  private double debt;
  // Time of a step without waiting for a processor; 0 before the first step.
  private long undisturbedNanos;

  /**
   * Creates the pace of a store.
   *
   * @param factorMax largest ratio of a pause to the time of a step, at least 1
   * @param written the newest revision
   */
  PurgePace(int factorMax, long written) {
    this.factorMax = factorMax;
    this.written = written;
  }

  /** Called when a new mark arrives before the data below the previous ones is removed. */
  void fellBehind() {
    behind = Math.min(behind + 1, BEHIND_MAX);
  }

  /** Called for changes that are written while something is left to remove. */
  void wrote(long changes) {
    debt += ENTRIES_PER_CHANGE * (double) changes;
  }

  /** Called when a step with this number of entries is committed. */
  void removed(int entries) {
    debt = Math.max(0, debt - entries);
  }

  /** Returns true if the next step must not wait for the end of the pause. */
  boolean isStepDue() {
    return debt >= STEP_ENTRIES_MIN;
  }

  /** Returns the number of entries for the next step. */
  int stepEntries() {
    return Math.clamp((long) debt / DEBT_PART, STEP_ENTRIES_MIN, STEP_ENTRIES_MAX);
  }

  /** Called when everything is removed, or the store is replaced. */
  void caughtUp() {
    debt = 0;
    behind = 0;
    steps = 0;
    undisturbedNanos = 0;
  }

  /**
   * Returns the length of the next pause, unless a step {@linkplain #isStepDue is due} earlier.
   *
   * @param stepNanos time that the step took to compute
   * @param newest the store's newest revision after the step
   */
  long pauseNanos(long stepNanos, long newest) {
    boolean quiet = newest == written;
    written = newest;
    undisturbedNanos =
        undisturbedNanos == 0
            ? stepNanos
            : Math.min(stepNanos, undisturbedNanos + undisturbedNanos / LONGER_PART + 1);
    steps++;
    long factor = Math.min(factorMax, 1 + steps / STEPS_PER_GROWTH);
    long pause = Math.max(undisturbedNanos, Math.min(factor * undisturbedNanos, PAUSE_NANOS_MAX));
    return quiet ? undisturbedNanos : pause >> behind;
  }
}
