package io.metastore.bench.load;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.bench.client.EtcdMethod;
import io.metastore.bench.client.Requester;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class OpenLoopTest {
  private static final KeySequence KEYS = new KeySequence("k", 4, 10, true, 0);
  private static final Duration BRIEF = Duration.ofMillis(20);

  private static Measurements run(Limits limits, Requester server) throws InterruptedException {
    return run(Workload.puts(KEYS, new Values(1, false), AckLog.none()), limits, server);
  }

  private static Measurements run(Workload workload, Limits limits, Requester server)
      throws InterruptedException {
    return new OpenLoop(workload, limits, server, Arrivals.EVEN, 0)
        .run(new Progress("put", new PrintWriter(Writer.nullWriter()), false));
  }

  /** Returns a server that answers nothing until it has a number of requests. */
  private static Requester holding(int count) {
    List<Requester.Reply> held = new ArrayList<>();
    return (method, message, reply) -> {
      held.add(reply);
      if (held.size() == count) {
        held.forEach(waiting -> waiting.onMessage(new byte[0]));
      }
    };
  }

  @Test
  void missingAnswersHoldNoRequestBack() throws Exception {
    Limits limits = new Limits(Long.MAX_VALUE, Duration.ofMillis(50), 1000, Limits.UNLIMITED);
    Measurements measured = run(limits, holding(50));
    assertEquals(50, measured.succeeded());
    assertTrue(measured.latencyNanos().getMaxValue() >= 49_000_000);
  }

  @Test
  void latencyCountsFromTheDueTimeAlsoIfTheSenderIsLate() throws Exception {
    Requester slowSender =
        (method, message, reply) -> {
          for (long end = System.nanoTime() + 2_000_000; System.nanoTime() < end; ) {
            Thread.onSpinWait();
          }
          reply.onMessage(message);
        };
    Limits limits = new Limits(20, Limits.UNLIMITED, 1e9, Limits.UNLIMITED);
    assertTrue(run(limits, slowSender).latencyNanos().getMaxValue() >= 39_000_000);
  }

  @Test
  void silenceEndsTheRunButALongIntervalDoesNot() throws Exception {
    Measurements silent =
        run(new Limits(Long.MAX_VALUE, Limits.UNLIMITED, 1000, BRIEF), holding(0));
    assertNotEquals(0, silent.outstanding());
    Requester echo = (method, message, reply) -> reply.onMessage(message);
    assertEquals(2, run(new Limits(2, Limits.UNLIMITED, 4, BRIEF), echo).succeeded());
  }

  @Test
  void theBacklogIsBounded() throws Exception {
    byte[] large = new byte[8 << 20];
    Workload workload =
        new Workload(EtcdMethod.PUT) {
          @Override
          byte[] request(long number) {
            return large;
          }

          @Override
          Optional<String> error(long number, byte[] response) {
            return Optional.empty();
          }
        };
    Limits limits = new Limits(1000, Limits.UNLIMITED, 1e9, BRIEF);
    assertTrue(run(workload, limits, holding(0)).outstanding() <= 32);
  }

  @Test
  void randomArrivalsAreASeededPoissonProcess() {
    long[] due = dueNanos(7);
    assertArrayEquals(due, dueNanos(7));
    assertNotEquals(due[1], dueNanos(8)[1]);
    assertEquals(1e7, (double) due[due.length - 1] / due.length, 2e5);
    // The share of exponential intervals above n times their mean is exp(-n).
    for (int n = 1; n <= 3; n++) {
      long above = n * 10_000_000L;
      long count = IntStream.range(1, due.length).filter(i -> due[i] - due[i - 1] > above).count();
      assertEquals(Math.exp(-n), (double) count / due.length, 0.01);
    }
  }

  private static long[] dueNanos(long seed) {
    return LongStream.generate(Arrivals.RANDOM.schedule(100, seed)).limit(50_000).toArray();
  }

  @Test
  void aProbeWaitsForAPutThatIsSentLaterAndKeepsTheLongestPause() throws Exception {
    ProbingPuts probe = new ProbingPuts(KEYS, new Values(1, false));
    var _ = probe.request(0);
    try (TaskScope scope = TaskScope.open("test")) {
      scope.forkEvery("old put", Duration.ofMillis(1), () -> probe.error(0, new byte[0]));
      assertThrows(IOException.class, () -> probe.awaitNewPut(BRIEF));
    }
    assertThrows(IOException.class, () -> probe.awaitNewPut(BRIEF));
    assertEquals(Optional.empty(), probe.error(1, new byte[0]));
    assertEquals(Optional.empty(), probe.error(2, new byte[0]));
    assertTrue(probe.takeLongestPause().compareTo(BRIEF) >= 0);
    assertEquals(Duration.ZERO, probe.takeLongestPause());
  }
}
