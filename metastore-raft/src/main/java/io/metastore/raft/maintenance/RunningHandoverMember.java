package io.metastore.raft.maintenance;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.log.Followers;
import io.metastore.raft.ratis.RatisMembership;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link HandoverMember} by the parts of a running member. Thread-safe. */
public final class RunningHandoverMember implements HandoverMember {
  private static final Logger LOG = LoggerFactory.getLogger(RunningHandoverMember.class);

  private final GuardedMember parts;
  private final RatisMembership membership;
  private final DivergenceCheck.Peers peers;
  private final Executor probing;
  private final Duration silenceMax;
  private final Semaphore probe = new Semaphore(1);

  // Last term in which this leader has found a successor. Written by the guard's task.
  private volatile long resignedTerm;

  /**
   * Creates the view of a member.
   *
   * @param probing runs tasks that wait for the disk
   */
  public RunningHandoverMember(
      GuardedMember parts,
      DivergenceCheck.Peers peers,
      Executor probing,
      Duration electionTimeout) {
    this.parts = parts;
    this.membership = new RatisMembership(parts.ratis());
    this.peers = peers;
    this.probing = probing;
    this.silenceMax = DiskGuard.limit(electionTimeout);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void pause(Duration time) throws InterruptedException {
    TaskScope.pause(time.toNanos());
  }

  @Override
  public Disks disks() {
    WatchedDisk log = parts.disks().log();
    return new Disks(parts.disks().isBlocked(), log.isStalled(), log.slowLooks(), log.path());
  }

  @Override
  public CompletableFuture<Boolean> probe() {
    // A member with a new directory does not vote until it is admitted.
    return parts.ratis().peers().settings().member().incarnation().isAdmitted()
        ? CompletableFuture.supplyAsync(this::probeAlone, probing)
        : CompletableFuture.completedFuture(false);
  }

  private boolean probeAlone() {
    if (!probe.tryAcquire()) {
      return false;
    }
    try {
      return parts.disks().log().probe();
    } finally {
      probe.release();
    }
  }

  @Override
  public ConsensusStatus status() {
    return parts.log().status();
  }

  @Override
  public List<Set<Long>> voters() {
    return membership.electorates();
  }

  @Override
  public Map<Long, Long> answeringVoters() {
    Followers followers = parts.ratis().followers();
    List<Set<Long>> voters = voters();
    Map<Long, Long> matched = new HashMap<>(followers.matchIndex());
    matched.keySet().removeIf(id -> !followers.isActive(id, silenceMax));
    matched.keySet().removeIf(id -> voters.stream().noneMatch(some -> some.contains(id)));
    return matched;
  }

  @Override
  public Map<Long, PeerResponse> ask(Set<Long> members, PeerRequest request, Duration within)
      throws InterruptedException {
    Map<Long, CompletableFuture<PeerResponse>> asked = new HashMap<>();
    for (long member : members) {
      if (member != status().memberId()) {
        asked.put(member, peers.ask(member, request.toBuilder(), silenceMax.plus(within)));
      } else if (request.hasDisk()) {
        asked.put(
            member,
            probe().thenApply(ok -> PeerResponse.newBuilder().setNumber(ok ? 1 : 0).build()));
      }
    }
    long deadline = System.nanoTime() + within.toNanos();
    Map<Long, PeerResponse> answers = new HashMap<>();
    for (var answer : asked.entrySet()) {
      try {
        long leftNanos = deadline - System.nanoTime();
        answers.put(answer.getKey(), answer.getValue().get(leftNanos, TimeUnit.NANOSECONDS));
      } catch (TimeoutException | ExecutionException e) {
        LOG.debug("no answer to a question before a handover", e);
      }
    }
    return answers;
  }

  @Override
  public void transfer(Set<Long> successors, Duration within) throws InterruptedException {
    resignedTerm = status().term();
    parts
        .membership()
        .transferLeadership(within, successors::contains, "this member's disk is slow or stalls");
  }

  /** Returns true if a disk stalls, and no transfer has shown that a successor can be elected. */
  public boolean isIndispensable(long term) {
    return !parts.disks().work() && term != resignedTerm;
  }
}
