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
  private final MemoryPool turns = MemoryPool.of(20);
  private final LargeReplies replies =
      new LargeReplies(
          Runnable::run, new LargeReplies.Limits(MemoryPool.of(1), turns, MemoryPool.of(1), 1, 1));

  private LargeReplies.Claim claim() {
    return replies.new Claim(ReplyReader.LOCAL, () -> {}, () -> {});
  }

  private LargeReplies.Claim holding(int bytes) {
    LargeReplies.Claim claim = claim();
    assertTrue(claim.awaitTurn(bytes).isDone());
    return claim;
  }

  @Test
  void smallerRepliesPassWithTheRoomThatTheFirstDoesNotNeed() {
    var holder = holding(10);
    var first = claim().awaitTurn(15);

    var passing = holding(4);
    var next = claim().awaitTurn(4);
    assertFalse(next.isDone(), "it fits, but the first would have to wait for it");
    passing.close();
    assertTrue(next.isDone());

    holder.close();
    assertTrue(first.isDone());
  }

  @Test
  void aReplyThatHasPassedAndThenGrowsWaitsBehindTheFirst() {
    var holder = holding(15);
    var first = claim().awaitTurn(15);
    var grown = holding(4).awaitTurn(15);

    holder.close();

    assertTrue(first.isDone());
    assertFalse(grown.isDone());
  }

  @Test
  void noLaterRepliesDelayTheFirst() {
    Random random = new Random(1);
    int passed = 0;
    for (int round = 0; round < 200; round++) {
      var holder = holding(11);
      var first = claim();
      var turn = first.awaitTurn(random.nextInt(10, 25));
      List<LargeReplies.Claim> later = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        later.add(claim());
        passed += later.getLast().awaitTurn(random.nextInt(1, 12)).isDone() ? 1 : 0;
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
