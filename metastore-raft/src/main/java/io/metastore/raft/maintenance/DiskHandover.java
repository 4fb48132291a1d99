package io.metastore.raft.maintenance;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.DiskQuestion;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.disk.HandoverPause;
import io.metastore.raft.disk.SlowLooks;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.log.Followers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handover of the leadership from a slow or stalled disk to a faster one (ADR 41). Writes wait
 * during a transfer, so the leader first makes sure that it would help. It asks the other voters,
 * and each compares the disk of its log with the leader's.
 *
 * <p>Thread-safe; {@link #consider} belongs to the task of the {@link DiskGuard}.
 */
public final class DiskHandover {
  private static final Logger LOG = LoggerFactory.getLogger(DiskHandover.class);

  /** A voter must pass so many probes. A single one may fall into a gap of a busy disk's work. */
  private static final int PROBES = 3;

  /** Pause between the probes, and the shortest time that a voter gets for each. */
  private static final Duration PROBE_TIME = Duration.ofMillis(100);

  /** During a stall, a probe must be so many times faster than the leader's write. */
  private static final int PROBE_FACTOR = 4;

  /** During a stall, no more looks than these count against a voter. */
  private static final int STALL_LOOKS_MAX = 3 * WatchedDisk.LOOKS_IN_LIMIT;

  /** After one write has taken so many times the limit, any voter is better. */
  private static final int HOPELESS_LIMITS = 8;

  private final String name;
  private final GuardedMember parts;
  private final DivergenceCheck.Peers peers;
  private final Executor probing;
  private final Semaphore probe = new Semaphore(1);

  // Written by the guard's task.
  private volatile HandoverPause pause = HandoverPause.none(System.nanoTime());

  // Set while the member starts.
  private volatile BooleanSupplier slownessTolerated = () -> false;

  // Used by the guard's task only.
  private long askAgainNanos = System.nanoTime();

  /**
   * Creates both sides of a member's handovers.
   *
   * @param probing runs tasks that wait for the disk
   */
  public DiskHandover(
      String name, GuardedMember parts, DivergenceCheck.Peers peers, Executor probing) {
    this.name = name;
    this.parts = parts;
    this.peers = peers;
    this.probing = probing;
  }

  /**
   * Hands this leader's leadership over if its disks call for that.
   *
   * @param limit time after which a disk stalls
   */
  void consider(Duration limit) throws InterruptedException {
    Duration blocked = parts.disks().blockedFor();
    SlowLooks looks = parts.disks().log().slowLooks();
    OptionalInt evidence = looks.evidence();
    long now = System.nanoTime();
    if (blocked.compareTo(limit.multipliedBy(HOPELESS_LIMITS)) > 0) {
      parts.membership().transferLeadership(limit);
    } else if (!blocked.isZero()) {
      // If only the store stalls, a voter's log need not be faster than this one.
      int slow = parts.disks().log().isBlocked() ? Math.min(looks.inARow(), STALL_LOOKS_MAX) : 0;
      DiskQuestion question =
          DiskQuestion.newBuilder().setLooks(slow).setSlowLooks(slow).setStalled(true).build();
      Set<Long> faster = fasterVoters(question, blocked.dividedBy(PROBE_FACTOR), 1, limit);
      parts.membership().transferLeadership(limit, faster::contains);
    } else if (evidence.isPresent()
        && !isPaused()
        && !slownessTolerated.getAsBoolean()
        && now - askAgainNanos >= 0) {
      askAgainNanos = now + limit.toNanos();
      int span = evidence.getAsInt();
      leaveSlowDisk(
          DiskQuestion.newBuilder().setLooks(span).setSlowLooks(looks.among(span)).build(), limit);
    }
  }

  /** Keeps the leadership despite a slow disk during work that would move with the leadership. */
  public void tolerateSlownessWhile(BooleanSupplier working) {
    slownessTolerated = working;
  }

  /** Returns true while this member takes part in no handover, except for a stall. */
  public boolean isPaused() {
    return !pause.isOver(System.nanoTime());
  }

  /**
   * Hands over only if a quorum can do without this member. Otherwise its disk would still count.
   */
  private void leaveSlowDisk(DiskQuestion question, Duration limit) throws InterruptedException {
    long committed = parts.log().status().committedIndex();
    int quorum = (parts.log().otherVoters().size() + 1) / 2 + 1;
    Set<Long> faster = fasterVoters(question, PROBE_TIME, quorum, limit);
    Map<Long, Long> matched = parts.ratis().followers().matchIndex();
    faster.removeIf(voter -> matched.getOrDefault(voter, -1L) < committed);
    if (faster.size() >= quorum) {
      // Also if the transfer fails, because each attempt holds the writes up.
      pause = pause.next(System.nanoTime());
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .addKeyValue("path", parts.disks().log().path())
          .log(
              "the disk of the log is much slower than those of the others, handing over the leadership");
      parts.membership().transferLeadership(limit, faster::contains);
    }
  }

  /** Returns the voters that pass all probes in time; none if fewer than the needed ones do. */
  private Set<Long> fasterVoters(
      DiskQuestion question, Duration probeMax, int needed, Duration silenceMax)
      throws InterruptedException {
    Followers followers = parts.ratis().followers();
    Set<Long> faster = new HashSet<>(parts.log().otherVoters());
    faster.removeIf(voter -> !followers.isActive(voter, silenceMax));
    for (int round = 0; round < PROBES && faster.size() >= needed; round++) {
      TaskScope.pause(round == 0 ? 0 : PROBE_TIME.toNanos());
      Map<Long, CompletableFuture<PeerResponse>> answers = new HashMap<>();
      faster.forEach(
          voter ->
              answers.put(
                  voter,
                  peers.ask(
                      voter,
                      PeerRequest.newBuilder().setDisk(question),
                      silenceMax.plus(probeMax))));
      long deadline = System.nanoTime() + probeMax.toNanos();
      for (var answer : answers.entrySet()) {
        if (!passes(answer.getValue(), deadline, question.getStalled())) {
          faster.remove(answer.getKey());
        }
      }
    }
    return faster.size() >= needed ? faster : new HashSet<>();
  }

  private static boolean passes(
      CompletableFuture<PeerResponse> answer, long deadlineNanos, boolean stalled)
      throws InterruptedException {
    try {
      return answer.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS).getNumber() == 1;
    } catch (TimeoutException slow) {
      return false;
    } catch (ExecutionException e) {
      // A member of an earlier release cannot tell. It declines the transfer if it stalls too.
      return stalled
          && e.getCause() instanceof MetastoreException refused
          && refused.code() == ErrorCode.NOT_CAPABLE;
    }
  }

  /** Answers whether this member is fit to take over, after a probe of its disk. Does not block. */
  public CompletableFuture<Boolean> answer(DiskQuestion question) {
    WatchedDisk disk = parts.disks().log();
    boolean fit =
        parts.ratis().peers().settings().electable().getAsBoolean()
            && (question.getStalled() || !isPaused())
            && disk.slowLooks().isMuchFaster(question.getLooks(), question.getSlowLooks());
    // A probe is needed because a follower writes nothing while its leader waits for a disk.
    return fit
        ? CompletableFuture.supplyAsync(() -> probeAlone(disk), probing)
        : CompletableFuture.completedFuture(false);
  }

  private boolean probeAlone(WatchedDisk disk) {
    if (!probe.tryAcquire()) {
      return false;
    }
    try {
      return disk.probe();
    } finally {
      probe.release();
    }
  }
}
