package io.metastore.api;

import io.metastore.api.error.MetastoreException;
import java.lang.System.Logger.Level;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Candidate that stays in an {@link Election} until it or its store is closed. It queues again
 * after each loss of the leadership, and after an outage of any length.
 *
 * <pre>{@code
 * ElectionCandidate me = store.election("/leader").join("host-1", term -> start(), () -> stop());
 * }</pre>
 *
 * <p>Thread-safe. The candidate's thread is a daemon, so it does not keep the program alive.
 */
public final class ElectionCandidate implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ElectionCandidate.class.getName());

  private final ContenderQueue queue;
  private final Bytes value;
  private final Consumer<Election.Leadership> onElected;
  private final Runnable onDeposed;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock: identifies the present campaign; null during a clean-up, which gets no
  // interrupt.
  private @Nullable Object attempt;
  private volatile boolean closed;

  // The candidate's thread writes the fields below. They outlast an Error of that thread.
  private volatile @Nullable Thread thread;
  private volatile Election.@Nullable Leadership leadership;
  private @Nullable MetastoreException failure;
  private @Nullable Lease lease;
  private boolean toldElected;

  private ElectionCandidate(
      ContenderQueue queue,
      Bytes value,
      Consumer<Election.Leadership> onElected,
      Runnable onDeposed) {
    this.queue = queue;
    this.value = value;
    this.onElected = Arguments.present(onElected, "onElected");
    this.onDeposed = Arguments.present(onDeposed, "onDeposed");
  }

  static ElectionCandidate start(
      ContenderQueue queue,
      Bytes value,
      Consumer<Election.Leadership> onElected,
      Runnable onDeposed) {
    ElectionCandidate candidate = new ElectionCandidate(queue, value, onElected, onDeposed);
    Background.startRestarting("candidate", candidate::run);
    return candidate;
  }

  /**
   * Returns true while this candidate leads. It turns false before another one can win by the TTL.
   */
  public boolean isLeading() {
    return leadership().isPresent();
  }

  /** Returns the present leadership, for fencing; empty while this candidate does not lead. */
  public Optional<Election.Leadership> leadership() {
    return Optional.ofNullable(leadership).filter(Election.Leadership::isLeading);
  }

  private void run() {
    thread = Thread.currentThread();
    leave();
    Backoff backoff = Backoff.forOutage();
    boolean stopped = false;
    while (!closed && !stopped) {
      try {
        campaignAndLead();
      } catch (MetastoreException e) {
        stopped = Backoff.isStopped(e);
        report(e);
      } finally {
        leave();
      }
      if (!closed && !stopped) {
        backoff.pause();
      }
    }
    ended.complete(null);
  }

  private void campaignAndLead() {
    Object own = new Object();
    enter(own);
    if (closed) {
      return;
    }
    lease = queue.newLease();
    Election.Leadership won = new Election.Leadership(queue.awaitFrontOwning(lease, value));
    leadership = won;
    failure = null;
    won.onLost(() -> interrupt(own));
    try {
      if (won.isLeading() && !closed) {
        toldElected = true;
        onElected.accept(won);
      }
      // The callback may have consumed the interrupt of a close.
      if (!closed) {
        won.awaitLost(ChronoUnit.FOREVER.getDuration());
      }
    } catch (Exception e) {
      // Checked exceptions too: callbacks in other languages throw them.
      if (won.isLeading() && !closed) {
        LOG.log(Level.WARNING, "the leader of " + queue.allKeys() + " has failed, and resigns", e);
      }
    }
  }

  /** Tells the program first, so that it has stopped when the next leader begins. */
  private void leave() {
    enter(null);
    Election.Leadership former = leadership;
    if (former != null) {
      former.front.tenure().release();
      leadership = null;
    }
    if (toldElected) {
      toldElected = false;
      try {
        onDeposed.run();
      } catch (Exception e) {
        LOG.log(Level.WARNING, "the former leader of " + queue.allKeys() + " has failed", e);
      }
    }
    if (lease != null) {
      Background.despiteInterrupt(lease::close);
      lease = null;
    }
  }

  /** Logs a failure, unless the last campaign has ended in the same way. */
  private void report(MetastoreException cause) {
    MetastoreException last = failure;
    if (!closed && !Backoff.isStopped(cause) && (last == null || last.code() != cause.code())) {
      LOG.log(
          Level.WARNING,
          "the candidate for {0} is not in the queue, trying again: {1}",
          queue.allKeys(),
          cause.getMessage());
    }
    failure = cause;
  }

  private void enter(@Nullable Object next) {
    lock.lock();
    try {
      attempt = next;
      boolean unused = Thread.interrupted();
    } finally {
      lock.unlock();
    }
  }

  /** Interrupts the candidate's thread if it is still at an attempt; at any attempt for null. */
  private void interrupt(@Nullable Object meant) {
    lock.lock();
    try {
      if (attempt != null && (meant == null || meant.equals(attempt))) {
        Objects.requireNonNull(thread).interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Leaves the election. A leader is told first, and then resigns. Waits for both, unless a
   * callback is the caller. Closing twice is harmless.
   */
  @Override
  public void close() {
    closed = true;
    if (!Thread.currentThread().equals(thread)) {
      interrupt(null);
      ended.join();
    }
  }
}
