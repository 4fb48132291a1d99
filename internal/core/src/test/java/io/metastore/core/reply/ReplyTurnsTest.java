package io.metastore.core.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The order in which replies of different sizes get their turns. */
final class ReplyTurnsTest {
  private static final long MIB = 1 << 20;

  private final MemoryPool turns = MemoryPool.of(20 * MIB);
  private final LargeReplies replies =
      new LargeReplies(
          Runnable::run, new LargeReplies.Limits(MemoryPool.of(1), turns, MemoryPool.of(1), 1, 1));

  private LargeReplies.Claim claim() {
    return replies.new Claim(ReplyReader.LOCAL, () -> {}, () -> {});
  }

  private LargeReplies.Claim holding(int mib) {
    LargeReplies.Claim claim = claim();
    assertTrue(claim.awaitTurn(mib * MIB).isDone());
    return claim;
  }

  @Test
  void smallerRepliesPassWithTheRoomThatTheFirstDoesNotNeed() {
    var holder = holding(10);
    var first = claim().awaitTurn(15 * MIB);

    var passing = holding(4);
    var next = claim().awaitTurn(4 * MIB);
    assertFalse(next.isDone(), "it fits, but the first would have to wait for it");
    passing.close();
    assertTrue(next.isDone());

    holder.close();
    assertTrue(first.isDone());
  }

  @Test
  void aReplyThatHasPassedAndThenGrowsWaitsBehindTheFirst() {
    var holder = holding(15);
    var first = claim().awaitTurn(15 * MIB);
    var grown = holding(4).awaitTurn(15 * MIB);

    holder.close();

    assertTrue(first.isDone());
    assertFalse(grown.isDone());
  }

  @Test
  void nobodyPassesWhenOnlyLaterRepliesAreInTheWay() {
    holding(6);
    var holder = holding(6);
    var first = claim().awaitTurn(12 * MIB);
    var passing = holding(4);
    holder.close();

    assertFalse(claim().awaitTurn(4 * MIB).isDone());
    passing.close();
    assertTrue(first.isDone());
  }

  @Test
  void theFirstHasItsTurnWhenTheEarlierRepliesHaveEnded() {
    Random random = new Random(1);
    int passed = 0;
    for (int round = 0; round < 200; round++) {
      var holder = holding(11);
      var first = claim();
      var turn = first.awaitTurn(random.nextInt(10, 25) * MIB);
      List<LargeReplies.Claim> later = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        later.add(claim());
        passed += later.getLast().awaitTurn(random.nextInt(4, 12) * MIB).isDone() ? 1 : 0;
        if (random.nextBoolean()) {
          later.remove(random.nextInt(later.size())).close();
        }
      }
      holder.close();
      assertTrue(turn.isDone(), "round " + round);
      first.close();
      later.forEach(LargeReplies.Claim::close);
      assertEquals(0, turns.bytes());
    }
    assertTrue(passed > 100, "passed: " + passed);
  }
}
