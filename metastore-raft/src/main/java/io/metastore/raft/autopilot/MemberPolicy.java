package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Pure function from the state of the members to their next change. Immutable.
 *
 * <p>A successor gets its vote before the voter that it replaces is removed. So silence alone never
 * lowers the number of failures that the voters survive. A healthy member that stays is removed
 * only to spread the votes, because the log has no command that takes a vote back.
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
    /** It has been of no use for so long that it may be replaced. */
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
    MAKE_LEADER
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
        .or(() -> voters(Seat::isReliable) > 0 ? release(Seat::leaving) : Optional.empty())
        .or(this::spread);
  }

  /** Returns true if nobody could take over. All then stay members, so that each disk counts. */
  boolean allStop() {
    return seats.stream().allMatch(Seat::isOutgoing);
  }

  /** Returns true if no change of the voters is due, and no voter's fate is open. */
  boolean isSettled() {
    return next().isEmpty()
        && voters(seat -> !seat.isReliable() && seat.fitness() != Fitness.GONE) == 0
        && !(forming && seats.stream().anyMatch(seat -> seat.fitness() == Fitness.BEHIND));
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
    return voter.isOutgoing() && (count > settings.voters() || count == 4);
  }

  private Optional<Move> promote() {
    long staying = voters(seat -> !seat.isOutgoing());
    return staying < settings.voters() && voters(seat -> true) <= settings.voters()
        ? best(candidates(staying))
        : Optional.empty();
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
      long proven = voters(this::isProven);
      boolean outnumbered = voters(Seat::isOutgoing) == 0 && 2 * proven == staying + 1;
      return steadyFor(outnumbered ? settings.replaceAfter() : probation());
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

  private Optional<Move> best(Stream<Seat> learners) {
    return learners
        .min(
            Comparator.comparingInt(this::crowding)
                .thenComparing(Seat::steady, Comparator.reverseOrder()))
        .map(seat -> new Move(Measure.PROMOTE, seat.id()));
  }

  /** Moves a vote to another failure domain: by one voter more, and then without the worst one. */
  private Optional<Move> spread() {
    List<Seat> voters = seats.stream().filter(Seat::voter).toList();
    if (!voters.stream().allMatch(seat -> isProven(seat) && seat.hasDomain())) {
      return Optional.empty();
    }
    if (voters.size() > settings.voters()) {
      int worst = voters.stream().mapToInt(this::crowding).max().orElseThrow();
      return release(seat -> worst > 0 && crowding(seat) == worst);
    }
    Predicate<Seat> improves =
        learner ->
            voters.stream()
                .anyMatch(
                    voter -> crowding(learner) - learner.closenessTo(voter) < crowding(voter));
    return best(steadyFor(longProbation()).filter(Seat::hasDomain).filter(improves));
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
    return voter.id() == leader
        ? first(Measure.MAKE_LEADER, seat -> seat.voter() && seat.isReliable())
        : Optional.of(new Move(Measure.REMOVE, voter.id()));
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
