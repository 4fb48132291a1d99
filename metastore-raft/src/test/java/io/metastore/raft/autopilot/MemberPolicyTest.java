package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.raft.autopilot.MemberPolicy.Fitness;
import io.metastore.raft.autopilot.MemberPolicy.Measure;
import io.metastore.raft.autopilot.MemberPolicy.Move;
import io.metastore.raft.autopilot.MemberPolicy.Seat;
import io.metastore.testkit.storage.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Follows the policy from random states to its end, and checks each step. */
final class MemberPolicyTest {
  private final Random random = Seed.random("MemberPolicyTest");

  @Test
  void eachStepIsSafeAndTheEndIsTheWantedOne() {
    for (int i = 0; i < 5000; i++) {
      follow(randomState());
    }
  }

  private static void follow(MemberPolicy first) {
    MemberPolicy now = first;
    for (int steps = 0; now.next().isPresent(); steps++) {
      assertTrue(steps <= 2 * first.seats().size(), first::toString);
      now = checkedStep(now, now.next().get());
    }
    checkEnd(first, now);
  }

  private static MemberPolicy afterSilence(MemberPolicy state, Fitness fate) {
    List<Seat> seats = new ArrayList<>(state.seats());
    seats.replaceAll(
        s -> s.fitness() == Fitness.SILENT ? seat(s.id(), s.voter(), fate, s.leaving()) : s);
    return policy(seats, state.leader(), state.settings().voters(), List.of());
  }

  private static Seat seat(long id, boolean voter, Fitness fitness, boolean leaving) {
    return new Seat(id, voter, fitness, leaving, Duration.ofHours(1), "", "");
  }

  private static MemberPolicy policy(
      List<Seat> seats, long leader, int voters, List<Long> pending) {
    AutoCluster settings =
        AutoCluster.of("test", List.of("peers:1")).withVoters(voters).withMinVoters(1);
    return new MemberPolicy(seats, leader, settings, pending, /* forming= */ false);
  }

  @Test
  void withinOneZoneAVoteMovesToAnotherNodeWhenItsVoterStops() {
    List<Seat> seats = new ArrayList<>();
    for (String node : List.of("a", "a", "b", "b", "c")) {
      seats.add(
          new Seat(
              seats.size(),
              seats.size() < 3,
              Fitness.HEALTHY,
              false,
              Duration.ofHours(1),
              "z",
              node));
    }
    assertEquals(Optional.empty(), policy(seats.subList(0, 4), 0, 3, List.of()).crowdedVoter());
    assertEquals(Optional.of(1L), policy(seats, 0, 3, List.of()).crowdedVoter());
    assertEquals(Optional.empty(), policy(seats, 0, 3, List.of()).next());
    seats.set(1, new Seat(1, true, Fitness.HEALTHY, true, Duration.ofHours(1), "z", "a"));
    assertEquals(Optional.of(new Move(Measure.PROMOTE, 4)), policy(seats, 0, 3, List.of()).next());
  }

  @Test
  void theFirstVotesWaitForAnInstanceThatMayBeInAnotherZone() {
    List<Seat> seats = new ArrayList<>();
    for (int id = 0; id < 3; id++) {
      seats.add(new Seat(id, id == 0, Fitness.HEALTHY, false, Duration.ZERO, "east", ""));
    }
    AutoCluster settings = AutoCluster.of("test", List.of("peers:1"));
    assertTrue(new MemberPolicy(seats, 0, settings, List.of(), true).next().isPresent());
    seats.add(seat(3, false, Fitness.BEHIND, false));
    assertEquals(Optional.empty(), new MemberPolicy(seats, 0, settings, List.of(), true).next());
  }

  @Test
  void aSuccessorThatFailsBeforeItsVoteCountsReplacesNobody() {
    assertEquals(Optional.empty(), withPendingSuccessor(Fitness.SILENT).next());
    assertEquals(
        Optional.of(new Move(Measure.REMOVE, 3)), withPendingSuccessor(Fitness.GONE).next());
  }

  @Test
  void aSingleInstanceHandsOverToItsSuccessor() {
    AutoCluster settings = AutoCluster.of("test", List.of("peers:1"));
    List<Seat> seats =
        List.of(seat(0, true, Fitness.HEALTHY, false), seat(1, true, Fitness.HEALTHY, true));
    assertEquals(
        Optional.of(new Move(Measure.REMOVE, 1)),
        new MemberPolicy(seats, 0, settings, List.of(), false).next());
  }

  @Test
  void aStopThatEndsTheMajorityOfThreeWaitsForASuccessor() {
    AutoCluster settings = AutoCluster.of("test", List.of("peers:1"));
    List<Seat> seats =
        new ArrayList<>(
            List.of(
                seat(0, true, Fitness.HEALTHY, false),
                seat(1, true, Fitness.HEALTHY, true),
                seat(2, true, Fitness.GONE, false)));
    Supplier<Optional<Move>> next =
        () -> new MemberPolicy(seats, 0, settings, List.of(), false).next();
    assertEquals(Optional.empty(), next.get(), "a successor may be starting");
    seats.add(seat(3, false, Fitness.BEHIND, false));
    assertEquals(Optional.empty(), next.get());
    seats.set(3, new Seat(3, false, Fitness.HEALTHY, false, Duration.ofSeconds(3), "", ""));
    assertEquals(Optional.of(new Move(Measure.PROMOTE, 3)), next.get());
    seats.set(3, seat(3, true, Fitness.BEHIND, false));
    assertEquals(Optional.empty(), new MemberPolicy(seats, 0, settings, List.of(3L), false).next());
  }

  private static MemberPolicy withPendingSuccessor(Fitness fitness) {
    List<Seat> seats =
        List.of(
            seat(0, true, Fitness.HEALTHY, false),
            seat(1, true, Fitness.HEALTHY, false),
            seat(2, true, Fitness.GONE, false),
            seat(3, true, fitness, false));
    return policy(seats, 0, 3, List.of(3L));
  }

  private MemberPolicy randomState() {
    int target = random.nextBoolean() ? 3 : 5;
    int voters = random.nextInt(1, target + 2);
    double leaving = random.nextBoolean() ? 0 : random.nextDouble();
    List<Seat> seats = new ArrayList<>();
    for (int id = 0, count = voters + random.nextInt(6); id < count; id++) {
      // A leader has a healthy majority.
      boolean healthy = 2 * id <= voters || random.nextBoolean();
      Fitness fitness =
          healthy ? Fitness.HEALTHY : List.of(Fitness.values()).get(random.nextInt(4));
      seats.add(seat(id, id < voters, fitness, random.nextDouble() < leaving));
    }
    Collections.shuffle(seats, random);
    return policy(seats, 0, target, List.of());
  }

  private static MemberPolicy checkedStep(MemberPolicy before, Move move) {
    Supplier<@Nullable String> where = () -> move + " in " + before;
    List<Seat> seats = new ArrayList<>(before.seats());
    Seat moved = seats.stream().filter(seat -> seat.id() == move.member()).findFirst().get();
    seats.remove(moved);
    if (move.measure() == Measure.REMOVE) {
      assertTrue(
          moved.id() != before.leader() && (moved.leaving() || moved.fitness() == Fitness.GONE),
          where);
    } else if (move.measure() == Measure.EXCUSE) {
      assertTrue(moved.id() != before.leader() && moved.voter() && moved.leaving(), where);
      seats.add(seat(moved.id(), true, Fitness.GONE, false));
    } else {
      assertTrue(moved.isReliable() && moved.voter() != (move.measure() == Measure.PROMOTE), where);
      seats.add(seat(moved.id(), true, moved.fitness(), false));
    }
    long leader = move.measure() == Measure.MAKE_LEADER ? moved.id() : before.leader();
    MemberPolicy after = policy(seats, leader, before.settings().voters(), List.of());
    long voters = count(after, Seat::voter);
    assertTrue(voters <= after.settings().voters() + 1, where);
    assertTrue(2 * count(after, s -> s.voter() && s.fitness() == Fitness.HEALTHY) > voters, where);
    if (count(before, seat -> seat.voter() && seat.leaving()) == 0
        || 2 * count(before, seat -> seat.voter() && !seat.isOutgoing())
            > count(before, Seat::voter)) {
      long kept = Math.min(before.settings().voters(), count(before, Seat::voter));
      assertTrue(voters >= (kept == 4 ? 3 : kept), where);
      assertFalse(moved.fitness() == Fitness.SILENT && !moved.leaving(), where);
    }
    return after;
  }

  private static void checkEnd(MemberPolicy first, MemberPolicy end) {
    Supplier<@Nullable String> where = () -> first + " ends as " + end;
    if (first.allStop()) {
      assertEquals(first, end);
    } else if (count(end, seat -> seat.fitness() == Fitness.BEHIND) == 0) {
      if (count(end, Seat::leaving) > 0 && count(end, s -> s.fitness() == Fitness.SILENT) > 0) {
        // A stopping voter waits until it is known whether a silent member returns.
        follow(afterSilence(end, Fitness.HEALTHY));
        follow(afterSilence(end, Fitness.GONE));
        return;
      }
      assertEquals(0, count(end, s -> s.leaving() || (!s.voter() && s.isOutgoing())), where);
      if (count(end, seat -> !seat.voter() && seat.isReliable()) > 0) {
        assertEquals(0, count(end, Seat::isOutgoing), where);
        assertTrue(count(end, Seat::voter) >= end.settings().voters(), where);
      }
      assertEquals(
          count(end, s -> s.voter() && s.fitness() == Fitness.SILENT) == 0, end.isSettled(), where);
    }
  }

  private static long count(MemberPolicy state, Predicate<Seat> which) {
    return state.seats().stream().filter(which).count();
  }
}
