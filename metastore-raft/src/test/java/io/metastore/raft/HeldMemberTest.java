package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.raft.ratis.peer.RatisIds;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;

/** Tests that run at the same time hold their members at the same points. */
class HeldMemberTest {
  private static final String POINT = "HeldMemberTest.point";

  private final List<Long> arrived = new ArrayList<>();

  private HeldMember observe(long member) {
    return HeldMember.at(
        POINT,
        member,
        () -> {
          arrived.add(member);
          return false;
        });
  }

  private static void bothReachThePoint() {
    CodeInjectionForTesting.execute(POINT, RatisIds.peer(1), null);
    CodeInjectionForTesting.execute(POINT, RatisIds.peer(2), null);
  }

  @Test
  void membersAtOnePointAreIndependent() {
    HeldMember first = observe(1);
    HeldMember second = observe(2);
    bothReachThePoint();
    second.close();
    bothReachThePoint();
    first.close();
    bothReachThePoint();
    assertEquals(List.of(1L, 2L, 1L), arrived);
  }
}
