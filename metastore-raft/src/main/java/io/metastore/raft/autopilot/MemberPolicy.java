package io.metastore.raft.autopilot;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Pure function from the state of the members to their next change. Immutable.
 *
 * <p>A successor gets its vote before the voter that it replaces is removed. So silence alone never
 * leaves fewer voters than there were. A healthy member that stays is never removed.
 *
 * @param seats all members except replicas
 * @param leader id of the leader, which is a healthy voter
 * @param target wanted number of voters
 * @param pending ids of promoted members whose votes do not count yet
 */
record MemberPolicy(List<Seat> seats, long leader, int target, List<Long> pending) {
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
   */
  record Seat(long id, boolean voter, Fitness fitness, boolean leaving) {
    boolean answers() {
      return fitness == Fitness.HEALTHY || fitness == Fitness.BEHIND;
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
        .or(() -> voters(seat -> true) > target ? release(this::isReplaced) : promote())
        .or(() -> voters(Seat::isReliable) > 0 ? release(Seat::leaving) : Optional.empty());
  }

  /** Returns true if nobody could take over. All then stay members, so that each disk counts. */
  boolean allStop() {
    return seats.stream().noneMatch(seat -> seat.answers() && !seat.leaving());
  }

  /** Returns true if no change of the voters is due, and no voter's fate is open. */
  boolean isSettled() {
    return next().isEmpty()
        && voters(seat -> !seat.isReliable() && seat.fitness() != Fitness.GONE) == 0;
  }

  /** A successor may fail between its promotion and its vote. It then replaces nobody. */
  private boolean isReplaced(Seat voter) {
    return voter.isOutgoing()
        && (pending.contains(voter.id()) || voters(seat -> !pending.contains(seat.id())) > target);
  }

  private Optional<Move> promote() {
    return voters(seat -> !seat.isOutgoing()) < target
        ? first(Measure.PROMOTE, seat -> !seat.voter() && seat.isReliable())
        : Optional.empty();
  }

  private Optional<Move> release(Predicate<Seat> due) {
    return seats.stream().filter(due.and(Seat::voter)).findFirst().flatMap(this::stepToRemove);
  }

  private Optional<Move> stepToRemove(Seat voter) {
    if (!isDispensable(voter)) {
      // It stops in any case, and would leave the others waiting for a silent voter.
      return first(
          Measure.REMOVE,
          seat -> voter.leaving() && seat.voter() && !seat.answers() && isDispensable(seat));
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
