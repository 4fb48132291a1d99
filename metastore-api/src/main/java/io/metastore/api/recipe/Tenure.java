package io.metastore.api.recipe;

import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.LastingLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Time during which a client has a {@link Place}. It ends once: the client releases the place, or
 * loses it.
 *
 * <p>One thread watches the key, and puts it back on its lease after a put by hand. Another one
 * waits for the end of the lease, which needs no answer from the store, so a call that hangs cannot
 * delay the notice. The second thread starts when somebody wants that notice. Thread-safe.
 */
final class Tenure {
  /**
   * Time after which the watch begins, with the history. It spares brief holders a thread and a
   * watch, which costs a check of the password if the store has authentication.
   */
  private static final Duration WATCH_DELAY = Duration.ofMillis(100);

  private enum State {
    HELD,
    RELEASED,
    LOST
  }

  private final RecipeHost store;
  private final Place place;
  private final CompletableFuture<Void> unwatched;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  // Guarded by lock, like the next two fields.
  private final List<Supplier<Thread>> listeners = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private boolean awaitsLease;
  // Written under lock.
  private volatile State state = State.HELD;

  private Tenure(RecipeHost store, Place place) {
    this.store = store;
    this.place = place;
    unwatched = store.recipeSlot().delay(WATCH_DELAY);
  }

  /**
   * Begins to observe a place.
   *
   * @param seen a revision at which the key existed
   */
  static Tenure begin(RecipeHost store, Place place, long seen) {
    Tenure tenure = new Tenure(store, place);
    var _ = tenure.unwatched.whenComplete((passed, closed) -> tenure.observeKey(seen));
    return tenure;
  }

  private void observeKey(long seen) {
    lock.lock();
    try {
      if (isHeld()) {
        threads.add(Background.startRestarting("holder-key", () -> awaitDeletion(seen)));
      }
    } catch (OutOfMemoryError noThread) {
      // Nothing would report a deletion.
      end(State.LOST);
    } finally {
      lock.unlock();
    }
  }

  /** Asks the lease itself: after a pause of the JVM, the caller may run before the threads do. */
  boolean isHeld() {
    if (state == State.HELD && !place.lease().isAlive()) {
      end(State.LOST);
    }
    return state == State.HELD;
  }

  /** Ends the tenure without a notice, unless it was lost before. */
  void release() {
    if (isHeld()) {
      end(State.RELEASED);
    }
  }

  /** Ends the tenure with a notice, unless it has ended before. */
  void lose() {
    end(State.LOST);
  }

  void onLost(Runnable listener) {
    // Here, so that the listener inherits the class loader of its caller.
    Supplier<Thread> start =
        Background.prepare("holder-lost", () -> Callbacks.run(listener, this::warnOfListener));
    lock.lock();
    try {
      if (state == State.HELD) {
        listeners.add(start);
        observeLease();
      } else if (state == State.LOST) {
        tell(start);
      }
    } finally {
      lock.unlock();
    }
  }

  private void warnOfListener(Throwable failure) {
    String message = "a listener for the loss of " + place.key() + " has failed";
    LastingLog.of(Lock.class).log(System.Logger.Level.WARNING, message, failure);
  }

  /** Waits for the end, for a limited time. Returns true if the place is lost. */
  boolean awaitLost(long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = nanos;
      while (isHeld() && left > 0) {
        observeLease();
        left = ended.awaitNanos(left);
      }
      return state == State.LOST;
    } finally {
      lock.unlock();
    }
  }

  /** Starts the thread that waits for the lease, once. The lock must be held. */
  private void observeLease() {
    if (!awaitsLease) {
      threads.add(Background.startRestarting("holder-lease", this::awaitLeaseEnd));
      awaitsLease = true;
    }
  }

  private void end(State last) {
    lock.lock();
    try {
      if (state == State.HELD) {
        state = last;
      }
      // Also after the end: an Error may have kept an earlier call from these steps.
      ended.signalAll();
      while (state == State.LOST && !listeners.isEmpty()) {
        tell(listeners.getFirst());
        listeners.removeFirst();
      }
      listeners.clear();
      unwatched.complete(null);
      while (!threads.isEmpty()) {
        threads.removeLast().interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  private static void tell(Supplier<Thread> listener) {
    var _ = listener.get();
  }

  private void awaitLeaseEnd() {
    try {
      place.lease().awaitEnd();
      end(State.LOST);
    } catch (InterruptedException e) {
      // The tenure has ended in another way.
      Thread.currentThread().interrupt();
    }
  }

  private void awaitDeletion(long seen) {
    Backoff backoff = Backoff.forOutage();
    long existed = seen;
    boolean warned = false;
    do {
      // Not from the next revision: Contender has the reason.
      try (Watch watch = store.watch(WatchOptions.of(Keys.one(place.key())).from(existed))) {
        while (watch.outcome().isEmpty() && watch.reconnections() == 0) {
          WatchEvent event = watch.poll(Background.CHECK_INTERVAL).orElse(null);
          if (event instanceof WatchEvent.Stored put) {
            place.returnToLease(store, put.entry());
          }
          if (event instanceof WatchEvent.Deleted || !isHeld()) {
            end(State.LOST);
            return;
          }
        }
        // A compaction or a restore may have hidden the end of the key. The read makes the check
        // linearizable: without it, a member that lacks the key yet would report a loss.
        TxnResult now = store.txn(Txn.when(place.stillTaken()).then(Range.of(place.key())));
        if (!now.succeeded()) {
          end(State.LOST);
          return;
        }
        now.range(0).first().ifPresent(entry -> place.returnToLease(store, entry));
        existed = now.revision();
      } catch (MetastoreException e) {
        if (Backoff.isStopped(e)) {
          end(State.LOST);
        } else if (e instanceof RefusedException && !warned) {
          // An outage needs no warning here: it ends the lease, or it ends in time.
          warned = true;
          LastingLog.of(Lock.class)
              .log(
                  System.Logger.Level.WARNING,
                  "cannot watch the key {0}, so its holder would not notice a deletion; trying"
                      + " again: {1}",
                  place.key(),
                  e.getMessage());
        }
      }
    } while (isHeld() && backoff.pause());
    end(State.LOST);
  }
}
