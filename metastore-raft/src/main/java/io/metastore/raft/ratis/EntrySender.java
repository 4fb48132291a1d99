package io.metastore.raft.ratis;

import io.metastore.core.logging.LogLine;
import io.metastore.core.message.ConfirmedEntries;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.ReadLeases;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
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
 * Sender of the leader's log to one follower. One thread sends all entries that the follower does
 * not have yet, waits until they are on its disk, and continues with those that came meanwhile. So
 * requests grow with the load, and an entry costs one wake-up for the way there and one for the way
 * back.
 *
 * <p>When no entry is left, the follower is told how far the log is committed, because a put
 * through a follower waits until that follower has applied it. {@link Heartbeats} go over a
 * connection of their own: they must not wait for the follower's disk.
 */
final class EntrySender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(EntrySender.class);

  /** Time for an answer, which waits for the follower's disk. Heartbeats find out lost members. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  /** Maximum size of the entries in a request, unless a single one is larger. */
  private static final long BYTES_MAX = 4 << 20;

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);
  private static final Duration RETRY_INTERVAL_MAX = Duration.ofMillis(250);
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(100);

  /** Interval at which entries beyond the {@link SendLimit} are tried again. */
  private static final Duration LIMIT_INTERVAL = Duration.ofMillis(5);

  private final PeerServer peers;
  private final long term;
  private final Heartbeats heartbeats;
  private final SnapshotNotices notices;
  private final ConfirmedLog confirmed;
  private final SendLimit limit;
  private final AtomicLong nextCall = new AtomicLong();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicReference<@Nullable SerialConnection> connection = new AtomicReference<>();
  // Where the follower's log ends, if it lacks entries that it has confirmed; or INVALID_LOG_INDEX.
  private final AtomicLong followerEnd = new AtomicLong(RaftLog.INVALID_LOG_INDEX);
  private volatile boolean signalled;
  private volatile @Nullable Thread thread;
  // Of the sender's thread: up to where the follower knows that the log is committed.
  private long toldCommitted = RaftLog.INVALID_LOG_INDEX;
  private int failures;
  private boolean withheld;

  EntrySender(
      RaftServer.Division division, LeaderState leader, FollowerInfo follower, PeerServer peers) {
    super(division, leader, follower);
    this.peers = peers;
    this.term = division.getInfo().getCurrentTerm();
    this.limit = new SendLimit(this, peers.reads());
    this.heartbeats = new Heartbeats(this, peers);
    this.notices = new SnapshotNotices(this, peers, term);
    this.confirmed = new ConfirmedLog(follower, peers.settings().member().incarnation(), term);
  }

  @Override
  public void start() {
    peers.reads().add(this, term);
    super.start();
    heartbeats.start();
  }

  @Override
  public void run() throws InterruptedException, IOException {
    thread = Thread.currentThread();
    try {
      while (isRunning()) {
        signalled = false;
        try {
          if (!send()) {
            await(withheld ? LIMIT_INTERVAL : peers.settings().silenceMax());
          }
          failures = 0;
        } catch (IOException | RuntimeException e) {
          // It must not end this thread. Ratis would start a new sender, but none for a member that
          // is being added, which then would never catch up.
          failed(e);
        }
      }
    } finally {
      disconnect();
    }
  }

  /** Sends what there is to send. Returns false if there is nothing. */
  private boolean send() throws IOException, InterruptedException {
    boolean unused = isReplaced();
    long end = followerEnd.getAndSet(RaftLog.INVALID_LOG_INDEX);
    if (end != RaftLog.INVALID_LOG_INDEX) {
      getFollower().setNextIndex(getNextIndexForInconsistency(getFollower().getNextIndex(), end));
    }
    // After that, because the log may not have the follower's next entry any more.
    Optional<TermIndex> firstInLog = notices.due();
    if (firstInLog.isPresent()) {
      InstallSnapshotReplyProto reply = notices.send(firstInLog.get(), connection());
      if (!isReplaced() && !notices.record(reply)) {
        deposed();
      }
      pause(SNAPSHOT_INTERVAL);
      return true;
    }
    Optional<AppendEntriesRequestProto> entries = nextEntries();
    if (entries.isPresent()) {
      append(entries.get());
      return true;
    }
    long committed = getRaftLog().getLastCommittedIndex();
    if (committed > toldCommitted) {
      connection()
          .tell(RequestKind.COMMIT, newAppendEntriesRequest(nextCall(), true).toByteArray());
      toldCommitted = committed;
      return true;
    }
    return false;
  }

  /** Starts again if the follower has lost its data. Its last answer must not count then. */
  private boolean isReplaced() {
    boolean replaced = confirmed.forgetIfReplaced();
    if (replaced) {
      disconnect();
    }
    return replaced;
  }

  /** Returns what the follower has confirmed to this leader. */
  Optional<ConfirmedEntries> confirmed() {
    return confirmed.entries();
  }

  /**
   * Leaves it to a heartbeat to report the later term. That needs the monitor of Ratis' server,
   * whose owner may be waiting for this thread to end.
   */
  private void deposed() throws InterruptedException {
    heartbeats.trigger();
    pause(RETRY_INTERVAL);
  }

  /**
   * Returns the entries that the follower lacks, up to the size of a request. There are none if the
   * log was purged up to them a moment ago. The follower then needs a snapshot.
   */
  private Optional<AppendEntriesRequestProto> nextEntries() throws RaftLogIOException {
    long first = getFollower().getNextIndex();
    TermIndex previous = getPrevious(first);
    boolean fits =
        previous != null
            || first == RaftLog.LEAST_VALID_LOG_INDEX
            || first == getFollower().getSnapshotIndex() + 1;
    List<LogEntryProto> entries = new ArrayList<>();
    long bytes = 0;
    LogEntryProto next = fits ? getRaftLog().get(first) : null;
    while (next != null && (entries.isEmpty() || bytes + next.getSerializedSize() <= BYTES_MAX)) {
      bytes += next.getSerializedSize();
      entries.add(next);
      next = getRaftLog().get(next.getIndex() + 1);
    }
    long last = limit.lastOf(entries);
    withheld = entries.removeIf(entry -> entry.getIndex() > last);
    return entries.isEmpty()
        ? Optional.empty()
        : Optional.of(
            getLeaderState()
                .newAppendEntriesRequestProto(getFollower(), entries, previous, nextCall()));
  }

  private void append(AppendEntriesRequestProto request) throws IOException, InterruptedException {
    getFollower().updateLastRpcSendTime(false);
    ReadLeases leases = peers.settings().leases();
    leases.see(term, request.getEntriesList().getLast().getIndex());
    byte[] encoded = request.toByteArray();
    byte[] answer = connection().ask(RequestKind.APPEND, encoded);
    count(encoded, answer);
    AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(answer);
    getFollower().updateLastRpcResponseTime();
    if (isReplaced()) {
      return;
    }
    switch (reply.getResult()) {
      case SUCCESS -> {
        toldCommitted = Math.max(toldCommitted, request.getLeaderCommit());
        getFollower().updateNextIndex(reply.getMatchIndex() + 1);
        leases.awaitHolders(RatisIds.member(getFollowerId()), term, reply.getMatchIndex());
        if (getFollower().updateMatchIndex(reply.getMatchIndex())) {
          getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
      }
      case NOT_LEADER -> deposed();
      case INCONSISTENCY ->
          getFollower()
              .setNextIndex(
                  getNextIndexForInconsistency(
                      request.getEntries(0).getIndex(), reply.getNextIndex()));
      case UNRECOGNIZED -> throw new IOException("unknown result of " + this);
    }
  }

  /**
   * Called when the follower does not answer. If it is a new member, this fails its addition after
   * a while. By itself, Ratis would look only when nothing else happens, so never under load, and
   * would not start another change before.
   */
  void onSilence() {
    if (confirmed.isReplaced()) {
      notifyLogAppender();
    }
    if (getLeaderState().isFollowerBootstrapping(getFollower())) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  /** Counts a request to the follower and its answer. */
  void count(byte[] request, byte[] answer) {
    long member = RatisIds.member(getFollowerId());
    peers.settings().metrics().peerSent(member, request.length);
    peers.settings().metrics().peerReceived(member, answer.length);
  }

  /** Counts a request that the follower did not answer. */
  void countFailure() {
    peers.settings().metrics().peerSendFailed(RatisIds.member(getFollowerId()));
  }

  private SerialConnection connection() throws IOException {
    SerialConnection open = connection.get();
    if (open == null) {
      open = peers.connection(getFollowerId(), ANSWER_MAX);
      connection.set(open);
      if (stopped.getCount() == 0) {
        disconnect();
      }
    }
    return open;
  }

  /** Closes the connection; what is under way on it fails. */
  void disconnect() {
    PeerServer.close(connection.getAndSet(null));
  }

  private void failed(Exception e) throws InterruptedException {
    boolean ours = e instanceof RaftLogIOException || e instanceof RuntimeException;
    if (ours && failures == 0 && isRunning()) {
      LogLine.warn(LOG)
          .addKeyValue("follower", MemberIds.hex(RatisIds.member(getFollowerId())))
          .addKeyValue("because", e.toString())
          .log("log entries not sent, trying again");
    }
    LOG.debug("{} failed", this, e);
    countFailure();
    notices.failed();
    disconnect();
    toldCommitted = RaftLog.INVALID_LOG_INDEX;
    failures++;
    Duration pause = RETRY_INTERVAL.multipliedBy(failures);
    pause(pause.compareTo(RETRY_INTERVAL_MAX) < 0 ? pause : RETRY_INTERVAL_MAX);
  }

  /** Pauses, also if there are new entries. */
  private void pause(Duration length) throws InterruptedException {
    boolean unused = stopped.await(length.toNanos(), TimeUnit.NANOSECONDS);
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
    notifyLogAppender();
  }

  /** Called when there are new entries, or more is committed. */
  @Override
  public void notifyLogAppender() {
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
  CompletableFuture<Void> confirm(long wantedTerm) {
    return wantedTerm == term
        ? heartbeats.confirm()
        : CompletableFuture.failedFuture(new RetryableException("the term has changed", null));
  }

  /** Takes the number of the next call. */
  long nextCall() {
    return nextCall.getAndIncrement();
  }

  @Override
  public long getCallId() {
    return nextCall.get();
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
    peers.reads().remove(this);
    heartbeats.stop();
    CompletableFuture<LifeCycle.State> end = super.stopAsync();
    disconnect();
    return end;
  }
}
