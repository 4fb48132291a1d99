package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.CheckReturnValue;
import io.metastore.api.host.LastingLog;
import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Registry of the live instances of a service. Each instance has the key {@code name + "/" + id} on
 * a lease. An instance that dies or is cut off disappears after the TTL, by default 10 seconds.
 *
 * <pre>{@code
 * InstanceRegistry registry = store.registry("/services/billing");
 * try (InstanceRegistry.Registration me = registry.register("host-1", "10.0.0.1:8080")) {
 *   registry.instances().forEach((id, address) -> ...);
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class InstanceRegistry {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final Metastore store;
  private final String prefix;
  private final Duration ttl;

  InstanceRegistry(Metastore store, String name) {
    this(store, Arguments.notEmpty(name, "name").endsWith("/") ? name : name + "/", TTL);
  }

  private InstanceRegistry(Metastore store, String prefix, Duration ttl) {
    this.store = store;
    this.prefix = prefix;
    this.ttl = ttl;
  }

  /**
   * Returns the same registry with another TTL for new registrations, rounded up to seconds.
   *
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public InstanceRegistry withTtl(Duration ttl) {
    return new InstanceRegistry(store, prefix, Arguments.ttl(ttl));
  }

  /**
   * Registers an instance, and keeps it registered until the result or the store is closed. After a
   * lost lease or a deleted key, the instance registers again as soon as the store answers.
   *
   * <p>A registration replaces an earlier one with the same id, so a restarted instance need not
   * wait. To change the value, register again and then close the earlier registration.
   *
   * @param value text for other clients, for example an address
   * @throws IllegalArgumentException if the id is empty
   */
  public Registration register(String id, String value) {
    return register(id, value, lease -> {});
  }

  /**
   * Registers an instance with further keys, which disappear and return together with it. See
   * {@link #register(String, String)}.
   *
   * @param furtherKeys gets each new lease of the instance, and puts the further keys on it. It
   *     runs before the instance's own key is written, and before the former lease is closed. The
   *     first call is on the calling thread, later calls are on the registration's thread. If a
   *     later call throws, it is repeated with another lease
   */
  public Registration register(String id, String value, Consumer<Lease> furtherKeys) {
    Put put = put(id, value);
    Arguments.present(furtherKeys, "furtherKeys");
    return new Registration(
        store, put, ttl, furtherKeys, Registration.enter(store, put, ttl, furtherKeys));
  }

  /**
   * Like {@link #register(String, String)}, but does not throw if the store fails or refuses the
   * first attempt. The attempts then continue in the background, and {@link
   * Registration#isRegistered()} is false until one succeeds. This suits a program that may start
   * before its cluster has a quorum.
   */
  public Registration registerOrRetry(String id, String value) {
    return registerOrRetry(id, value, lease -> {});
  }

  /**
   * Like {@link #registerOrRetry(String, String)}, with the further keys of {@link
   * #register(String, String, Consumer)}.
   */
  public Registration registerOrRetry(String id, String value, Consumer<Lease> furtherKeys) {
    try {
      return register(id, value, furtherKeys);
    } catch (MetastoreException e) {
      // The registration logs the cause if its next attempt fails too.
      return new Registration(store, put(id, value), ttl, furtherKeys, null);
    }
  }

  private Put put(String id, String value) {
    return Put.of(prefix + Arguments.notEmpty(id, "id"), Arguments.present(value, "value"));
  }

  /** Reads the values of the live instances, by their ids. */
  public SortedMap<String, String> instances() {
    SortedMap<String, String> instances = new TreeMap<>();
    store.stream(Range.of(Keys.prefix(prefix)))
        .forEach(
            entry -> instances.put(entry.keyText().substring(prefix.length()), entry.valueText()));
    return Collections.unmodifiableSortedMap(instances);
  }

  /** Opens a cache of the instances' keys, for frequent reads and for listeners. */
  public PrefixCache cache() {
    return store.cache(prefix);
  }

  /** Registration of one instance. Thread-safe. */
  public static final class Registration implements AutoCloseable {
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

    private record Entry(Lease lease, Tenure tenure) {}

    private final Metastore store;
    private final Put put;
    private final Duration ttl;
    private final Consumer<Lease> furtherKeys;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Thread thread;
    // Written by the thread only, once that runs. Null until an attempt has succeeded.
    private volatile @Nullable Entry entry;
    private volatile boolean closed;

    private Registration(
        Metastore store,
        Put put,
        Duration ttl,
        Consumer<Lease> furtherKeys,
        @Nullable Entry first) {
      this.store = store;
      this.put = put;
      this.ttl = ttl;
      this.furtherKeys = furtherKeys;
      entry = first;
      Runnable keeping = TaskErrors.restarting(this::keep);
      thread =
          Background.start(
              "registration",
              () -> {
                try {
                  keeping.run();
                } finally {
                  stopped.complete(null);
                }
              });
    }

    private static Entry enter(
        Metastore store, Put put, Duration ttl, Consumer<Lease> furtherKeys) {
      Lease lease = store.lease(ttl);
      try {
        furtherKeys.accept(lease);
        TxnResult result = store.txn(Txn.when().then(put.withLease(lease), Range.of(put.key())));
        long created = result.range(1).first().orElseThrow().createRevision();
        Place place = new Place(put.key(), created, lease);
        return new Entry(lease, Tenure.begin(store, place, result.revision()));
      } catch (RuntimeException | Error e) {
        if (e instanceof OutOfMemoryError) {
          TaskErrors.awaitRoom();
        }
        Background.despiteInterrupt(lease::close);
        throw e;
      }
    }

    private void keep() {
      try {
        // An interrupt that a failure has left behind is no close.
        boolean unused = Thread.interrupted();
        boolean open = !closed;
        while (open && (entry == null || entry.tenure().awaitLost(Long.MAX_VALUE))) {
          open = enterAgain();
        }
      } catch (InterruptedException e) {
        // The registration is being closed.
        Thread.currentThread().interrupt();
      }
    }

    /** Returns false if the registration or the store was closed before it succeeded. */
    private boolean enterAgain() {
      Entry former = entry;
      Backoff backoff = Backoff.forOutage();
      boolean reported = false;
      while (backoff.pause()) {
        try {
          entry = enter(store, put, ttl, furtherKeys.andThen(lease -> requireOpen()));
          if (former != null) {
            // Afterwards: the key may still be on the former lease, and would vanish for a moment.
            former.lease().close();
          }
          return true;
        } catch (MetastoreException e) {
          if (Backoff.isStopped(e) || Thread.currentThread().isInterrupted()) {
            return false;
          }
          if (!reported) {
            reported = true;
            LastingLog.of(InstanceRegistry.class)
                .log(
                    System.Logger.Level.WARNING,
                    () -> put.key() + " is not registered, trying again: " + e.getMessage());
          }
        }
      }
      return false;
    }

    /** The program's callback may have consumed the interrupt of a close. */
    private void requireOpen() {
      if (closed) {
        throw new RefusedException(ErrorCode.STOPPED, "the registration is closed");
      }
    }

    /** Returns the key of the instance. */
    public Bytes key() {
      return put.key();
    }

    /** Returns false while the key is missing or may be missing, and after {@link #close()}. */
    public boolean isRegistered() {
      Entry last = entry;
      return last != null && last.tenure().isHeld();
    }

    /**
     * Removes the instance. If the store cannot be reached, the removal is repeated in the
     * background. A running call of {@code furtherKeys} is interrupted, and awaited for up to five
     * seconds unless it is the caller. Closing twice is harmless.
     */
    @Override
    public void close() {
      closed = true;
      if (!Thread.currentThread().equals(thread)) {
        thread.interrupt();
        Background.await(stopped, CLOSE_MAX);
      }
      leave();
      // A thread that still runs may be about to set another entry.
      var unused = stopped.thenRun(this::leave);
    }

    private void leave() {
      Entry last = entry;
      if (last != null) {
        last.tenure().release();
        Background.despiteInterrupt(last.lease()::close);
      }
    }
  }
}
