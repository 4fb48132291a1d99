package io.metastore.raft.explorer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What a seed decides before its schedule begins: the cluster, and the mix of faults. Each schedule
 * leaves out some kinds of faults, so that the others meet more often (Groce et al., "Swarm
 * Testing", 2012).
 *
 * @param learners number of learners that join before the faults begin
 * @param slowElection true if the faults follow an election in which new connections are slow
 * @param early true if the faults begin before the first election
 * @param strict true if the leader refuses changes of members that could cost the majority
 * @param messageRate probability that an ordinary message is disturbed
 * @param leakRate probability that a request on a cut link gets through at the next term
 * @param momentRate probability that a {@link Moment} causes a fault
 * @param lagRate probability that a member pauses before it applies entries
 * @param faults kinds of faults; a kind that is listed twice is twice as likely
 */
record Plan(
    long seed,
    int founders,
    int learners,
    Origin origin,
    boolean slowElection,
    boolean early,
    boolean preVote,
    boolean strict,
    boolean authentication,
    double messageRate,
    double leakRate,
    double momentRate,
    double lagRate,
    List<Fault> faults,
    ReplicaPlan replicas,
    HangPlan hangs,
    InstancePlan instances) {

  static final Duration HEARTBEAT = Duration.ofMillis(30);
  static final Duration ELECTION = Duration.ofMillis(150);

  /** Time for what must happen in the end. A healthy cluster needs a second or two. */
  static final Duration PATIENCE =
      Duration.ofSeconds(Long.getLong("metastore.explorer.patience", 90));

  /** Numbers of founders of consecutive seeds, so that a short exploration has them all. */
  private static final List<Integer> FOUNDERS = List.of(3, 1, 3, 2, 3, 5, 3, 1, 3, 2, 3, 4);

  /** Where the founders' data directories come from. */
  enum Origin {
    EMPTY,
    ONE_BACKUP,
    /** The last founder has another backup than the others, with the same keys. */
    TWO_BACKUPS
  }

  static Plan of(long seed) {
    Dice dice = new Dice(seed, "plan");
    int founders = FOUNDERS.get(Math.floorMod(seed, FOUNDERS.size()));
    Origin origin =
        dice.chance(0.8)
            ? Origin.EMPTY
            : founders > 1 && dice.chance(0.5) ? Origin.TWO_BACKUPS : Origin.ONE_BACKUP;
    boolean early = origin == Origin.TWO_BACKUPS || dice.chance(founders == 1 ? 0.1 : 0.2);
    boolean hasLearners = !early && founders < 4 && (founders == 1 || dice.chance(0.2));
    return new Plan(
        seed,
        founders,
        hasLearners ? dice.oneOf(List.of(1, 1, 2)) : 0,
        origin,
        /* slowElection= */ !early && founders > 1 && dice.chance(0.3),
        early,
        /* preVote= */ dice.chance(0.75),
        /* strict= */ dice.chance(0.5),
        /* authentication= */ !early && dice.chance(0.3),
        dice.oneOf(List.of(0.002, 0.01, 0.03)),
        dice.oneOf(List.of(0.0, 0.5, 1.0, 1.0)),
        dice.oneOf(List.of(0.1, 0.25, 0.5)),
        dice.oneOf(hasLearners ? List.of(0.3, 0.5) : List.of(0.0, 0.05, 0.3)),
        faults(dice, founders),
        ReplicaPlan.of(seed, origin),
        HangPlan.of(seed, founders, origin),
        InstancePlan.NONE);
  }

  /** Returns the plan of a cluster with automatic membership. Its founders start together. */
  static Plan withInstances(long seed) {
    Dice dice = new Dice(seed, "instances");
    Plan rates = of(seed);
    InstancePlan instances = InstancePlan.of(seed, dice);
    return new Plan(
        seed,
        dice.oneOf(List.of(3, 3, 4)),
        /* learners= */ 0,
        Origin.EMPTY,
        /* slowElection= */ false,
        /* early= */ dice.chance(0.15),
        rates.preVote,
        /* strict= */ true,
        /* authentication= */ false,
        rates.messageRate,
        rates.leakRate,
        rates.momentRate,
        rates.lagRate,
        instances.faults(dice),
        new ReplicaPlan(0, false, false),
        HangPlan.NONE,
        instances);
  }

  private static List<Fault> faults(Dice dice, int founders) {
    List<Fault> faults = new ArrayList<>();
    // These need a majority without the member that they hit.
    if (founders > 2) {
      faults.addAll(List.of(Fault.ISOLATE, Fault.ISOLATE, Fault.DEPOSE, Fault.DEPOSE));
      faults.addAll(Collections.nCopies(5, Fault.SEVER));
      faults.addAll(Collections.nCopies(3, Fault.SHIFT));
      faults.addAll(Collections.nCopies(3, Fault.SUSPEND));
    }
    faults.addAll(Collections.nCopies(4, Fault.STRAND));
    if (founders < 3 || dice.chance(0.25)) {
      faults.addAll(Collections.nCopies(4, Fault.ADD_VOTER));
      faults.addAll(Collections.nCopies(2, Fault.ADD_LEARNER));
      faults.addAll(Collections.nCopies(3, Fault.PROMOTE));
      faults.addAll(Collections.nCopies(founders < 3 ? 5 : 12, Fault.REMOVE));
    }
    for (Fault fault : Fault.values()) {
      if (dice.chance(0.6)) {
        faults.addAll(Collections.nCopies((int) dice.between(1, 4), fault));
      }
    }
    return List.copyOf(faults);
  }
}
