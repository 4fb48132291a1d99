package io.metastore.tools.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Administration;
import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.tools.terminal.CommandFailure;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The second look of {@code member keep} at the members. */
final class ScaleDownTest {
  private static final ClusterMember KEPT = member(1, "a");
  private static final List<ClusterMember> NO_ANSWER = List.of();

  private static ClusterMember member(long id, String name) {
    return new ClusterMember(id, name, List.of(), List.of(), false, false);
  }

  private static <T> T answering(Class<T> type, Supplier<Object> answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> answer.get()));
  }

  /** Returns the plan for a cluster that gives these lists of members in turn. */
  private static ScaleDown plan(List<List<ClusterMember>> lists) {
    Iterator<List<ClusterMember>> answers = lists.iterator();
    Administration admin =
        answering(
            Administration.class,
            () -> {
              List<ClusterMember> members = answers.next();
              if (members.isEmpty()) {
                throw MetastoreException.of(ErrorCode.TIMEOUT);
              }
              return members;
            });
    return ScaleDown.of(answering(Metastore.class, () -> admin), List.of("a"));
  }

  @Test
  @Tag("long")
  void aMemberThatStaysIsAskedAgain() throws Exception {
    ScaleDown plan = plan(List.of(List.of(KEPT), NO_ANSWER, List.of(KEPT, member(2, "b"))));
    assertTrue(plan.findLateJoiners(KEPT.id(), Duration.ofHours(1)));
    assertEquals(List.of("b"), plan.surplus());
  }

  @Test
  @Tag("long")
  void theSilenceOfAMemberThatStaysIsAFailure() {
    ScaleDown plan = plan(List.of(List.of(KEPT), NO_ANSWER));
    assertThrows(CommandFailure.class, () -> plan.findLateJoiners(KEPT.id(), Duration.ZERO));
  }

  @Test
  void anotherClusterWithTheSameNamesLosesNoMember() {
    ScaleDown plan = plan(List.of(List.of(KEPT), List.of(member(7, "a"), member(8, "b"))));
    assertThrows(CommandFailure.class, () -> plan.findLateJoiners(KEPT.id(), Duration.ZERO));
    assertEquals(List.of(), plan.surplus());
  }
}
