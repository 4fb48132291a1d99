package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.FairSemaphore;
import io.metastore.api.KeyValue;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.Optional;

/** Semaphore whose holders are at the front of a {@link ContenderQueue}. Thread-safe. */
final class QueuedSemaphore extends FairSemaphore {
  private final ContenderQueue queue;
  // The number of permits, as the value of each key.
  private final Bytes permits;

  private QueuedSemaphore(ContenderQueue queue, Bytes permits) {
    this.queue = queue;
    this.permits = permits;
  }

  static FairSemaphore of(RecipeHost store, String name, int permits) {
    Arguments.notEmpty(name, "name");
    if (permits < 1) {
      throw new IllegalArgumentException("permits must be at least 1: " + permits);
    }
    Bytes number = Bytes.of(Integer.toString(permits));
    return new QueuedSemaphore(
        new ContenderQueue(store, name, permits, other -> requireSame(name, number, other)),
        number);
  }

  private static void requireSame(String name, Bytes permits, KeyValue other) {
    if (!other.value().equals(permits)) {
      throw new RefusedException(
          ErrorCode.OTHER,
          ("permits is %s for the semaphore %s, but the key %s has another number:"
                  + " use the same number in all clients, or another name")
              .formatted(permits, name, other.key()));
    }
  }

  private static final class Holder extends Permit implements FrontHolder {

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
  public FairSemaphore withTtl(Duration ttl) {
    return new QueuedSemaphore(queue.withTtl(ttl), permits);
  }

  @Override
  public Permit acquire() {
    return new Holder(queue.awaitFront(permits, Long.MAX_VALUE).orElseThrow());
  }

  @Override
  public Optional<Permit> tryAcquire(Duration timeout) {
    return queue.awaitFront(permits, Arguments.timeoutNanos(timeout)).map(Holder::new);
  }
}
