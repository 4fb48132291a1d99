package io.metastore.vertx;

import io.metastore.api.SharedCounter;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;

/** Vert.x's counter, on a {@link SharedCounter}. Thread-safe. */
final class ClusterCounter implements Counter {
  private final SharedCounter counter;
  private final StoreCalls calls;
  private final CallOrder.Target target;

  ClusterCounter(SharedCounter counter, StoreCalls calls, String name) {
    this.counter = counter;
    this.calls = calls;
    target = new CallOrder.Target(KeyLayout.COUNTERS + name, null);
  }

  @Override
  public Future<Long> get() {
    return calls.read(target, counter::get);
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
    return calls.write(target, () -> counter.add(delta));
  }

  @Override
  public Future<Long> getAndAdd(long delta) {
    return calls.write(target, () -> counter.add(delta) - delta);
  }

  @Override
  public Future<Boolean> compareAndSet(long expected, long value) {
    return calls.write(target, () -> counter.compareAndSet(expected, value));
  }
}
