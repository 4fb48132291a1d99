package io.metastore.app.audit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RefusalBudgetTest {
  @Test
  void theBudgetReturnsWithTimeButIsNotSavedUp() {
    RefusalBudget budget = new RefusalBudget(0);
    long later = Duration.ofDays(1).toNanos();
    assertTrue(budget.tryTake(1 << 20, later));
    assertFalse(budget.tryTake(200, later));
    assertTrue(budget.tryTake(200, later + Duration.ofSeconds(1).toNanos()));
  }
}
