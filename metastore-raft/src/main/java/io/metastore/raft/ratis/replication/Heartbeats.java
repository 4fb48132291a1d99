package io.metastore.raft.ratis.replication;

import io.metastore.api.host.Backoff;
import io.metastore.core.task.Signals;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.ratis.election.ConnectivityMonitor;
import io.metastore.raft.ratis.election.StallMark;
import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SharedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Heartbeats of the leader to one follower, at an interval. Each answer also confirms to waiting
 * reads that this member still leads. A follower that does not answer is disconnected, so that
 * entries do not wait for a connection that no longer works.
 *
 * <p>One task sends them; the other methods are thread-safe.
 */
public final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  /** Longest pause between two calls of a replica that does not answer, and may never return. */
  private static final Duration REPLICA_RETRY_MAX = Duration.ofSeconds(5);

  /** Number of confirmations from which on those that no read needs any more are removed. */
  private static final int CONFIRMATIONS_MAX = 64;

  /**
   * One of so many heartbeats lists the commit indexes of all members. The others cost both ends
   * much less.
   */
  private static final int LISTS_EVERY = 10;

  /**
   * Heartbeat that the follower has accepted.
   *
   * @param oneWay true if the follower cannot connect to this member
   */
  private record Accepted(long sentNanos, boolean oneWay) {}

  private final EntrySender sender;
  private final EntrySenders senders;
  private final AppendRequests requests;
  private final Peers peers;
  private final ConnectivityMonitor connectivity;
  private final Semaphore triggered = new Signals();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock: each completes with the answer to a heartbeat that is sent later.
  private List<CompletableFuture<Void>> confirmations = new ArrayList<>();
  // Only the task uses these: the last commit index that it has seen, its heartbeats since, and all
  // its heartbeats.
  private long committed;
  private long quietBeats;
  private long beats;
  // Only the task uses this: the further pause after the next failure of a replica.
  private final Backoff backoff = new Backoff(RETRY_INTERVAL, REPLICA_RETRY_MAX);
  // Written by the task. Null unless the follower has accepted the last heartbeat.
  private volatile @Nullable Accepted accepted;

  Heartbeats(
      EntrySender sender,
      EntrySenders senders,
      AppendRequests requests,
      Peers peers,
      ConnectivityMonitor connectivity) {
    this.sender = sender;
    this.senders = senders;
    this.requests = requests;
    this.peers = peers;
    this.connectivity = connectivity;
  }

  void start() {
    try {
      // A platform thread, which gets its share of a busy machine.
      peers.heartbeats().forkPlatformRetrying("to " + sender.getFollowerId(), this::run);
    } catch (IllegalStateException stopping) {
      LOG.debug("this member stops", stopping);
    }
  }

  private void run() throws InterruptedException {
    long interval = peers.settings().heartbeatInterval().toNanos();
    while (!isStopped()) {
      triggered.drainPermits();
      List<CompletableFuture<Void>> wanted = takeConfirmations();
      try {
        if (!isStuck() && beat()) {
          wanted.forEach(this::complete);
        } else {
          putBack(wanted);
        }
        var _ = triggered.tryAcquire(interval, TimeUnit.NANOSECONDS);
      } catch (IOException | RuntimeException e) {
        // Also a failure of Ratis while the leadership ends must not end the heartbeats of
        // others.
        LOG.debug("no answer to a heartbeat of {}", sender, e);
        accepted = null;
        peers.settings().metrics().heartbeatFailed();
        sender.countFailure();
        putBack(wanted);
        sender.onSilence();
        // A read must not shorten it: a member that is down would be tried without a pause.
        var _ = stopped.await(RETRY_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        if (sender.isReplica()) {
          backOff();
        }
      }
    }
  }

  /** Pauses longer after each failure. The introduction of a returning replica ends the pause. */
  private void backOff() throws InterruptedException {
    if (isStopped() || triggered.tryAcquire(backoff.next().toNanos(), TimeUnit.NANOSECONDS)) {
      backoff.reset();
    }
  }

  /**
   * Returns true if this member was elected and cannot apply the log, and no mark in its heartbeats
   * replaces it. A transfer of the leadership needs a committed first entry, which may never come.
   * So the leader falls silent, and the others elect a new one.
   */
  private boolean isStuck() {
    if (peers.settings().electable().getAsBoolean()
        || sender.getServer().getInfo().isLeaderReady()
        || senders.mustStay(requests.term())) {
      return false;
    }
    LOG.debug("no heartbeat of {}, because this member cannot apply the log", sender);
    return true;
  }

  /** Completes a confirmation on another thread, because it may go on with a read. */
  void complete(CompletableFuture<Void> confirmation) {
    if (!confirmation.isDone()) {
      var _ = confirmation.completeAsync(() -> null, peers.settings().timer());
    }
  }

  /** Sends a heartbeat. Returns true if the follower confirms that this member leads. */
  private boolean beat() throws IOException, InterruptedException {
    FollowerInfo follower = sender.getFollower();
    long sentNanos = System.nanoTime();
    follower.updateLastRpcSendTime(true);
    byte[] request = request();
    SharedConnection connection = peers.connection(sender.getFollowerId(), Lane.CONTROL);
    byte[] answer = ask(connection, request);
    sender.count(request.length, answer.length);
    AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(answer);
    follower.updateLastRpcResponseTime();
    peers
        .settings()
        .metrics()
        .heartbeatAnswered(RatisIds.member(sender.getFollowerId()), System.nanoTime() - sentNanos);
    if (reply.getResult() == AppendResult.NOT_LEADER) {
      accepted = null;
      if (reply.getTerm() == requests.term()) {
        // Two leaders of one term: the next introduction finds the one that runs on a copy.
        connection.close();
      }
      var _ = sender.onFollowerTerm(reply.getTerm());
      return false;
    }
    if (reply.getResult() == AppendResult.INCONSISTENCY) {
      sender.onFollowerEnd(reply.getNextIndex());
    }
    // Any other answer is one to the leader of the term, also of a follower that lacks entries.
    if (sender.isReplica()) {
      acceptedByReplica(sentNanos, reply.getFollowerCommit());
      return true;
    }
    sender.getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
    connectivity.answered(reply);
    accepted = new Accepted(sentNanos, ConnectivityMonitor.isOneWay(reply));
    return true;
  }

  /** Records the answer of a replica, which affects neither other senders nor elections. */
  private void acceptedByReplica(long sentNanos, long commitIndex) {
    boolean returned = accepted == null;
    var _ = sender.getFollower().updateCommitIndex(commitIndex);
    accepted = new Accepted(sentNanos, false);
    backoff.reset();
    if (returned) {
      sender.wake();
    }
  }

  /** Returns true if the follower has accepted the last heartbeat. */
  boolean isAccepted() {
    return accepted != null;
  }

  /**
   * Sends a heartbeat, and waits for the answer. A notice goes out at each interval meanwhile, or a
   * busy follower would take its leader for lost.
   */
  private byte[] ask(SharedConnection connection, byte[] request)
      throws IOException, InterruptedException {
    boolean wasOpen = connection.isOpen();
    CompletableFuture<byte[]> answer =
        connection.ask(RequestKind.HEARTBEAT, request, peers.settings().silenceMax());
    while (!isStopped()) {
      try {
        return answer.get(peers.settings().heartbeatInterval().toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException late) {
        if (connection.isOpen() && !isStopped()) {
          connection.tell(RequestKind.COMMIT, request());
        }
      } catch (ExecutionException e) {
        // After a refusal, the introduction of the next connection may tell the reason.
        if (wasOpen && !isStopped()) {
          connection.close();
        }
        throw new IOException("the heartbeat has failed", e.getCause());
      }
    }
    throw new IOException("this member does not lead any more");
  }

  /** Returns true if the follower has accepted a heartbeat that was sent after a moment. */
  public boolean isAcceptedSince(long nanos) {
    Accepted last = accepted;
    return last != null && last.sentNanos() - nanos >= 0;
  }

  /** Returns true if the follower answers, and says that it cannot connect to this member. */
  public boolean isOneWay() {
    Accepted last = accepted;
    return last != null && last.oneWay();
  }

  private byte[] request() throws IOException {
    AppendEntriesRequestProto request = unmarked();
    return peers.settings().disks().isBlocked()
        ? request.toBuilder().mergeUnknownFields(StallMark.FIELD).build().toByteArray()
        : request.toByteArray();
  }

  private AppendEntriesRequestProto unmarked() throws IOException {
    long now = sender.getRaftLog().getLastCommittedIndex();
    quietBeats = now == committed ? quietBeats + 1 : 0;
    committed = now;
    long match = sender.getFollower().getMatchIndex();
    // The second one after the last commit has what the other followers have answered to the first.
    boolean lists = beats++ % LISTS_EVERY == 0 || quietBeats == 1;
    boolean plain = !lists && match >= now && !sender.hasPendingDataRequests();
    if (plain) {
      return requests.commit(match + 1);
    }
    return requests.heartbeat();
  }

  /**
   * Waits until the follower confirms that this member still leads, by an answer to a heartbeat
   * that is sent after this call, in the usual interval.
   *
   * @return fails with {@link RetryableException} if this member stops leading. The caller
   *     completes it when the confirmation is no longer needed
   */
  CompletableFuture<Void> confirm() {
    CompletableFuture<Void> confirmation = new CompletableFuture<>();
    putBack(List.of(confirmation));
    return confirmation;
  }

  /** Returns the confirmations that wait for the next heartbeat, and leaves them to it. */
  List<CompletableFuture<Void>> wanted() {
    lock.lock();
    try {
      confirmations.removeIf(CompletableFuture::isDone);
      return List.copyOf(confirmations);
    } finally {
      lock.unlock();
    }
  }

  private List<CompletableFuture<Void>> takeConfirmations() {
    lock.lock();
    try {
      List<CompletableFuture<Void>> taken = confirmations;
      confirmations = new ArrayList<>();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /** Keeps confirmations for the next heartbeat; fails them if there is none. */
  private void putBack(List<CompletableFuture<Void>> wanted) {
    lock.lock();
    try {
      if (!isStopped()) {
        confirmations.addAll(wanted);
        if (confirmations.size() > CONFIRMATIONS_MAX) {
          // A follower that is down would collect those of all reads.
          confirmations.removeIf(CompletableFuture::isDone);
        }
        return;
      }
    } finally {
      lock.unlock();
    }
    fail(wanted);
  }

  private static void fail(List<CompletableFuture<Void>> confirmations) {
    confirmations.forEach(
        confirmation ->
            confirmation.completeExceptionally(
                new RetryableException("this member does not lead any more", null)));
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  /** Sends a heartbeat now. */
  public void trigger() {
    triggered.release();
  }

  void stop() {
    lock.lock();
    try {
      stopped.countDown();
    } finally {
      lock.unlock();
    }
    fail(takeConfirmations());
    trigger();
  }
}
