package io.metastore.api.recipe;

import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchListener;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.Causes;
import io.metastore.api.host.LastingLog;
import io.metastore.api.host.TaskErrors;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of a watch to a listener, on a thread that ends while the watch is quiet.
 * Thread-safe.
 */
final class WatchDelivery extends ListeningWatch {
  private static final System.Logger LOG = LastingLog.of(ListeningWatch.class);

  /** Number of polls in a row, of a second each, that find nothing before the thread ends. */
  private static final int IDLE_POLLS_MAX = 30;

  private final Watch watch;
  private final Keys keys;
  private final WatchListener listener;
  private final Consumer<Throwable> failed = this::fail;
  private final Consumer<Throwable> listenerFailed = this::warnOfListener;
  private final CountDownLatch ended = new CountDownLatch(1);

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock: true while a thread reads the watch, and after the end.
  private boolean running;
  // Set under the lock if the watch has something new. The thread clears it before each poll.
  private volatile boolean woken;
  // The fields below are written by the watch's present thread, or before that starts.
  private long reconnections;
  // Taken from the watch, and not yet passed to the listener.
  private @Nullable WatchEvent taken;
  // Has the class loader and the inheritable values of the creator, not those of whoever wakes it.
  private volatile Supplier<Thread> nextThread = prepareThread();
  private volatile long revision;
  private volatile @Nullable WatchOutcome outcome;

  private WatchDelivery(Watch watch, Keys keys, WatchListener listener) {
    this.watch = watch;
    this.keys = keys;
    this.listener = listener;
  }

  /**
   * Opens the watch on the calling thread, so that the caller waits for it and gets its failure.
   */
  static ListeningWatch start(
      Function<WatchOptions, Watch> open, WatchOptions options, WatchListener listener) {
    Arguments.present(listener, "listener");
    Keys keys = Arguments.present(options, "options").keys();
    WatchDelivery started = new WatchDelivery(open.apply(options), keys, listener);
    started.watch.onActivity(started::wake);
    return started;
  }

  private Supplier<Thread> prepareThread() {
    return Background.prepare("watch-listener", this::run);
  }

  private void wake() {
    lock.lock();
    try {
      woken = true;
      if (!running) {
        revision = watch.revision();
        var _ = nextThread.get();
        running = true;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns true if the thread may end, because the next activity will start another one. */
  private boolean retire() {
    lock.lock();
    try {
      running = woken;
      return !running;
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    while (true) {
      try {
        Callbacks.ownThread(() -> false);
        nextThread = prepareThread();
        deliver().ifPresent(this::end);
        return;
      } catch (OutOfMemoryError e) {
        TaskErrors.awaitRoom();
      } catch (RuntimeException | Error e) {
        TaskErrors.handle(e, failed);
        return;
      }
    }
  }

  private void fail(Throwable cause) {
    end(
        new WatchOutcome.Failed(
            cause instanceof MetastoreException failure
                ? failure
                : Causes.with(
                    new UnavailableException(ErrorCode.OTHER, "failed unexpectedly: " + cause),
                    cause)));
  }

  /** Returns the reason of the watch's end; empty if the watch is only quiet. */
  private Optional<WatchOutcome> deliver() {
    int idlePolls = 0;
    while (idlePolls < IDLE_POLLS_MAX || !retire()) {
      woken = false;
      WatchEvent event = taken == null ? poll().orElse(null) : taken;
      taken = event;
      idlePolls = event != null ? 0 : idlePolls + 1;
      long reconnected = watch.reconnections();
      if (reconnected != reconnections) {
        call(listener::reconnected);
        reconnections = reconnected;
      }
      if (event != null) {
        call(() -> listener.changed(event));
        taken = null;
      }
      revision = watch.revision();
      Optional<WatchOutcome> reason = watch.outcome();
      if (reason.isPresent()) {
        return reason;
      }
    }
    return Optional.empty();
  }

  private Optional<WatchEvent> poll() {
    try {
      return watch.poll(Background.CHECK_INTERVAL);
    } catch (MetastoreException e) {
      // An interrupt by another thread does not end the watch.
      if (Thread.interrupted()) {
        woken = true;
        return Optional.empty();
      }
      throw e;
    }
  }

  private void end(WatchOutcome reason) {
    call(watch::close);
    outcome = reason;
    switch (reason) {
      case WatchOutcome.Closed closed -> {}
      case WatchOutcome.Compacted compacted ->
          warnOfEnd("its next changes were compacted, or the store was restored");
      case WatchOutcome.Failed(MetastoreException cause) -> warnOfEnd(cause.getMessage());
    }
    call(() -> listener.ended(reason));
    ended.countDown();
  }

  private void warnOfEnd(@Nullable String reason) {
    LOG.log(Level.WARNING, "the watch of {0} has ended: {1}", KeysText.of(keys), reason);
  }

  private void call(Runnable call) {
    Callbacks.run(call, listenerFailed);
  }

  private void warnOfListener(Throwable failure) {
    LOG.log(
        Level.WARNING,
        "the listener of the watch of " + KeysText.of(keys) + " has failed",
        failure);
  }

  @Override
  public long revision() {
    lock.lock();
    try {
      return running ? revision : watch.revision();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Optional<WatchOutcome> outcome() {
    return Optional.ofNullable(outcome);
  }

  @Override
  public boolean awaitEnd(Duration timeout) throws InterruptedException {
    return ended.await(Arguments.timeoutNanos(timeout), TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    watch.close();
  }
}
