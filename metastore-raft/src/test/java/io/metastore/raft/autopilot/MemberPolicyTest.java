package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.autopilot.MemberPolicy.Fitness;
import io.metastore.raft.autopilot.MemberPolicy.Measure;
import io.metastore.raft.autopilot.MemberPolicy.Move;
import io.metastore.raft.autopilot.MemberPolicy.Seat;
import io.metastore.testkit.storage.Seed;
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
      MemberPolicy first = randomState();
      MemberPolicy now = first;
      for (int steps = 0; now.next().isPresent(); steps++) {
        assertTrue(steps <= 2 * first.seats().size(), first::toString);
        now = checkedStep(now, now.next().get());
      }
      checkEnd(first, now);
    }
  }

  @Test
  void aSuccessorThatFailsBeforeItsVoteCountsReplacesNobody() {
    assertEquals(Optional.empty(), withPendingSuccessor(Fitness.SILENT).next());
    assertEquals(
        Optional.of(new Move(Measure.REMOVE, 3)), withPendingSuccessor(Fitness.GONE).next());
  }

  private static MemberPolicy withPendingSuccessor(Fitness fitness) {
    List<Seat> seats =
        List.of(
            new Seat(0, true, Fitness.HEALTHY, false),
            new Seat(1, true, Fitness.HEALTHY, false),
            new Seat(2, true, Fitness.GONE, false),
            new Seat(3, true, fitness, false));
    return new MemberPolicy(seats, 0, 3, List.of(3L));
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
      seats.add(new Seat(id, id < voters, fitness, random.nextDouble() < leaving));
    }
    Collections.shuffle(seats, random);
    return new MemberPolicy(seats, 0, target, List.of());
  }

  private static MemberPolicy checkedStep(MemberPolicy before, Move move) {
    Supplier<@Nullable String> where = () -> move + " in " + before;
    List<Seat> seats = new ArrayList<>(before.seats());
    Seat moved = seats.stream().filter(seat -> seat.id() == move.member()).findFirst().get();
    seats.remove(moved);
    if (move.measure() == Measure.REMOVE) {
      assertTrue(moved.id() != before.leader() && (moved.leaving() || !moved.answers()), where);
    } else {
      assertTrue(moved.isReliable() && moved.voter() != (move.measure() == Measure.PROMOTE), where);
      seats.add(new Seat(moved.id(), true, moved.fitness(), false));
    }
    long leader = move.measure() == Measure.MAKE_LEADER ? moved.id() : before.leader();
    MemberPolicy after = new MemberPolicy(seats, leader, before.target(), List.of());
    long voters = count(after, Seat::voter);
    assertTrue(voters <= after.target() + 1, where);
    assertTrue(2 * count(after, s -> s.voter() && s.fitness() == Fitness.HEALTHY) > voters, where);
    if (count(before, seat -> seat.voter() && seat.leaving()) == 0) {
      assertTrue(voters >= Math.min(before.target(), count(before, Seat::voter)), where);
      assertFalse(moved.fitness() == Fitness.SILENT && !moved.leaving(), where);
    }
    return after;
  }

  private static void checkEnd(MemberPolicy first, MemberPolicy end) {
    Supplier<@Nullable String> where = () -> first + " ends as " + end;
    if (first.allStop()) {
      assertEquals(first, end);
    } else if (count(end, seat -> seat.fitness() == Fitness.BEHIND) == 0) {
      assertEquals(0, count(end, s -> s.leaving() || (!s.voter() && s.isOutgoing())), where);
      if (count(end, seat -> !seat.voter() && seat.isReliable()) > 0) {
        assertEquals(0, count(end, Seat::isOutgoing), where);
        assertTrue(count(end, Seat::voter) >= end.target(), where);
      }
      assertEquals(
          count(end, s -> s.voter() && s.fitness() == Fitness.SILENT) == 0, end.isSettled(), where);
    }
  }

  private static long count(MemberPolicy state, Predicate<Seat> which) {
    return state.seats().stream().filter(which).count();
  }
}
