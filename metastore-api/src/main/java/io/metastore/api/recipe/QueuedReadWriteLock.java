package io.metastore.api.recipe;

import io.metastore.api.FairReadWriteLock;
import io.metastore.api.Lock;
import io.metastore.api.host.Arguments;
import java.time.Duration;

/** Two locks whose contenders wait behind the keys of each other. Thread-safe. */
final class QueuedReadWriteLock extends FairReadWriteLock {
  private final Lock readLock;
  private final Lock writeLock;

  private QueuedReadWriteLock(Lock readLock, Lock writeLock) {
    this.readLock = readLock;
    this.writeLock = writeLock;
  }

  static FairReadWriteLock of(RecipeHost store, String name) {
    ContenderQueue all = ContenderQueue.ofLock(store, Arguments.notEmpty(name, "name"));
    ContenderQueue readers = new ContenderQueue(store, name + "/read");
    ContenderQueue writers = new ContenderQueue(store, name + "/write");
    return new QueuedReadWriteLock(
        new QueuedLock(readers.behind(writers)), new QueuedLock(writers.behind(all)));
  }

  @Override
  public FairReadWriteLock withTtl(Duration ttl) {
    return new QueuedReadWriteLock(readLock.withTtl(ttl), writeLock.withTtl(ttl));
  }

  @Override
  public Lock readLock() {
    return readLock;
  }

  @Override
  public Lock writeLock() {
    return writeLock;
  }
}
