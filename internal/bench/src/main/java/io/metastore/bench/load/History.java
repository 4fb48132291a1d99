package io.metastore.bench.load;

import io.metastore.bench.client.Connection;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.WatchCreateRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Puts that make a history, with the revision of each, and watches that read it afterwards. The
 * revisions say how many events each watcher must get.
 */
public final class History extends Workload {
  private final WatchPlan own;
  private final WatchedPuts puts;

  /** Revision of each put. Event loops write it; it is read when the loop of puts has ended. */
  private final long[] revisions;

  /**
   * Result of reading the history.
   *
   * @param nanos time from the first request for a watch to the last event
   * @param fleet the watchers, with their events and errors
   */
  public record Replay(long nanos, WatchFleet fleet) {}

  /**
   * Creates a number of puts, of the watched keys in turns.
   *
   * @param own watchers that have a range each
   */
  public History(WatchPlan own, int valueSize, int count) {
    super(EtcdMethod.PUT);
    this.own = own;
    this.puts = new WatchedPuts(own, valueSize);
    this.revisions = new long[count];
  }

  @Override
  byte[] request(long number) {
    return puts.request(number);
  }

  @Override
  Optional<String> error(long number, byte[] response) throws IOException {
    revisions[(int) number] = PutResponse.parseFrom(response).getHeader().getRevision();
    return Optional.empty();
  }

  /** Opens all watches at once, and waits for their events. Every put must have succeeded. */
  public Replay replay(
      HistoryShape shape, List<Connection> connections, Duration giveUp, Progress progress)
      throws InterruptedException {
    WatchPlan plan = shape.plan(own);
    long first = Arrays.stream(revisions).min().orElseThrow();
    long spread = shape.isSpread() ? revisions.length / 2 : 0;
    IntToLongFunction start = watcher -> first + spread * watcher / plan.watchers();
    long[] expected =
        IntStream.range(0, plan.watchers())
            .mapToLong(watcher -> events(plan, watcher, start.applyAsLong(watcher)))
            .toArray();
    long began = System.nanoTime();
    WatchFleet fleet =
        WatchFleet.open(
            plan,
            connections,
            watcher ->
                WatchCreateRequest.newBuilder()
                    .setStartRevision(start.applyAsLong(watcher))
                    .setPrevKv(shape.wantsPrevious()));
    boolean all = fleet.awaitEvents(Arrays.stream(expected).sum(), giveUp, progress);
    long nanos = fleet.lastNanos() - began;
    // After a failure events may still arrive, which would change the counts while they are read.
    if (all || fleet.errors().isEmpty()) {
      fleet.checkCounts(watcher -> expected[watcher]);
    }
    if (shape.wantsPrevious()) {
      fleet.checkPrevious();
    }
    return new Replay(nanos, fleet);
  }

  /** Returns the number of puts of a watcher's keys from a revision on. */
  private long events(WatchPlan plan, int watcher, long start) {
    long events = 0;
    long firstKey = (long) plan.blockOf(watcher) * plan.blockKeys();
    for (long turn = firstKey; turn < revisions.length; turn += own.watchedKeys()) {
      for (long put = turn; put < Math.min(revisions.length, turn + plan.blockKeys()); put++) {
        events += revisions[(int) put] >= start ? 1 : 0;
      }
    }
    return events;
  }
}
