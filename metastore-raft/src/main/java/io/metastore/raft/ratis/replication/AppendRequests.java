package io.metastore.raft.ratis.replication;

import io.metastore.raft.incarnation.Leaderships;
import io.metastore.raft.log.StageQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Requests with parts of the leader's log for one follower. Unlike those of Ratis they do not list
 * the commit indexes of all members, which the heartbeats bring. Thread-safe.
 */
final class AppendRequests {
  private final EntrySender sender;
  private final SendLimit limit;
  private final Leaderships leaderships;
  private final long term;
  private final RaftRpcRequestProto header;

  AppendRequests(EntrySender sender, SendLimit limit, Leaderships leaderships, long term) {
    this.sender = sender;
    this.limit = limit;
    this.leaderships = leaderships;
    this.term = term;
    RaftServer.Division division = sender.getServer();
    this.header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(division.getId().toByteString())
            .setReplyId(sender.getFollowerId().toByteString())
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder()
                    .setId(division.getMemberId().getGroupId().toByteString()))
            .build();
  }

  long term() {
    return term;
  }

  /**
   * Returns a request with the entries from an index on, up to the size of a batch.
   *
   * @return one without entries if the {@link SendLimit} withholds them; null if the log was purged
   *     up to them, so that the follower needs a snapshot
   */
  @Nullable AppendEntriesRequestProto entries(long first) throws IOException {
    RaftLog log = sender.getRaftLog();
    TermIndex previous = sender.getPrevious(first);
    boolean fits =
        previous != null
            || first == RaftLog.LEAST_VALID_LOG_INDEX
            || first == sender.getFollower().getSnapshotIndex() + 1;
    List<LogEntryProto> entries = new ArrayList<>();
    long bytes = 0;
    LogEntryProto next = fits ? log.get(first) : null;
    while (next != null
        && (entries.isEmpty() || bytes + next.getSerializedSize() <= StageQueue.BYTES_MAX)) {
      bytes += next.getSerializedSize();
      entries.add(next);
      next = log.get(next.getIndex() + 1);
    }
    if (entries.isEmpty()) {
      return null;
    }
    long last = sender.isReplica() ? log.getLastCommittedIndex() : limit.lastOf(entries);
    entries.removeIf(entry -> entry.getIndex() > last);
    if (sender.role().isRecovering() && (next == null || next.getIndex() > last)) {
      sender.role().setRecovering(false);
    }
    return request(previous, entries, first + entries.size() - 1);
  }

  /** Returns a notice of how far the entries before an index are committed. */
  AppendEntriesRequestProto commit(long next) throws IOException {
    return request(sender.getPrevious(next), List.of(), next - 1);
  }

  private AppendEntriesRequestProto request(
      @Nullable TermIndex previous, List<LogEntryProto> entries, long last) throws IOException {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header.toBuilder().setCallId(sender.nextCall()))
            .setLeaderTerm(term)
            .setLeaderCommit(Math.min(sender.getRaftLog().getLastCommittedIndex(), last))
            .addAllEntries(entries);
    if (previous != null) {
      request.setPreviousLog(previous.toProto());
    }
    return inTerm(announced(request.build()));
  }

  /** Returns a heartbeat of Ratis, with the commit indexes of all members. */
  AppendEntriesRequestProto heartbeat() throws IOException {
    return inTerm(announced(sender.newAppendEntriesRequest(sender.nextCall(), true)));
  }

  /** Adds the leader's history, unless the follower has accepted it with a heartbeat. */
  private AppendEntriesRequestProto announced(AppendEntriesRequestProto request)
      throws IOException {
    return sender.heartbeats().isAccepted()
        ? request
        : request.toBuilder().mergeFrom(leaderships.announcement()).build();
  }

  /** Refuses a request that was made after the term: it may have parts of another leader's log. */
  private AppendEntriesRequestProto inTerm(AppendEntriesRequestProto request) throws IOException {
    if (sender.getServer().getInfo().getCurrentTerm() != term) {
      throw new IOException("the term has ended");
    }
    return request;
  }
}
