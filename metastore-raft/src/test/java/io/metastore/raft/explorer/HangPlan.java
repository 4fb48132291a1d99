package io.metastore.raft.explorer;

/**
 * What a seed decides about disks that hang for good. It has random numbers of its own, so it
 * changes nothing else in a {@link Plan}.
 *
 * @param firstStep number of the step from which on a disk may begin to hang; 0 for never
 * @param furtherSteps number of steps that follow the one in which the first disk hangs
 * @param slowOthers true if all other disks become slow at that moment
 * @param inChange true if the steps end at that number, and the leader's disk hangs in a change of
 *     the members
 */
record HangPlan(int firstStep, int furtherSteps, boolean slowOthers, boolean inChange) {
  static final HangPlan NONE = new HangPlan(0, 0, false, false);

  private static final double SHARE =
      Double.parseDouble(System.getProperty("metastore.explorer.hangs", "0.25"));

  static HangPlan of(long seed, int founders, Plan.Origin origin) {
    Dice dice = new Dice(seed, "hangs");
    if (!dice.chance(SHARE) || founders == 1 || origin == Plan.Origin.TWO_BACKUPS) {
      return NONE;
    }
    return new HangPlan(
        (int) dice.between(1, 6),
        (int) dice.between(1, 4) - 1,
        dice.chance(0.25),
        dice.chance(0.2));
  }

  boolean isOn() {
    return firstStep > 0;
  }
}
