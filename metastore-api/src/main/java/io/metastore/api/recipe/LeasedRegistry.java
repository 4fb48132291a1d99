package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.LastingLog;
import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Registry that gives each instance a lease, and a thread that registers it again. Thread-safe. */
final class LeasedRegistry extends InstanceRegistry {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final RecipeHost store;
  private final String prefix;
  private final Duration ttl;

  LeasedRegistry(RecipeHost store, String name) {
    this(store, Arguments.notEmpty(name, "name").endsWith("/") ? name : name + "/", TTL);
  }

  private LeasedRegistry(RecipeHost store, String prefix, Duration ttl) {
    this.store = store;
    this.prefix = prefix;
    this.ttl = ttl;
  }

  @Override
  public InstanceRegistry withTtl(Duration ttl) {
    return new LeasedRegistry(store, prefix, Arguments.ttl(ttl));
  }

  @Override
  public Registration register(String id, String value) {
    return register(id, value, lease -> {});
  }

  @Override
  public Registration register(String id, String value, Consumer<Lease> furtherKeys) {
    Put put = put(id, value);
    Arguments.present(furtherKeys, "furtherKeys");
    return new Presence(store, put, ttl, furtherKeys, Presence.enter(store, put, ttl, furtherKeys));
  }

  @Override
  public Registration registerOrRetry(String id, String value) {
    return registerOrRetry(id, value, lease -> {});
  }

  @Override
  public Registration registerOrRetry(String id, String value, Consumer<Lease> furtherKeys) {
    try {
      return register(id, value, furtherKeys);
    } catch (MetastoreException e) {
      // The registration logs the cause if its next attempt fails too.
      return new Presence(store, put(id, value), ttl, furtherKeys, null);
    }
  }

  private Put put(String id, String value) {
    // With a slash, the key would belong to the registry of a longer name.
    String escaped =
        Arguments.notEmpty(id, "id").replaceAll("%(?=2F|25)", "%25").replace("/", "%2F");
    return Put.of(prefix + escaped, Arguments.present(value, "value"));
  }

  private String id(Bytes key) {
    return key.utf8().substring(prefix.length()).replace("%2F", "/").replace("%25", "%");
  }

  private boolean isInstance(Bytes key) {
    return key.utf8().indexOf('/', prefix.length()) < 0;
  }

  @Override
  public SortedMap<String, String> instances() {
    SortedMap<String, String> instances = new TreeMap<>();
    store.stream(Range.of(Keys.prefix(prefix)))
        .filter(entry -> isInstance(entry.key()))
        .forEach(entry -> instances.put(id(entry.key()), entry.valueText()));
    return Collections.unmodifiableSortedMap(instances);
  }

  @Override
  public PrefixCache cache() {
    return new FilteredCache(store.cache(prefix), this::isInstance);
  }

  private static final class Presence extends Registration {
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

    private record Entry(Place place, Tenure tenure, AtomicBoolean left) {}

    private final RecipeHost store;
    private final Put put;
    private final Duration ttl;
    private final Consumer<Lease> furtherKeys;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Thread thread;
    // Written by the thread only, once that runs. Null until an attempt has succeeded.
    private volatile @Nullable Entry entry;
    private volatile boolean closed;

    private Presence(
        RecipeHost store,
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
        RecipeHost store, Put put, Duration ttl, Consumer<Lease> furtherKeys) {
      Lease lease = store.lease(ttl);
      try {
        Callbacks.run(() -> furtherKeys.accept(lease));
        TxnResult result = store.txn(Txn.when().then(put.withLease(lease), Range.of(put.key())));
        long created = result.range(1).first().orElseThrow().createRevision();
        Place place = new Place(put.key(), created, lease);
        return new Entry(place, Tenure.begin(store, place, result.revision()), new AtomicBoolean());
      } catch (Exception | Error e) {
        if (e instanceof OutOfMemoryError) {
          TaskErrors.awaitRoom();
        }
        Background.despiteInterrupt(lease::close);
        throw e;
      }
    }

    private void keep() {
      Callbacks.ownThread(() -> closed);
      try {
        // An interrupt that a failure has left behind is no close.
        var _ = Thread.interrupted();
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
            former.place().lease().close();
          }
          return true;
        } catch (MetastoreException e) {
          if (Backoff.isStopped(e) || closed) {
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

    @Override
    public Bytes key() {
      return put.key();
    }

    @Override
    public boolean isRegistered() {
      Entry last = entry;
      return last != null && last.tenure().isHeld();
    }

    @Override
    public void close() {
      closed = true;
      if (!Thread.currentThread().equals(thread)) {
        thread.interrupt();
        Background.await(stopped, CLOSE_MAX);
      }
      leave();
      // A thread that still runs may be about to set another entry.
      var _ = stopped.thenRun(this::leave);
    }

    private void leave() {
      Entry last = entry;
      if (last != null) {
        last.tenure().release();
        Background.despiteInterrupt(last.place().lease()::close);
        if (last.left().compareAndSet(false, true)) {
          last.place().removeIfDetached(store);
        }
      }
    }
  }
}
