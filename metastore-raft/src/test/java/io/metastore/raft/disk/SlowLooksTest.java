package io.metastore.raft.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class SlowLooksTest {
  /** Returns a record of looks, the oldest first, in which x is a slow one. */
  private static SlowLooks of(String pattern) {
    SlowLooks looks = SlowLooks.NONE;
    for (int i = 0; i < pattern.length(); i++) {
      looks = looks.then(pattern.charAt(i) == 'x');
    }
    return looks;
  }

  @Test
  void aDiskIsSlowInItsFifthBusySecond() {
    assertEquals(OptionalInt.empty(), of("x".repeat(16)).evidence());
    assertEquals(OptionalInt.of(17), of("x".repeat(17)).evidence());
    assertEquals(OptionalInt.of(17), of("x".repeat(100)).evidence());
  }

  @Test
  void aNeighbourThatPausesCountsToo() {
    assertEquals(OptionalInt.of(25), of("....xx".repeat(5)).evidence());
  }

  @Test
  void rareSlowWritesShortBurstsAndThePastAreNoEvidence() {
    assertEquals(OptionalInt.empty(), of(".........x".repeat(20)).evidence());
    assertEquals(OptionalInt.empty(), of("x" + ".".repeat(20) + "x".repeat(10)).evidence());
    assertEquals(OptionalInt.empty(), of("x".repeat(30) + ".").evidence());
  }

  @Test
  void aFasterDiskHasATenthOfTheSlowLooksInTheSameTime() {
    assertTrue(of("xxxxx" + ".".repeat(16)).isMuchFaster(17, 17));
    assertFalse(of("xxxxx" + ".".repeat(15)).isMuchFaster(17, 17));
    assertFalse(of("x".repeat(64)).isMuchFaster(64, 8));
  }
}
