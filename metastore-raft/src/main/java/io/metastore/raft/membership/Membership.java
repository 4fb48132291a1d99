package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.Identity;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.FounderCheck;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This member's part in the membership of the cluster. It answers requests about the members, makes
 * the log's configuration match the table of members, and maintains this member's own entry in the
 * table.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public final class Membership implements AutoCloseable {
  private final MemberList members;
  private final ChangeTasks calls = new ChangeTasks();
  private final MemberChanges changes;
  private final OwnMembership own;
  private final Reconfigurer reconfigurer;
  private final MemberFacade facade;
  private final ConfigurationWaiter waiter;
  private final NewMemberHandler newMembers;
  private final UpgradeFacade upgrades;
  private final NodeOptions options;
  private final DataDirectory.Identity identity;
  // Null until the member has started.
  private volatile @Nullable JoinRequestHandler joinRequests;
  // Null with a fixed list of members.
  private volatile @Nullable Function<InstanceState, PeerResponse.Builder> instances;
  private final CompletableFuture<Void> removed = new CompletableFuture<>();

  /**
   * Creates the membership without starting it.
   *
   * @param identity identity of this member
   */
  public Membership(
      NodeOptions options,
      DataDirectory.Identity identity,
      ClusterLog log,
      Consensus consensus,
      PublishedViews views,
      PeerClient peers,
      ScopeTimer timer) {
    this.options = options;
    this.identity = identity;
    long self = identity.memberId();
    upgrades = new UpgradeFacade(self, consensus, views, peers);
    own = new OwnMembership(options, identity, log, views, consensus, upgrades);
    members = new MemberList(views, log, own::founders);
    LeaderTransfers transfers = new LeaderTransfers(log, options.tuning().electionTimeout());
    MemberChecks checks =
        new MemberChecks(
            log,
            () -> consensus.status().committedIndex(),
            self,
            options.cluster(),
            options.tuning().electionTimeout());
    reconfigurer = new Reconfigurer(log, self, members, checks, transfers);
    changes =
        new MemberChanges(consensus, log, members, checks, reconfigurer, peers, options.metrics());
    facade = new MemberFacade(calls, changes, Identity.TRUSTED);
    waiter = new ConfigurationWaiter(options, self, log, peers, calls);
    newMembers = new NewMemberHandler(log, consensus, facade, reconfigurer, members, timer);
  }

  /** Starts the tasks in a scope. */
  public void start(TaskScope scope) {
    calls.start(scope);
    scope.forkRetrying("reconfigurer", reconfigurer::run);
    scope.forkRetrying("arrival", waiter::awaitAdded);
    scope.forkRetrying("own-membership", this::runUntilRemoved);
  }

  private void runUntilRemoved() throws InterruptedException, RemovedException {
    try {
      own.run(waiter, facade);
    } catch (RemovedException e) {
      if (instances == null) {
        throw e;
      }
      removed.complete(null);
    }
  }

  /**
   * Turns on automatic membership, before the start.
   *
   * @param answers answers other instances, and does not block
   * @param keepsSeal true if the caller decides when a seal ends
   * @return completes when this member was removed, which is then no failure
   */
  public CompletableFuture<Void> automate(
      Function<InstanceState, PeerResponse.Builder> answers, boolean keepsSeal) {
    own.setKeepsSeal(keepsSeal);
    instances = answers;
    return removed.copy();
  }

  /** Answers another instance. Fails with {@code NOT_CAPABLE} without automatic membership. */
  public PeerResponse.Builder answer(InstanceState asker) {
    Function<InstanceState, PeerResponse.Builder> answers = instances;
    if (answers == null) {
      // An instance has no list of members, so this is the only announcement that it makes.
      reconfigurer.joins(asker.getMember());
      throw MetastoreException.of(ErrorCode.NOT_CAPABLE);
    }
    return answers.apply(asker);
  }

  /** Returns the table of members, as far as this member has applied the log. */
  public List<Member> table() {
    return members.table();
  }

  /** Returns true if this run of the member has founded the cluster. */
  public boolean hasFounded() {
    return !identity.founders().isEmpty() && changes.log().isNew();
  }

  /**
   * Starts the tasks that deal with nodes outside the cluster.
   *
   * @param keyDue true if clients need a credential, but the peer port demands no key yet
   */
  public void startProbing(TaskScope scope, ClusterProbe probe, BooleanSupplier keyDue) {
    // Instances must add themselves. Their token has no default, so it serves as their credential.
    // Once the peer key is required, only a node that has proved it can ask.
    BooleanSupplier needsCredential = () -> instances == null && keyDue.getAsBoolean();
    joinRequests =
        new JoinRequestHandler(
            options, newMembers, needsCredential, upgrades::version, probe, scope);
    if (options.cluster().entry().foundsProvisionally() && identity.founders().size() > 1) {
      FounderCheck check = new FounderCheck(identity, probe);
      scope.forkRetrying("founder-check", () -> check.run(options.member().dataDirectory()));
    }
  }

  /** Returns the façade for this member's clients. */
  public ClusterStore facade() {
    return facade;
  }

  /** Returns the API for the cluster version. */
  public Upgrades upgrades() {
    return upgrades;
  }

  /** Returns the cluster version as far as this member has applied the log. */
  public VersionRecord version() {
    return upgrades.stored();
  }

  /** Executes a change that another member forwarded; see {@link MemberChanges#execute}. */
  public CompletableFuture<List<Member>> change(MemberCommand change, Duration timeout) {
    return calls.fork(timeout, deadline -> changes.execute(change, deadline));
  }

  /** Proposes a command that takes effect only in one term, without the checks of a change. */
  public CompletableFuture<Reply> propose(MemberCommand command, long term, Duration timeout) {
    Proposal proposal = Proposal.newBuilder().setOnlyInTerm(term).setMember(command).build();
    return changes.consensus().log().propose(proposal, timeout);
  }

  /** Reacts to a change of the table of members, or of the leader or configuration of the log. */
  public void changed() {
    own.wake();
    reconfigurer.wake();
  }

  /** Answers the question for the members; see {@link NewMemberHandler#members}. */
  public CompletableFuture<PeerResponse.Builder> members(Duration timeout) {
    return newMembers.members(timeout);
  }

  /** Answers a join request; see {@link JoinRequestHandler}. */
  public CompletableFuture<PeerResponse.Builder> enrol(PeerRequest request) {
    JoinRequestHandler started = joinRequests;
    return started == null
        ? CompletableFuture.completedFuture(JoinRequestHandler.unknown("it starts"))
        : started.answer(request);
  }

  /** Answers the announcement of another member, which runs and wants to join. */
  public PeerResponse.Builder announced(long member) {
    return newMembers.announced(member);
  }

  /** Returns true if a member was removed, and a configuration without it is committed. */
  public boolean isRemoved(long member) {
    return members.isRemoved(member);
  }

  /** Records that the leader rejected this member because it was removed. */
  public void rejected() {
    waiter.rejected();
  }

  /**
   * Transfers leadership to the most advanced voter, so that the others need not wait for an
   * election timeout. If it refuses, the next one is asked. Returns when one leads, all have
   * refused, or the time has passed.
   *
   * @param because the reason, for the log
   */
  public void transferLeadership(Duration timeout, String because) throws InterruptedException {
    transferLeadership(timeout, voter -> true, because);
  }

  /** Does the same among some of the voters. */
  public void transferLeadership(Duration timeout, Predicate<Long> eligible, String because)
      throws InterruptedException {
    reconfigurer.transfers().toAny(Deadline.after(timeout), eligible, because);
  }

  /** Accepts no more changes. */
  @Override
  public void close() {
    calls.close();
  }
}
