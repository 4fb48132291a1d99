package io.metastore.raft.explorer;

import io.metastore.api.AutoCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What a seed decides about automatic membership.
 *
 * @param voters wanted number of voters; 0 for a fixed list of members
 * @param founders number of instances that must meet to found a cluster
 * @param orderlyStops false if no instance stops in order, so that nothing excuses fewer voters
 * @param mayShrink true if min-voters is 1, and false if it is not set
 */
record InstancePlan(int voters, int founders, boolean orderlyStops, boolean mayShrink) {
  static final InstancePlan NONE = new InstancePlan(0, 0, false, false);
  static final int COUNT_MAX = 6;
  static final Duration REPLACE_AFTER = Plan.ELECTION.multipliedBy(6);

  /** The other faults need an operator, or hide an instance from those that look for it. */
  private static final List<Fault> FAULTS =
      List.of(
          Fault.DEPOSE,
          Fault.SUSPEND,
          Fault.CUT,
          Fault.SEVER,
          Fault.THROTTLE,
          Fault.SLOW_CONNECT,
          Fault.SHAKE,
          Fault.STALL,
          Fault.LAG,
          Fault.CRASH,
          Fault.KILL,
          Fault.TRANSFER,
          Fault.PURGE,
          Fault.BLOCK);

  static InstancePlan of(long seed, Dice dice) {
    return new InstancePlan(
        dice.chance(0.8) ? 3 : 5, dice.oneOf(List.of(1, 2, 3)), seed % 3 != 0, seed % 3 == 2);
  }

  boolean isOn() {
    return voters > 0;
  }

  List<Fault> faults(Dice dice) {
    List<Fault> faults = new ArrayList<>(List.of(Fault.ISOLATE));
    FAULTS.stream().filter(fault -> dice.chance(0.6)).forEach(faults::add);
    if (orderlyStops) {
      faults.add(Fault.STOP);
    }
    return List.copyOf(faults);
  }

  AutoCluster settings(Stage stage, List<String> addresses) {
    AutoCluster plain =
        AutoCluster.of("seed-" + stage.plan.seed(), addresses)
            .withVoters(voters)
            .withFounders(founders)
            .withReplaceAfter(stage.scaled(REPLACE_AFTER));
    return mayShrink ? plain.withMinVoters(1) : plain;
  }
}
