package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Cache whose contents a {@link CacheFeed} keeps current. Thread-safe. */
final class WatchingCache extends PrefixCache {

  /** Limit for {@link #isInTouch()} of the caches that recipes open. */
  static final Duration STALENESS = Duration.ofSeconds(10);

  private static final Duration STALENESS_MIN = Duration.ofMillis(100);

  /** Time for the watch to deliver a revision before a waiting caller asks the store. */
  private static final long WAIT_FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long WAIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Longest timeout of a probe by a waiting caller, who may wait for ever. */
  private static final long PROBE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Metastore store;
  private final Keys keys;
  private final CacheContents contents = new CacheContents();
  private final CacheListeners listeners = new CacheListeners();
  private final CacheFeed feed;
  private final Thread thread;

  WatchingCache(Metastore store, Keys keys, Duration staleness) {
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

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return contents.get(Arguments.present(key, "key"));
  }

  @Override
  public Optional<KeyValue> get(String key) {
    return get(Bytes.of(Arguments.present(key, "key")));
  }

  @Override
  public List<KeyValue> entries(String prefix) {
    return contents.entries(Bytes.of(Arguments.present(prefix, "prefix")));
  }

  @Override
  public Snapshot snapshot() {
    return contents.snapshot();
  }

  @Override
  public long revision() {
    return contents.mark().revision();
  }

  @Override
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
      CacheProbe now =
          CacheProbe.ofAllKeys(store.withTimeout(Duration.ofNanos(nanos)), keys, contents);
      if (now.same() && now.revision() >= wanted) {
        contents.skip(now.mark(), now.revision());
      }
    } catch (MetastoreException e) {
      // The caller waits on. The cache's own probes record the cause for failure().
    }
  }

  @Override
  public boolean isInTouch() {
    return feed.isInTouch();
  }

  @Override
  public Optional<MetastoreException> failure() {
    return feed.failure();
  }

  @Override
  public void addListener(Listener listener) {
    listeners.add(Arguments.present(listener, "listener"), contents);
  }

  @Override
  public void removeListener(Listener listener) {
    listeners.remove(Arguments.present(listener, "listener"));
  }

  @Override
  public void close() {
    listeners.close();
    feed.stop();
    if (!thread.equals(Thread.currentThread())) {
      thread.interrupt();
    }
  }
}
