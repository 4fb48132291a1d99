package io.metastore.core.lease;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.apply.LeaseListener;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.LeaseCheckpoint;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.LeaseChange;
import io.metastore.core.mvcc.LeaseRecord;
import io.metastore.core.mvcc.LeaseTable;
import io.metastore.core.mvcc.PublishedView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
 * TTL, or the time left at its last checkpoint, and adds an election timeout, because the previous
 * leader may have answered renewals for that long. Before it revokes leases, it confirms that it
 * still leads.
 *
 * <p>{@link #run}, or {@link #check} instead of it, belongs to one thread; all other methods are
 * thread-safe.
 */
public final class LeaseExpirer implements LeaseListener {
  /** Time between two searches for expired leases. */
  public static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /** With the interval above, this allows 1000 revokes per second. */
  static final int REVOKES_PER_CHECK_MAX = 500;

  /** Largest number of revokes that wait for their outcome. */
  static final int REVOKES_PENDING_MAX = 1000;

  private static final int CHECKPOINTS_PER_PROPOSAL_MAX = 1000;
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
  private final Semaphore wakeups = new Semaphore(0);
  private final AtomicInteger revokesPending = new AtomicInteger();
  private final AtomicReference<CompletableFuture<Void>> change =
      new AtomicReference<>(new CompletableFuture<>());
  // Both are written by the checking thread. The first is set before its leases have been read, the
  // second afterwards.
  private volatile @Nullable Leadership trackedLeadership;
  private volatile @Nullable Leadership currentLeadership;
  // Used by the checking thread only.
  private boolean mirror;
  // Set by the apply thread, cleared by the checking thread before it reads all leases.
  private volatile boolean timesReplaced;
  // Written by the thread that calls hold().
  private volatile boolean held;
  // Written by the checking thread. Completes when all checkpoints so far have their outcome.
  private volatile CompletableFuture<Void> checkpointsAnswered =
      CompletableFuture.completedFuture(null);

  /**
   * Creates an expirer that is not running yet.
   *
   * @param views returns the newest published view, which the expirer closes
   * @param electionTimeout time by which a new leader extends leases
   * @param checkpointInterval time between two checkpoints of a lease; zero for no checkpoints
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
    while (true) {
      check();
      if (wakeups.tryAcquire(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        wakeups.drainPermits();
      }
    }
  }

  /** Requests a check soon, because the leader may have changed. Returns at once. */
  public void wake() {
    wakeups.release();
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

  @Override
  public void applied(List<LeaseChange> changes) {
    Leadership leadership = trackedLeadership;
    for (LeaseChange each : changes) {
      switch (each) {
        case LeaseChange.Granted granted -> {
          metrics.leaseGranted();
          if (leadership != null) {
            leadership.deadlines().granted(granted.id(), granted.ttlSeconds(), clock.now());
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
    Leadership tracked = trackedLeadership;
    boolean wasMirror = mirror;
    mirror = isMirror();
    // This thread may see the end of a mirror before the apply thread tells of it.
    boolean replaced = wasMirror && !mirror;
    if (timesReplaced) {
      timesReplaced = false;
      replaced = true;
    }
    if (tracked != null && (!isCurrent(status, tracked) || replaced)) {
      endLeadership(tracked);
    }
    if (status.isLeader() && trackedLeadership == null) {
      beginLeadership(status.term());
    }
    Leadership current = currentLeadership;
    if (current == null) {
      signalChange();
    } else if (!mirror) {
      checkpoint(current);
      expire(current);
    }
  }

  /** Returns true if another cluster, which this one mirrors, ends the leases. */
  private boolean isMirror() {
    try (PublishedView view = views.get()) {
      return view.state().isMirror();
    }
  }

  private static boolean isCurrent(ConsensusStatus status, Leadership leadership) {
    return status.isLeader() && status.term() == leadership.term();
  }

  private void beginLeadership(long term) throws InterruptedException {
    if (!confirmLeadership()) {
      return; // The next check tries again.
    }
    Leadership leadership = new Leadership(term, new LeaseDeadlines(checkpointNanos));
    // Set before the view is acquired, so that changes after the view are not missed.
    trackedLeadership = leadership;
    try (PublishedView view = views.get()) {
      List<LeaseRecord> step = new ArrayList<>();
      LeaseTable.forEach(
          view.view(),
          lease -> {
            step.add(lease);
            if (step.size() == LOAD_STEP) {
              leadership.deadlines().load(step, clock.now(), extensionNanos);
              step.clear();
            }
          });
      leadership.deadlines().load(step, clock.now(), extensionNanos);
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
    if (held || timesReplaced) {
      return; // Clients could not renew, maybe only while this waited for the confirmation.
    }
    leadership.deadlines().takeExpired(clock.now(), max).forEach(id -> revoke(leadership, id));
  }

  private void revoke(Leadership leadership, long id) {
    Proposal proposal =
        Proposal.newBuilder()
            .setOnlyInTerm(leadership.term())
            .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id))
            .build();
    revokesPending.incrementAndGet();
    var unused =
        consensus
            .log()
            .propose(proposal, PROPOSE_TIMEOUT)
            .whenComplete((reply, failure) -> revokeAnswered(leadership, id, reply));
  }

  private void revokeAnswered(Leadership leadership, long id, @Nullable Reply reply) {
    revokesPending.decrementAndGet();
    switch (reply) {
      case Reply.Done done -> metrics.leaseExpired();
      case Reply.Refused(ErrorCode code) when code == ErrorCode.LEASE_NOT_FOUND -> {}
      case null, default ->
          // The queue is full, there is no leader, or the outcome is unknown. Revoking twice is
          // harmless.
          leadership.deadlines().retry(id, clock.now() + CHECK_INTERVAL.toNanos());
    }
  }

  private void checkpoint(Leadership leadership) {
    CompletableFuture<Void> answered = new CompletableFuture<>();
    // Before the leases are marked, because a renewal may find the mark at once.
    checkpointsAnswered = CompletableFuture.allOf(checkpointsAnswered, answered);
    List<LeaseDeadlines.Remaining> remaining =
        leadership.deadlines().takeCheckpoints(clock.now(), CHECKPOINTS_PER_PROPOSAL_MAX);
    if (remaining.isEmpty()) {
      answered.complete(null);
    } else {
      LeaseCheckpointRequest.Builder request = LeaseCheckpointRequest.newBuilder();
      remaining.forEach(
          lease ->
              request.addCheckpoints(
                  LeaseCheckpoint.newBuilder().setID(lease.id()).setRemainingTTL(lease.seconds())));
      // If this checkpoint is lost, the next one replaces it.
      var unused =
          consensus
              .log()
              .propose(checkpoint(leadership, request), PROPOSE_TIMEOUT)
              .whenComplete((reply, failure) -> answered.complete(null));
    }
  }

  /**
   * Removes the remaining TTL of a lease from the log, before the lease is renewed. It waits for
   * the checkpoints in flight, which it could otherwise overtake (ADR 13).
   */
  CompletableFuture<Reply> uncheckpoint(Leadership leadership, long id, Duration timeout) {
    Proposal removal =
        checkpoint(
            leadership,
            LeaseCheckpointRequest.newBuilder()
                .addCheckpoints(LeaseCheckpoint.newBuilder().setID(id)));
    return checkpointsAnswered.thenCompose(answered -> consensus.log().propose(removal, timeout));
  }

  private static Proposal checkpoint(
      Leadership leadership, LeaseCheckpointRequest.Builder request) {
    return Proposal.newBuilder()
        .setOnlyInTerm(leadership.term())
        .setLeaseCheckpoint(request)
        .build();
  }
}
