package io.metastore.api;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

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
public abstract class PrefixCache implements AutoCloseable {

  /** For MetaStore's own implementation. */
  protected PrefixCache() {}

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

  /** Returns the entry of a whole key, prefix included; empty if the cache has none. */
  public abstract Optional<KeyValue> get(Bytes key);

  /** Returns the entry of a whole key, prefix included; empty if the cache has none. */
  public abstract Optional<KeyValue> get(String key);

  /**
   * Returns the entries whose whole keys begin with a prefix, at one revision and in key order.
   * Unlike {@link #snapshot()}, it copies no other entries.
   */
  public abstract List<KeyValue> entries(String prefix);

  /**
   * Returns all entries at one revision. Use it to read keys that belong together. The first call
   * after a change copies the map, but no keys or values.
   */
  public abstract Snapshot snapshot();

  /** Returns the revision of the cache. Writes of other keys need not advance it. */
  public abstract long revision();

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
  public abstract boolean awaitRevision(long revision, Duration timeout)
      throws InterruptedException;

  /**
   * Returns true if the cache is known to have every change that is older than its staleness limit,
   * by default 10 seconds. Returns false during a longer outage, while the cache lags that far
   * behind, and after it was closed.
   */
  public abstract boolean isInTouch();

  /** Returns the last failure of a call while the cache is out of touch; otherwise empty. */
  public abstract Optional<MetastoreException> failure();

  /**
   * Adds a listener. It first gets all present entries as one {@linkplain Change#listed() listed}
   * change, on the calling thread, even if there are none. Later changes come on the cache's
   * thread.
   */
  public abstract void addListener(Listener listener);

  /** Removes a listener, if it was added. It may still get a change that is being delivered. */
  public abstract void removeListener(Listener listener);

  /**
   * Stops following the store. A listener that is running on the cache's thread is interrupted,
   * unless it is the caller. Closing twice is harmless.
   */
  @Override
  public abstract void close();
}
