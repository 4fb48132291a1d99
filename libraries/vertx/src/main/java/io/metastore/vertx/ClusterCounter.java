package io.metastore.vertx;

import io.metastore.api.SharedCounter;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;
import java.util.concurrent.Semaphore;

/** Vert.x's counter, on a {@link SharedCounter}. Thread-safe. */
final class ClusterCounter implements Counter {
  private final SharedCounter counter;
  private final StoreCalls calls;
  private final Semaphore turn;

  /**
   * Creates a counter.
   *
   * @param turn makes this node's changes take turns. Of concurrent changes only one would succeed,
   *     and the others would start again
   */
  ClusterCounter(SharedCounter counter, StoreCalls calls, Semaphore turn) {
    this.counter = counter;
    this.calls = calls;
    this.turn = turn;
  }

  @Override
  public Future<Long> get() {
    return calls.future(counter::get);
  }

  @Override
  public Future<Long> incrementAndGet() {
    return addAndGet(1);
  }

  @Override
  public Future<Long> getAndIncrement() {
    return getAndAdd(1);
  }

  @Override
  public Future<Long> decrementAndGet() {
    return addAndGet(-1);
  }

  @Override
  public Future<Long> addAndGet(long delta) {
    return calls.future(turn, () -> counter.add(delta));
  }

  @Override
  public Future<Long> getAndAdd(long delta) {
    return calls.future(turn, () -> counter.add(delta) - delta);
  }

  @Override
  public Future<Boolean> compareAndSet(long expected, long value) {
    return calls.future(turn, () -> counter.compareAndSet(expected, value));
  }
}
