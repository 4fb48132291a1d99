package io.metastore.vertx;

import io.metastore.api.Lock.Held;
import io.metastore.api.Metastore;
import io.metastore.api.host.LastingLog;
import io.vertx.core.Completable;
import io.vertx.core.VertxException;
import io.vertx.core.shareddata.Lock;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The locks that one node holds or waits for. Each has a lease of its own. Thread-safe. */
final class ClusterLocks implements AutoCloseable {
  private static final System.Logger LOG = LastingLog.of(ClusterLocks.class);

  /** Joining the queue takes up to two writes, which would use up a shorter wait by themselves. */
  private static final long WAIT_MIN_MILLIS = 250;

  /** Time in which work that still runs can end. Vert.x cannot tell it of the loss of its lock. */
  private static final Duration RELEASE_MAX = Duration.ofSeconds(3);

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
        holder.released.countDown();
        held.close();
        throw StoreCalls.notJoined();
      }
      return holder;
    } finally {
      waiting.remove(Thread.currentThread());
    }
  }

  /** Ends all waits. Gives the holders some seconds, and then begins to release their locks. */
  @Override
  public void close() {
    closed = true;
    waiting.forEach(Thread::interrupt);
    long deadline = System.nanoTime() + RELEASE_MAX.toNanos();
    for (Holder holder : holders) {
      if (!holder.awaitRelease(deadline)) {
        LOG.log(
            Level.WARNING,
            "Vert.x closes and releases the lock {0}, although its holder has not; work that still"
                + " runs is not protected",
            holder.held.key());
        holder.release();
      }
    }
  }

  /** A lock that this node has acquired. */
  private final class Holder implements Lock {
    private final Held held;
    private final AtomicBoolean releasing = new AtomicBoolean();
    // Open when the release is among the calls that the node awaits before it leaves.
    private final CountDownLatch released = new CountDownLatch(1);

    Holder(Held held) {
      this.held = held;
    }

    @Override
    public void release() {
      if (releasing.compareAndSet(false, true)) {
        calls.start(this::close, this::report);
        holders.remove(this);
        released.countDown();
      }
    }

    /** Returns false if the program still has the lock at the deadline. */
    private boolean awaitRelease(long deadline) {
      try {
        return released.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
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
