package io.metastore.raft.explorer;

import io.metastore.raft.transport.RequestKind;
import java.util.List;

/**
 * Choice of what happens to a message. Messages of elections and snapshots are few, and are
 * disturbed far more often than others. So are those on a link that is cut.
 */
final class Fates {
  /** Arrives after a time. */
  static final String DELAY = "delay";

  /** Is lost after a time, and its connection ends, as it does in TCP. */
  static final String DROP = "drop";

  /** Arrives a moment before the first request of a later term, also if the link is cut. */
  static final String BEFORE_NEXT_TERM = "before-next-term";

  /** Arrives some time after the receiver has learned of a later term, also if the link is cut. */
  static final String AFTER_NEXT_TERM = "after-next-term";

  /** Arrives now, and again after a time. */
  static final String REPEAT = "repeat";

  /** Arrives now, and again some time after the receiver has learned of a later term. */
  static final String REPEAT_NEXT_TERM = "repeat-next-term";

  /** Arrives, and after a time at another member too. */
  static final String ALSO_TO = "also-to";

  private static final double RARE_RATE = 0.15;

  private Fates() {}

  /**
   * Chooses the fate of a request.
   *
   * @param members names of all members
   */
  static Decision ofRequest(
      Dice dice, Plan plan, RequestKind kind, boolean cut, List<String> members) {
    if (cut && dice.chance(plan.leakRate())) {
      return dice.chance(0.75)
          ? Decision.of(BEFORE_NEXT_TERM)
          : Decision.of(AFTER_NEXT_TERM, dice.between(1, 600));
    }
    if (!dice.chance(rate(plan, kind))) {
      return Decision.NONE;
    }
    // A question may change the members, and nothing promises that it can be asked twice.
    if (kind == RequestKind.QUESTION || dice.chance(0.5)) {
      return dice.chance(0.15) ? Decision.of(BEFORE_NEXT_TERM) : late(dice);
    }
    long millis = dice.between(1, 800);
    return dice.oneOf(
        List.of(
            Decision.of(REPEAT, millis),
            Decision.of(REPEAT_NEXT_TERM, millis),
            Decision.of(REPEAT_NEXT_TERM, millis),
            plan.faults().contains(Fault.MISROUTE)
                ? Decision.of(ALSO_TO, dice.oneOf(members), millis)
                : Decision.of(REPEAT, millis)));
  }

  /** Chooses the fate of the answer to a request. */
  static Decision ofAnswer(Dice dice, Plan plan, RequestKind kind) {
    return dice.chance(rate(plan, kind) / 2) ? late(dice) : Decision.NONE;
  }

  private static Decision late(Dice dice) {
    return Decision.of(
        dice.oneOf(List.of(DELAY, DELAY, DELAY, DELAY, DROP, DROP, AFTER_NEXT_TERM)),
        dice.between(2, 500));
  }

  private static double rate(Plan plan, RequestKind kind) {
    return switch (kind) {
      case VOTE -> RARE_RATE;
      case ELECTION, SNAPSHOT -> 3 * RARE_RATE;
      case COMMIT -> plan.messageRate() / 4;
      default -> plan.messageRate();
    };
  }
}
