package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Pure function from the state of the members to their next change. Immutable.
 *
 * <p>A successor gets its vote before the voter that it replaces is removed. So silence alone never
 * lowers the number of failures that the voters survive. A voter that stops without a successor
 * keeps its vote, unless the others would then lack a majority. A healthy member that stays is
 * never removed.
 *
 * @param seats all members except replicas
 * @param leader id of the leader, which is a healthy voter
 * @param pending ids of promoted members whose votes do not count yet
 * @param forming true while a cluster that has just started lacks its first voters
 */
record MemberPolicy(
    List<Seat> seats, long leader, AutoCluster settings, List<Long> pending, boolean forming) {
  /** Well below the time for which a stopping voter waits for its successor. */
  private static final Duration PROBATION_MAX = Duration.ofSeconds(5);

  /** Two voters in one zone weigh more than all voters on one node. */
  private static final int ZONE_WEIGHT = 10;

  /** Condition of a member as the leader sees it, from the best to the worst. */
  enum Fitness {
    HEALTHY,
    /** It answers, but has not caught up. */
    BEHIND,
    SILENT,
    /** It may be replaced: it has stopped, or has been of no use for too long. */
    GONE
  }

  /**
   * State of one member.
   *
   * @param leaving true if it has said that it stops
   * @param steady time for which it has been healthy without a break
   * @param zone empty if it names none, like the node
   */
  record Seat(
      long id,
      boolean voter,
      Fitness fitness,
      boolean leaving,
      Duration steady,
      String zone,
      String node) {
    boolean hasDomain() {
      return !zone.isEmpty() || !node.isEmpty();
    }

    /** Returns the weight of the failure domains that two members share. */
    int closenessTo(Seat other) {
      return id == other.id
          ? 0
          : (!zone.isEmpty() && zone.equals(other.zone) ? ZONE_WEIGHT : 0)
              + (!node.isEmpty() && node.equals(other.node) ? 1 : 0);
    }

    boolean isReliable() {
      return fitness == Fitness.HEALTHY && !leaving;
    }

    boolean isOutgoing() {
      return leaving || fitness == Fitness.GONE;
    }
  }

  /** What happens to a member. */
  enum Measure {
    PROMOTE,
    REMOVE,
    MAKE_LEADER,
    /** It may stop, and stays a voter. From then on it counts as gone. */
    EXCUSE
  }

  /** Change of the members. */
  record Move(Measure measure, long member) {}

  MemberPolicy {
    pending = List.copyOf(pending);
    // The member in the worst condition goes first, and the leader last.
    seats =
        seats.stream()
            .sorted(
                Comparator.comparing(Seat::fitness)
                    .reversed()
                    .thenComparing(seat -> seat.id() == leader))
            .toList();
  }

  /** Returns the next change; empty if none is due, or none is safe. */
  Optional<Move> next() {
    if (allStop()) {
      return Optional.empty();
    }
    return first(Measure.REMOVE, seat -> !seat.voter() && seat.isOutgoing())
        .or(() -> release(this::isReplaced))
        .or(this::promote)
        .or(this::stopWithoutSuccessor);
  }

  private Optional<Move> stopWithoutSuccessor() {
    if (voters(Seat::isReliable) == 0) {
      return Optional.empty();
    }
    if (isMajority(Seat::isReliable)) {
      return first(Measure.EXCUSE, Seat::leaving).flatMap(this::afterLeadership);
    }
    if (isMajority(seat -> !seat.isOutgoing())) {
      // It is still open whether the stop ends the majority.
      return Optional.empty();
    }
    // A successor may still be starting, and can get its vote only while the majority lasts.
    return mayShrink() ? release(Seat::leaving) : Optional.empty();
  }

  /** Returns true if the voters that stay can be the majority of a cluster that is large enough. */
  private boolean mayShrink() {
    return 2 * voters(seat -> !seat.isOutgoing() && !pending.contains(seat.id())) > votersMin();
  }

  /**
   * Without a setting, a cluster keeps its redundancy. One that has none may shrink, so that a
   * single instance can hand over to its successor.
   */
  private int votersMin() {
    if (settings.minVoters() > 0) {
      return settings.minVoters();
    }
    return voters(seat -> true) >= VoterShortage.REDUNDANT ? VoterShortage.REDUNDANT : 1;
  }

  /** Returns true if nobody could take over. All then stay members, so that each disk counts. */
  boolean allStop() {
    return seats.stream().allMatch(Seat::isOutgoing);
  }

  /**
   * Returns true if most voters stay, each by its own word or because it has a fixed list.
   *
   * @param reports those of the members that answer
   */
  boolean keepsMajority(Map<Long, InstanceState> reports) {
    Predicate<Seat> catchesUp =
        seat ->
            seat.fitness() == Fitness.BEHIND && !seat.leaving() && reports.containsKey(seat.id());
    return isMajority(catchesUp.or(Seat::isReliable).and(seat -> !pending.contains(seat.id())));
  }

  /** Returns the stopping members if they are about to end the majority; otherwise none. */
  List<Long> awaitingSeal(Map<Long, InstanceState> reports) {
    List<Long> leaving =
        seats.stream().filter(Seat::leaving).map(Seat::id).filter(reports::containsKey).toList();
    boolean due = allStop() || reports.values().stream().anyMatch(InstanceState::getOverdue);
    return due && !keepsMajority(reports) ? leaving : List.of();
  }

  /** Returns true if no change of the voters is due, and no voter's fate is open. */
  boolean isSettled() {
    return next().isEmpty()
        && voters(seat -> !seat.isReliable() && seat.fitness() != Fitness.GONE) == 0
        && !awaitsFounders();
  }

  /** Returns true if a member votes or could take over a vote, so that another one may stop. */
  boolean isReady(long member) {
    return isSettled()
        && Stream.concat(seats.stream().filter(Seat::voter), steadyFor(probation()))
            .anyMatch(seat -> seat.id() == member && seat.isReliable());
  }

  /** Returns the number of voters with which a cluster begins. */
  static int founders(AutoCluster settings) {
    return Math.min(settings.founders(), settings.voters());
  }

  /** A successor may fail between its promotion and its vote. It then replaces nobody. */
  private boolean isReplaced(Seat voter) {
    long count = voters(seat -> pending.contains(voter.id()) || !pending.contains(seat.id()));
    // Four voters survive no more failures than three, so a lost fourth one only does harm.
    return voter.isOutgoing() && (count > settings.voters() || (count == 4 && votersMin() < 4));
  }

  private Optional<Move> promote() {
    long staying = voters(seat -> !seat.isOutgoing());
    if (staying >= settings.voters() || voters(seat -> true) > settings.voters()) {
      return Optional.empty();
    }
    // A vote stays where it is given, so the first ones wait for instances that may be better
    // placed.
    return candidates(staying)
        .filter(seat -> crowding(seat) == 0 || !awaitsFounders())
        .min(
            Comparator.comparingInt(this::crowding)
                .thenComparing(Seat::steady, Comparator.reverseOrder()))
        .map(seat -> new Move(Measure.PROMOTE, seat.id()));
  }

  private boolean awaitsFounders() {
    return forming && seats.stream().anyMatch(seat -> seat.fitness() == Fitness.BEHIND);
  }

  /**
   * Returns the learners that have been steady for long enough. An only voter works alone, and any
   * further vote makes it depend on others. So these must prove themselves after they are ready,
   * when their programs have started. A lone second voter needs longest: it adds only a copy.
   */
  private Stream<Seat> candidates(long staying) {
    if (forming && staying + steadyFor(Duration.ZERO).count() >= founders(settings)) {
      return steadyFor(Duration.ZERO);
    }
    if (staying != 1) {
      // A cluster that grows leaves the majority with the voters that have proved themselves.
      // A voter that keeps crashing delays the readiness of the next one, and so its first crash.
      long proven = voters(this::isProven);
      boolean outnumbered = voters(Seat::isOutgoing) == 0 && 2 * proven == staying + 1;
      return steadyFor(outnumbered ? longProbation() : probation());
    }
    if (voters(Seat::isOutgoing) > 0 && !mayShrink()) {
      return steadyFor(probation());
    }
    Duration ofPair = voters(Seat::isOutgoing) > 0 ? probation() : settings.replaceAfter();
    return steadyFor(steadyFor(ofPair).count() >= 2 ? ofPair : longProbation());
  }

  private boolean isProven(Seat seat) {
    return seat.isReliable() && seat.steady().compareTo(settings.replaceAfter()) >= 0;
  }

  private Duration probation() {
    return Collections.min(List.of(settings.replaceAfter().dividedBy(5), PROBATION_MAX));
  }

  private Duration longProbation() {
    return settings.replaceAfter().multipliedBy(3);
  }

  private Stream<Seat> steadyFor(Duration period) {
    return seats.stream()
        .filter(seat -> !seat.voter() && seat.isReliable() && seat.steady().compareTo(period) >= 0);
  }

  /**
   * Returns a voter whose restart would spread the votes better. The log has no command that takes
   * a vote back, and a removal would interrupt the voter's callers. So this is left to an operator.
   */
  Optional<Long> crowdedVoter() {
    if (voters(seat -> !isProven(seat) || !seat.hasDomain()) > 0) {
      return Optional.empty();
    }
    return seats.stream()
        .filter(seat -> seat.voter() && hasBetterPlace(seat))
        .max(Comparator.comparingInt(this::crowding))
        .map(Seat::id);
  }

  private boolean hasBetterPlace(Seat voter) {
    return steadyFor(longProbation())
        .filter(Seat::hasDomain)
        .anyMatch(learner -> crowding(learner) - learner.closenessTo(voter) < crowding(voter));
  }

  /** Returns how close a member is to the voters that stay. */
  private int crowding(Seat member) {
    return seats.stream()
        .filter(seat -> seat.voter() && !seat.isOutgoing())
        .mapToInt(member::closenessTo)
        .sum();
  }

  private Optional<Move> release(Predicate<Seat> due) {
    return seats.stream().filter(due.and(Seat::voter)).findFirst().flatMap(this::stepToRemove);
  }

  private Optional<Move> stepToRemove(Seat voter) {
    if (!isDispensable(voter)) {
      // It stops in any case, and would leave the others waiting for a lost voter.
      return first(
          Measure.REMOVE,
          seat ->
              voter.leaving()
                  && seat.voter()
                  && seat.fitness() == Fitness.GONE
                  && isDispensable(seat));
    }
    return afterLeadership(new Move(Measure.REMOVE, voter.id()));
  }

  /** A leader leaves its own end to the next leader. */
  private Optional<Move> afterLeadership(Move end) {
    return end.member() == leader
        ? first(Measure.MAKE_LEADER, seat -> seat.voter() && seat.isReliable())
        : Optional.of(end);
  }

  private boolean isMajority(Predicate<Seat> which) {
    return 2 * voters(which) > voters(seat -> true);
  }

  /** Returns true if most of the other voters are healthy. */
  private boolean isDispensable(Seat voter) {
    Predicate<Seat> other = seat -> seat.id() != voter.id();
    return 2 * voters(other.and(seat -> seat.fitness() == Fitness.HEALTHY)) > voters(other);
  }

  private long voters(Predicate<Seat> which) {
    return seats.stream().filter(which.and(Seat::voter)).count();
  }

  private Optional<Move> first(Measure measure, Predicate<Seat> which) {
    return seats.stream().filter(which).findFirst().map(seat -> new Move(measure, seat.id()));
  }
}
