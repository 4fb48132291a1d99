package io.metastore.spring.lock;

import io.metastore.api.Metastore;
import io.metastore.api.host.RenewedLease;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Locks that exclude each other across all applications with the same store and prefix. See {@link
 * FencedLock}. Thread-safe.
 */
public final class MetastoreLockRegistry implements LockRegistry, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetastoreLockRegistry.class);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  private final Metastore store;
  private final String prefix;
  private final Duration ttl;
  private final LocalLocks locals = new LocalLocks();
  private final Map<String, Consumer<RenewedLease>> lastSteps = new ConcurrentHashMap<>();
  private final AtomicLong held = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();

  /**
   * Creates a registry.
   *
   * @param prefix the beginning of the name of each lock in the store
   * @param ttl time after which the locks of a dead or disconnected application are released
   * @throws IllegalArgumentException if {@code ttl} is less than a second
   */
  public MetastoreLockRegistry(Metastore store, String prefix, Duration ttl) {
    if (ttl.toSeconds() < 1) {
      throw new IllegalArgumentException("ttl must be at least a second: " + ttl);
    }
    this.store = Objects.requireNonNull(store, "store");
    this.prefix = Objects.requireNonNull(prefix, "prefix");
    this.ttl = ttl;
  }

  /**
   * Returns the lock for a key. All locks of this registry for equal texts are the same lock.
   *
   * @throws IllegalArgumentException unless the key is a text, a number, a UUID or an enum: others
   *     may have another text in another JVM
   */
  @Override
  public FencedLock obtain(Object lockKey) {
    if (!(lockKey instanceof CharSequence
        || lockKey instanceof Number
        || lockKey instanceof UUID
        || lockKey instanceof Enum)) {
      throw new IllegalArgumentException(
          "lockKey must be a text, a number, a UUID or an enum, not a " + lockKey.getClass());
    }
    return new FencedLock(this, locals, name(lockKey));
  }

  private String name(Object lockKey) {
    // The queue of "a" is the prefix "a/", which must not contain the queue of "a/b".
    return prefix + lockKey.toString().replace("%", "%25").replace("/", "%2F");
  }

  /** See {@link LeaderLocks#resignBy}. */
  void releaseBy(String lockKey, Consumer<RenewedLease> step) {
    lastSteps.put(name(lockKey), step);
  }

  Optional<StoreHold> acquire(String name, Duration wait) throws InterruptedException {
    Optional<StoreHold> hold = StoreHold.acquire(store, name, ttl, wait);
    hold.ifPresent(acquired -> held.incrementAndGet());
    return hold;
  }

  /** Releases a lock. Returns false if it was lost before. */
  boolean release(String name, StoreHold hold) {
    held.decrementAndGet();
    boolean kept = hold.release(lastSteps.getOrDefault(name, RenewedLease::close));
    if (!kept) {
      lost.incrementAndGet();
    }
    return kept;
  }

  /** Returns the number of locks that were acquired and not yet unlocked. */
  public long held() {
    return held.get();
  }

  /** Returns the number of locks that were lost before they were unlocked. */
  public long lost() {
    return lost.get();
  }

  /**
   * Gives threads a few seconds to unlock, so that they do it before the store closes. It takes no
   * lock from a thread: a lock that stays held ends by its time to live.
   */
  @Override
  public void close() {
    try {
      int left = locals.awaitUnused(CLOSE_TIMEOUT);
      if (left > 0) {
        LOG.warn("{} locks are still in use; they end {} s after the store", left, ttl.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
