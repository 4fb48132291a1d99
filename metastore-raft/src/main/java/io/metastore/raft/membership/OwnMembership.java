package io.metastore.raft.membership;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.StoredSeal;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.Seal;
import io.metastore.core.message.SealChange;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.Chore;
import io.metastore.core.task.Ticks;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.RemovedException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that maintains this member's own entry in the table of members. The first leader sets the
 * version of the cluster and writes its founders into the table, and each member publishes its name
 * and client URLs. A member that was removed stops. A leader without the automatic restore ends a
 * seal, because nothing else would.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
final class OwnMembership {
  private static final Logger LOG = LoggerFactory.getLogger(OwnMembership.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

  /** Pause once there is nothing to do. A change of the table or of the log's state ends it. */
  private static final Duration SETTLED_INTERVAL = Duration.ofSeconds(1);

  private static final Duration CALL_MAX = Duration.ofSeconds(2);

  private final NodeOptions options;
  private final DataDirectory.Identity identity;
  private final ClusterLog log;
  private final PublishedViews views;
  private final Consensus consensus;
  private final UpgradeFacade upgrades;
  private final Chore chore = new Chore();
  // Set before the task starts.
  private volatile boolean keepsSeal;

  /** Creates the task without starting it. */
  OwnMembership(
      NodeOptions options,
      DataDirectory.Identity identity,
      ClusterLog log,
      PublishedViews views,
      Consensus consensus,
      UpgradeFacade upgrades) {
    this.options = options;
    this.identity = identity;
    this.log = log;
    this.views = views;
    this.consensus = consensus;
    this.upgrades = upgrades;
  }

  void setKeepsSeal(boolean keeps) {
    keepsSeal = keeps;
  }

  /** Ends the present pause, because something has changed. */
  void wake() {
    chore.wake();
  }

  /** Returns the founders, which are the members until the log has a table of them. */
  List<Member> founders() {
    Map<Long, String> names = namesByFounder();
    List<Member> founders = new ArrayList<>();
    identity
        .founders()
        .forEach(
            (id, address) -> {
              Optional<String> name = Optional.ofNullable(names.get(id));
              founders.add(
                  Member.newBuilder()
                      .setID(id)
                      .setName(name.orElse(""))
                      .addAllPeerURLs(
                          name.map(this::peerUrls)
                              .orElse(List.of(PeerUrls.url(address).toString())))
                      .build());
            });
    founders.sort((one, other) -> Long.compareUnsigned(one.getID(), other.getID()));
    return founders;
  }

  private Map<Long, String> namesByFounder() {
    Map<Long, String> names = new HashMap<>();
    options
        .cluster()
        .initialCluster()
        .forEach(
            (name, urls) -> names.put(MemberIds.memberId(urls, options.cluster().token()), name));
    // The id of an instance is random.
    if (options.cluster().joining()) {
      names.put(identity.memberId(), options.member().name());
    }
    return names;
  }

  private List<String> peerUrls(String name) {
    return options.cluster().initialCluster().getOrDefault(name, List.of()).stream()
        .map(URI::toString)
        .toList();
  }

  /**
   * Runs until interrupted, or until the member is removed.
   *
   * @throws RemovedException if the member's removal is committed; the node must stop
   */
  void run(ConfigurationWaiter waiter, MemberFacade facade)
      throws InterruptedException, RemovedException {
    chore.repeat(
        Ticks.untilNext(LOOK_INTERVAL),
        () -> Ticks.untilNext(update(waiter, facade) ? SETTLED_INTERVAL : LOOK_INTERVAL));
  }

  /** Returns true when there was nothing to do. */
  private boolean update(ConfigurationWaiter waiter, MemberFacade facade)
      throws InterruptedException, RemovedException {
    long self = identity.memberId();
    // Asked first, so that the view has all that earlier leaders have committed.
    boolean leads = log.isLeaderReady();
    List<Member> members;
    boolean removed;
    Optional<Member> own;
    Seal seal;
    try (PublishedView view = views.acquire()) {
      StorageView store = view.view();
      own = MemberTable.find(store, self);
      removed = MemberTable.isRemoved(store, self);
      members = MemberTable.list(store);
      seal = StoredSeal.of(store);
    } catch (MetastoreException e) {
      // The store is closed, because the node stops.
      return true;
    }
    log.updateAddresses(members);
    if (removed || waiter.mustLeave()) {
      waiter.leave();
      throw new RemovedException(identity.name(), identity.memberId(), identity.clusterId());
    }
    boolean settled = own.isPresent();
    // The version comes first, so an interrupted founding is repeated from its beginning.
    if (leads && members.isEmpty() && isDone(upgrades.found(founders(), CALL_MAX))) {
      propose(
          MemberCommand.newBuilder()
              .setBootstrap(
                  io.metastore.core.message.MemberTable.newBuilder().addAllMembers(founders()))
              .build());
    }
    if (leads && !keepsSeal && seal.getSerializedSize() > 0) {
      propose(
          MemberCommand.newBuilder().setSeal(SealChange.newBuilder().setExpected(seal)).build());
    }
    if (own.filter(this::awaitsVote).isPresent()) {
      return false;
    }
    if (own.isPresent() && !own.get().equals(published(own.get()))) {
      settled = false;
      MemberCommand publish = MemberCommand.newBuilder().setPublish(published(own.get())).build();
      if (own.get().getClientURLsCount() == 0) {
        // The first start only completes the member's addition, so it is not reported as a change.
        propose(publish);
      } else if (consensus.status().hasLeader()) {
        var _ = isDone(facade.propose(publish, CALL_MAX));
      }
    } else if (own.isPresent()
        && own.get().getIsLearner()
        && options.cluster().entry().may(ClusterEntry.Right.PROMOTE_ITSELF)) {
      // The leader refuses until this member has caught up.
      settled =
          isDone(
              facade.memberPromote(
                  MemberPromoteRequest.newBuilder().setID(self).build(), CALL_MAX));
    }
    return settled;
  }

  /**
   * A new voter has no name before it has its vote. So it is neither ready nor listed as started.
   */
  private boolean awaitsVote(Member own) {
    ClusterLog.Configuration now = log.configuration();
    return own.getName().isEmpty()
        && !own.getIsLearner()
        && (now.changing() || !now.isVoter(own.getID()));
  }

  private Member published(Member own) {
    return own.toBuilder()
        .setName(options.member().name())
        .clearClientURLs()
        .addAllClientURLs(
            options.member().advertiseClientUrls().stream().map(URI::toString).toList())
        .build();
  }

  private void propose(MemberCommand command) throws InterruptedException {
    if (!consensus.status().hasLeader()) {
      return;
    }
    var _ =
        isDone(consensus.log().propose(Proposal.newBuilder().setMember(command).build(), CALL_MAX));
  }

  private static boolean isDone(CompletableFuture<?> proposal) throws InterruptedException {
    try {
      var _ = proposal.get(CALL_MAX.toMillis() * 3, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("this member's entry is not in the log yet, trying again", e);
      return false;
    }
  }
}
