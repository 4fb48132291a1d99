package io.metastore.core.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ChoreTest {
  private final Chore chore = new Chore();
  private final AtomicInteger steps = new AtomicInteger();

  @Test
  void aWakeBeforeAPauseEndsItAndAFailureEndsTheChore() {
    chore.wake();
    assertThrows(
        IOException.class,
        () ->
            chore.repeat(
                Long.MAX_VALUE,
                () -> {
                  if (steps.incrementAndGet() == 2) {
                    throw new IOException("of this test");
                  }
                  chore.wake();
                  return Long.MAX_VALUE;
                }));
  }

  @Test
  void aChoreWithoutPausesCanBeCancelled() {
    assertThrows(
        InterruptedException.class,
        () ->
            chore.repeat(
                0,
                () -> {
                  if (steps.incrementAndGet() == 3) {
                    Thread.currentThread().interrupt();
                  }
                  return 0;
                }));
    assertEquals(3, steps.get());
  }
}
