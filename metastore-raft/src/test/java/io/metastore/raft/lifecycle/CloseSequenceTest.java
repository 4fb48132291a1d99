package io.metastore.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CloseSequenceTest {
  /** A thread that has set this cannot create threads. */
  private static final ThreadLocal<Boolean> EXHAUSTED =
      new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean parent) {
          throw new OutOfMemoryError("no thread in this test");
        }
      };

  private final List<String> ran = new ArrayList<>();
  private final CloseSequence sequence = new CloseSequence("test", Duration.ofSeconds(20));

  private static TaskScope.Task failing(Exception failure) {
    return () -> {
      throw failure;
    };
  }

  @Test
  void whatWasOpenedLastIsClosedFirst() {
    sequence.add("one", () -> ran.add("one"));
    sequence.add("two", () -> ran.add("two"));
    assertEquals(Optional.empty(), sequence.run());
    assertEquals(List.of("two", "one"), ran);
    assertEquals(Optional.empty(), sequence.run());
    assertEquals(2, ran.size());
  }

  @Test
  void plannedStepsRunInTheirOrderBeforeOpenedPartsAreClosed() {
    sequence.add("earlier", () -> ran.add("earlier"));
    sequence.plan("one", () -> ran.add("one"));
    sequence.plan("two", () -> ran.add("two"));
    sequence.add("later", () -> ran.add("later"));
    assertEquals(Optional.empty(), sequence.run());
    assertEquals(List.of("one", "two", "later", "earlier"), ran);
  }

  @Test
  void aFailingStepDoesNotKeepLaterOnesFromRunning() {
    IllegalStateException first = new IllegalStateException("first");
    IllegalStateException second = new IllegalStateException("second");
    sequence.add("three", failing(second));
    sequence.add("two", () -> ran.add("two"));
    sequence.add("one", failing(first));
    assertSame(first, sequence.run().orElseThrow());
    assertEquals(List.of("two"), ran);
    assertEquals(List.of(second), List.of(first.getSuppressed()));
  }

  @Test
  void twoStepsMayFailWithTheSameException() {
    IllegalStateException failure = new IllegalStateException("of the engine");
    sequence.add("last", () -> ran.add("last"));
    sequence.add("engine", failing(failure));
    sequence.add("flush", failing(failure));
    assertSame(failure, sequence.run().orElseThrow());
    assertEquals(List.of("last"), ran);
  }

  @Test
  void noStepIsSkippedForLackOfThreads() {
    sequence.add("log", () -> ran.add("log"));
    EXHAUSTED.set(true);
    try {
      assertEquals(Optional.empty(), sequence.run());
    } finally {
      EXHAUSTED.remove();
    }
    assertEquals(List.of("log"), ran);
  }

  @Test
  void anErrorIsAFailureToo() {
    AssertionError error = new AssertionError("expected");
    sequence.add(
        "one",
        () -> {
          throw error;
        });
    assertSame(error, sequence.run().orElseThrow().getCause());
  }

  @Test
  void aHangingStepIsInterruptedAndGivenUp() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch next = new CountDownLatch(1);
    CloseSequence impatient = new CloseSequence("test", Duration.ofMillis(20));
    // On a busy machine this one may be given up, too, before its thread runs.
    impatient.add("next", next::countDown);
    impatient.add(
        "hanging",
        () -> {
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
        });
    String message = String.valueOf(impatient.run().orElseThrow().getMessage());
    interrupted.await();
    next.await();
    assertTrue(message.contains("hanging") && message.contains("20 ms"), message);
  }

  @Test
  void anInterruptIsKeptAndCutsNoStepShort() throws Exception {
    AtomicBoolean kept = new AtomicBoolean();
    AtomicBoolean failed = new AtomicBoolean(true);
    CountDownLatch release = new CountDownLatch(1);
    Thread closer =
        Thread.ofPlatform()
            .start(
                () -> {
                  Thread.currentThread().interrupt();
                  sequence.add(
                      "one",
                      () -> {
                        release.await();
                        ran.add("one");
                      });
                  failed.set(sequence.run().isPresent());
                  kept.set(Thread.currentThread().isInterrupted());
                });
    closer.interrupt();
    release.countDown();
    closer.join();
    assertTrue(kept.get());
    assertEquals(List.of("one"), ran);
    assertFalse(failed.get());
  }
}
