package io.metastore.raft.ratis;

import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.log.Followers;
import io.metastore.raft.log.RaftLog;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.log.ReadLeases;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.RequestKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link RaftLog} by Apache Ratis. Entries and requests for read indexes are sent to the leader.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public final class RatisRaftLog implements RaftLog, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RatisRaftLog.class);

  private static final long NO_TERM = -1;

  private static final Duration DEPOSED_INTERVAL = Duration.ofMillis(50);

  private final RatisServer ratis;
  private final PeerLink leaderLink;
  // Carries no entries, which would hold up reads.
  private final PeerLink readLink;
  private final ScopeTimer timer;
  private final GroupAppender appender;
  private final Connections connections;
  private final Duration timeout;
  private final Duration electionTimeout;
  private final Semaphore wake = new Semaphore(0);
  // True while the loop for deposed leaders sleeps, because no request is pending.
  private volatile boolean idle;
  private volatile @Nullable Voters voters;
  // Last term in which a read barrier was passed here. All entries of earlier terms are applied.
  private volatile long caughtUpTerm = NO_TERM;

  /**
   * Creates the log of a member. It works when the server runs.
   *
   * @param timeout timeout of requests to the leader
   * @param electionTimeout silence after which a member counts as lost
   * @param waitingBytesMax size of the entries that may wait for this member as the leader
   */
  public RatisRaftLog(
      RatisServer ratis,
      ScopeTimer timer,
      Duration timeout,
      Duration electionTimeout,
      long waitingBytesMax) {
    this.ratis = ratis;
    this.electionTimeout = electionTimeout;
    this.connections = new Connections(System.nanoTime(), electionTimeout.toMillis());
    this.timeout = timeout;
    this.timer = timer;
    this.appender = GroupAppender.of(ratis, timer, waitingBytesMax, this::isAlone);
    this.leaderLink =
        new PeerLink(ratis.peerId() + "/proposals", ratis.localPeer(), timer, ratis.silenceMax());
    this.readLink =
        new PeerLink(ratis.peerId() + "/reads", ratis.localPeer(), timer, ratis.silenceMax());
  }

  @Override
  public CompletableFuture<Void> submit(byte[] entry) {
    RaftPeerId leader = info().getLeaderId();
    if (leader == null) {
      return noLeader();
    }
    if (leader.equals(ratis.peerId())) {
      return appender.append(entry);
    }
    // If this fails, the entry may be in the log all the same. A repeated one is applied once.
    return unwrapped(
        askLeader(leaderLink, leader, RequestKind.PROPOSAL, entry).thenAccept(appended -> {}));
  }

  /** Returns the same outcome without the {@link CompletionException} around a failure. */
  private static CompletableFuture<Void> unwrapped(CompletableFuture<Void> stage) {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    CompletableFuture<Void> unused =
        stage.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                outcome.complete(null);
              } else {
                outcome.completeExceptionally(Failures.cause(failure));
              }
            });
    return outcome;
  }

  /** Appends an entry that another member has sent to this one as the leader. */
  public CompletableFuture<Void> append(byte[] entry) {
    return appender.append(entry);
  }

  /** Returns the size of the entries of all members that wait for this one as the leader. */
  public Backlog backlog() {
    return appender.backlog();
  }

  /** Called by Ratis for each entry that is committed, before it is applied. */
  public void committed() {
    appender.committed();
  }

  private static CompletableFuture<Void> noLeader() {
    return CompletableFuture.failedFuture(new RetryableException("there is no leader", null));
  }

  @Override
  public CompletableFuture<Void> readIndex() {
    DivisionInfo info = info();
    RaftPeerId leader = info.getLeaderId();
    if (leader == null) {
      return noLeader();
    }
    ReadLeases.Round round = ratis.leases().begin();
    long term = info.getCurrentTerm();
    Confirmation own = new Confirmation(ratis.identity().memberId(), term, round.wantsLease());
    CompletableFuture<ReadIndex> asked =
        leader.equals(ratis.peerId())
            ? ratis.peers().reads().next(ratis.division(), own)
            : askLeader(readLink, leader, RequestKind.READ_INDEX, own.encoded())
                .thenApply(ReadIndex::parse);
    return unwrapped(asked.thenCompose(answer -> catchUp(round, term, answer)));
  }

  private CompletableFuture<Void> catchUp(ReadLeases.Round round, long term, ReadIndex answer) {
    CompletableFuture<Void> applied = applied(answer.index());
    // The reads that follow must not hold up the apply thread.
    Executor reads = applied.isDone() ? Runnable::run : timer;
    return applied.thenRunAsync(
        () -> {
          caughtUpTerm = term;
          ratis.leases().end(round, term, answer);
        },
        reads);
  }

  /** Sends a request to the leader. Every failure is a {@link RetryableException}. */
  private CompletableFuture<byte[]> askLeader(
      PeerLink link, RaftPeerId leader, RequestKind kind, byte[] body) {
    Optional<PeerAddress> address = ratis.target(RatisIds.member(leader));
    if (address.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RetryableException("the leader has no address", null));
    }
    CompletableFuture<byte[]> answer = link.ask(address.get(), kind, body, timeout);
    watchLeader();
    return answer.exceptionallyCompose(
        failure ->
            CompletableFuture.failedFuture(
                new RetryableException("the leader did not answer", failure)));
  }

  /** Wakes the loop for deposed leaders, because a request to the leader is pending. */
  private void watchLeader() {
    if (idle) {
      idle = false;
      wake.release();
    }
  }

  /** Starts the loops as tasks of a scope. */
  public void start(TaskScope scope) {
    // A platform thread, which its short waits wake directly, without the JDK's scheduler.
    scope.forkPlatform("group-appender", appender::run);
    scope.fork("deposed-leaders", this::abandonDeposedLoop);
  }

  /**
   * Fails requests to leaders that no longer lead, until interrupted. Ratis reports new leaders but
   * not the loss of one, so this loop polls while requests are pending.
   */
  private void abandonDeposedLoop() throws InterruptedException {
    while (true) {
      idle = true;
      if (!leaderLink.isWaiting() && !readLink.isWaiting()) {
        wake.acquire();
      }
      idle = false;
      TaskScope.pause(DEPOSED_INTERVAL.toNanos());
      wake.drainPermits();
      abandonDeposed();
    }
  }

  private void abandonDeposed() {
    RaftPeerId leader = info().getLeaderId();
    Optional<PeerAddress> address =
        Optional.ofNullable(leader).flatMap(id -> ratis.target(RatisIds.member(id)));
    Predicate<PeerAddress> deposed = target -> !address.equals(Optional.of(target));
    leaderLink.abandon(deposed);
    readLink.abandon(deposed);
  }

  /**
   * Removes old entries in the background, by whole segments. The last entry stays, so that a log
   * without entries can be recognised as a lost one.
   *
   * @param index highest log index that may be removed
   */
  public void purge(long index) {
    var log = ratis.division().getRaftLog();
    CompletableFuture<Long> unused =
        log.purge(Math.min(index, log.getNextIndex() - 2))
            .whenComplete(
                (purged, failure) -> {
                  if (failure != null) {
                    LOG.warn("log not purged up to {}, the next flush tries again", index, failure);
                  }
                });
  }

  /**
   * Returns the lowest commit index of all members in the configuration, as far as this one knows.
   */
  public long everywhere() {
    return ratis.division().getCommitInfos().stream()
        .mapToLong(CommitInfoProto::getCommitIndex)
        .min()
        .orElse(-1);
  }

  /**
   * Returns the index up to which all members that answer this one as the leader have its log, also
   * new ones; {@code Long.MAX_VALUE} if there are none.
   */
  public long answering() {
    Followers followers = ratis.followers();
    return followers.matchIndex().entrySet().stream()
        .filter(member -> followers.isActive(member.getKey(), electionTimeout))
        .mapToLong(Map.Entry::getValue)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the index of the last entry of this member's log, committed or not; -1 for none. */
  public long lastIndex() {
    return ratis.division().getRaftLog().getNextIndex() - 1;
  }

  /** Waits until the store has all entries up to an index. Fails if the node stops before. */
  public CompletableFuture<Void> applied(long index) {
    return ratis.applied().await(index);
  }

  @Override
  public boolean isUpToDate() {
    return ratis.leases().isHeld() || isSoleVoter();
  }

  private boolean isSoleVoter() {
    if (!isAlone()) {
      return false;
    }
    // This must be the leader: the last other member may have led, and acknowledged writes, until
    // it was removed.
    DivisionInfo info = info();
    return info.isLeader() && info.getCurrentTerm() == caughtUpTerm;
  }

  private boolean isAlone() {
    RaftConfiguration configuration = ratis.configuration();
    Voters known = voters;
    if (known == null || !known.configuration().equals(configuration)) {
      known = Voters.of(configuration, ratis.peerId());
      voters = known;
    }
    return known.self();
  }

  @Override
  public boolean hasQuorum() {
    DivisionInfo info = info();
    if (info.isLeader()) {
      Followers followers = ratis.followers();
      List<Long> others = otherVoters();
      long active = others.stream().filter(m -> followers.isActive(m, electionTimeout)).count();
      return 1 + active > (others.size() + 1) / 2;
    }
    return info.getLeaderId() != null;
  }

  private List<Long> otherVoters() {
    return ratis.configuration().getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .filter(id -> !id.equals(ratis.peerId()))
        .map(RatisIds::member)
        .toList();
  }

  @Override
  public boolean isConnectedSince(long nanos) {
    DivisionInfo info = info();
    if (info.isLeader()) {
      return connections.majoritySince(otherVoters(), nanos);
    }
    RaftPeerId leader = info.getLeaderId();
    return leader != null
        && connections.since(RatisIds.member(leader), nanos)
        && ratis
            .target(RatisIds.member(leader))
            .filter(address -> !leaderLink.isFailedSince(address, nanos))
            .isPresent();
  }

  @Override
  public void observeConnections() {
    DivisionInfo info = info();
    long now = System.nanoTime();
    if (info.isLeader()) {
      ratis
          .followers()
          .silentMillis()
          .forEach((member, silent) -> connections.heard(member, silent, now));
      return;
    }
    RoleInfoProto role = info.getRoleInfoProto();
    if (role.hasFollowerInfo() && role.getFollowerInfo().hasLeaderInfo()) {
      ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
      if (!leader.getId().getId().isEmpty()) {
        connections.heard(
            RatisIds.member(RaftPeerId.valueOf(leader.getId().getId())),
            leader.getLastRpcElapsedTimeMs(),
            now);
      }
    }
  }

  @Override
  public ConsensusStatus status() {
    DivisionInfo info = info();
    return new ConsensusStatus(
        ratis.identity().clusterId(),
        ratis.identity().memberId(),
        leaderId(info.getLeaderId()),
        info.getCurrentTerm(),
        ratis.division().getRaftLog().getLastCommittedIndex(),
        info.getLastAppliedIndex(),
        info.isListener());
  }

  private DivisionInfo info() {
    return ratis.division().getInfo();
  }

  private long leaderId(@Nullable RaftPeerId leader) {
    if (leader == null) {
      return 0;
    }
    return leader.equals(ratis.peerId()) ? ratis.identity().memberId() : RatisIds.member(leader);
  }

  /** Closes the links to the leader. The owner closes the server. */
  @Override
  public void close() {
    readLink.close();
    leaderLink.close();
  }
}
