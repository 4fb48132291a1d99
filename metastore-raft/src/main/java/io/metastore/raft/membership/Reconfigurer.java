package io.metastore.raft.membership;

import static io.metastore.raft.membership.LeaderTransfers.TRANSFER_MAX;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Member;
import io.metastore.core.task.Chore;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task by which the leader makes the log's configuration follow the table of members, in the steps
 * of {@link NextConfiguration}. Nothing else changes the configuration. A step never waits for a
 * member to catch up, and the next leader goes on where this one has ended.
 *
 * <p>A leader does not remove itself: it transfers leadership, and the next leader does. A leader
 * also transfers it if most voters cannot connect to it, because they cannot serve clients.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
final class Reconfigurer {
  private static final Logger LOG = LoggerFactory.getLogger(Reconfigurer.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

  /** Pause while the configuration matches the table. A change of the table ends it. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  /** Longest wait before a step. The task then begins again. */
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(10);

  private final ClusterLog log;
  private final long self;
  private final MemberList members;
  private final MemberChecks checks;
  private final LeaderTransfers transfers;
  private final Set<Long> announced = ConcurrentHashMap.newKeySet();
  private final Semaphore turn = new Semaphore(1, /* fair= */ true);
  private final Chore chore = new Chore();
  // The task's: the check of the members for the next step; null while no step is due.
  private MemberChecks.@Nullable HealthCheck round;

  /**
   * Creates a reconfigurer without starting it.
   *
   * @param self id of this member
   */
  Reconfigurer(
      ClusterLog log,
      long self,
      MemberList members,
      MemberChecks checks,
      LeaderTransfers transfers) {
    this.log = log;
    this.self = self;
    this.members = members;
    this.checks = checks;
    this.transfers = transfers;
  }

  LeaderTransfers transfers() {
    return transfers;
  }

  /** Records that a member runs and wants to join. */
  void joins(long member) {
    announced.add(member);
    wake();
  }

  /** Ends the present pause, because something has changed. */
  void wake() {
    chore.wake();
  }

  /** Runs steps while this member makes no other change of the table or the configuration. */
  <T> T exclusively(Deadline deadline, ChangeTasks.Steps<T> steps) throws InterruptedException {
    deadline.acquire(turn);
    try {
      return steps.run(deadline);
    } finally {
      turn.release();
    }
  }

  /** Runs until interrupted. */
  void run() throws InterruptedException {
    round = null; // members may have been added since a failure ended the last run
    chore.repeat(
        Ticks.untilNext(LOOK_INTERVAL),
        () -> Ticks.untilNext(look() ? LOOK_INTERVAL : IDLE_INTERVAL));
  }

  /** Returns true while the configuration may differ from the table. */
  private boolean look() throws InterruptedException {
    try {
      // A follower looks too, because it must go on with a change as soon as it leads.
      boolean due = differs();
      boolean leads = log.isLeaderReady();
      if (leads && due) {
        round = round == null || round.isOver() ? checks.beginRound() : round;
        step(round);
      } else {
        // A round from before a member's addition would ask too little of it.
        round = null;
      }
      if (leads) {
        yieldIfUnreachable();
      }
      return due;
    } catch (MetastoreException e) {
      LOG.debug("no step towards the table of members, trying again", e);
      return true;
    }
  }

  private boolean differs() {
    announced.retainAll(members.forClients().stream().map(Member::getID).toList());
    List<Member> table = members.table();
    return !table.isEmpty()
        && NextConfiguration.of(log.configuration(), table, announced, voter -> true).isPresent();
  }

  private void step(MemberChecks.HealthCheck round) throws InterruptedException {
    Deadline deadline = Deadline.after(ATTEMPT_MAX);
    deadline.acquire(turn);
    try {
      ClusterLog.Configuration now = log.configuration();
      // A removal that has timed out may still be in the log.
      CompletableFuture<Void> applied = log.allApplied();
      deadline.until(() -> applied.isDone() || !log.isLeaderReady());
      boolean complete = applied.state() == Future.State.SUCCESS;
      Optional<List<Member>> next =
          NextConfiguration.of(
              now, members.table(), announced, voter -> checks.mayVote(voter, round));
      if (complete && now.settled() && next.isPresent()) {
        change(now, next.get());
      }
    } finally {
      turn.release();
    }
  }

  private void change(ClusterLog.Configuration now, List<Member> next) throws InterruptedException {
    if (next.stream().noneMatch(member -> member.getID() == self)) {
      transfers.toAny(Deadline.after(TRANSFER_MAX), "this member is being removed");
      return;
    }
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("from", roles(now.members()))
        .addKeyValue("to", roles(next))
        .log("configuration changes");
    try {
      log.change(now, next);
    } catch (IOException e) {
      LogLine.info(LOG)
          .addKeyValue("because", e.getMessage())
          .log("configuration not changed, trying again");
    }
  }

  private void yieldIfUnreachable() throws InterruptedException {
    if (log.isUnreachable()) {
      LogLine.warn(LOG)
          .addKeyValue("member-id", MemberIds.hex(self))
          .log("most voters cannot connect to this leader's peer URL, transferring the leadership");
      transfers.toAny(Deadline.after(TRANSFER_MAX), "most voters cannot connect to this member");
      // Writes wait during a transfer, so one that fails must not be repeated at once.
      TaskScope.pause(TRANSFER_MAX.toNanos());
    }
  }

  private static Map<String, String> roles(List<Member> members) {
    Map<String, String> roles = new TreeMap<>();
    members.forEach(
        member ->
            roles.put(MemberIds.hex(member.getID()), member.getIsLearner() ? "learner" : "voter"));
    return roles;
  }
}
