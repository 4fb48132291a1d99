package io.metastore.raft.ratis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.OverwrittenEntries;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogWorkers;

/**
 * Entries and heartbeats of a leader, on their way into Ratis. It keeps the requests from Ratis
 * 3.3.0 that it would execute wrongly.
 *
 * <p>Thread-safe. The caller holds the {@link TermLock}.
 */
final class FollowerAppends {
  // True while a thread hands entries to Ratis.
  private final AtomicBoolean appending = new AtomicBoolean();
  // True until the last new entries are on the disk. Set while appending.
  private volatile boolean writing;

  /** Returns true if all received entries are on the disk. */
  boolean isIdle() {
    return !appending.get() && !writing;
  }

  /** Executes a request. Entries are confirmed only when they are on this member's disk. */
  CompletableFuture<AppendEntriesReplyProto> append(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
      // Ratis would refuse it as well, and log an error with the whole request.
      throw new ServerNotReadyException("this member stops");
    }
    if (request.getEntriesCount() == 0) {
      return toRatis(division, request);
    }
    // A leader that gives up a slow connection sends its entries again on a new one. Ratis would
    // fail the second request but count it as running for ever, and never become a candidate.
    if (!appending.compareAndSet(false, true)) {
      throw new ServerNotReadyException("earlier entries are still being appended");
    }
    try {
      TermIndex last = TermIndex.valueOf(request.getEntriesList().getLast());
      return division.getRaftLog().contains(last)
          ? confirmAgain(division, request, last)
          : write(division, request);
    } finally {
      appending.set(false);
    }
  }

  /**
   * Writes entries of which the log lacks at least the last. One request is written at a time:
   * after a conflict, Ratis may report an entry as flushed while later ones wait behind it.
   */
  private CompletableFuture<AppendEntriesReplyProto> write(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    if (writing) {
      throw new ServerNotReadyException("earlier entries are still being written");
    }
    RaftLog log = division.getRaftLog();
    List<LogEntryProto> entries = request.getEntriesList();
    boolean overwrites = entries.getFirst().getIndex() < log.getNextIndex();
    CompletableFuture<AppendEntriesReplyProto> reply = toRatis(division, request);
    writing = true;
    reply = reply.whenComplete((done, failure) -> writing = false);
    if (overwrites && log.contains(TermIndex.valueOf(entries.getLast()))) {
      OverwrittenEntries.adopt(division, entries);
    }
    return reply;
  }

  /**
   * Confirms entries that the log has, by a heartbeat and a wait for the disk. Ratis would confirm
   * them while the first copy waits to be written, or after it could not be, and its flushed index
   * is too high until the disk has executed a truncation. It would also forget the configurations
   * that follow the entries in the log.
   */
  private CompletableFuture<AppendEntriesReplyProto> confirmAgain(
      RaftServer.Division division, AppendEntriesRequestProto request, TermIndex last)
      throws IOException {
    AppendEntriesRequestProto.Builder heartbeat =
        request.toBuilder().clearEntries().setPreviousLog(last.toProto());
    if (writing) {
      heartbeat.setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
    }
    return toRatis(division, heartbeat.build())
        .thenCompose(
            reply ->
                reply.getResult() == AppendResult.SUCCESS
                    ? LogWorkers.drained(division.getId())
                        .thenApply(written -> confirmed(reply, last.getIndex()))
                    : CompletableFuture.completedFuture(reply));
  }

  private static AppendEntriesReplyProto confirmed(AppendEntriesReplyProto reply, long last) {
    return reply.toBuilder()
        .setIsHearbeat(false)
        .setMatchIndex(last)
        .setNextIndex(last + 1)
        .build();
  }

  private static CompletableFuture<AppendEntriesReplyProto> toRatis(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(bounded(request));
  }

  /**
   * Keeps a request from committing an entry that it has not compared. Without a previous entry,
   * Ratis commits one entry more than the request has, which may be one of a deposed leader.
   */
  private static AppendEntriesRequestProto bounded(AppendEntriesRequestProto request) {
    if (request.hasPreviousLog()) {
      return request;
    }
    long compared =
        request.getEntriesCount() == 0
            ? RaftLog.INVALID_LOG_INDEX
            : request.getEntriesList().getLast().getIndex();
    return request.toBuilder()
        .setLeaderCommit(Math.min(request.getLeaderCommit(), compared))
        .build();
  }

  /** Returns the answer as it is now: no entry is confirmed after the term has ended. */
  static AppendEntriesReplyProto inTerm(
      RaftServer.Division division, long leaderTerm, AppendEntriesReplyProto reply) {
    long term = division.getInfo().getCurrentTerm();
    return term <= leaderTerm
        ? reply
        : reply.toBuilder()
            .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
            .setResult(AppendResult.NOT_LEADER)
            .setTerm(term)
            .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
            .build();
  }
}
