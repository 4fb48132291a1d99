package io.metastore.raft.explorer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChoicesTest {
  private static Decision decide(Dice dice) {
    return dice.chance(0.5) ? Decision.of(Fates.DELAY, dice.between(1, 1000)) : Decision.NONE;
  }

  private static List<Decision> decisions(Choices choices, String point) {
    choices.setOpen(true);
    return Stream.generate(() -> choices.at(point, ChoicesTest::decide)).limit(50).toList();
  }

  private static Choices seeded(long seed) {
    return new Choices(seed, Optional.empty(), new Trace());
  }

  @Test
  void aSeedDecidesAPointWhateverHappensAtOthers() {
    Choices busy = seeded(1);
    List<Decision> others = decisions(busy, "n1>n3 VOTE");
    List<Decision> expected = decisions(seeded(1), "n1>n2 VOTE");
    assertEquals(expected, decisions(busy, "n1>n2 VOTE"));
    assertNotEquals(expected, others);
    assertNotEquals(expected, decisions(seeded(2), "n1>n2 VOTE"));
  }

  @Test
  void aTraceRepeatsItsDecisionsAndNoOthers() {
    Trace trace = new Trace();
    List<Decision> recorded = decisions(new Choices(1, Optional.empty(), trace), "n1>n2 VOTE");
    trace.event("n1 starts");
    Choices replay = new Choices(2, Optional.of(trace.lines()), new Trace());
    assertEquals(recorded, decisions(replay, "n1>n2 VOTE"));
    assertEquals(Set.of(Decision.NONE), Set.copyOf(decisions(replay, "n1>n3 VOTE")));
  }
}
