package io.metastore.raft.ratis.replication;

import io.metastore.core.message.ConfirmedEntries;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.ratis.election.ConnectivityMonitor;
import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.snapshot.SnapshotNotices;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.SharedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ConfigurationChanges;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sender of the leader's log to one follower. An {@link AppendStream} sends the entries. The
 * sender's own thread is for all that is not routine: it finds where the next stream begins, tells
 * the follower that it needs a snapshot, and tries again after a failure.
 *
 * <p>{@link Heartbeats} take another lane: they must not wait for the follower's disk.
 */
public final class EntrySender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(EntrySender.class);

  /** Time for an answer, which waits for the follower's disk. Heartbeats find out lost members. */
  static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);
  private static final Duration RETRY_INTERVAL_MAX = Duration.ofMillis(250);
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(100);

  /** Interval at which entries beyond the {@link SendLimit} are tried again. */
  private static final Duration LIMIT_INTERVAL = Duration.ofMillis(5);

  /**
   * Failed reads of the log in a row, some seconds, after which a snapshot replaces the entries.
   */
  private static final int UNREADABLE_MAX = 20;

  private final Peers peers;
  private final EntrySenders senders;
  private final long term;
  private final Heartbeats heartbeats;
  private final SnapshotNotices notices;
  private final FollowerProgress progress;
  private final FollowerRole role;
  private final AppendRequests requests;
  private final CountDownLatch stopped = new CountDownLatch(1);
  // Where the follower's log ends, if it lacks entries that it has confirmed; or INVALID_LOG_INDEX.
  private final AtomicLong followerEnd = new AtomicLong(RaftLog.INVALID_LOG_INDEX);
  private volatile boolean signalled;
  private volatile @Nullable Thread thread;
  private volatile @Nullable AppendStream stream;
  // Number of failures since the follower's last confirmation.
  private final AtomicInteger failures = new AtomicInteger();

  // Belongs to the sender's thread.
  private int unreadable;

  public EntrySender(
      RaftServer.Division division,
      LeaderState leader,
      FollowerInfo follower,
      Peers peers,
      EntrySenders senders,
      ConnectivityMonitor connectivity) {
    super(division, leader, follower);
    this.peers = peers;
    this.senders = senders;
    this.role =
        new FollowerRole(getRaftLog(), division.getRaftConf().getPeer(follower.getId()) != null);
    this.term = division.getInfo().getCurrentTerm();
    this.requests =
        new AppendRequests(this, new SendLimit(this, senders), peers.leaderships(), term);
    this.heartbeats = new Heartbeats(this, senders, requests, peers, connectivity);
    this.notices = new SnapshotNotices(this, peers, term, ANSWER_MAX);
    this.progress = new FollowerProgress(follower, peers.settings().member().incarnation(), term);
  }

  @Override
  public void start() {
    senders.add(this);
    updateRole();
    if (!isReplica() && getLeaderState().isFollowerBootstrapping(getFollower())) {
      // A new member begins with a snapshot. The notice stays due after Ratis has dropped this
      // mark.
      var _ = notices.due();
    }
    ConfigurationChanges.skipCatchUp(getLeaderState(), getFollower());
    super.start();
    heartbeats.start();
  }

  /** Looks up whether the follower is a replica. */
  void updateRole() {
    role.setMarked(senders.isReplica(getFollowerId()));
    wake();
  }

  /** Returns true if the follower is a replica. */
  public boolean isReplica() {
    return role.isReplica();
  }

  FollowerRole role() {
    return role;
  }

  @Override
  public void run() throws InterruptedException, IOException {
    thread = Thread.currentThread();
    while (isRunning()) {
      try {
        step();
      } catch (IOException | RuntimeException e) {
        // It must not end this thread. Ratis would start a new sender, which forgets the progress.
        failed(e);
      }
    }
  }

  /** Sends a notice of a snapshot, or runs one stream of entries. */
  private void step() throws IOException, InterruptedException {
    signalled = false;
    if (isReplica() && !heartbeats.isAccepted()) {
      // Ratis keeps the segment with a follower's next entry in memory. The replica's first answer
      // will say where its log ends.
      getFollower().updateNextIndex(getRaftLog().getLastCommittedIndex());
      await(peers.settings().silenceMax());
      return;
    }
    var _ = progress.forgetIfReplaced();
    long end = followerEnd.getAndSet(RaftLog.INVALID_LOG_INDEX);
    if (end != RaftLog.INVALID_LOG_INDEX) {
      getFollower().setNextIndex(getNextIndexForInconsistency(getFollower().getNextIndex(), end));
    }
    // After that, because the log may not have the follower's next entry any more.
    Optional<TermIndex> firstInLog = notices.due();
    if (firstInLog.isPresent()) {
      role.setRecovering(true);
      InstallSnapshotReplyProto reply = notices.send(firstInLog.get(), connection());
      failures.set(0);
      if (!progress.forgetIfReplaced() && !notices.record(reply)) {
        deposed();
      }
      pause(SNAPSHOT_INTERVAL);
      return;
    }
    AppendStream.End reason = runStream();
    if (progress.forgetIfReplaced()) {
      return;
    }
    switch (reason) {
      case AppendStream.End.Refused refused -> refused(refused.first(), refused.reply());
      case AppendStream.End.Failed failed -> failed(failed.cause());
      // The cause may last, and so end the next stream at once.
      case AppendStream.End.Outdated outdated -> pause(LIMIT_INTERVAL);
    }
  }

  private AppendStream.End runStream() throws IOException, InterruptedException {
    AppendStream running = new AppendStream(this, requests, connection());
    try {
      // Before others can send: the first entries may have to be read from the disk.
      running.send();
      stream = running;
      while (true) {
        signalled = false;
        running.send();
        if (!isRunning() || isReplaced() || followerEnd.get() != RaftLog.INVALID_LOG_INDEX) {
          running.end(new AppendStream.End.Outdated());
        }
        AppendStream.End reason = running.end();
        if (reason != null) {
          return reason;
        }
        await(running.isWithheld() ? LIMIT_INTERVAL : peers.settings().silenceMax());
      }
    } finally {
      running.end(new AppendStream.End.Outdated());
    }
  }

  private void refused(long first, AppendEntriesReplyProto reply)
      throws IOException, InterruptedException {
    switch (reply.getResult()) {
      case NOT_LEADER -> deposed();
      case INCONSISTENCY ->
          getFollower().setNextIndex(getNextIndexForInconsistency(first, reply.getNextIndex()));
      case SUCCESS, UNRECOGNIZED -> throw new IOException("unknown result of " + this);
    }
  }

  /** Returns true if the follower's answers must not count, because it has lost its data. */
  boolean isReplaced() {
    return progress.isReplaced();
  }

  public Heartbeats heartbeats() {
    return heartbeats;
  }

  /** Returns the confirmations that reads wait for. The answer to later entries gives them. */
  List<CompletableFuture<Void>> confirmations() {
    return heartbeats.wanted();
  }

  /** Called when the follower has confirmed entries, and with them the leadership. */
  void onConfirmed(List<CompletableFuture<Void>> reads) {
    failures.set(0);
    reads.forEach(heartbeats::complete);
  }

  /** Returns what the follower has confirmed to this leader. */
  public Optional<ConfirmedEntries> confirmedEntries() {
    return progress.entries();
  }

  /**
   * Leaves it to a heartbeat to report the later term. That needs the monitor of Ratis' server,
   * whose owner may be waiting for this thread to end.
   */
  private void deposed() throws InterruptedException {
    heartbeats.trigger();
    pause(RETRY_INTERVAL);
  }

  /** Called when the follower does not answer. */
  void onSilence() {
    if (isReplaced()) {
      wake();
    }
  }

  /** Counts a request to the follower and its answer. */
  void count(int requestBytes, int answerBytes) {
    long member = RatisIds.member(getFollowerId());
    peers.settings().metrics().peerSent(member, requestBytes);
    peers.settings().metrics().peerReceived(member, answerBytes);
  }

  /** Counts a request that the follower did not answer. */
  void countFailure() {
    peers.settings().metrics().peerSendFailed(RatisIds.member(getFollowerId()));
  }

  private SharedConnection connection() throws IOException {
    return peers.connection(getFollowerId(), Lane.ENTRIES);
  }

  private void failed(Throwable e) throws InterruptedException {
    boolean ours = e instanceof RaftLogIOException || e instanceof RuntimeException;
    if (ours && failures.get() == 0 && isRunning()) {
      LogLine.warn(LOG)
          .addKeyValue("follower", MemberIds.hex(RatisIds.member(getFollowerId())))
          .addKeyValue("because", e.toString())
          .log("log entries not sent, trying again");
    }
    unreadable = e instanceof RaftLogIOException && failures.get() > 0 ? unreadable + 1 : 0;
    if (unreadable >= UNREADABLE_MAX && notices.replaceUnreadable()) {
      LogLine.warn(LOG)
          .addKeyValue("because", e.toString())
          .log("the log is unreadable, so a follower gets a snapshot instead");
    }
    LOG.debug("{} failed", this, e);
    countFailure();
    notices.failed();
    Duration pause = RETRY_INTERVAL.multipliedBy(failures.incrementAndGet());
    pause(pause.compareTo(RETRY_INTERVAL_MAX) < 0 ? pause : RETRY_INTERVAL_MAX);
  }

  /** Pauses, also if there are new entries. */
  private void pause(Duration length) throws InterruptedException {
    var _ = stopped.await(length.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void await(Duration max) throws InterruptedException {
    if (!signalled && isRunning()) {
      LockSupport.parkNanos(this, max.toNanos());
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /**
   * Called when the answer to a heartbeat says that the follower lacks entries. If it has lost its
   * data, nothing else tells so while nobody writes.
   *
   * @param nextIndex index of the first entry that it lacks
   */
  void onFollowerEnd(long nextIndex) {
    followerEnd.set(nextIndex);
    wake();
  }

  /** Called when there are new entries, or more is committed. */
  @Override
  public void notifyLogAppender() {
    AppendStream running = stream;
    if (isReplica()) {
      // The thread that appends or commits must not write to a replica.
      if (role.takeCommit()) {
        wake();
      }
    } else if (running != null) {
      running.send();
    }
  }

  /** Makes the sender's thread look at the stream and the follower. */
  void wake() {
    signalled = true;
    LockSupport.unpark(thread);
  }

  @Override
  public void triggerHeartbeat() {
    heartbeats.trigger();
  }

  /**
   * Waits until the follower confirms that this member leads in a term; see {@link
   * Heartbeats#confirm}.
   */
  public CompletableFuture<Void> confirm(long wantedTerm) {
    return wantedTerm == term
        ? heartbeats.confirm()
        : CompletableFuture.failedFuture(new RetryableException("the term has changed", null));
  }

  /** Takes the number of the next call. */
  long nextCall() {
    return senders.calls().getAndIncrement();
  }

  @Override
  public long getCallId() {
    return senders.calls().get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  /** Returns a positive time: at 0, Ratis sends a heartbeat instead of entries. */
  @Override
  public long getHeartbeatWaitTimeMs() {
    return peers.settings().silenceMax().toMillis();
  }

  /** Until entries were confirmed, the follower must not check a heartbeat against its log. */
  @Override
  public boolean hasPendingDataRequests() {
    return getFollower().getMatchIndex() < getFollower().getNextIndex() - 1;
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    stopped.countDown();
    senders.remove(this);
    heartbeats.stop();
    CompletableFuture<LifeCycle.State> end = super.stopAsync();
    wake();
    return end;
  }
}
