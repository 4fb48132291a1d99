package io.metastore.raft.membership;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.FounderCheck;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This member's part in the membership of the cluster. It answers requests about the members, makes
 * the log's configuration match the table of members, and maintains this member's own entry in the
 * table.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public final class Membership implements AutoCloseable {
  private final PublishedViews views;
  private final ScopeTimer timer;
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
    this.views = views;
    this.timer = timer;
    long self = identity.memberId();
    upgrades = new UpgradeFacade(self, consensus, views, peers);
    own = new OwnMembership(options, identity, log, views, consensus, upgrades);
    reconfigurer = new Reconfigurer(log, self, this::table, options.tuning().electionTimeout());
    MemberChecks checks =
        new MemberChecks(
            log,
            () -> consensus.status().committedIndex(),
            upgrades::version,
            self,
            options.cluster(),
            options.tuning().electionTimeout());
    facade =
        new MemberFacade(
            consensus,
            new MemberFacade.Table(this::tableOrFounders, () -> !table().isEmpty()),
            reconfigurer,
            peers,
            checks,
            timer,
            options.metrics());
    waiter = new ConfigurationWaiter(options, self, log, peers, facade);
    newMembers =
        new NewMemberHandler(
            log, consensus, facade, reconfigurer, this::table, this::isRemoved, timer);
  }

  private List<Member> table() {
    try (PublishedView view = views.acquire()) {
      return MemberTable.list(view.view());
    }
  }

  private List<Member> tableOrFounders() {
    List<Member> known = table();
    return known.isEmpty() ? own.founders() : known;
  }

  /** Starts the tasks in a scope. */
  public void start(TaskScope scope) {
    scope.fork("reconfigurer", reconfigurer::run);
    scope.fork("arrival", waiter::awaitAdded);
    scope.fork("own-membership", () -> own.run(waiter, facade));
    scope.fork("members", facade::run);
  }

  /** Starts the tasks that deal with nodes outside the cluster. */
  public void startProbing(TaskScope scope, ClusterProbe probe) {
    joinRequests =
        new JoinRequestHandler(
            options, newMembers, () -> views.auth().enabled(), upgrades::version, probe, scope);
    if (options.cluster().entry().foundsProvisionally() && identity.founders().size() > 1) {
      FounderCheck check = new FounderCheck(identity, probe);
      scope.fork("founder-check", () -> check.run(options.member().dataDirectory()));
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

  /** Executes a change that another member forwarded; see {@link MemberFacade#changeHere}. */
  public CompletableFuture<List<Member>> change(MemberCommand change, Duration timeout) {
    return facade.changeHere(change, timeout);
  }

  /**
   * Reacts to a change of the table of members. The apply thread calls this when readers see it.
   */
  public void changed() {
    own.wake();
    reconfigurer.wake();
  }

  /** Answers the question for the members; see {@link NewMemberHandler#members}. */
  public CompletableFuture<PeerResponse.Builder> members(PeerRequest question, Duration timeout) {
    return newMembers.members(question, timeout);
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
    try (PublishedView view = views.acquire()) {
      return MemberTable.isRemoved(view.view(), member) && reconfigurer.isWithout(member);
    }
  }

  /** Records that the leader rejected this member because it was removed. */
  public void rejected() {
    waiter.rejected();
  }

  /**
   * Transfers leadership to the most advanced voter, so that the others need not wait for an
   * election timeout. If it refuses, the next one is asked. Returns when one leads, all have
   * refused, or the time has passed.
   */
  public void transferLeadership(Duration timeout) {
    boolean unused = timer.limit(reconfigurer.transferToAny(timeout), timeout, false).join();
  }

  /** Accepts no more changes. */
  @Override
  public void close() {
    facade.close();
  }
}
