package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Lease;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.LastingLog;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Candidate whose thread runs one {@link Candidature} after the other. Thread-safe. */
final class StandingCandidate extends ElectionCandidate {
  private static final System.Logger LOG = LastingLog.of(ElectionCandidate.class);

  private final ContenderQueue queue;
  private final @Nullable Duration stopTimeout;
  private final Bytes value;
  private final Consumer<Election.Leadership> onElected;
  private final Runnable onDeposed;
  private final Consumer<Throwable> deposedFailed = this::warnOfFormerLeader;
  private final RecipeSession session;
  private final ReentrantLock lock = new ReentrantLock();
  // Signalled when the candidate wins, and when it is closed.
  private final Condition changed = lock.newCondition();
  // Also set by the close of the store. It is written before close() reads the candidature, and
  // read after the thread has written that. So one of the two sees the other.
  private volatile boolean closed;

  // The candidate's thread writes the fields below. They outlast an Error of that thread.
  private volatile @Nullable Candidature candidature;
  private volatile Election.@Nullable Leadership leadership;
  private @Nullable MetastoreException failure;
  private ContenderQueue.@Nullable Front lastWon;
  private boolean toldElected;

  private StandingCandidate(
      ContenderQueue queue,
      @Nullable Duration stopTimeout,
      Bytes value,
      Consumer<Election.Leadership> onElected,
      Runnable onDeposed) {
    this.queue = queue;
    this.stopTimeout = stopTimeout;
    this.value = value;
    this.onElected = Arguments.present(onElected, "onElected");
    this.onDeposed = Arguments.present(onDeposed, "onDeposed");
    this.session = queue.session();
  }

  static ElectionCandidate start(
      ContenderQueue queue,
      @Nullable Duration stopTimeout,
      Bytes value,
      Consumer<Election.Leadership> onElected,
      Runnable onDeposed) {
    var candidate = new StandingCandidate(queue, stopTimeout, value, onElected, onDeposed);
    Background.startRestarting("candidate", candidate::run);
    return candidate;
  }

  @Override
  public boolean isLeading() {
    return leadership().isPresent();
  }

  @Override
  public Optional<Election.Leadership> leadership() {
    return Optional.ofNullable(leadership).filter(Election.Leadership::isLeading);
  }

  @Override
  public Optional<Election.Leadership> awaitLeadership(Duration timeout)
      throws InterruptedException {
    long left = Arguments.timeoutNanos(timeout);
    lock.lockInterruptibly();
    try {
      Optional<Election.Leadership> present = leadership();
      while (present.isEmpty() && !closed && left > 0) {
        left = changed.awaitNanos(left);
        present = leadership();
      }
      return present;
    } finally {
      lock.unlock();
    }
  }

  private void signal() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    leave();
    Backoff backoff = Backoff.forOutage();
    while (!closed) {
      Candidature own = new Candidature(queue.name(), stopTimeout, this::resign);
      Callbacks.ownThread(own::isStoppingWork);
      candidature = own;
      try {
        campaignAndLead(own);
      } catch (MetastoreException e) {
        if (Backoff.isStopped(e)) {
          closed = true;
        } else if (!own.isAsked()) {
          report(e);
        }
      } finally {
        leave();
      }
      if (!closed) {
        backoff.pause();
      }
    }
    signal();
  }

  private void campaignAndLead(Candidature own) {
    session.add(own);
    if (closed) {
      return;
    }
    ContenderQueue.Front front = queue.awaitFrontOwning(own.own(queue.newLease()), value);
    lastWon = front;
    Election.Leadership won = new WonLeadership(front, own);
    failure = null;
    if (!own.win(front.tenure())) {
      return;
    }
    leadership = won;
    signal();
    try {
      toldElected = true;
      Callbacks.run(() -> onElected.accept(won));
      won.awaitLost(ChronoUnit.FOREVER.getDuration());
    } catch (Exception e) {
      // Checked exceptions too: callbacks in other languages throw them.
      if (won.isLeading() && !own.isAsked()) {
        String leader = "the leader of the election " + queue.name();
        LOG.log(Level.WARNING, leader + " has failed, and resigns", e);
      }
    }
  }

  private void resign(Lease lease) {
    session.resign(lease);
    if (lastWon != null) {
      lastWon.place().removeIfDetached(lastWon.store());
    }
  }

  /** Tells the program first, so that it has stopped when the next leader begins. */
  private void leave() {
    Candidature own = candidature;
    if (own == null) {
      return;
    }
    own.beginCleanUp();
    leadership = null;
    if (toldElected) {
      toldElected = false;
      Callbacks.run(onDeposed, deposedFailed);
    }
    own.finish();
    session.remove(own);
    candidature = null;
  }

  private void warnOfFormerLeader(Throwable cause) {
    String leader = "the former leader of the election " + queue.name();
    LOG.log(Level.WARNING, leader + " has failed", cause);
  }

  /** Logs a failure, unless the last campaign has ended in the same way. */
  private void report(MetastoreException cause) {
    MetastoreException last = failure;
    if (last == null || last.code() != cause.code()) {
      LOG.log(
          Level.WARNING,
          "the candidate of the election {0} is not in the queue, trying again: {1}",
          queue.name(),
          cause.getMessage());
    }
    failure = cause;
  }

  @Override
  public void close() {
    closed = true;
    signal();
    Candidature present = candidature;
    if (present != null) {
      present.end();
    }
  }
}
