package io.metastore.spring.config;

import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.RangeResult;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thread that passes the keys of an import to a receiver after each change. Changes that arrive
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
  private final ConfigImport location;
  private final Consumer<RangeResult> receiver;
  // Written by the thread that starts or stops the context.
  private volatile @Nullable Thread thread;
  // Why the store is not followed; null while it is. Written by this thread and the cache's.
  private final AtomicReference<@Nullable String> outage = new AtomicReference<>();
  // When the oldest change arrived that the receiver has not got yet, by System.nanoTime.
  private final AtomicReference<@Nullable Long> waitingSince = new AtomicReference<>();
  private final AtomicBoolean blocked = new AtomicBoolean();

  ImportWatch(Metastore store, ConfigImport location, Consumer<RangeResult> receiver) {
    this.store = store;
    this.location = location;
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
          LOG.warn("A listener for changes of {} is still running", location);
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
        .map(reason -> location + ": " + reason);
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
      LOG.warn("{} keeps its values: {}", location, reason);
    }
    return Optional.of(reason);
  }

  private void follow() {
    while (isWanted()) {
      try (PrefixCache cache = store.cache(location.prefix())) {
        reportContact();
        deliverChanges(cache);
      } catch (RuntimeException | Error e) {
        reportOutage(e instanceof MetastoreException ? e.getMessage() : e.toString());
        // Only stop() ends the loop. An interrupt that stayed would fail each further attempt.
        boolean unused = Thread.interrupted();
        if (isWanted()) {
          LockSupport.parkNanos(PAUSE.toNanos());
        }
      }
    }
  }

  private void reportOutage(@Nullable String reason) {
    if (thread != null && outage.getAndSet(String.valueOf(reason)) == null) {
      LOG.warn("{} keeps its values until the store answers: {}", location, reason);
    }
  }

  private void reportContact() {
    if (outage.getAndSet(null) != null) {
      LOG.info("{} follows the store again", location);
    }
  }

  private void deliverChanges(PrefixCache cache) {
    Semaphore changes = new Semaphore(0);
    cache.addListener(
        new PrefixCache.Listener() {
          @Override
          public void changed(PrefixCache.Change change) {
            var unused = blockage();
            waitingSince.compareAndSet(null, System.nanoTime());
            changes.release();
          }

          @Override
          public void contactChanged(boolean inTouch) {
            if (inTouch) {
              reportContact();
            } else {
              reportOutage(cache.failure().map(Throwable::getMessage).orElse("changes are late"));
            }
          }
        });
    while (isWanted()) {
      try {
        changes.acquire();
        changes.drainPermits();
        waitingSince.set(null);
        PrefixCache.Snapshot now = cache.snapshot();
        List<KeyValue> entries = List.copyOf(now.entries().values());
        receiver.accept(new RangeResult(now.revision(), entries, false, entries.size()));
      } catch (InterruptedException e) {
        // Only stop() ends the loop, not an interrupt that a listener has left behind.
        LOG.debug("The thread of {} was interrupted", location);
      }
    }
  }
}
