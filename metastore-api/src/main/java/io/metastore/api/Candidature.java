package io.metastore.api;

import io.metastore.api.host.RenewedLease;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One pass of an {@link ElectionCandidate} through its election: a lease, a wait, and at most one
 * leadership.
 *
 * <p>Only the candidate's thread ends it, and always in this order: the work stops, {@code
 * onDeposed} runs, and the lease is revoked. Every other thread can only {@link #ask} for that and
 * wait. If the callbacks take too long, the lease is left to expire, as after a crash.
 *
 * <p>Thread-safe. The methods that say so belong to the candidate's thread.
 */
final class Candidature {
  private static final System.Logger LOG = System.getLogger(ElectionCandidate.class.getName());

  private static final long LOOK_NANOS = 20_000_000;

  /** Time for a callback that has asked for the end itself, until it is interrupted. */
  private static final long OWN_RETURN_NANOS = 500_000_000;

  /** Time beyond the limit, in which the last step or the warning can finish. */
  private static final long SLACK_NANOS = 1_000_000_000;

  private final String election;
  private final Duration limit;
  private final Thread owner = Thread.currentThread();
  // Open when the callbacks have returned.
  private final CountDownLatch stopped = new CountDownLatch(1);
  // Open when the lease is closed, or left to expire.
  private final CountDownLatch over = new CountDownLatch(1);
  private volatile @Nullable Lease lease;
  // Written once, under lock.
  private volatile long askedNanos;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the next fields. Null unless the candidate has won.
  private @Nullable Tenure tenure;
  private boolean asked;
  // False during the clean-up, which gets no interrupt.
  private boolean interruptible = true;

  /** Begins a pass on the candidate's thread. */
  Candidature(String election, Duration limit) {
    this.election = election;
    this.limit = limit;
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
      Background.start("candidate-stop", () -> limitCallbacks(askedByOwner));
    } catch (OutOfMemoryError noThread) {
      // The program must still be told. Those who wait have a limit of their own.
    }
  }

  private void limitCallbacks(boolean askedByOwner) {
    boolean interrupted = !askedByOwner;
    try {
      while (!stopped.await(LOOK_NANOS, TimeUnit.NANOSECONDS)) {
        long waited = System.nanoTime() - askedNanos;
        if (isOwnerEndingTheJvm()) {
          giveUp(Level.INFO, "has called System.exit");
          return;
        } else if (waited >= Arguments.timeoutNanos(limit)) {
          giveUp(Level.WARNING, "has not stopped within " + limit.toMillis() + " ms");
          return;
        } else if (!interrupted && waited >= OWN_RETURN_NANOS) {
          interrupted = true;
          interrupt();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * That call waits for the shutdown hooks, and never returns. If a hook waited for the whole
   * limit, the program's other threads would work on beside the next leader.
   */
  private boolean isOwnerEndingTheJvm() {
    return Arrays.stream(owner.getStackTrace())
        .anyMatch(
            frame ->
                frame.getClassName().equals(Runtime.class.getName())
                    && frame.getMethodName().equals("exit"));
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
      over.countDown();
    }
  }

  /** Ends the work's part, so that the clean-up can begin. For the candidate's thread. */
  void beginCleanUp() {
    lock.lock();
    try {
      interruptible = false;
      boolean unused = Thread.interrupted();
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
      Background.despiteInterrupt(own::close);
    }
    over.countDown();
  }

  /**
   * Waits for the end that was asked for, for a limited time. A callback does not wait for itself.
   * An interrupt ends the wait, because {@code onDeposed} may be waiting for the caller; the thread
   * stays interrupted.
   */
  void awaitEnd() {
    try {
      long nanos = Math.min(Arguments.timeoutNanos(limit), Long.MAX_VALUE - SLACK_NANOS);
      long left = nanos + SLACK_NANOS - (System.nanoTime() - askedNanos);
      boolean unused = isOwner() || over.await(left, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Asks for the end and waits for it, also on a thread that is interrupted already. */
  void end() {
    Background.despiteInterrupt(
        () -> {
          ask();
          awaitEnd();
        });
  }
}
