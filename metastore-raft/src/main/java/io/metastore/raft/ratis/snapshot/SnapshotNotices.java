package io.metastore.raft.ratis.snapshot;

import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SharedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Notices by which the leader tells one follower to fetch a snapshot. Only the thread that sends
 * the log to that follower uses this class.
 */
public final class SnapshotNotices {
  private final LogAppender sender;
  private final Peers peers;
  private final long term;
  private final Duration answerMax;
  // True if the follower's store still ends where its last answer said, as far as is known.
  private boolean answered;
  // The notice that the follower may be working on. Until it is done, the follower refuses entries,
  // and names the end of its old log as the next index.
  private @Nullable TermIndex unfinished;

  public SnapshotNotices(LogAppender sender, Peers peers, long term, Duration answerMax) {
    this.sender = sender;
    this.peers = peers;
    this.term = term;
    this.answerMax = answerMax;
  }

  /** Returns the first entry of the leader's log, if a notice is due. It stays due until done. */
  public Optional<TermIndex> due() {
    TermIndex first = sender.shouldNotifyToInstallSnapshot();
    long next = sender.getFollower().getNextIndex();
    if (first == null && !answered && next > 0 && sender.getPrevious(next) == null) {
      // Ratis would send entries that the follower cannot compare with its log. It trusts an
      // outdated answer about the follower's snapshot, and without any assumes one of entry 0.
      first = sender.getRaftLog().getTermIndex(next);
    }
    if (first != null) {
      unfinished = first;
    }
    return Optional.ofNullable(unfinished);
  }

  /**
   * Makes a notice due, because the leader cannot read entries that its store has. Returns false if
   * the follower needs later entries.
   */
  public boolean replaceUnreadable() {
    long afterStore = sender.getServer().getInfo().getLastAppliedIndex() + 1;
    if (sender.getFollower().getNextIndex() >= afterStore) {
      return false;
    }
    unfinished = TermIndex.valueOf(term, afterStore);
    return true;
  }

  /** Called after a failed request. The follower may have got it, and moved on. */
  public void failed() {
    answered = false;
  }

  /** Sends a notice, and returns its answer. */
  public InstallSnapshotReplyProto send(TermIndex firstInLog, SharedConnection connection)
      throws IOException, InterruptedException {
    byte[] request;
    try {
      request =
          CompletableFuture.supplyAsync(() -> notice(firstInLog).toByteArray(), this::fork).get();
    } catch (ExecutionException | IllegalStateException e) {
      throw new IOException("no notice of a snapshot", e);
    }
    sender.getFollower().updateLastRpcSendTime(false);
    byte[] answer;
    try {
      answer = connection.ask(RequestKind.SNAPSHOT, request, answerMax).get();
    } catch (ExecutionException e) {
      throw new IOException("no answer to the notice of a snapshot", e);
    }
    sender.getFollower().updateLastRpcResponseTime();
    return InstallSnapshotReplyProto.parseFrom(answer);
  }

  private void fork(Runnable task) {
    // Another thread, because a notice needs the monitor of Ratis' server, whose owner may be
    // waiting for this thread to end.
    peers.heartbeats().fork("snapshot-notice", task::run);
  }

  /** Records an answer. Returns false if the follower has a later leader. */
  public boolean record(InstallSnapshotReplyProto reply) throws IOException {
    FollowerInfo follower = sender.getFollower();
    switch (reply.getResult()) {
      case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
        long installed = reply.getSnapshotIndex();
        follower.setSnapshotIndex(installed);
        answered = true;
        unfinished = null;
        follower.setAttemptedToInstallSnapshot();
        sender.getLeaderState().onFollowerCommitIndex(follower, installed);
        follower.updateNextIndex(installed + 1);
      }
      case SUCCESS, SNAPSHOT_UNAVAILABLE -> {
        unfinished = null;
        follower.setAttemptedToInstallSnapshot();
      }
      case NOT_LEADER -> {
        return false;
      }
      case IN_PROGRESS, SNAPSHOT_EXPIRED -> {}
      case CONF_MISMATCH, UNRECOGNIZED ->
          throw new IOException("unexpected answer " + reply.getResult() + " to " + sender);
    }
    return true;
  }

  /**
   * Returns a notice with the members' present addresses. The log's configuration has those that
   * they had when they were added, and the follower would ask for the snapshot there.
   */
  private InstallSnapshotRequestProto notice(TermIndex firstInLog) {
    InstallSnapshotRequestProto.Builder notice =
        sender.newInstallSnapshotNotificationRequest(firstInLog).toBuilder()
            // Ratis sets the member's present term, which may be that of its successor.
            .setLeaderTerm(term);
    if (notice.hasLastRaftConfigurationLogEntryProto()) {
      notice
          .getLastRaftConfigurationLogEntryProtoBuilder()
          .getConfigurationEntryBuilder()
          .getPeersBuilderList()
          .forEach(
              peer -> peers.address(RaftPeerId.valueOf(peer.getId())).ifPresent(peer::setAddress));
    }
    return notice.build();
  }
}
