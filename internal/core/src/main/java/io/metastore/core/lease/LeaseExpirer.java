package io.metastore.core.lease;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.LeaseChange;
import io.metastore.core.mvcc.LeaseRecord;
import io.metastore.core.mvcc.LeaseTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.Chore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Expiry of leases. While this member leads, it proposes to revoke the leases that have expired;
 * the revoke takes effect through the log only (behaviours 59, 62 and 63 of the contract; etcd
 * {@code server/lease/lessor.go}).
 *
 * <p>A new leader first applies all entries of earlier terms. Then it gives every lease its full
 * TTL, or the time left by its {@link LeaseCountdowns}, and adds an election timeout, because the
 * previous leader may have answered renewals for that long. Before it revokes leases, it confirms
 * that it still leads.
 *
 * <p>A sealed cluster counts as one without a leader. It renews no lease, because a cluster that
 * has replaced it may have ended that lease.
 *
 * <p>{@link #run}, or {@link #check} instead of it, belongs to one thread; all other methods are
 * thread-safe.
 */
public final class LeaseExpirer {
  /** Time between two searches for expired leases. */
  public static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /** With the interval above, this allows 1000 revokes per second. */
  static final int REVOKES_PER_CHECK_MAX = 500;

  /** Largest number of revokes that wait for their outcome. */
  static final int REVOKES_PENDING_MAX = 1000;

  private static final int LOAD_STEP = 1000;
  private static final Duration PROPOSE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Longest time between two checks that counts in full for the age of leases. A check that is
   * later than this means that the process was paused, not that the machine was busy.
   */
  private static final Duration GAP_MAX = CHECK_INTERVAL.plus(CHECK_INTERVAL);

  private final Consensus consensus;
  private final Supplier<PublishedView> views;
  private final long extensionNanos;
  private final long checkpointNanos;
  private final NodeMetrics metrics;
  private final AwakeClock clock;
  // Also stands still without a leader: a lease with a checkpoint may have a client that renews it.
  private final AwakeClock countdownClock;
  private final LeaseCountdowns countdowns;
  private final CheckpointProposer checkpoints;
  private final Chore chore = new Chore();
  private final AtomicInteger revokesPending = new AtomicInteger();
  private final AtomicReference<CompletableFuture<Void>> change =
      new AtomicReference<>(new CompletableFuture<>());
  // Both are written by the checking thread. The first is set before its leases have been read, the
  // second afterwards.
  private volatile @Nullable Leadership trackedLeadership;
  private volatile @Nullable Leadership currentLeadership;
  // Written by the checking thread.
  private volatile boolean mirror;
  // Set by any thread, cleared by the checking thread before it reads all leases.
  private volatile boolean timesReplaced;
  // Written by the thread that calls hold().
  private volatile boolean held;

  /**
   * Creates an expirer that is not running yet.
   *
   * @param views returns the newest published view, which the expirer closes
   * @param electionTimeout time by which a new leader extends leases
   * @param checkpointInterval time between two checkpoints of a lease that is not fixed-term; zero
   *     for no checkpoints
   * @param nanoTime a monotonic clock
   */
  public LeaseExpirer(
      Consensus consensus,
      Supplier<PublishedView> views,
      Duration electionTimeout,
      Duration checkpointInterval,
      LongSupplier nanoTime,
      NodeMetrics metrics) {
    this.consensus = consensus;
    this.views = views;
    this.extensionNanos = electionTimeout.toNanos();
    this.checkpointNanos = checkpointInterval.toNanos();
    this.metrics = metrics;
    this.clock = new AwakeClock(nanoTime, GAP_MAX.toNanos());
    this.countdownClock = new AwakeClock(nanoTime, GAP_MAX.toNanos());
    this.countdowns = new LeaseCountdowns(countdownClock::now);
    this.checkpoints = new CheckpointProposer(consensus, clock::now);
  }

  /**
   * Returns the shortest TTL. As in etcd it is one and a half election timeouts, so that a lease
   * survives an election.
   */
  public static long ttlSecondsMin(Duration electionTimeout) {
    return Math.ceilDiv(electionTimeout.toMillis() * 3, 2 * 1000L);
  }

  /** Checks periodically until the thread is interrupted. */
  public void run() throws InterruptedException {
    chore.repeat(
        0,
        () -> {
          check();
          return CHECK_INTERVAL.toNanos();
        });
  }

  /** Requests a check soon, because the leader may have changed. Returns at once. */
  public void wake() {
    chore.wake();
  }

  /**
   * Keeps leases from expiring while clients may be unable to renew them. When that ends, each
   * lease gets the time that a new leader would give it. Belongs to one thread; returns at once.
   */
  public void hold(boolean hold) {
    if (held && !hold) {
      // Before the end: a check that finds no hold must find this.
      timesReplaced = true;
    }
    if (held != hold) {
      held = hold;
      wake();
    }
  }

  /** Makes every lease older by some time, for tests that do not want to wait. Returns at once. */
  public void ageLeases(Duration time) {
    clock.moveForward(time.toNanos());
    wake();
  }

  /**
   * Records the time left of all fixed-term leases, if this member leads. A leader calls this
   * before it stops, because its successor may have started too recently to have counted that time.
   *
   * @return false if the timeout has passed first
   */
  public boolean checkpointAll(Duration timeout) throws InterruptedException {
    // In this order, because a check ends the leadership before it clears the mirror's flag.
    boolean valid = !mirror && hasValidDeadlines();
    Leadership current = currentLeadership;
    return !valid || current == null || checkpoints.writeAll(current, timeout);
  }

  private boolean hasValidDeadlines() {
    return !held && !timesReplaced;
  }

  /** Called on the apply thread when commands have changed leases. */
  public void applied(List<LeaseChange> changes) {
    Leadership leadership = trackedLeadership;
    for (LeaseChange each : changes) {
      countdowns.applied(each);
      switch (each) {
        case LeaseChange.Granted granted -> {
          metrics.leaseGranted();
          if (leadership != null) {
            leadership
                .deadlines()
                .granted(granted.id(), granted.ttlSeconds(), granted.fixedTerm(), clock.now());
          }
        }
        case LeaseChange.Checkpoint checkpoint -> {
          if (leadership != null && checkpoint.remainingSeconds() > 0) {
            leadership.deadlines().checkpointRecorded(checkpoint.id());
          }
        }
        case LeaseChange.Revoked revoked -> {
          metrics.leaseRevoked();
          if (leadership != null) {
            leadership.deadlines().revoked(revoked.id());
          }
        }
        case LeaseChange.TimesReplaced replaced -> {
          timesReplaced = true;
          wake();
        }
      }
    }
  }

  /**
   * Returns this member's leadership; null while it does not lead, and until it has read all
   * leases.
   */
  @Nullable Leadership currentLeadership() {
    return currentLeadership;
  }

  /**
   * Returns a future that completes when the next leadership begins or ends. A caller that obtains
   * it before checking the state misses no change. While this member does not lead, the future
   * completes at each check: it would otherwise keep the dependents of all retries for ever.
   */
  CompletableFuture<Void> nextChange() {
    return change.get();
  }

  /** Returns the time in nanoseconds, from the clock of the deadlines. */
  long now() {
    return clock.now();
  }

  /** Checks once whether this member leads and which leases have expired. */
  void check() throws InterruptedException {
    clock.beat();
    ConsensusStatus status = consensus.status();
    StoreState state = state();
    if (status.hasLeader() && !held && !state.isSealed()) {
      countdownClock.beat();
    }
    Leadership tracked = trackedLeadership;
    boolean wasMirror = mirror;
    boolean isMirror = state.isMirror();
    if (wasMirror || isMirror) {
      countdowns.restart();
    }
    // This thread may see the end of a mirror before the apply thread tells of it.
    boolean replaced = (wasMirror && !isMirror) || state.isSealed();
    if (timesReplaced) {
      timesReplaced = false;
      replaced = true;
    }
    // Without a current leadership, an earlier check has failed while it read the leases.
    if (tracked != null && (!isCurrent(status, tracked) || replaced || currentLeadership == null)) {
      endLeadership(tracked);
      if (isCurrent(status, tracked)) {
        // Checkpoints of this term may be applied while the leases are read again.
        countdowns.restart();
      }
    }
    mirror = isMirror;
    if (status.isLeader() && trackedLeadership == null && !state.isSealed()) {
      beginLeadership(status.term());
    }
    Leadership current = currentLeadership;
    if (current == null) {
      signalChange();
    } else if (!mirror) {
      if (hasValidDeadlines()) {
        checkpoints.writeDue(current);
      }
      expire(current);
    }
  }

  private StoreState state() {
    try (PublishedView view = views.get()) {
      return view.state();
    }
  }

  private static boolean isCurrent(ConsensusStatus status, Leadership leadership) {
    return status.isLeader() && status.term() == leadership.term();
  }

  private void beginLeadership(long term) throws InterruptedException {
    // The entries of earlier terms may have a seal.
    if (!confirmLeadership() || state().isSealed()) {
      return; // The next check tries again.
    }
    CheckpointQueue queue = new CheckpointQueue(checkpointNanos, clock.now());
    Leadership leadership = new Leadership(term, new LeaseDeadlines(queue));
    // Set before the view is acquired, so that changes after the view are not missed.
    trackedLeadership = leadership;
    try (PublishedView view = views.get()) {
      List<LeaseRecord> step = new ArrayList<>();
      LeaseTable.forEach(
          view.view(),
          lease -> {
            step.add(lease);
            if (step.size() == LOAD_STEP) {
              leadership.deadlines().load(step, countdowns, clock::now, extensionNanos);
              step.clear();
            }
          });
      leadership.deadlines().load(step, countdowns, clock::now, extensionNanos);
    }
    leadership.deadlines().loaded();
    currentLeadership = leadership;
    signalChange();
  }

  private void endLeadership(Leadership ended) {
    currentLeadership = null;
    trackedLeadership = null;
    ended.deadlines().end();
    signalChange();
  }

  private void signalChange() {
    change.getAndSet(new CompletableFuture<>()).complete(null);
  }

  private boolean confirmLeadership() throws InterruptedException {
    try {
      consensus.readBarrier().await(PROPOSE_TIMEOUT).get();
      // If the confirmation took long, the clock has stood still. Now clients can renew again.
      clock.beat();
      return true;
    } catch (ExecutionException e) {
      // The barrier has counted and logged the failure; the next check tries again.
      return false;
    }
  }

  private void expire(Leadership leadership) throws InterruptedException {
    int max = Math.min(REVOKES_PER_CHECK_MAX, REVOKES_PENDING_MAX - revokesPending.get());
    if (max <= 0 || !leadership.deadlines().isAnyDue(clock.now()) || !confirmLeadership()) {
      return;
    }
    if (!hasValidDeadlines()) {
      return; // Clients could not renew, maybe only while this waited for the confirmation.
    }
    try {
      leadership.deadlines().takeExpired(clock.now(), max).forEach(id -> revoke(leadership, id));
    } catch (RuntimeException | Error e) {
      // The leases have left the queue, and would never expire. The next check reads all again.
      timesReplaced = true;
      throw e;
    }
  }

  private void revoke(Leadership leadership, long id) {
    Proposal proposal =
        Proposal.newBuilder()
            .setOnlyInTerm(leadership.term())
            .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id))
            .build();
    revokesPending.incrementAndGet();
    var _ =
        consensus
            .log()
            .propose(proposal, PROPOSE_TIMEOUT)
            .whenComplete((reply, failure) -> revokeAnswered(leadership, id, reply));
  }

  private void revokeAnswered(Leadership leadership, long id, @Nullable Reply reply) {
    revokesPending.decrementAndGet();
    switch (reply) {
      case Reply.Done done -> metrics.leaseExpired();
      case Reply.Refused refused when refused.code() == ErrorCode.LEASE_NOT_FOUND -> {}
      case null, default ->
          // The queue is full, there is no leader, or the outcome is unknown. The review keeps
          // a second revoke from a later lease with this id.
          leadership.deadlines().retry(id, clock.now() + CHECK_INTERVAL.toNanos());
    }
  }

  /** Removes the remaining TTL of a lease from the log, before the lease is renewed. */
  CompletableFuture<Reply> uncheckpoint(Leadership leadership, long id, Duration timeout) {
    return checkpoints.remove(leadership, id, timeout);
  }
}
