package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.autopilot.MemberPolicy.Fitness;
import io.metastore.raft.autopilot.MemberPolicy.Move;
import io.metastore.raft.autopilot.MemberPolicy.Seat;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.Followers;
import io.metastore.raft.membership.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  private record Observed(long term, MemberPolicy policy) {}

  private final AutoCluster settings;
  private final PilotedMember own;
  // The latest report of each member to this leader.
  private final Map<Long, InstanceState> reports = new ConcurrentHashMap<>();
  // Null while this member does not lead.
  private volatile @Nullable Observed observed;
  // These two belong to the task.
  private final Outages outages;
  private long lookedNanos = System.nanoTime();

  Steering(AutoCluster settings, PilotedMember own) {
    this.settings = settings;
    this.own = own;
    outages = new Outages(silenceMin(), settings.replaceAfter());
  }

  /** Records the report of a member, and adds the leader's verdict to the answer. */
  void reported(InstanceState report, InstanceState.Builder answer) {
    ConsensusStatus status = own.status().get();
    if (!status.isLeader()) {
      return;
    }
    reports.put(report.getMember(), report);
    Observed last = observed;
    if (last != null && last.term() == status.term()) {
      MemberPolicy policy = last.policy();
      boolean counted =
          policy.seats().stream()
              .anyMatch(seat -> seat.id() == report.getMember() && seat.isReliable());
      answer.setAllStop(policy.allStop()).setSettled(counted && policy.isSettled());
    }
  }

  /** Makes all changes that are due. */
  void look() throws InterruptedException {
    try {
      while (observe().isPresent()) {
        // A change that has timed out may still be in the log.
        own.log().allApplied().get(CHANGE_MAX.toNanos(), TimeUnit.NANOSECONDS);
        Optional<Move> move = observe();
        if (move.isPresent()) {
          var unused = begin(move.get()).get();
          LogLine.info(LOG)
              .addKeyValue("name", own.name())
              .addKeyValue("change", move.get().measure())
              .addKeyValue("member-id", MemberIds.hex(move.get().member()))
              .log("automatic change of the members");
        }
      }
    } catch (ExecutionException | TimeoutException | MetastoreException e) {
      LOG.debug("no automatic change of the members, looking again", e);
    }
  }

  private CompletableFuture<?> begin(Move move) {
    MemberCommand.Builder change = MemberCommand.newBuilder();
    Membership members = own.membership();
    return switch (move.measure()) {
      case PROMOTE -> members.change(change.setPromote(move.member()).build(), CHANGE_MAX);
      case REMOVE -> members.change(change.setRemove(move.member()).build(), CHANGE_MAX);
      case MAKE_LEADER ->
          members
              .facade()
              .moveLeader(
                  MoveLeaderRequest.newBuilder().setTargetID(move.member()).build(), CHANGE_MAX);
    };
  }

  private Optional<Move> observe() {
    ConsensusStatus status = own.status().get();
    long now = System.nanoTime();
    // A pause of this process is no silence of the others.
    Duration passed = Duration.ofNanos(Math.min(now - lookedNanos, silenceMin().toNanos() / 2));
    lookedNanos = now;
    if (!status.isLeader()) {
      reports.clear();
      outages.retain(List.of());
    }
    List<Member> table = own.log().isLeaderReady() ? own.membership().table() : List.of();
    if (table.isEmpty() || !own.log().configuration().agreesWith(table)) {
      observed = null;
      return Optional.empty();
    }
    List<Long> listed = table.stream().map(Member::getID).toList();
    reports.keySet().retainAll(listed);
    outages.retain(listed);
    Followers followers = own.log().followers();
    List<Seat> seats = new ArrayList<>();
    for (Member member : table) {
      long id = member.getID();
      if (!member.getMetastoreReplica()) {
        InstanceState report = reports.get(id);
        Fitness fitness =
            id == status.memberId() ? Fitness.HEALTHY : judge(member, followers, passed);
        seats.add(
            new Seat(id, !member.getIsLearner(), fitness, report != null && report.getLeaving()));
      }
    }
    List<Long> pending =
        table.stream().filter(own.log().configuration()::lacksVoteOf).map(Member::getID).toList();
    MemberPolicy policy = new MemberPolicy(seats, status.memberId(), settings.voters(), pending);
    observed = new Observed(status.term(), policy);
    return policy.next();
  }

  private Fitness judge(Member member, Followers followers, Duration passed) {
    long id = member.getID();
    boolean answers = followers.isActive(id, silenceMin());
    InstanceState report = reports.get(id);
    // A member with a fixed list of members sends no reports. It keeps its vote, but gets none.
    boolean fit = report == null ? !member.getIsLearner() : report.getFit();
    boolean healthy = answers && fit && !own.log().configuration().lacksVoteOf(member);
    if (healthy || (answers && member.getIsLearner())) {
      outages.end(id);
      return healthy ? Fitness.HEALTHY : Fitness.BEHIND;
    }
    Fitness fitness = outages.extend(id, passed, followers.silentMillis().containsKey(id));
    return answers && fitness == Fitness.SILENT ? Fitness.BEHIND : fitness;
  }

  private Duration silenceMin() {
    return own.options().tuning().electionTimeout();
  }
}
