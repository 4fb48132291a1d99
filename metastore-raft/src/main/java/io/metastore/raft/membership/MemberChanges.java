package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.task.Failures;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Steps of a change of the members, from the member that a client has called to the answer. {@code
 * NO_LEADER} always means that the change has had no effect, so the next leader gets the change.
 *
 * <p>Thread-safe. A method that takes a {@link Deadline} blocks.
 */
record MemberChanges(
    Consensus consensus,
    ClusterLog log,
    MemberList members,
    MemberChecks checks,
    Reconfigurer reconfigurer,
    PeerClient peers,
    NodeMetrics metrics) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);

  /** Has the leader execute a change. Returns the members after it. */
  List<Member> request(MemberCommand.Builder command, Deadline deadline)
      throws InterruptedException {
    MemberCommand change = command.setLearnersMax(checks.learnersMax()).build();
    while (true) {
      ConsensusStatus status = consensus.status();
      try {
        if (status.hasLeader()) {
          return status.isLeader() ? execute(change, deadline) : forward(change, status, deadline);
        }
      } catch (MetastoreException e) {
        if (e.code() != ErrorCode.NO_LEADER) {
          throw e;
        }
      }
      deadline.pause();
    }
  }

  private List<Member> forward(MemberCommand change, ConsensusStatus status, Deadline deadline)
      throws InterruptedException {
    PeerRequest.Builder request = PeerRequest.newBuilder().setMember(change);
    List<Member> after =
        deadline.await(peers.ask(status.leaderId(), request, deadline.left())).getMembersList();
    if (change.hasRemove() && change.getRemove() != status.memberId()) {
      // The client's next list at this member must lack the removed one.
      deadline.until(() -> isInForce(change));
    }
    return after;
  }

  /** Executes a change as the leader. Returns the members after it. */
  List<Member> execute(MemberCommand change, Deadline deadline) throws InterruptedException {
    long term = confirmLeadership(deadline);
    List<Member> before = members.table();
    List<Member> after = changeTable(change, term, deadline);
    deadline.until(() -> isInForce(change));
    report(change, before);
    return after;
  }

  private static void report(MemberCommand change, List<Member> before) {
    LogLine line = LogLine.info(LOG).asEvent().addKeyValue("change", change.getChangeCase());
    if (change.hasAdd() || change.hasUpdate()) {
      Member member = change.hasAdd() ? change.getAdd() : change.getUpdate();
      line.addKeyValue("member-id", MemberIds.hex(member.getID()))
          .addKeyValue("peer-urls", String.join(",", member.getPeerURLsList()));
    } else if (change.hasRemove() || change.hasPromote()) {
      long member = change.hasRemove() ? change.getRemove() : change.getPromote();
      // Nobody can look up the name of a removed member later.
      line.addKeyValue("member-id", MemberIds.hex(member));
      before.stream()
          .filter(one -> one.getID() == member && !one.getName().isEmpty())
          .forEach(one -> line.addKeyValue("member", one.getName()));
    }
    line.log("members changed");
  }

  /** Returns the term in which this member leads. Its table then has every committed change. */
  private long confirmLeadership(Deadline deadline) throws InterruptedException {
    long term = consensus.status().term();
    requireLeader(term);
    deadline.until(() -> !members.table().isEmpty());
    try {
      deadline.await(consensus.readBarrier().await(deadline.left()));
    } catch (MetastoreException e) {
      throw e.code() == ErrorCode.TIMEOUT ? MetastoreException.of(ErrorCode.NO_LEADER) : e;
    }
    return term;
  }

  /** Attempts a change until it is committed or refused. Other changes pass between attempts. */
  private List<Member> changeTable(MemberCommand change, long term, Deadline deadline)
      throws InterruptedException {
    MemberChecks.HealthCheck health = checks.begin(deadline.nanos());
    try {
      while (true) {
        Optional<List<Member>> after =
            reconfigurer.exclusively(deadline, end -> attempt(change, term, health, end));
        if (after.isPresent()) {
          return after.get();
        }
        deadline.pause();
      }
    } catch (MetastoreException e) {
      if (change.hasPromote() && e.code() != ErrorCode.NO_LEADER) {
        metrics.learnerNotPromoted(e.code());
      }
      throw e;
    }
  }

  /** Checks a change and commits it. Returns empty if the change cannot be decided yet. */
  private Optional<List<Member>> attempt(
      MemberCommand change, long term, MemberChecks.HealthCheck health, Deadline deadline)
      throws InterruptedException {
    requireLeader(term);
    boolean ownRemoval = change.hasRemove() && change.getRemove() == consensus.status().memberId();
    if (!ownRemoval) {
      // An earlier change that has timed out may still be in the log.
      CompletableFuture<Void> applied = log.allApplied();
      deadline.until(() -> applied.isDone() || !leads(term));
      requireLeader(term);
    }
    List<Member> table = members.table();
    if (!log.configuration().agreesWith(table) || !checks.accepts(table, change, health)) {
      return Optional.empty();
    }
    if (ownRemoval) {
      // A removed leader could not answer the request. The next leader checks it anew.
      reconfigurer.transfers().toAny(deadline, "this member is being removed");
      throw MetastoreException.of(ErrorCode.NO_LEADER);
    }
    return switch (deadline.await(propose(change, term, deadline.left()))) {
      case Reply.Refused refused ->
          throw MetastoreException.of(
              refused.code() == ErrorCode.NOT_LEADER ? ErrorCode.NO_LEADER : refused.code());
      case Reply.Done done ->
          Optional.of(((MemberListResponse.Builder) done.response()).getMembersList());
    };
  }

  /** Returns true if the committed configuration has followed a change of the table. */
  private boolean isInForce(MemberCommand change) {
    if (change.hasPromote()) {
      ClusterLog.Configuration now = log.configuration();
      return (now.settled() && now.isVoter(change.getPromote()))
          || members.isRemovedFromTable(change.getPromote());
    }
    return !change.hasRemove() || members.isRemoved(change.getRemove());
  }

  /**
   * Proposes a change without a check. The member that a client has called reports that client's
   * change.
   *
   * @param term the only term in which the change takes effect, because another leader may accept a
   *     change that conflicts with it; 0 for any term
   */
  CompletableFuture<Reply> propose(MemberCommand change, long term, Duration timeout) {
    Proposal proposal =
        Proposal.newBuilder()
            .setOnlyInTerm(term)
            .setFromClient(change.hasClient())
            .setUser(change.getClient().getUser())
            .setMember(change.toBuilder().clearClient())
            .build();
    return consensus
        .log()
        .propose(proposal, timeout)
        .whenComplete(
            (reply, failure) -> {
              boolean unknown =
                  failure != null && Failures.cause(failure) instanceof UnknownOutcomeException;
              if (!change.hasClient() && (unknown || reply instanceof Reply.Done)) {
                metrics.membersChanged(change, !unknown);
              }
              if (change.hasPromote() && reply instanceof Reply.Done) {
                metrics.learnerPromoted();
              }
            });
  }

  /** Hands the leadership to a voter, and waits until that voter leads. */
  void moveLeader(long voter, Deadline deadline) throws InterruptedException {
    long term = consensus.status().term();
    if (!leads(term)) {
      throw MetastoreException.of(ErrorCode.NOT_LEADER);
    }
    if (members.tableOrFounders().stream()
        .noneMatch(m -> m.getID() == voter && !m.getIsLearner())) {
      throw MetastoreException.of(ErrorCode.BAD_LEADER_TRANSFEREE);
    }
    LeaderTransfers transfers = reconfigurer.transfers();
    // Writes and changes of the members go on while the voter is silent.
    deadline.until(() -> transfers.isActiveVoter(voter) || consensus.status().leaderId() == voter);
    // In a later term, this transfer could undo a newer one.
    boolean moved =
        reconfigurer.exclusively(
            deadline, end -> leads(term) && transfers.to(voter, end, "a move was requested"));
    // A slow voter may still win its election after the transfer was given up.
    deadline.until(() -> moved || consensus.status().leaderId() == voter);
  }

  private boolean leads(long term) {
    ConsensusStatus status = consensus.status();
    return status.isLeader() && status.term() == term;
  }

  private void requireLeader(long term) {
    if (!leads(term)) {
      throw MetastoreException.of(ErrorCode.NO_LEADER);
    }
  }
}
