package io.metastore.api;

import io.metastore.api.error.MetastoreException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Copy of some keys in this JVM that follows the store. Reads need no call to the store.
 *
 * <pre>{@code
 * try (PrefixCache config = store.cache("/config/")) {
 *   config.addListener(change -> change.events().forEach(event -> ...));
 *   Optional<KeyValue> limit = config.get("/config/limit");
 * }
 * }</pre>
 *
 * <p>The cache always has the state of exactly one revision, so it shows a transaction as a whole
 * or not at all. Its revision decreases only if the store was restored or replaced. It lists the
 * keys, watches them, and lists them again if a compaction has removed changes that it has not
 * seen, and after a restore. During an outage it keeps its last state and is not {@linkplain
 * #isInTouch() in touch}. On a {@linkplain Metastore#isLocalCopy() local copy} it also opens during
 * an outage.
 *
 * <p>All entries are held in memory. The cache has one thread, which ends when the cache or the
 * store is closed. Reads return the last state afterwards. Thread-safe.
 */
public final class PrefixCache implements AutoCloseable {
  /** Default of the limit for {@link #isInTouch()}. */
  static final Duration STALENESS = Duration.ofSeconds(10);

  private static final Duration STALENESS_MIN = Duration.ofMillis(100);

  /** Time for the watch to deliver a revision before a waiting caller asks the store. */
  private static final long WAIT_FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long WAIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Longest timeout of a probe by a waiting caller, who may wait for ever. */
  private static final long PROBE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * State of a cache at one revision.
   *
   * @param revision a revision at which the store had exactly these entries
   * @param entries the entries by their whole keys; a cache returns an immutable map
   */
  public record Snapshot(long revision, NavigableMap<Bytes, KeyValue> entries) {
    /** Returns the entry of a key; empty if there is none. */
    public Optional<KeyValue> get(String key) {
      return Optional.ofNullable(entries.get(Bytes.of(Arguments.present(key, "key"))));
    }
  }

  /**
   * Step from one state of a cache to the next. Immutable.
   *
   * @param revision the revision of the new state
   * @param events the changed keys, each with the entry that the cache had before
   * @param listed false for the events of one transaction. True for the differences between two
   *     states, in key order: steps between them are left out, and a deletion has the revision of
   *     the new state
   */
  public record Change(long revision, List<WatchEvent> events, boolean listed) {
    /** Copies the list. */
    public Change {
      events = List.copyOf(events);
    }
  }

  /**
   * Receiver of the changes of a cache. Calls come one at a time and in order, and the cache waits
   * for each: hand long work to another thread. An exception is logged and otherwise ignored.
   */
  @FunctionalInterface
  public interface Listener {
    /** Receives a change. During the call, the cache has the entries after this change. */
    void changed(Change change);

    /**
     * Receives the new result of {@link PrefixCache#isInTouch()}. The call may come later than the
     * change, by the time that the cache waits for an answer of the store.
     */
    default void contactChanged(boolean inTouch) {}
  }

  private final Metastore store;
  private final Keys keys;
  private final CacheContents contents = new CacheContents();
  private final CacheListeners listeners = new CacheListeners();
  private final CacheFeed feed;
  private final Thread thread;

  PrefixCache(Metastore store, Keys keys, Duration staleness) {
    if (Arguments.present(staleness, "staleness").compareTo(STALENESS_MIN) < 0) {
      throw new IllegalArgumentException(
          "staleness must be at least " + STALENESS_MIN.toMillis() + " ms: " + staleness);
    }
    this.store = store;
    this.keys = Arguments.present(keys, "keys");
    long stalenessNanos = Arguments.limited(staleness, "staleness").toNanos();
    feed = new CacheFeed(store, keys, stalenessNanos, contents, listeners);
    feed.begin();
    thread = Background.startRestarting("cache", feed::run);
  }

  /** Returns the entry of a whole key, prefix included; empty if the cache has none. */
  public Optional<KeyValue> get(Bytes key) {
    return contents.get(Arguments.present(key, "key"));
  }

  /** Returns the entry of a whole key, prefix included; empty if the cache has none. */
  public Optional<KeyValue> get(String key) {
    return get(Bytes.of(Arguments.present(key, "key")));
  }

  /**
   * Returns the entries whose whole keys begin with a prefix, at one revision and in key order.
   * Unlike {@link #snapshot()}, it copies no other entries.
   */
  public List<KeyValue> entries(String prefix) {
    return contents.entries(Bytes.of(Arguments.present(prefix, "prefix")));
  }

  /**
   * Returns all entries at one revision. Use it to read keys that belong together. The first call
   * after a change copies the map, but no keys or values.
   */
  public Snapshot snapshot() {
    return contents.snapshot();
  }

  /** Returns the revision of the cache. Writes of other keys need not advance it. */
  public long revision() {
    return contents.mark().revision();
  }

  /**
   * Waits until the cache has reached a revision, for example that of the caller's own write. The
   * revision may be that of any key. Listeners may get the change after this method has returned.
   *
   * <p>If the watch brings nothing, the cache compares itself with the store and skips ahead.
   * Listeners then miss a key that was both created and deleted in the skipped revisions.
   *
   * @return false if the time has passed, or the cache or its store is closed
   * @throws InterruptedException if the calling thread is interrupted
   * @throws IllegalArgumentException if the revision is negative
   */
  public boolean awaitRevision(long revision, Duration timeout) throws InterruptedException {
    if (revision < 0) {
      throw new IllegalArgumentException("revision must not be negative: " + revision);
    }
    long nanos = Arguments.timeoutNanos(timeout);
    long start = System.nanoTime();
    long wait = Math.min(WAIT_FIRST_NANOS, nanos / 2);
    while (!contents.await(revision, Math.min(wait, nanos - (System.nanoTime() - start)))) {
      long left = nanos - (System.nanoTime() - start);
      if (left <= 0 || feed.isStopped()) {
        return false;
      }
      skipAhead(revision, Math.min(left, PROBE_MAX_NANOS));
      wait = Math.clamp(2 * wait, WAIT_FIRST_NANOS, WAIT_MAX_NANOS);
    }
    return true;
  }

  private void skipAhead(long wanted, long nanos) {
    try {
      CacheProbe now = CacheProbe.of(store.withTimeout(Duration.ofNanos(nanos)), keys, contents);
      if (now.same() && now.revision() >= wanted) {
        contents.skip(now.mark(), now.revision());
      }
    } catch (MetastoreException e) {
      // The caller waits on. The cache's own probes record the cause for failure().
    }
  }

  /**
   * Returns true if the cache is known to have every change that is older than its staleness limit,
   * by default 10 seconds. Returns false during a longer outage, while the cache lags that far
   * behind, and after it was closed.
   */
  public boolean isInTouch() {
    return feed.isInTouch();
  }

  /** Returns the last failure of a call while the cache is out of touch; otherwise empty. */
  public Optional<MetastoreException> failure() {
    return feed.failure();
  }

  /**
   * Adds a listener. It first gets all present entries as one {@linkplain Change#listed() listed}
   * change, on the calling thread, even if there are none. Later changes come on the cache's
   * thread.
   */
  public void addListener(Listener listener) {
    listeners.add(Arguments.present(listener, "listener"), contents);
  }

  /** Removes a listener, if it was added. It may still get a change that is being delivered. */
  public void removeListener(Listener listener) {
    listeners.remove(Arguments.present(listener, "listener"));
  }

  /**
   * Stops following the store. A listener that is running on the cache's thread is interrupted,
   * unless it is the caller. Closing twice is harmless.
   */
  @Override
  public void close() {
    listeners.close();
    feed.stop();
    if (!thread.equals(Thread.currentThread())) {
      thread.interrupt();
    }
  }
}
