package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.autopilot.Assessment.Contact;
import io.metastore.raft.autopilot.Assessment.Sighting;
import io.metastore.raft.autopilot.MemberPolicy.Move;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.Followers;
import io.metastore.raft.membership.Membership;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task by which the leader observes the members, and makes the changes of {@link MemberPolicy}.
 * Each passes the same checks as the request of an operator.
 *
 * <p>Thread-safe; one task calls {@link #look}.
 */
final class Steering {
  private static final Logger LOG = LoggerFactory.getLogger(Steering.class);

  private static final Duration CHANGE_MAX = Duration.ofSeconds(5);
  private static final Duration ANSWER_INTERVAL = Duration.ofMillis(10);

  /** State of the members at one look of the leader. */
  record Observed(
      long term, MemberPolicy policy, List<Long> excused, Map<Long, InstanceState> reports) {
    boolean keepsMajority() {
      return policy.keepsMajority(reports);
    }

    List<Long> awaitingSeal() {
      return policy.awaitingSeal(reports);
    }
  }

  private final Departures departures;
  private final PilotedMember own;
  // Null without the automatic restore.
  private final @Nullable Sealer sealer;
  // The latest report of each member to this leader.
  private final Map<Long, InstanceState> reports = new ConcurrentHashMap<>();
  // Null while this member does not lead.
  private volatile @Nullable Observed observed;
  // These three belong to the task.
  private final Assessment assessment;
  private long lookedNanos = System.nanoTime();
  private long crowdedVoter;

  Steering(
      AutoCluster settings, PilotedMember own, Departures departures, @Nullable Sealer sealer) {
    this.sealer = sealer;
    this.departures = departures;
    this.own = own;
    assessment = new Assessment(settings, silenceMin());
  }

  /** Records the report of a member, and adds the leader's verdict to the answer. */
  void reported(InstanceState report, InstanceState.Builder answer) {
    ConsensusStatus status = own.status().get();
    if (!status.isLeader()) {
      // Only a leader can tell that the stop needs no seal.
      answer.setSaving(sealer != null && report.getOverdue());
      return;
    }
    if (own.returnsToList()) {
      // This leader makes no changes, so there is none to wait for.
      answer.setAllStop(true).setSettled(true);
      return;
    }
    reports.put(report.getMember(), report);
    Optional<Observed> seen = current();
    seen.ifPresent(
        last ->
            answer
                .setAllStop(
                    (sealer == null && last.policy().allStop())
                        || last.excused().contains(report.getMember()))
                .setSettled(last.policy().isReady(report.getMember())));
    if (sealer != null && report.getLeaving() && !answer.getAllStop()) {
      boolean endsMajority = seen.filter(Observed::keepsMajority).isEmpty();
      sealer.answer(report.getMember(), status.term(), endsMajority, answer);
    }
  }

  /** Returns the latest look; empty unless this member has made it in the present term. */
  Optional<Observed> current() {
    return Optional.ofNullable(observed).filter(last -> last.term() == own.status().get().term());
  }

  /** Makes all changes that are due. */
  void look() throws InterruptedException {
    try {
      while (observe().isPresent()) {
        // A change that has timed out may still be in the log.
        own.log().allApplied().get(CHANGE_MAX.toNanos(), TimeUnit.NANOSECONDS);
        Optional<Move> move = observe();
        if (move.isPresent()) {
          var _ = begin(move.get()).get();
          LogLine.info(LOG)
              .asEvent()
              .addKeyValue("name", own.name())
              .addKeyValue("change", move.get().measure())
              .addKeyValue("member", MemberIds.hex(move.get().member()))
              // Programs that read the log may know either name of this field.
              .addKeyValue("member-id", MemberIds.hex(move.get().member()))
              .log("automatic change of the members");
        }
      }
    } catch (ExecutionException | TimeoutException | MetastoreException e) {
      LOG.debug("no automatic change of the members, looking again", e);
    }
    reportCrowding();
  }

  private void reportCrowding() {
    long crowded =
        Optional.ofNullable(observed).flatMap(last -> last.policy().crowdedVoter()).orElse(0L);
    InstanceState voter = reports.get(crowded);
    if (crowded != crowdedVoter && voter != null) {
      LogLine.warn(LOG)
          .addKeyValue("name", own.name())
          .addKeyValue("voter", voter.getName())
          .log("voters share a zone or a node: restart this voter, and its vote moves elsewhere");
    }
    crowdedVoter = crowded;
  }

  private CompletableFuture<?> begin(Move move) throws InterruptedException {
    MemberCommand.Builder change = MemberCommand.newBuilder();
    Membership members = own.membership();
    return switch (move.measure()) {
      case PROMOTE -> members.change(change.setPromote(move.member()).build(), CHANGE_MAX);
      case REMOVE -> members.change(change.setRemove(move.member()).build(), CHANGE_MAX);
      case EXCUSE -> excuse(move.member());
      case MAKE_LEADER ->
          members
              .facade()
              .moveLeader(
                  MoveLeaderRequest.newBuilder().setTargetID(move.member()).build(), CHANGE_MAX);
    };
  }

  /** The voters that stay must answer first, because one of them may have just failed. */
  private CompletableFuture<?> excuse(long member) throws InterruptedException {
    MemberPolicy policy = Objects.requireNonNull(observed).policy();
    List<Long> staying =
        policy.seats().stream()
            .filter(seat -> seat.voter() && seat.isReliable() && seat.id() != policy.leader())
            .map(MemberPolicy.Seat::id)
            .toList();
    long began = System.nanoTime();
    while (!own.log().answeredSince(began).containsAll(staying)) {
      if (System.nanoTime() - began > silenceMin().toNanos()) {
        return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.UNHEALTHY));
      }
      TaskScope.pause(ANSWER_INTERVAL.toNanos());
    }
    assessment.excuse(member);
    return CompletableFuture.allOf();
  }

  private Optional<Move> observe() {
    ConsensusStatus status = own.status().get();
    long now = System.nanoTime();
    // A pause of this process is no silence of the others.
    Duration passed = Duration.ofNanos(Math.min(now - lookedNanos, silenceMin().toNanos() / 2));
    lookedNanos = now;
    if (!status.isLeader()) {
      reports.clear();
      assessment.reset(status.hasLeader());
    }
    List<Member> table = own.log().isLeaderReady() ? own.membership().table() : List.of();
    if (table.isEmpty() || !own.log().configuration().agreesWith(table)) {
      observed = null;
      return Optional.empty();
    }
    reports.keySet().retainAll(table.stream().map(Member::getID).toList());
    Followers followers = own.log().followers();
    List<Sighting> all =
        table.stream()
            .filter(member -> !member.getMetastoreReplica())
            .map(member -> sight(member, followers))
            .toList();
    Optional<MemberPolicy> policy = assessment.add(all, status.memberId(), passed);
    Map<Long, InstanceState> answering = new HashMap<>(reports);
    answering
        .keySet()
        .removeIf(id -> id != status.memberId() && !followers.isActive(id, silenceMin()));
    observed =
        policy
            .map(latest -> new Observed(status.term(), latest, assessment.excused(), answering))
            .orElse(null);
    return policy.flatMap(MemberPolicy::next);
  }

  private Sighting sight(Member member, Followers followers) {
    long id = member.getID();
    Contact contact;
    if (followers.isActive(id, silenceMin())) {
      contact = Contact.ANSWERS;
    } else if (!followers.silentMillis().containsKey(id)) {
      contact = Contact.UNCALLED;
    } else {
      contact = departures.hasEnded(id) ? Contact.ENDED : Contact.SILENT;
    }
    boolean pending = own.log().configuration().lacksVoteOf(member);
    return new Sighting(id, !member.getIsLearner(), pending, contact, reports.get(id));
  }

  private Duration silenceMin() {
    return own.options().tuning().electionTimeout();
  }
}
