package io.metastore.app.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class RefusalBudgetTest {
  private static final int LINE_BYTES = 200;
  private static final int FLOOD = 20_000;

  /** Returns the number of admitted lines. */
  private static int send(
      RefusalBudget budget, int lines, IntFunction<AuditedCaller> caller, long nanos) {
    int admitted = 0;
    for (int i = 0; i < lines; i++) {
      admitted += budget.tryTake(caller.apply(i), LINE_BYTES, nanos) ? 1 : 0;
    }
    return admitted;
  }

  @Test
  void theBudgetReturnsEachHourButIsNotSavedUp() {
    RefusalBudget budget = new RefusalBudget(0);
    IntFunction<AuditedCaller> ann = _ -> new AuditedCaller("ann", "a", true);
    int first = send(budget, FLOOD, ann, 0);
    assertTrue(first > 500, first + " lines");
    assertEquals(0, send(budget, 1, ann, Duration.ofMinutes(59).toNanos()));
    assertEquals(first, send(budget, FLOOD, ann, Duration.ofDays(1).toNanos()));
  }

  @Test
  void aFloodCostsOnlyItsOwnLinesWhateverItVaries() {
    List<IntFunction<AuditedCaller>> floods =
        List.of(
            _ -> new AuditedCaller("noisy", "a:1", true),
            i -> new AuditedCaller("noisy", "host" + i, true),
            i -> new AuditedCaller("", "a:" + i, false),
            i -> new AuditedCaller("", "host" + i, false),
            _ -> new AuditedCaller("root", "b", false),
            i -> new AuditedCaller("name" + i, "b:" + i, false));
    for (IntFunction<AuditedCaller> flood : floods) {
      RefusalBudget budget = new RefusalBudget(0);
      assertTrue(send(budget, FLOOD, flood, 0) < FLOOD);
      for (AuditedCaller other :
          List.of(new AuditedCaller("root", "a", false), new AuditedCaller("root", "b", true))) {
        assertEquals(100, send(budget, 100, _ -> other, 0), other + " beside " + flood.apply(0));
      }
    }
  }

  @Test
  void allCallersTogetherFillLessThanOneMebibyte() {
    RefusalBudget budget = new RefusalBudget(0);
    int strangers = send(budget, FLOOD, i -> new AuditedCaller("name" + i, "host" + i, false), 0);
    int users = send(budget, FLOOD, i -> new AuditedCaller("user" + i, "a", true), 0);
    assertTrue(users > 1000, users + " lines");
    assertTrue((strangers + users) * LINE_BYTES < 1 << 20, strangers + users + " lines");
  }
}
