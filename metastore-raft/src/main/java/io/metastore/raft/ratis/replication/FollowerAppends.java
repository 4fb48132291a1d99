package io.metastore.raft.ratis.replication;

import io.metastore.core.task.Failures;
import io.metastore.raft.ratis.election.TermLock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ConfigurationChanges;
import org.apache.ratis.server.impl.FollowerLog;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Entries and heartbeats of a leader, on their way into Ratis. It keeps the requests from Ratis
 * 3.3.1 that it would execute wrongly.
 *
 * <p>The first entries of a leader are written alone. After a conflict, Ratis may report an entry
 * as flushed while later ones wait behind it. Once they are on the disk, the log is <i>matched</i>:
 * it is a beginning of the leader's, and only grows in this term. Further requests then need not
 * wait for one another, and most take a {@linkplain FollowerLog short way}.
 *
 * <p>Thread-safe. The caller holds the {@link TermLock}.
 */
public final class FollowerAppends {
  /** Number of the field, unknown to Ratis, by which an answer says that the log is matched. */
  private static final int MATCHED_FIELD = 1000;

  private static final UnknownFieldSet MATCHED =
      UnknownFieldSet.newBuilder()
          .addField(MATCHED_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  /** State of the log in one term. */
  private static final class Match {
    private final long term;
    // Highest commit index that the leader has told. It may come before its entry is on the disk.
    private final AtomicLong committed = new AtomicLong(RaftLog.INVALID_LOG_INDEX);
    private volatile boolean matched;

    Match(long term) {
      this.term = term;
    }

    boolean admits(AppendEntriesRequestProto request) {
      return matched && term == request.getLeaderTerm();
    }
  }

  // True while a thread hands entries to Ratis.
  private final AtomicBoolean appending = new AtomicBoolean();
  // Number of requests whose entries are not on the disk yet. Raised while appending.
  private final AtomicInteger writing = new AtomicInteger();
  // Replaced while appending, or under the exclusive term lock.
  private volatile Match match = new Match(0);

  /** Returns true if the sender of an answer takes entries while it writes earlier ones. */
  static boolean acceptsPipeline(AppendEntriesReplyProto reply) {
    return reply.getUnknownFields().hasField(MATCHED_FIELD);
  }

  /** Returns true if all received entries are on the disk. */
  public boolean isIdle() {
    return !appending.get() && writing.get() == 0;
  }

  /** Called before each notice of a snapshot, whose installation replaces the log. */
  public void snapshotNoticed(long leaderTerm) {
    if (leaderTerm >= match.term) {
      match = new Match(0);
    }
  }

  /** Executes a request. Entries are confirmed only when they are on this member's disk. */
  public CompletableFuture<AppendEntriesReplyProto> append(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
      // Ratis would refuse it as well, and log an error with the whole request.
      throw new ServerNotReadyException("this member stops");
    }
    if (request.getEntriesCount() == 0) {
      Match now = match;
      return now.admits(request) ? continued(division, request, now) : toRatis(division, request);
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

  /** Writes entries of which the log lacks at least the last. */
  private CompletableFuture<AppendEntriesReplyProto> write(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    CompletableFuture<AppendEntriesReplyProto> reply;
    Match now = match;
    if (now.admits(request)) {
      reply = continued(division, request, now);
    } else if (writing.get() == 0) {
      reply = writeFirst(division, request);
    } else {
      throw new ServerNotReadyException("earlier entries are still being written");
    }
    writing.incrementAndGet();
    return reply.handle(
        (done, failure) -> {
          writing.decrementAndGet();
          if (failure != null) {
            throw new CompletionException(Failures.cause(failure));
          }
          return done.getResult() == AppendResult.SUCCESS
              ? done.toBuilder().setUnknownFields(MATCHED).build()
              : done;
        });
  }

  private CompletableFuture<AppendEntriesReplyProto> writeFirst(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    RaftLog log = division.getRaftLog();
    List<LogEntryProto> entries = request.getEntriesList();
    boolean overwrites = entries.getFirst().getIndex() < log.getNextIndex();
    CompletableFuture<AppendEntriesReplyProto> reply = toRatis(division, request);
    if (overwrites && log.contains(TermIndex.valueOf(entries.getLast()))) {
      ConfigurationChanges.adoptAfterTruncation(division, entries);
    }
    if (request.getLeaderTerm() != division.getInfo().getCurrentTerm()) {
      return reply;
    }
    Match first = new Match(request.getLeaderTerm());
    match = first;
    return reply.thenApply(
        done -> {
          first.matched = done.getResult() == AppendResult.SUCCESS;
          return done;
        });
  }

  /** Executes a request of the leader whose log this one matches. */
  private static CompletableFuture<AppendEntriesReplyProto> continued(
      RaftServer.Division division, AppendEntriesRequestProto request, Match match)
      throws IOException {
    // Only Ratis knows what to do with the commit indexes of all members.
    CompletableFuture<AppendEntriesReplyProto> reply =
        request.getCommitInfosCount() == 0 ? FollowerLog.append(division, request) : null;
    if (reply == null) {
      reply = toRatis(division, request);
    }
    if (division.getInfo().getCurrentTerm() != match.term) {
      return reply;
    }
    // The log matches the leader's as far as it reaches, and so what it has is what is committed.
    long end = division.getRaftLog().getNextIndex() - 1;
    match.committed.accumulateAndGet(Math.min(request.getLeaderCommit(), end), Math::max);
    FollowerLog.commit(division, match.committed.get());
    return request.getEntriesCount() == 0
        ? reply
        : reply.thenApply(
            done -> {
              FollowerLog.commit(division, match.committed.get());
              return done;
            });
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
    if (writing.get() > 0) {
      heartbeat.setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
    }
    return toRatis(division, heartbeat.build())
        .thenCompose(
            reply ->
                reply.getResult() == AppendResult.SUCCESS
                    ? PrivateAccess.logWorkers(division.getRaftLog())
                        .drained()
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
    return FollowerLog.appendByRatis(division, bounded(request));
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
  public static AppendEntriesReplyProto inTerm(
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
