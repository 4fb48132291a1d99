package io.metastore.raft.explorer;

import io.metastore.core.consensus.ConsensusStatus;
import java.util.List;
import java.util.function.Predicate;

/** Chooses the steps that the {@link Director} carries out. Thread-safe. */
final class Steps {
  /** Argument that names all members. */
  static final String ALL = "all";

  /** Faults for the one member that two majorities have in common. */
  private static final List<Fault> AT_PIVOT =
      List.of(
          Fault.SHAKE,
          Fault.STALL,
          Fault.CRASH,
          Fault.LOSE,
          Fault.LOSE,
          Fault.ROLL_BACK,
          Fault.PURGE);

  /** Faults for a member that is about to be left behind. */
  private static final List<Fault> BEFORE_STRANDING =
      List.of(Fault.LAG, Fault.LAG, Fault.DIVERGE, Fault.DIVERGE, Fault.CRASH, Fault.STALL);

  private final Stage stage;
  private final Cluster cluster;

  Steps(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
  }

  /** Returns a step for a random time. */
  Decision any(Dice dice) {
    return step(dice, victim(dice));
  }

  /**
   * Returns a step for a moment of a member. Often nobody learns in time what the member has just
   * done.
   */
  Decision reaction(Dice dice, String member) {
    return dice.chance(0.25)
        ? step(dice, Fault.ISOLATE, member)
        : step(dice, dice.chance(0.7) ? member : victim(dice));
  }

  private String victim(Dice dice) {
    String any = anyone(dice);
    return dice.chance(0.5) ? stage.logs.latestLeader().orElse(any) : any;
  }

  private String anyone(Dice dice) {
    List<Member> present = cluster.present();
    return dice.oneOf(present.isEmpty() ? cluster.members() : present).name();
  }

  private Decision step(Dice dice, String member) {
    return step(dice, dice.oneOf(stage.plan.faults()), member);
  }

  private Decision step(Dice dice, Fault fault, String member) {
    String verb = fault.verb();
    long millis = dice.between(100, dice.chance(0.3) ? 1500 : 400);
    String other = anyone(dice);
    String group = dice.chance(0.3) && !other.equals(member) ? member + "," + other : member;
    return switch (fault) {
      case ISOLATE -> Decision.of(verb, group, millis + 2 * Plan.ELECTION.toMillis());
      case DEPOSE, SUSPEND -> Decision.of(verb, millis + 4 * Plan.ELECTION.toMillis());
      case SHIFT ->
          Decision.of(
              verb, other, dice.oneOf(AT_PIVOT).verb(), millis + 4 * Plan.ELECTION.toMillis());
      case STRAND -> strand(dice, other, millis + 4 * Plan.ELECTION.toMillis());
      case SLOW_CONNECT ->
          Decision.of(verb, dice.between(50, 4 * Plan.ELECTION.toMillis()), 2 * millis);
      case CUT, MISROUTE ->
          other.equals(member) ? Decision.NONE : Decision.of(verb, member, other, millis);
      case SEVER ->
          Decision.of(
              verb,
              stage.logs.latestLeader().orElse(member),
              dice.chance(0.8) ? ALL : other,
              (millis + Plan.ELECTION.toMillis()) / 2);
      case BLOCK -> Decision.of(verb, member, millis + 4 * Plan.ELECTION.toMillis());
      case SHAKE -> Decision.of(verb, member, millis / 3);
      case STALL, LAG, THROTTLE, STOP, DIVERGE -> Decision.of(verb, member, millis);
      case CRASH, KILL, LOSE, ROLL_BACK, MOVE ->
          Decision.of(verb, dice.chance(0.25) ? member + "," + ALL : group, millis / 2);
      case REMOVE -> Decision.of(verb, member);
      case TRANSFER -> Decision.of(verb, other);
      case PROMOTE -> among(dice, verb, Steps::isLearner);
      case REVIVE -> among(dice, verb, Member::hasLeft);
      case ADD_VOTER, ADD_LEARNER, PURGE -> Decision.of(verb);
    };
  }

  static Decision strand(Dice dice, String member, long millis) {
    Fault before = dice.oneOf(BEFORE_STRANDING);
    // A rebuild fetches a snapshot anyway, which then races with the entries.
    Fault after = dice.chance(before == Fault.DIVERGE ? 0.6 : 0.1) ? Fault.THROTTLE : Fault.PURGE;
    return Decision.of(Fault.STRAND.verb(), member, before.verb(), after.verb(), millis);
  }

  private static boolean isLearner(Member member) {
    return member.run().flatMap(Run::status).filter(ConsensusStatus::learner).isPresent();
  }

  private Decision among(Dice dice, String verb, Predicate<Member> suitable) {
    List<Member> members = cluster.members().stream().filter(suitable).toList();
    return members.isEmpty() ? Decision.NONE : Decision.of(verb, dice.oneOf(members).name());
  }
}
