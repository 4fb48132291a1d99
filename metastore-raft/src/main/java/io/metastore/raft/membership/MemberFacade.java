package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.auth.Identity;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberAddResponse;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberPromoteResponse;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberRemoveResponse;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.MemberUpdateResponse;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.MoveLeaderResponse;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Façade for requests about the cluster's members. The leader checks and proposes a change; the
 * other members forward it to the leader. The answer comes when the log's configuration matches the
 * new table of members. A leader does not remove itself: it transfers leadership, and the next
 * leader does.
 *
 * <p>Thread-safe; nothing blocks.
 */
final class MemberFacade implements ClusterStore, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberFacade.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);

  private final Consensus consensus;
  private final Supplier<List<Member>> table;
  private final BooleanSupplier hasTable;
  private final Reconfigurer reconfigurer;
  private final PeerClient peers;
  private final MemberChecks checks;
  private final ScopeTimer timer;
  private final NodeMetrics metrics;
  private final MembershipQueue changes = new MembershipQueue();
  // Changes requested by this member's clients that are not answered yet.
  private final Set<CompletableFuture<List<Member>>> unanswered = ConcurrentHashMap.newKeySet();

  /**
   * Table of members in the newest view.
   *
   * @param members returns the members, or the founders if the view has no table
   * @param exists returns true once the view has a table
   */
  record Table(Supplier<List<Member>> members, BooleanSupplier exists) {}

  MemberFacade(
      Consensus consensus,
      Table table,
      Reconfigurer reconfigurer,
      PeerClient peers,
      MemberChecks checks,
      ScopeTimer timer,
      NodeMetrics metrics) {
    this.consensus = consensus;
    this.table = table.members();
    this.hasTable = table.exists();
    this.reconfigurer = reconfigurer;
    this.peers = peers;
    this.checks = checks;
    this.timer = timer;
    this.metrics = metrics;
  }

  @Override
  public ClusterStore as(Identity caller) {
    return new MemberRequests(this, caller);
  }

  @Override
  public CompletableFuture<MemberAddResponse> memberAdd(
      MemberAddRequest request, Duration timeout) {
    return as(Identity.TRUSTED).memberAdd(request, timeout);
  }

  @Override
  public CompletableFuture<MemberRemoveResponse> memberRemove(
      MemberRemoveRequest request, Duration timeout) {
    return as(Identity.TRUSTED).memberRemove(request, timeout);
  }

  @Override
  public CompletableFuture<MemberUpdateResponse> memberUpdate(
      MemberUpdateRequest request, Duration timeout) {
    return as(Identity.TRUSTED).memberUpdate(request, timeout);
  }

  @Override
  public CompletableFuture<MemberPromoteResponse> memberPromote(
      MemberPromoteRequest request, Duration timeout) {
    return as(Identity.TRUSTED).memberPromote(request, timeout);
  }

  @Override
  public CompletableFuture<MemberListResponse> memberList(
      MemberListRequest request, Duration timeout) {
    CompletableFuture<Void> barrier =
        request.getLinearizable()
            ? consensus.readBarrier().await(timeout)
            : CompletableFuture.completedFuture(null);
    return barrier.thenApply(
        passed ->
            MemberListResponse.newBuilder().setHeader(header()).addAllMembers(known()).build());
  }

  @Override
  public CompletableFuture<MoveLeaderResponse> moveLeader(
      MoveLeaderRequest request, Duration timeout) {
    if (!consensus.status().isLeader()) {
      return failed(ErrorCode.NOT_LEADER);
    }
    long transferee = request.getTargetID();
    if (known().stream().noneMatch(m -> m.getID() == transferee && !m.getIsLearner())) {
      return failed(ErrorCode.BAD_LEADER_TRANSFEREE);
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    // A member that was just promoted is a voter in the table before it is one in the log.
    return until(reconfigurer::settled, deadline)
        .thenCompose(settled -> reconfigurer.transfer(transferee, timeout))
        // A slow target may still win its election after the transfer was given up.
        .thenCompose(
            moved -> until(() -> moved || consensus.status().leaderId() == transferee, deadline))
        // It has no header, as in etcd.
        .thenApply(leads -> MoveLeaderResponse.getDefaultInstance());
  }

  /** Returns the members as far as this member has applied the log. */
  private List<Member> known() {
    return table.get();
  }

  /** Has the leader execute a change. Returns the members after it. */
  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
  CompletableFuture<List<Member>> change(MemberCommand.Builder command, Duration timeout) {
    CompletableFuture<List<Member>> answer =
        byLeader(
            command.setLearnersMax(checks.learnersMax()).build(),
            System.nanoTime() + timeout.toNanos());
    unanswered.add(answer);
    CompletableFuture<List<Member>> unused =
        answer.whenComplete((members, failure) -> unanswered.remove(answer));
    return answer;
  }

  /** Sends a change to the leader. If that member no longer leads, the next leader gets it. */
  private CompletableFuture<List<Member>> byLeader(MemberCommand change, long deadline) {
    return until(() -> consensus.status().hasLeader(), deadline)
        .thenCompose(
            elected -> {
              checks.requireKnownSchemes(change);
              ConsensusStatus status = consensus.status();
              Duration left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
              return status.isLeader()
                  ? changeHere(change, left)
                  : peers
                      .ask(status.leaderId(), PeerRequest.newBuilder().setMember(change), left)
                      .thenApply(PeerResponse::getMembersList);
            })
        .exceptionallyCompose(
            failure ->
                isNotLeading(failure)
                    ? timer.delay(LOOK_INTERVAL).thenCompose(again -> byLeader(change, deadline))
                    : CompletableFuture.failedFuture(failure));
  }

  private static boolean isNotLeading(Throwable failure) {
    return failure instanceof CompletionException
        && failure.getCause() instanceof MetastoreException refused
        && refused.code() == ErrorCode.NO_LEADER;
  }

  /** Waits until the changes of this member's clients are answered. Each has a timeout. */
  void awaitAnswered() throws InterruptedException {
    try {
      CompletableFuture.allOf(unanswered.toArray(CompletableFuture[]::new)).get();
    } catch (ExecutionException e) {
      LOG.debug("a change of the members was refused", e);
    }
  }

  /** Executes changes, one at a time, until this façade is closed. */
  void run() throws InterruptedException {
    changes.run();
  }

  /** Accepts no more changes. {@link #run} returns when the queued ones are done. */
  @Override
  public void close() {
    changes.close();
  }

  /**
   * Queues a change on the leader, which checks and executes it after the earlier ones. Fails with
   * {@code NO_LEADER} if this member does not lead; the change has had no effect then.
   */
  CompletableFuture<List<Member>> changeHere(MemberCommand change, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    CompletableFuture<List<Member>> done =
        changes.add(() -> execute(change, timeout, deadline), deadline);
    if (change.hasPromote()) {
      var unused = done.whenComplete((members, failure) -> countRefusal(failure));
    }
    return done;
  }

  private void countRefusal(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof MetastoreException refused && refused.code() != ErrorCode.NO_LEADER) {
      metrics.learnerNotPromoted(refused.code());
    }
  }

  private CompletableFuture<List<Member>> execute(
      MemberCommand change, Duration timeout, long deadline) {
    if (!consensus.status().isLeader()) {
      return failed(ErrorCode.NO_LEADER);
    }
    long term = consensus.status().term();
    return until(hasTable, deadline)
        .thenCompose(written -> confirmLeadership(timeout))
        .thenCompose(passed -> check(change, term, deadline))
        .thenCompose(
            accepted ->
                change.hasRemove() && change.getRemove() == consensus.status().memberId()
                    ? leaveToNextLeader(deadline)
                    : propose(change, timeout))
        .thenCompose(
            reply ->
                switch (reply) {
                  case Reply.Refused refused -> failed(refused.code());
                  case Reply.Done done -> {
                    if (change.hasPromote()) {
                      metrics.learnerPromoted();
                    }
                    reconfigurer.wake();
                    yield until(reconfigurer::settled, deadline)
                        .thenApply(
                            followed ->
                                ((MemberListResponse.Builder) done.response()).getMembersList());
                  }
                });
  }

  /** Waits until a change is accepted. If the term ends meanwhile, the next leader checks anew. */
  private CompletableFuture<Void> check(MemberCommand change, long term, long deadline) {
    MemberChecks.HealthCheck health = checks.begin(deadline);
    CompletableFuture<Void> tableReady = checks.tableReady(change);
    return until(
        () -> {
          ConsensusStatus now = consensus.status();
          if (!now.isLeader() || now.term() != term) {
            throw MetastoreException.of(ErrorCode.NO_LEADER);
          }
          return tableReady.isDone()
              && checks.accepts(known(), change, health)
              && (!change.hasRemove() || reconfigurer.prepareRemoval(change.getRemove()));
        },
        deadline);
  }

  /** Proposes a change. The member that a client has called reports that client's change. */
  CompletableFuture<Reply> propose(MemberCommand change, Duration timeout) {
    return consensus
        .log()
        .propose(proposal(change), timeout)
        .whenComplete(
            (reply, failure) -> {
              boolean unknown =
                  failure != null && Failures.cause(failure) instanceof UnknownOutcomeException;
              if (!change.hasClient() && (unknown || reply instanceof Reply.Done)) {
                metrics.membersChanged(change, !unknown);
              }
            });
  }

  /** Returns the proposal of a change, with the client whose permission every member checks. */
  private static Proposal proposal(MemberCommand change) {
    return Proposal.newBuilder()
        .setFromClient(change.hasClient())
        .setUser(change.getClient().getUser())
        .setMember(change.toBuilder().clearClient())
        .build();
  }

  /**
   * Confirms that this member still leads. If not, fails with {@code NO_LEADER}, and the next
   * leader gets the change, which has had no effect yet.
   */
  private CompletableFuture<Void> confirmLeadership(Duration timeout) {
    return consensus
        .readBarrier()
        .await(timeout)
        .exceptionallyCompose(
            failure ->
                failure instanceof MetastoreException refused && refused.code() == ErrorCode.TIMEOUT
                    ? failed(ErrorCode.NO_LEADER)
                    : CompletableFuture.failedFuture(failure))
        .thenCompose(
            passed ->
                // A deposed member passes the barrier with the help of the next leader.
                consensus.status().isLeader()
                    ? CompletableFuture.completedFuture(null)
                    : failed(ErrorCode.NO_LEADER));
  }

  /**
   * Transfers leadership instead of removing the leader, because a removed leader could not answer
   * the request.
   */
  private CompletableFuture<Reply> leaveToNextLeader(long deadline) {
    Duration left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    return reconfigurer.transferToBest(left).thenCompose(moved -> failed(ErrorCode.NO_LEADER));
  }

  private CompletableFuture<Void> until(BooleanSupplier condition, long deadlineNanos) {
    if (condition.getAsBoolean()) {
      return CompletableFuture.completedFuture(null);
    }
    if (System.nanoTime() - deadlineNanos >= 0) {
      return failed(ErrorCode.TIMEOUT);
    }
    // If the member stops meanwhile, the outcome of the change is unknown.
    return timer
        .delay(LOOK_INTERVAL)
        .exceptionallyCompose(stopped -> failed(ErrorCode.TIMEOUT))
        .thenCompose(waited -> until(condition, deadlineNanos));
  }

  /** Returns a header without a revision, as in etcd. */
  ResponseHeader header() {
    ConsensusStatus status = consensus.status();
    return ResponseHeader.newBuilder()
        .setClusterId(status.clusterId())
        .setMemberId(status.memberId())
        .setRaftTerm(status.term())
        .build();
  }

  private static <R> CompletableFuture<R> failed(ErrorCode code) {
    return CompletableFuture.failedFuture(MetastoreException.of(code));
  }
}
