package io.metastore.api.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
  @Test
  void pausesDoubleUpToTheMaximumAndBeginAgain() {
    Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
    assertEquals(
        List.of(1L, 2L, 4L, 5L, 5L),
        Stream.generate(backoff::next).limit(5).map(Duration::toSeconds).toList());
    backoff.reset();
    assertEquals(Duration.ofSeconds(1), backoff.next());
  }
}
