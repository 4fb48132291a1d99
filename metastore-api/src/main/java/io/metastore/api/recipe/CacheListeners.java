package io.metastore.api.recipe;

import io.metastore.api.PrefixCache;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.LastingLog;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Listeners of a {@link PrefixCache}. They are called one at a time, and the entries do not change
 * during a call. Thread-safe.
 */
final class CacheListeners {
  private final List<PrefixCache.Listener> listeners = new CopyOnWriteArrayList<>();
  // Held during a change and its calls, so that a new listener misses nothing and gets nothing
  // twice.
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock: the state that the listeners know.
  private boolean inTouch = true;
  private volatile boolean closed;

  void add(PrefixCache.Listener listener, CacheContents contents) {
    lock.lock();
    try {
      PrefixCache.Snapshot now = contents.snapshot();
      PrefixCache.Change all =
          CacheContents.differences(Collections.emptyNavigableMap(), now.revision(), now.entries());
      listeners.add(listener);
      call(() -> listener.changed(all));
      if (!inTouch) {
        call(() -> listener.contactChanged(false));
      }
    } finally {
      lock.unlock();
    }
  }

  void remove(PrefixCache.Listener listener) {
    listeners.remove(listener);
  }

  /** Makes a change and reports it. Returns false if the contents have rejected the change. */
  boolean publish(Supplier<Optional<PrefixCache.Change>> making) {
    lock.lock();
    try {
      Optional<PrefixCache.Change> change = making.get();
      if (change.isPresent() && !change.get().events().isEmpty()) {
        listeners.forEach(listener -> call(() -> listener.changed(change.get())));
      }
      return change.isPresent();
    } finally {
      lock.unlock();
    }
  }

  /** Reports whether the cache is in touch, if that has changed. */
  void contact(boolean now) {
    lock.lock();
    try {
      if (inTouch != now) {
        inTouch = now;
        listeners.forEach(listener -> call(() -> listener.contactChanged(now)));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Begins no further call. Does not wait for one under way, which may wait for the caller. */
  void close() {
    closed = true;
  }

  private void call(Runnable call) {
    if (!closed) {
      Callbacks.run(call, this::warn);
    }
  }

  private void warn(Throwable failure) {
    if (!closed) {
      LastingLog.of(PrefixCache.class)
          .log(System.Logger.Level.WARNING, "a listener failed; the cache continues", failure);
    }
  }
}
