package io.metastore.vertx;

import io.metastore.api.Lock.Held;
import io.metastore.api.Metastore;
import io.vertx.core.Completable;
import io.vertx.core.VertxException;
import io.vertx.core.shareddata.Lock;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The locks that one node holds or waits for. Each has a lease of its own. Thread-safe. */
final class ClusterLocks implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ClusterLocks.class.getName());

  /** Joining the queue takes up to two writes, which would use up a shorter wait by themselves. */
  private static final long WAIT_MIN_MILLIS = 250;

  private final Metastore store;
  private final Duration ttl;
  private final StoreCalls calls;
  private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();
  private final Set<Holder> holders = ConcurrentHashMap.newKeySet();
  // Written before close() reads the sets. A call reads it after it has added to a set.
  private volatile boolean closed;

  ClusterLocks(Metastore store, Duration ttl, StoreCalls calls) {
    this.store = store;
    this.ttl = ttl;
    this.calls = calls;
  }

  /** Waits for a lock in the background. With a timeout of 0, only a free lock is acquired. */
  void acquire(String name, long timeoutMillis, Completable<Lock> done) {
    long millis = timeoutMillis == 0 ? 0 : Math.max(timeoutMillis, WAIT_MIN_MILLIS);
    calls.start(() -> await(name, Duration.ofMillis(millis)), done);
  }

  private Lock await(String name, Duration timeout) {
    waiting.add(Thread.currentThread());
    try {
      if (closed) {
        throw StoreCalls.notJoined();
      }
      Held held =
          store
              .lock(KeyLayout.LOCKS + KeyLayout.escape(name))
              .withTtl(ttl)
              .tryAcquire(timeout)
              .orElseThrow(() -> new VertxException("Timed out waiting to get lock " + name, true));
      Holder holder = new Holder(held);
      holders.add(holder);
      if (closed) {
        held.close();
        throw StoreCalls.notJoined();
      }
      return holder;
    } finally {
      waiting.remove(Thread.currentThread());
    }
  }

  /** Ends all waits, and begins to release all locks. */
  @Override
  public void close() {
    closed = true;
    waiting.forEach(Thread::interrupt);
    holders.forEach(Holder::release);
  }

  /** A lock that this node has acquired. */
  private final class Holder implements Lock {
    private final Held held;

    Holder(Held held) {
      this.held = held;
    }

    @Override
    public void release() {
      if (holders.remove(this)) {
        calls.start(this::close, this::report);
      }
    }

    /** Returns false if the lock was lost before. */
    private boolean close() {
      try (held) {
        return held.isHeld();
      }
    }

    private void report(Boolean wasHeld, Throwable failure) {
      if (failure != null) {
        LOG.log(Level.WARNING, "the lock " + held.key() + " was not released", failure);
      } else if (!wasHeld) {
        LOG.log(Level.WARNING, "the lock {0} was lost before its release", held.key());
      }
    }
  }
}
