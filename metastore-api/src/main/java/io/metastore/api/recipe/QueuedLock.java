package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.Optional;

/** Lock whose holder is at the front of a {@link ContenderQueue}. Thread-safe. */
final class QueuedLock extends Lock {
  private final ContenderQueue queue;

  QueuedLock(RecipeHost store, String name) {
    this(ContenderQueue.ofLock(store, name));
  }

  QueuedLock(ContenderQueue queue) {
    this.queue = queue;
  }

  private static final class Holder extends Held implements FrontHolder {

    private final ContenderQueue.Front front;

    private Holder(ContenderQueue.Front front) {
      this.front = front;
    }

    @Override
    public ContenderQueue.Front front() {
      return front;
    }

    @Override
    public Compare stillHeld() {
      return front.place().fence(front.store());
    }

    @Override
    public boolean isHeld() {
      return front.tenure().isHeld();
    }
  }

  @Override
  public Lock withTtl(Duration ttl) {
    return new QueuedLock(queue.withTtl(ttl));
  }

  @Override
  public Held acquire() {
    return new Holder(queue.awaitFront(Bytes.EMPTY, Long.MAX_VALUE).orElseThrow());
  }

  @Override
  public Held acquire(Lease lease) {
    return new Holder(queue.awaitFront(lease, Bytes.EMPTY, Long.MAX_VALUE).orElseThrow());
  }

  @Override
  public Optional<Held> tryAcquire(Duration timeout) {
    return queue.awaitFront(Bytes.EMPTY, Arguments.timeoutNanos(timeout)).map(Holder::new);
  }

  @Override
  public Optional<Held> tryAcquire(Lease lease, Duration timeout) {
    return queue.awaitFront(lease, Bytes.EMPTY, Arguments.timeoutNanos(timeout)).map(Holder::new);
  }
}
