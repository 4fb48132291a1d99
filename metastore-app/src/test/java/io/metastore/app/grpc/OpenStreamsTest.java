package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests of when the streams of clients that demand a leader end. The test answers each check. */
final class OpenStreamsTest {
  private static final Duration ELECTION = Duration.ofMillis(2);
  private static final long DEADLINE_SECONDS = 60;

  /** Source of answers to the monitor's checks, one at a time. */
  private static final class Looks implements BooleanSupplier {
    private final Semaphore allowed = new Semaphore(0);
    private final Semaphore begun = new Semaphore(0);
    private volatile boolean known;

    @Override
    public boolean getAsBoolean() {
      begun.release();
      allowed.acquireUninterruptibly();
      return known;
    }

    /** Waits for a check and answers it. */
    void answer(boolean leaderKnown) throws InterruptedException {
      assertTrue(begun.tryAcquire(DEADLINE_SECONDS, TimeUnit.SECONDS), "no check");
      known = leaderKnown;
      allowed.release();
    }

    /**
     * Waits until the monitor has processed the last answer, which is when the next check begins.
     */
    void settle() throws InterruptedException {
      assertTrue(begun.tryAcquire(DEADLINE_SECONDS, TimeUnit.SECONDS), "no check");
      begun.release();
    }

    /** Answers all further checks, so that the monitor can be closed. */
    void release() {
      allowed.release(1_000_000);
    }
  }

  private static final class Stream implements OpenStreams.Stream {
    private final CompletableFuture<ErrorCode> ended = new CompletableFuture<>();

    @Override
    public void stop(ErrorCode reason) {
      ended.complete(reason);
    }

    ErrorCode awaitEnd() throws Exception {
      return ended.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    boolean goesOn() {
      return !ended.isDone();
    }
  }

  @Test
  @DisplayName("54: a stream ends after three election timeouts in a row without a leader")
  void threeTimeoutsInARowEndAStream() throws Exception {
    Looks looks = new Looks();
    Stream stream = new Stream();
    try (OpenStreams monitor = new OpenStreams(looks, ELECTION)) {
      monitor.add(stream, true);
      for (boolean known : new boolean[] {true, false, false, true, false, false}) {
        looks.answer(known);
      }
      looks.settle();
      assertTrue(stream.goesOn());
      looks.answer(false);
      assertEquals(ErrorCode.NO_LEADER, stream.awaitEnd());
      looks.release();
    }
  }

  @Test
  @DisplayName("54: what was missed before a stream came does not count against it")
  void timeoutsBeforeAStreamDoNotCount() throws Exception {
    Looks looks = new Looks();
    Stream early = new Stream();
    Stream late = new Stream();
    try (OpenStreams monitor = new OpenStreams(looks, ELECTION)) {
      monitor.add(early, true);
      looks.answer(false);
      looks.settle();
      // Between the second and the third check.
      monitor.remove(early);
      monitor.add(late, true);
      looks.answer(false);
      looks.answer(false);
      looks.answer(false);
      looks.settle();
      assertTrue(late.goesOn());
      looks.answer(false);
      assertEquals(ErrorCode.NO_LEADER, late.awaitEnd());
      assertTrue(early.goesOn());
      looks.release();
    }
  }
}
