package io.metastore.spring.config;

import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thread that passes the keys of all imports to a receiver after each change. Changes that arrive
 * while the receiver runs are passed as one. The store may be without a quorum at any time. Only
 * {@link #stop()} ends the thread, and {@link #staleness()} tells why changes do not arrive.
 */
final class ImportWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ImportWatch.class);

  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Longest wait for a listener of the application when the thread stops. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** Time for which the receiver may keep a change waiting before the import counts as stale. */
  private static final Duration RECEIVER_TIMEOUT = Duration.ofSeconds(30);

  private final Metastore store;
  private final ApplicationImports imports;
  private final Supplier<Set<String>> prefixes;
  private final Consumer<KeysAtRevision> receiver;
  // Written by the thread that starts or stops the context.
  private volatile @Nullable Thread thread;
  // Why the store is not followed; null while it is. Written by this thread and the cache's.
  private final AtomicReference<@Nullable String> outage = new AtomicReference<>();
  // When the oldest change arrived that the receiver has not got yet, by System.nanoTime.
  private final AtomicReference<@Nullable Long> waitingSince = new AtomicReference<>();
  private final AtomicBoolean blocked = new AtomicBoolean();

  /** The receiver may change the prefixes, because a document may import further ones. */
  ImportWatch(
      Metastore store,
      ApplicationImports imports,
      Supplier<Set<String>> prefixes,
      Consumer<KeysAtRevision> receiver) {
    this.store = store;
    this.imports = imports;
    this.prefixes = prefixes;
    this.receiver = receiver;
  }

  void start() {
    // The context owns this thread. It runs the application's listeners, which may pin a carrier.
    Thread started =
        Thread.ofPlatform()
            .daemon()
            .name("metastore-config")
            .unstarted(TaskErrors.restarting(this::follow));
    thread = started;
    started.start();
  }

  void stop() {
    Thread stopping = thread;
    thread = null;
    if (stopping != null && !stopping.equals(Thread.currentThread())) {
      stopping.interrupt();
      try {
        if (!stopping.join(STOP_TIMEOUT)) {
          LOG.warn("A listener for changes of {} is still running", imports);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean isWanted() {
    return Thread.currentThread().equals(thread);
  }

  /** Returns the reason why changes in the store do not reach the application; empty if they do. */
  Optional<String> staleness() {
    return Optional.ofNullable(outage.get())
        .or(this::blockage)
        .map(reason -> imports + ": " + reason);
  }

  /** Checks for a receiver that does not return. The blocked thread cannot log that itself. */
  private Optional<String> blockage() {
    Long since = waitingSince.get();
    if (since == null || System.nanoTime() - since < RECEIVER_TIMEOUT.toNanos()) {
      blocked.set(false);
      return Optional.empty();
    }
    String reason = "a bean or a listener has not returned from an earlier change";
    if (!blocked.getAndSet(true)) {
      LOG.warn("{} keeps its values: {}", imports, reason);
    }
    return Optional.of(reason);
  }

  private void follow() {
    while (isWanted()) {
      Map<String, PrefixCache> caches = new HashMap<>();
      try {
        prefixes.get().forEach(prefix -> caches.put(prefix, store.cache(prefix)));
        deliverChanges(caches);
      } catch (RuntimeException | Error e) {
        reportOutage(e instanceof MetastoreException ? e.getMessage() : e.toString());
        // Only stop() ends the loop. An interrupt that stayed would fail each further attempt.
        var _ = Thread.interrupted();
        if (isWanted()) {
          LockSupport.parkNanos(PAUSE.toNanos());
        }
      } finally {
        caches.values().forEach(PrefixCache::close);
      }
    }
  }

  private void reportOutage(@Nullable String reason) {
    if (thread != null && outage.getAndSet(String.valueOf(reason)) == null) {
      LOG.warn("{} keeps its values until the store answers: {}", imports, reason);
    }
  }

  private void reportContact() {
    if (outage.getAndSet(null) != null) {
      LOG.info("{} follows the store again", imports);
    }
  }

  /** Reports an outage if any cache is out of touch. */
  private void reportState(Collection<PrefixCache> caches) {
    caches.stream()
        .filter(cache -> !cache.isInTouch())
        .findFirst()
        .map(cache -> cache.failure().map(Throwable::getMessage).orElse("changes are late"))
        .ifPresentOrElse(this::reportOutage, this::reportContact);
  }

  /** Returns when the thread stops, or when other prefixes are needed. */
  private void deliverChanges(Map<String, PrefixCache> caches) {
    Semaphore changes = new Semaphore(0);
    PrefixCache.Listener listener =
        new PrefixCache.Listener() {
          @Override
          public void changed(PrefixCache.Change change) {
            var _ = blockage();
            waitingSince.compareAndSet(null, System.nanoTime());
            changes.release();
          }

          @Override
          public void contactChanged(boolean inTouch) {
            reportState(caches.values());
          }
        };
    caches.values().forEach(cache -> cache.addListener(listener));
    while (isWanted() && caches.keySet().equals(prefixes.get())) {
      try {
        changes.acquire();
        changes.drainPermits();
        waitingSince.set(null);
        receiver.accept(new KeysAtRevision(store, caches));
        reportState(caches.values());
      } catch (InterruptedException e) {
        // Only stop() ends the loop, not an interrupt that a listener has left behind.
        LOG.debug("The thread of {} was interrupted", imports);
      }
    }
  }
}
