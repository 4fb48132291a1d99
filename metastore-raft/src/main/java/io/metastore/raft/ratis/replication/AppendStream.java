package io.metastore.raft.ratis.replication;

import io.metastore.raft.log.Window;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SharedConnection;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.impl.LeaderLog;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Pipeline of entries to one follower, for as long as the follower accepts them. It has no thread:
 * the thread that appends or commits also sends, and the thread with an answer also commits.
 *
 * <p>One request is in flight until the follower says that it {@linkplain
 * FollowerAppends#acceptsPipeline accepts more}, and a {@link Window} of them from then on. A
 * follower that has been sent all entries is told how far the log is committed, because a put
 * through a follower waits until that follower has applied it. A replica never gets more than one
 * request at a time.
 *
 * <p>Anything but a confirmation ends the stream. Later answers then do not count, and {@link
 * EntrySender} decides where the next stream begins.
 *
 * <p>Thread-safe.
 */
final class AppendStream {
  /** Reason for the end of a stream. */
  sealed interface End {
    /** The follower has refused the entries from an index on. */
    record Refused(long first, AppendEntriesReplyProto reply) implements End {}

    /** A request could not be made, or has no answer. */
    record Failed(Throwable cause) implements End {}

    /** The follower may have lost its data, or the log has lost the follower's next entry. */
    record Outdated() implements End {}
  }

  private final EntrySender sender;
  private final FollowerInfo follower;
  private final AppendRequests requests;
  private final SharedConnection connection;
  // Never held while waiting for the monitor of Ratis' server.
  private final ReentrantLock lock = new ReentrantLock();
  // True if the owner of the lock must look for something to send.
  private volatile boolean due;
  // Written under the lock, like the fields below.
  private volatile @Nullable End end;
  private volatile boolean withheld;
  private final Window window = new Window();
  private long next;
  private long toldCommitted = RaftLog.INVALID_LOG_INDEX;
  private boolean pipelined;

  AppendStream(EntrySender sender, AppendRequests requests, SharedConnection connection) {
    this.sender = sender;
    this.follower = sender.getFollower();
    this.requests = requests;
    this.connection = connection;
    this.next = follower.getNextIndex();
  }

  /** Returns why the stream has ended; null if it has not. */
  @Nullable End end() {
    return end;
  }

  /** Ends the stream, unless it has ended. Afterwards it changes no index of the follower. */
  void end(End reason) {
    lock.lock();
    try {
      if (end == null) {
        end = reason;
      }
    } finally {
      lock.unlock();
    }
    sender.wake();
  }

  /** Returns true if entries wait for the {@link SendLimit}, whose rise nobody reports. */
  boolean isWithheld() {
    return withheld;
  }

  /** Sends what there is to send, or leaves it to the thread that sends now. Does not wait. */
  void send() {
    due = true;
    while (due && lock.tryLock()) {
      try {
        due = false;
        sendAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private void sendAll() {
    try {
      while (end == null && (pipelined ? window.isOpen() : window.isEmpty()) && sendEntries()) {
        // The next request has the entries that did not fit.
      }
      if (end == null && (pipelined || window.isEmpty())) {
        tellCommitted();
      }
    } catch (IOException | RuntimeException e) {
      end(new End.Failed(e));
    }
  }

  /** Sends one request. Returns false if there was none to send. */
  private boolean sendEntries() throws IOException {
    if (!sender.role().mayGet(next)) {
      return false;
    }
    AppendEntriesRequestProto request = sender.isReplaced() ? null : requests.entries(next);
    if (request == null) {
      end(new End.Outdated());
      return false;
    }
    boolean before = withheld;
    withheld = request.getEntriesCount() == 0;
    if (withheld) {
      if (!before) {
        sender.wake();
      }
      return false;
    }
    long first = next;
    next += request.getEntriesCount();
    toldCommitted = Math.max(toldCommitted, request.getLeaderCommit());
    follower.updateLastRpcSendTime(false);
    byte[] encoded = request.toByteArray();
    Sent sent = new Sent(first, encoded.length, window.add(encoded.length), sender.confirmations());
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    // Before the request, or a quick answer would be handled here, under the lock.
    var _ = answer.whenComplete((body, failure) -> answered(sent, body, failure));
    connection.ask(RequestKind.APPEND, encoded, EntrySender.ANSWER_MAX, answer);
    return true;
  }

  /**
   * Request in flight.
   *
   * @param reads confirmations that were wanted before it was sent
   */
  private record Sent(
      long first, int bytes, Window.Slot slot, List<CompletableFuture<Void>> reads) {}

  private void tellCommitted() throws IOException {
    long committed = Math.min(sender.getRaftLog().getLastCommittedIndex(), next - 1);
    if (committed > toldCommitted) {
      toldCommitted = committed;
      AppendEntriesRequestProto notice = pipelined ? requests.commit(next) : requests.heartbeat();
      connection.tell(RequestKind.COMMIT, notice.toByteArray());
    }
  }

  private void answered(Sent sent, byte @Nullable [] answer, @Nullable Throwable failure) {
    try {
      if (answer == null) {
        end(new End.Failed(Objects.requireNonNull(failure)));
        return;
      }
      sender.count(sent.bytes(), answer.length);
      AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(answer);
      follower.updateLastRpcResponseTime();
      if (reply.getResult() == AppendResult.SUCCESS) {
        confirmed(sent, reply);
      } else {
        end(new End.Refused(sent.first(), reply));
      }
    } catch (IOException | RuntimeException e) {
      end(new End.Failed(e));
    }
  }

  private void confirmed(Sent sent, AppendEntriesReplyProto reply) {
    if (sender.isReplaced()) {
      end(new End.Outdated());
      return;
    }
    long match = reply.getMatchIndex();
    boolean further;
    lock.lock();
    try {
      if (end != null) {
        return;
      }
      follower.updateNextIndex(match + 1);
      further = follower.updateMatchIndex(match);
    } finally {
      lock.unlock();
    }
    if (further) {
      LeaderLog.confirmed(sender.getServer(), sender.getLeaderState(), follower);
    }
    // After the commit, because this wakes the task of the reads, which may take this processor.
    sender.onConfirmed(sent.reads());
    lock.lock();
    try {
      // Under one lock: the entries of a follower that lags may have to be read from the disk, and
      // no thread that appends or commits must find room for them.
      pipelined = FollowerAppends.acceptsPipeline(reply) && !sender.isReplica();
      sent.slot().answered();
      due = false;
      sendAll();
    } finally {
      lock.unlock();
    }
    if (due) {
      send();
    }
  }
}
