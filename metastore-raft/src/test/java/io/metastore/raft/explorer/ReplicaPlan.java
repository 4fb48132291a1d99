package io.metastore.raft.explorer;

/**
 * What a seed decides about replicas. It has random numbers of its own, so it changes nothing else
 * in a {@link Plan}.
 *
 * @param count number of replicas. The first joins before the faults if the cluster works by then
 * @param selfAdding true if the founders let a replica add itself. Else it is added as a learner
 * @param absence true if the voters must recover from the faults without the replicas
 */
record ReplicaPlan(int count, boolean selfAdding, boolean absence) {
  static final int COUNT_MAX = 2;

  private static final double SHARE =
      Double.parseDouble(System.getProperty("metastore.explorer.replicas", "0.4"));

  static ReplicaPlan of(long seed, Plan.Origin origin) {
    Dice dice = new Dice(seed, "replicas");
    if (!dice.chance(SHARE) || origin == Plan.Origin.TWO_BACKUPS) {
      return new ReplicaPlan(0, false, false);
    }
    return new ReplicaPlan(
        dice.chance(0.5) ? 1 : COUNT_MAX,
        origin == Plan.Origin.EMPTY && dice.chance(0.5),
        dice.chance(0.4));
  }
}
