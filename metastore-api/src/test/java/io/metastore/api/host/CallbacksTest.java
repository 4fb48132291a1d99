package io.metastore.api.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** What is left of a callback's interrupt. */
final class CallbacksTest {
  private static String interrupt() {
    Thread.currentThread().interrupt();
    return "result";
  }

  private static boolean leavesInterrupt(Runnable steps) throws Exception {
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              steps.run();
              return Thread.interrupted();
            });
    Thread.ofVirtual().start(task);
    return task.get();
  }

  @Test
  void ownThreadLosesItBeforeAFailureIsHandled() throws Exception {
    List<String> seen = new ArrayList<>();
    assertFalse(
        leavesInterrupt(
            () -> {
              Callbacks.ownThread(() -> false);
              seen.add(Callbacks.get(CallbacksTest::interrupt));
              Callbacks.run(
                  () -> {
                    throw new AssertionError(interrupt());
                  },
                  failure -> seen.add(failure.getMessage() + " " + Thread.interrupted()));
            }));
    assertEquals(List.of("result", "result false"), seen);
  }

  @Test
  void threadThatIsBeingStoppedKeepsIt() throws Exception {
    assertTrue(
        leavesInterrupt(
            () -> {
              Callbacks.ownThread(() -> true);
              Callbacks.run(CallbacksTest::interrupt);
            }));
  }

  @Test
  void threadOfTheProgramKeepsIt() throws Exception {
    assertTrue(leavesInterrupt(() -> Callbacks.run(CallbacksTest::interrupt)));
  }

  @Test
  void earlierInterruptStays() throws Exception {
    assertTrue(
        leavesInterrupt(
            () -> {
              Callbacks.ownThread(() -> false);
              Thread.currentThread().interrupt();
              Callbacks.run(() -> {});
            }));
  }
}
