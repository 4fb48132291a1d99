package io.metastore.api.recipe;

import io.metastore.api.ElectionCandidate;
import io.metastore.api.Lease;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.LastingLog;
import io.metastore.api.host.RenewedLease;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One pass of an {@link ElectionCandidate} through its election: a lease, a wait, and at most one
 * leadership.
 *
 * <p>Only the candidate's thread ends it, and always in this order: the work stops, {@code
 * onDeposed} runs, and the lease is revoked. Every other thread can only {@link #ask} for that and
 * wait. If the callbacks exceed a limit that the program has set, the lease is left to expire, as
 * after a crash.
 *
 * <p>Thread-safe. The methods that say so belong to the candidate's thread.
 */
final class Candidature {
  private static final System.Logger LOG = LastingLog.of(ElectionCandidate.class);

  private static final long LOOK_NANOS = 100_000_000;

  /** Time after which a stop that still lasts is logged. Each further line waits twice as long. */
  private static final long WARNING_NANOS = 10_000_000_000L;

  /** Longest wait of a thread that resigns. {@code onDeposed} may be waiting for that thread. */
  private static final long RESIGNATION_NANOS = 1_000_000_000;

  /** Limit for the close of the store, unless the program has set one. */
  private static final long STORE_CLOSE_NANOS = 10_000_000_000L;

  /** Time for which the close of the store waits for an answer to the revocation. */
  private static final long REVOCATION_NANOS = 1_000_000_000;

  /** The same for the close of a candidate that has no limit. */
  private static final long LAST_STEP_NANOS = 10_000_000_000L;

  /** Time for a callback that has asked for the end itself, until it is interrupted. */
  private static final long OWN_RETURN_NANOS = 500_000_000;

  /** Time beyond the limit, in which the last step or the warning can finish. */
  private static final long SLACK_NANOS = 1_000_000_000;

  private final String election;
  private final @Nullable Duration limit;
  private final Consumer<Lease> resignation;
  private final Thread owner = Thread.currentThread();
  // Open when the callbacks have returned, or are no longer awaited.
  private final CountDownLatch stopped = new CountDownLatch(1);
  // Open when the lease is closed, or left to expire.
  private final CountDownLatch over = new CountDownLatch(1);
  private volatile @Nullable Lease lease;
  // Written once, under lock.
  private volatile long askedNanos;
  // Set by a close of the store that has waited in vain, so that a second close does not.
  private volatile boolean leftByStore;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the next fields. Null unless the candidate has won.
  private @Nullable Tenure tenure;
  private boolean asked;
  // False during the clean-up, which gets no interrupt.
  private boolean interruptible = true;

  /**
   * Begins a pass on the candidate's thread.
   *
   * @param limit time for the callbacks to return after a request to end; null for no limit
   * @param resignation gives up the lease of a leader whose callbacks have returned
   */
  Candidature(String election, @Nullable Duration limit, Consumer<Lease> resignation) {
    this.election = election;
    this.limit = limit;
    this.resignation = resignation;
  }

  /** Takes over the lease, and returns it. For the candidate's thread. */
  Lease own(Lease granted) {
    lease = granted;
    return granted;
  }

  /** Returns true if the work may begin. For the candidate's thread. */
  boolean win(Tenure won) {
    lock.lock();
    try {
      if (asked) {
        won.release();
        return false;
      }
      tenure = won;
    } finally {
      lock.unlock();
    }
    won.onLost(this::askUnlessAsked);
    return won.isHeld();
  }

  /** The close of the store is a loss too. A second interrupt would cut the work's stop short. */
  private void askUnlessAsked() {
    if (!isAsked()) {
      ask();
    }
  }

  boolean isAsked() {
    lock.lock();
    try {
      return asked;
    } finally {
      lock.unlock();
    }
  }

  /** Returns true from the request to end until the clean-up. */
  boolean isStoppingWork() {
    lock.lock();
    try {
      return asked && interruptible;
    } finally {
      lock.unlock();
    }
  }

  private boolean hasWon() {
    lock.lock();
    try {
      return tenure != null;
    } finally {
      lock.unlock();
    }
  }

  /** Asks for the end. From now on the candidate does not count as the leader. */
  void ask() {
    ask(false);
  }

  /** Asks for the end because the store closes, which is a loss for the leader's listeners. */
  void askAsLoss() {
    ask(true);
  }

  private void ask(boolean lost) {
    boolean own = isOwner();
    lock.lock();
    try {
      boolean first = !asked;
      if (first) {
        askedNanos = System.nanoTime();
        asked = true;
      }
      // A second interrupt of a waiter would hit its clean-up.
      if (!own && (first || tenure != null)) {
        interrupt();
      }
      if (tenure != null) {
        if (lost) {
          tenure.lose();
        }
        tenure.release();
        if (first) {
          startTimer(own);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isOwner() {
    return Thread.currentThread().equals(owner);
  }

  private void interrupt() {
    lock.lock();
    try {
      if (interruptible) {
        owner.interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  private void startTimer(boolean askedByOwner) {
    try {
      Background.start("candidate-stop", () -> observeCallbacks(askedByOwner));
    } catch (OutOfMemoryError noThread) {
      // The program must still be told. Those who wait keep to the limit themselves.
    }
  }

  private void observeCallbacks(boolean askedByOwner) {
    boolean interrupted = !askedByOwner;
    long warningDueNanos = WARNING_NANOS;
    try {
      while (!stopped.await(LOOK_NANOS, TimeUnit.NANOSECONDS)) {
        long waited = System.nanoTime() - askedNanos;
        if (Deadlocks.isInExit(owner.getStackTrace())) {
          giveUp(Level.INFO, "has called System.exit");
          return;
        } else if (limit != null && waited >= Arguments.timeoutNanos(limit)) {
          giveUp(Level.WARNING, "has not stopped within " + limit.toMillis() + " ms");
          return;
        } else if (!interrupted && waited >= OWN_RETURN_NANOS) {
          interrupted = true;
          interrupt();
        } else if (waited >= warningDueNanos) {
          warningDueNanos *= 2;
          LOG.log(
              Level.WARNING,
              "the leader of the election {0} is still stopping after {1} s, because onElected or"
                  + " onDeposed has not returned; withStopTimeout sets a limit for that",
              election,
              String.valueOf(TimeUnit.NANOSECONDS.toSeconds(waited)));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void giveUp(Level level, String reason) {
    try {
      // Others' leases can only be revoked, which would let the next leader begin at once.
      if (lease instanceof RenewedLease renewed) {
        renewed.stopRenewing();
        LOG.log(
            level,
            "the leader of the election {0} {1}; its lease is no longer renewed, so the next leader"
                + " begins when that lease expires",
            election,
            reason);
      } else {
        LOG.log(level, "the leader of the election {0} {1}, and keeps its key", election, reason);
      }
    } finally {
      stopped.countDown();
      over.countDown();
    }
  }

  /** Ends the work's part, so that the clean-up can begin. For the candidate's thread. */
  void beginCleanUp() {
    lock.lock();
    try {
      interruptible = false;
      var _ = Thread.interrupted();
    } finally {
      lock.unlock();
    }
    ask();
  }

  /** Gives up the key, after the callbacks have returned. For the candidate's thread. */
  void finish() {
    stopped.countDown();
    Lease own = lease;
    if (own != null) {
      Background.despiteInterrupt(hasWon() ? () -> resignation.accept(own) : own::close);
    }
    over.countDown();
  }

  /** Asks for the end, and waits for it up to the limit. */
  void end() {
    if (limit == null && !isOwner()) {
      Background.despiteInterrupt(this::endUnlessDeadlocked);
    } else {
      endWithin(limitNanos(0));
    }
  }

  private void endUnlessDeadlocked() {
    ask();
    try {
      if (Deadlocks.await(stopped, owner)) {
        await(over, System.nanoTime(), LAST_STEP_NANOS);
      } else {
        LOG.log(
            Level.WARNING,
            "a candidate of the election {0} closes without waiting for its callback, which waits"
                + " for the closing thread or for one in System.exit; the leader keeps its key"
                + " until that callback has returned",
            election);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Asks for the end, and waits for it only for a moment. The order of the end stays the same. */
  void resign() {
    endWithin(RESIGNATION_NANOS);
  }

  /** Also waits on a thread that is interrupted already. */
  private void endWithin(long nanos) {
    Background.despiteInterrupt(
        () -> {
          ask();
          await(over, askedNanos, nanos);
        });
  }

  /**
   * Waits for the callbacks while the store closes. This wait always has a limit: a program may
   * close its store without regard to a candidate whose work never returns.
   *
   * @param sinceNanos the time at which the close has begun
   */
  void awaitCallbacks(long sinceNanos) {
    if (hasWon() && !leftByStore && !await(stopped, sinceNanos, limitNanos(STORE_CLOSE_NANOS))) {
      leftByStore = true;
      LOG.log(
          Level.WARNING,
          "the store closes although the leader of the election {0} has not stopped, so the next"
              + " leader begins when its lease expires; to wait for it, close the candidate first",
          election);
    }
  }

  /** Waits while the store closes until the key is gone, unless the store is silent. */
  void awaitRevocation(long sinceNanos) {
    if (stopped.getCount() == 0 || !hasWon()) {
      await(over, sinceNanos, REVOCATION_NANOS);
    }
  }

  private long limitNanos(long otherwise) {
    return limit == null
        ? otherwise
        : Math.min(Arguments.timeoutNanos(limit), Long.MAX_VALUE - SLACK_NANOS) + SLACK_NANOS;
  }

  /**
   * Returns false if the time has passed before a step. A callback does not wait for itself. An
   * interrupt ends the wait, because {@code onDeposed} may be waiting for the caller; the thread
   * stays interrupted.
   */
  private boolean await(CountDownLatch step, long sinceNanos, long nanos) {
    try {
      return isOwner()
          || step.await(nanos - (System.nanoTime() - sinceNanos), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }
}
