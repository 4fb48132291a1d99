package io.metastore.raft.maintenance;

import io.metastore.core.message.DiskQuestion;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.disk.HandoverPause;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Planned transfer of the leadership from a slow disk or a damaged store (ADR 41). It has one rule:
 * a quorum must be able to elect the successor quickly. Each vote is a write to the disk of a log,
 * and an election that fails also stops the reads that this leader still serves.
 *
 * <p>A leader whose disk stalls is replaced by its followers.
 *
 * <p>Thread-safe; {@link #consider} belongs to the task of the {@link DiskGuard}.
 */
public final class DiskHandover {
  private static final Logger LOG = LoggerFactory.getLogger(DiskHandover.class);

  /** A voter must pass so many probes. A single one may fall into a gap of a busy disk's work. */
  private static final int PROBES = 3;

  /** Pause between the probes, and the time for each if no disk stalls. */
  private static final Duration PROBE_TIME = Duration.ofMillis(100);

  /** A store is current if it lacks at most so many committed entries. */
  private static final int LAG_ENTRIES_MAX = 1000;

  private final String name;
  private final HandoverMember member;
  private final Duration slowProbeMax;
  private final Duration urgentProbeMax;

  // Written by the guard's task.
  private volatile HandoverPause pause;

  // Set while the member starts.
  private volatile BooleanSupplier slownessTolerated = () -> false;

  // Used by the guard's task only.
  private long askAgainNanos;

  /** Creates both sides of a member's handovers. */
  public DiskHandover(String name, Duration electionTimeout, HandoverMember member) {
    this.name = name;
    this.member = member;
    // A vote takes two syncs and a round trip, and counts only within an election timeout.
    urgentProbeMax = electionTimeout.dividedBy(2);
    slowProbeMax = Collections.min(List.of(PROBE_TIME, electionTimeout.dividedBy(3)));
    askAgainNanos = member.nanoTime();
    pause = HandoverPause.none(askAgainNanos);
  }

  /**
   * Hands this leader's leadership over if its disks call for that.
   *
   * @param limit time after which a disk stalls
   */
  void consider(Duration limit) throws InterruptedException {
    HandoverMember.Disks disks = member.disks();
    OptionalInt slowSpan = disks.logLooks().evidence();
    if (!disks.blocked()
        && slowSpan.isPresent()
        && !isPaused()
        && !slownessTolerated.getAsBoolean()
        && member.nanoTime() - askAgainNanos >= 0) {
      askAgainNanos = member.nanoTime() + limit.toNanos();
      int looks = slowSpan.getAsInt();
      Set<Long> successors =
          successors(question(looks, disks.logLooks().among(looks), false), slowProbeMax);
      if (!successors.isEmpty()) {
        // Also if the transfer fails, because each attempt holds the writes up.
        pause = pause.next(member.nanoTime());
        LogLine.warn(LOG)
            .asEvent()
            .addKeyValue("name", name)
            .addKeyValue("path", disks.logPath())
            .log(
                "the disk of the log is much slower than those of the others, handing over the leadership");
        member.transfer(successors, limit);
      }
    }
  }

  /** Keeps the leadership despite a slow disk during work that would move with the leadership. */
  public void tolerateSlownessWhile(BooleanSupplier working) {
    slownessTolerated = working;
  }

  /** Returns true while this member takes part in no handover, except for a stall. */
  public boolean isPaused() {
    return !pause.isOver(member.nanoTime());
  }

  /** Returns the voters that can be elected in the place of this leader, whose store is damaged. */
  Set<Long> successors() throws InterruptedException {
    return successors(question(0, 0, true), urgentProbeMax);
  }

  /** Returns the best of the voters that can be elected; none if the quorum needs a slower disk. */
  private Set<Long> successors(DiskQuestion question, Duration probeMax)
      throws InterruptedException {
    long committed = member.status().committedIndex();
    long self = member.status().memberId();
    Set<Long> able = new HashSet<>(member.answeringVoters().keySet());
    // This member's vote counts like any other if only its store is in trouble.
    if (question.getStalled() && !member.disks().logStalls()) {
      able.add(self);
    }
    var status = PeerRequest.newBuilder().setStatus(PeerNothing.getDefaultInstance()).build();
    Map<Long, PeerResponse> reports =
        isQuorum(able) ? member.ask(able, status, probeMax) : Map.of();
    for (int round = 0; round < PROBES && isQuorum(able); round++) {
      member.pause(round == 0 ? Duration.ZERO : PROBE_TIME);
      var answers = member.ask(able, PeerRequest.newBuilder().setDisk(question).build(), probeMax);
      able.removeIf(voter -> of(answers, voter).getNumber() != 1);
    }
    // The successor serves only once a quorum has its first entry, and so all earlier ones.
    Map<Long, Long> matched = member.answeringVoters();
    able.removeIf(voter -> voter != self && matched.getOrDefault(voter, -1L) < committed);
    if (!isQuorum(able)) {
      return Set.of();
    }
    able.removeIf(voter -> voter == self || !mayLead(of(reports, voter).getReport()));
    Set<Long> current = new HashSet<>(able);
    current.removeIf(voter -> !isCurrent(of(reports, voter), committed));
    return current.isEmpty() && question.getStalled() ? able : current;
  }

  private boolean isQuorum(Set<Long> able) {
    return member.voters().stream()
        .allMatch(voters -> 2 * voters.stream().filter(able::contains).count() > voters.size());
  }

  private static DiskQuestion question(int looks, int slow, boolean stalled) {
    return DiskQuestion.newBuilder().setLooks(looks).setSlowLooks(slow).setStalled(stalled).build();
  }

  private static PeerResponse of(Map<Long, PeerResponse> answers, long voter) {
    return answers.getOrDefault(voter, PeerResponse.getDefaultInstance());
  }

  private static boolean mayLead(MemberReport report) {
    return !report.getCorrupt() && report.getDiskTrouble().isEmpty();
  }

  private static boolean isCurrent(PeerResponse status, long committed) {
    return status.hasStatus()
        && !status.getReport().getDamaged()
        && status.getStatus().getRaftAppliedIndex() >= committed - LAG_ENTRIES_MAX;
  }

  /** Answers whether this member can vote quickly, after a probe of its disk. Does not block. */
  public CompletableFuture<Boolean> answer(DiskQuestion question) {
    HandoverMember.Disks disks = member.disks();
    boolean fit =
        !disks.logStalls()
            && (question.getStalled() || !isPaused())
            && disks.logLooks().isMuchFaster(question.getLooks(), question.getSlowLooks());
    // A probe is needed because a follower writes nothing while its leader waits for a disk.
    return fit ? member.probe() : CompletableFuture.completedFuture(false);
  }
}
