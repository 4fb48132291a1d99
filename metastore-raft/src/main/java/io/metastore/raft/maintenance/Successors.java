package io.metastore.raft.maintenance;

import io.metastore.core.message.DiskQuestion;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rule by which a leader in trouble chooses its successor: a quorum must be able to elect the
 * successor quickly. Each vote is a write to the disk of a log, and an election that fails also
 * stops the requests that this leader still serves.
 *
 * <p>A voter with a current store comes first. A leader takes a worse one only if its own store is
 * worse still: a store that lags is better than a damaged one, and that is better than a wrong one.
 *
 * <p>Thread-safe. The methods block for the probes.
 */
public final class Successors {
  private enum Trouble {
    SLOW_DISK,
    DAMAGED_STORE,
    WRONG_STORE
  }

  /** Asks only whether a voter can vote in time, however its disk compares with the leader's. */
  private static final DiskQuestion URGENT = DiskQuestion.newBuilder().setStalled(true).build();

  /** A voter must pass so many probes. A single one may fall into a gap of a busy disk's work. */
  private static final int PROBES = 3;

  /** Pause between the probes, and the time for each if no disk stalls. */
  private static final Duration PROBE_TIME = Duration.ofMillis(100);

  /** A store is current if it lacks at most so many committed entries. */
  private static final int LAG_ENTRIES_MAX = 1000;

  private final HandoverMember member;
  private final Duration slowProbeMax;
  private final Duration urgentProbeMax;

  /** Creates the rule of a member. */
  public Successors(HandoverMember member, Duration electionTimeout) {
    this.member = member;
    // A vote takes two syncs and a round trip, and counts only within an election timeout.
    urgentProbeMax = electionTimeout.dividedBy(2);
    slowProbeMax = Collections.min(List.of(PROBE_TIME, electionTimeout.dividedBy(3)));
  }

  /** Returns the successors of a leader whose log was slow in some of its latest looks. */
  Set<Long> ofSlowDisk(int looks, int slowLooks) throws InterruptedException {
    var question = DiskQuestion.newBuilder().setLooks(looks).setSlowLooks(slowLooks).build();
    return choose(Trouble.SLOW_DISK, question, slowProbeMax);
  }

  /** Returns the successors of a leader whose store has unreadable parts. */
  Set<Long> ofDamagedStore() throws InterruptedException {
    return choose(Trouble.DAMAGED_STORE, URGENT, urgentProbeMax);
  }

  /** Returns the successors of a leader whose store clients must not see. */
  Set<Long> ofWrongStore() throws InterruptedException {
    return choose(Trouble.WRONG_STORE, URGENT, urgentProbeMax);
  }

  /** Returns the best of the voters that can be elected; none if the quorum needs a slower disk. */
  private Set<Long> choose(Trouble trouble, DiskQuestion question, Duration probeMax)
      throws InterruptedException {
    long committed = member.status().committedIndex();
    long self = member.status().memberId();
    Set<Long> able = new HashSet<>(member.answeringVoters().keySet());
    // This member's vote counts like any other if only its store is in trouble.
    if (trouble != Trouble.SLOW_DISK && !member.disks().logStalls()) {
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
    Set<Long> intact = new HashSet<>(able);
    intact.removeIf(voter -> !isIntact(of(reports, voter)));
    Set<Long> current = new HashSet<>(intact);
    current.removeIf(voter -> !isCurrent(of(reports, voter), committed));
    return switch (trouble) {
      case SLOW_DISK -> current;
      case DAMAGED_STORE -> current.isEmpty() ? intact : current;
      case WRONG_STORE -> intact.isEmpty() ? able : (current.isEmpty() ? intact : current);
    };
  }

  private boolean isQuorum(Set<Long> able) {
    return member.voters().stream()
        .allMatch(voters -> 2 * voters.stream().filter(able::contains).count() > voters.size());
  }

  private static PeerResponse of(Map<Long, PeerResponse> answers, long voter) {
    return answers.getOrDefault(voter, PeerResponse.getDefaultInstance());
  }

  private static boolean mayLead(MemberReport report) {
    return !report.getCorrupt() && report.getDiskTrouble().isEmpty();
  }

  private static boolean isIntact(PeerResponse status) {
    return status.hasStatus() && !status.getReport().getDamaged();
  }

  private static boolean isCurrent(PeerResponse status, long committed) {
    return status.getStatus().getRaftAppliedIndex() >= committed - LAG_ENTRIES_MAX;
  }
}
