package io.metastore.raft.lifecycle;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.Signals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes clients wait until this member has applied what the cluster had committed when it started.
 * Clients may be authorised against a store only while it is <i>current</i>: an older one may lack
 * the entry that switched authentication on.
 *
 * <p>A store is current once a read barrier has passed that began after the member's start, and
 * after it last began to fetch a snapshot. It remains current without a majority, as in etcd. For
 * the one case that needs no barrier, see {@link Startup}.
 *
 * <p>The barrier is repeated at an interval. An entry that is applied now was committed after the
 * last passed one began, which limits the age of the tokens in it without a comparison of clocks.
 *
 * <p>A current store may still be seconds behind. The member is <i>catching up</i> from its start,
 * a snapshot or a failed barrier until a barrier passes promptly. A barrier that is only slow does
 * not begin that state, or a heavy load would make all members unready.
 *
 * <p>Thread-safe; only {@link #run} blocks.
 */
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
public final class CatchUpGate implements AutoCloseable {
  /** Largest number of calls that wait for the store. */
  public static final int WAITING_MAX = 1 << 14;

  /** Time within which a barrier is prompt, unless the election timeout is longer. */
  private static final Duration PROMPT = Duration.ofSeconds(1);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);
  private static final CompletableFuture<Void> CURRENT = CompletableFuture.completedFuture(null);

  private final Consensus.Barrier barrier;
  private final PublishedViews views;
  private final BooleanSupplier leaderKnown;
  private final long intervalNanos;
  private final long promptNanos;
  private final ScopeTimer timer;
  private final ReplicaLag replicaLag;
  private final Semaphore wake = new Signals();
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the next two fields.
  private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();
  private long behindAtNanos = System.nanoTime();
  private boolean closed;
  // Written under lock, like the next two fields: when the last passed barrier began.
  private volatile @Nullable Long confirmedAtNanos;
  private volatile boolean confirmed;
  private volatile boolean acceptedWithoutLeader;
  // Since when barriers have waited although a leader is known; null after one has passed.
  private volatile @Nullable Long stalledAtNanos;
  // Written by the threads that see a barrier end, and under lock at a snapshot.
  private volatile boolean catchingUp = true;

  /**
   * Creates the gate of a member that starts.
   *
   * @param barrier a read barrier that no client shares
   * @param interval time from one barrier to the next
   * @param replicaLag gets each passed barrier
   */
  public CatchUpGate(
      Consensus.Barrier barrier,
      PublishedViews views,
      BooleanSupplier leaderKnown,
      ScopeTimer timer,
      Duration interval,
      Duration electionTimeout,
      ReplicaLag replicaLag) {
    this.promptNanos = Math.max(PROMPT.toNanos(), electionTimeout.toNanos());
    this.replicaLag = replicaLag;
    this.barrier = barrier;
    this.views = views;
    this.timer = timer;
    this.leaderKnown = leaderKnown;
    this.intervalNanos = interval.toNanos();
  }

  /** Passes barriers until interrupted. */
  public void run() throws InterruptedException {
    while (true) {
      long began = System.nanoTime();
      boolean passed = pass(began);
      long rest = passed ? began + intervalNanos - System.nanoTime() : RETRY_INTERVAL.toNanos();
      if (wake.tryAcquire(rest, TimeUnit.NANOSECONDS)) {
        wake.drainPermits();
      }
    }
  }

  private boolean pass(long beganNanos) throws InterruptedException {
    if (views.isDistrusted()) {
      return false;
    }
    try {
      CompletableFuture<Void> passing = barrier.await();
      do {
        observeStall();
      } while (!passesSoon(passing));
    } catch (ExecutionException e) {
      // There is no leader, or the member has not caught up yet. The caller tries again.
      catchingUp = true;
      return false;
    }
    passed(beganNanos);
    return confirmed && !catchingUp;
  }

  private void observeStall() {
    if (stalledAtNanos == null || !leaderKnown.getAsBoolean()) {
      stalledAtNanos = System.nanoTime();
    }
  }

  private static boolean passesSoon(CompletableFuture<Void> passing)
      throws ExecutionException, InterruptedException {
    try {
      passing.get(LOOK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException notYet) {
      return false;
    }
  }

  /** Records that a read barrier has passed that began at this time. */
  public void passed(long beganNanos) {
    stalledAtNanos = null;
    replicaLag.passed(beganNanos);
    lock.lock();
    try {
      Long before = confirmedAtNanos;
      if (before == null || beganNanos - before > 0) {
        confirmedAtNanos = beganNanos;
      }
      if (beganNanos - behindAtNanos >= 0) {
        confirmed = true;
        if (System.nanoTime() - beganNanos <= promptNanos) {
          catchingUp = false;
        }
      }
    } finally {
      lock.unlock();
    }
    release();
  }

  /** Records that the member needs a snapshot, so that its store is no longer current. */
  public void fellBehind() {
    lock.lock();
    try {
      behindAtNanos = System.nanoTime();
      confirmed = false;
      catchingUp = true;
      acceptedWithoutLeader = false;
    } finally {
      lock.unlock();
    }
    wake.release();
  }

  /** Lets the store count as current while no leader is known, or ends that. */
  void acceptWithoutLeader(boolean accepted) {
    lock.lock();
    try {
      acceptedWithoutLeader = accepted;
    } finally {
      lock.unlock();
    }
    release();
  }

  /** Returns true if a read barrier has shown that the store is current. */
  boolean isConfirmed() {
    return confirmed;
  }

  /** Returns true if the member has caught up at some time since its start. */
  boolean wasConfirmed() {
    return confirmedAtNanos != null;
  }

  /** Returns true if the member has known a leader for this long, yet no barrier has passed. */
  public boolean isStalledFor(Duration time) {
    Long since = stalledAtNanos;
    return since != null
        && System.nanoTime() - since > time.toNanos()
        && leaderKnown.getAsBoolean();
  }

  /** Returns true until a barrier has passed promptly. */
  public boolean isCatchingUp() {
    return catchingUp;
  }

  /** Returns true for a replica that is not ready because of its lag. */
  boolean isFarBehind() {
    return replicaLag.isFarBehind();
  }

  /** Returns true if clients may be authorised against the store. */
  public boolean isCurrent() {
    return confirmed || (acceptedWithoutLeader && !leaderKnown.getAsBoolean());
  }

  /**
   * Returns how long ago an entry that is applied now may have been committed; {@code
   * Long.MAX_VALUE} if that is unknown. Two intervals do not count, so that the result is 0 on a
   * member that keeps up.
   */
  public long lagNanos() {
    Long since = confirmedAtNanos;
    return since == null
        ? Long.MAX_VALUE
        : Math.max(0, System.nanoTime() - since - 2 * intervalNanos);
  }

  /** Waits until the store is current; see {@code Node.whenCurrent}. */
  public CompletableFuture<Void> await(Duration timeout) {
    if (views.isDistrusted()) {
      return refused(ErrorCode.CORRUPT);
    }
    if (isCurrent()) {
      return CURRENT;
    }
    if (replicaLag.isCutOff()) {
      return refused(ErrorCode.NO_LEADER);
    }
    CompletableFuture<Void> caller = new CompletableFuture<>();
    lock.lock();
    try {
      if (closed || waiting.size() >= WAITING_MAX) {
        return refused(closed ? ErrorCode.STOPPED : ErrorCode.REQUEST_TOO_MANY_REQUESTS);
      }
      waiting.add(caller);
    } finally {
      lock.unlock();
    }
    CompletableFuture<Void> limit = timer.limit(new CompletableFuture<>(), timeout);
    var unusedLimit =
        limit.whenComplete(
            (answered, timedOut) -> {
              if (timedOut != null) {
                caller.completeExceptionally(late());
              }
            });
    var unused =
        caller.whenComplete(
            (current, failure) -> {
              forget(caller);
              limit.complete(null);
            });
    release(); // the store may have become current meanwhile
    return caller;
  }

  private MetastoreException late() {
    return MetastoreException.of(
        leaderKnown.getAsBoolean() ? ErrorCode.TIMEOUT : ErrorCode.NO_LEADER);
  }

  private static CompletableFuture<Void> refused(ErrorCode code) {
    return CompletableFuture.failedFuture(MetastoreException.of(code));
  }

  private void forget(CompletableFuture<Void> caller) {
    lock.lock();
    try {
      waiting.remove(caller);
    } finally {
      lock.unlock();
    }
  }

  private void release() {
    if (isCurrent()) {
      callers().forEach(caller -> caller.complete(null));
    }
  }

  private List<CompletableFuture<Void>> callers() {
    lock.lock();
    try {
      return new ArrayList<>(waiting);
    } finally {
      lock.unlock();
    }
  }

  /** Fails the calls that wait, and those that would from now on. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
    callers()
        .forEach(caller -> caller.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED)));
  }
}
