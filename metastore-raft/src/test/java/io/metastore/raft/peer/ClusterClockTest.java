package io.metastore.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.PeerResponse;
import io.metastore.protocol.EpochMicros;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ClusterClockTest {
  private static final long HOUR = 3_600_000_000L;

  private long ownMicros = 10 * HOUR;
  private long nanos;
  private final ClusterClock clock =
      new ClusterClock(() -> EpochMicros.toInstant(ownMicros), () -> nanos);

  @Test
  void oneWrongClockOfThreeHasNoEffect() {
    clock.sampled(2, 10 * HOUR + 7, 0);
    clock.sampled(3, 99 * HOUR, 0);
    assertEquals(10 * HOUR, clock.micros());
    clock.sampled(3, 10 * HOUR + 7, 0);
    nanos = 1000 * HOUR;
    for (long wrong : List.of(HOUR, 99 * HOUR)) {
      ownMicros = wrong;
      assertEquals(11 * HOUR + 7, clock.micros());
    }
  }

  @Test
  void aLateAnswerOverrulesOnlyAClockThatItExcludes() {
    clock.sampled(2, 10 * HOUR - 3_000_000, -4_000_000_000L);
    assertEquals(10 * HOUR, clock.micros());
    ownMicros = 99 * HOUR;
    assertEquals(10 * HOUR - 3_000_000, clock.micros());
  }

  @Test
  void aSilentMemberGetsOneQuestionWhichOutlastsAllOthers() {
    List<Duration> timeouts = new ArrayList<>();
    CompletableFuture<PeerResponse> answer = new CompletableFuture<>();
    Runnable ask =
        () ->
            clock.ask(
                2,
                timeout -> {
                  timeouts.add(timeout);
                  return answer;
                });
    ask.run();
    ask.run();
    assertEquals(List.of(PeerClient.TIMEOUT_MAX), timeouts);
    answer.cancel(false);
    ask.run();
    assertEquals(2, timeouts.size());
  }

  @Test
  void ofTwoClocksTheEarlierCountsUnlessItsAnswerWasLate() {
    clock.sampled(2, 10 * HOUR, 0);
    clock.sampled(2, 0, 0);
    clock.sampled(2, HOUR, -2_000_000_000L);
    assertEquals(10 * HOUR, clock.micros());
    clock.sampled(2, HOUR, 0);
    assertEquals(HOUR, clock.micros());
  }
}
