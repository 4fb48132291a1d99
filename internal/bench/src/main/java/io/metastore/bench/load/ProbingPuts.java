package io.metastore.bench.load;

import io.metastore.bench.client.EtcdMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Puts that show when a cluster accepts no writes. They are for an {@link OpenLoop}, in which a put
 * that hangs does not hold back the next one. One thread at a time asks for the figures.
 */
public final class ProbingPuts extends Workload {
  private final Workload puts;
  private final AtomicLong lastAcknowledgedNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestPauseNanos = new AtomicLong();
  private volatile long unsent;
  private volatile Awaited awaited = new Awaited(Long.MAX_VALUE, new CompletableFuture<>());

  /** Time of the first acknowledgement of a put from a number on. */
  private record Awaited(long from, CompletableFuture<Long> nanos) {}

  /** Creates puts of keys, each with the value that follows from it. */
  public ProbingPuts(KeySequence keys, Values values) {
    super(EtcdMethod.PUT);
    this.puts = puts(keys, values, AckLog.none());
  }

  /**
   * Waits until a put is acknowledged that is sent from now on, and returns the time until then.
   *
   * @throws IOException if none is acknowledged within the timeout
   */
  public Duration awaitNewPut(Duration timeout) throws IOException, InterruptedException {
    long start = System.nanoTime();
    Awaited next = new Awaited(unsent, new CompletableFuture<>());
    awaited = next;
    try {
      return Duration.ofNanos(next.nanos().get(timeout.toNanos(), TimeUnit.NANOSECONDS) - start);
    } catch (TimeoutException | ExecutionException e) {
      throw new IOException("no put was acknowledged within " + timeout.toMillis() + " ms", e);
    }
  }

  /** Returns the longest time between two acknowledgements since the last call. */
  public Duration takeLongestPause() {
    return Duration.ofNanos(longestPauseNanos.getAndSet(0));
  }

  @Override
  byte[] request(long number) {
    unsent = number + 1;
    return puts.request(number);
  }

  @Override
  Optional<String> error(long number, byte[] response) {
    long now = System.nanoTime();
    longestPauseNanos.accumulateAndGet(now - lastAcknowledgedNanos.getAndSet(now), Math::max);
    Awaited current = awaited;
    if (number >= current.from()) {
      current.nanos().complete(now);
    }
    return Optional.empty();
  }
}
