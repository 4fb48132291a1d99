package io.metastore.raft.ratis.peer;

import io.metastore.core.message.LastEntry;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/** Conversion of the end of Ratis' log to the {@link LastEntry} that members compare. Stateless. */
public final class LastEntries {
  private LastEntries() {}

  /** Converts a position. An empty log has none, or one of term 0. */
  public static LastEntry from(@Nullable TermIndex entry) {
    return entry == null || entry.getTerm() == 0
        ? LastEntry.getDefaultInstance()
        : LastEntry.newBuilder().setTerm(entry.getTerm()).setIndex(entry.getIndex()).build();
  }

  /** Returns the last entry that a member knows to be committed. */
  public static LastEntry committed(RaftServer.Division division) {
    RaftLog log = division.getRaftLog();
    long index = log.getLastCommittedIndex();
    TermIndex inLog = index > log.getSnapshotIndex() ? log.getTermIndex(index) : null;
    return from(inLog == null ? division.getStateMachine().getLastAppliedTermIndex() : inLog);
  }

  /** Returns the last entry before a term that the log has; one of term 0 if it was purged. */
  public static LastEntry before(RaftServer.Division division, long term) {
    RaftLog log = division.getRaftLog();
    long earlier = log.getStartIndex() - 1;
    long inTerm = log.getNextIndex() - 1;
    while (inTerm - earlier > 1) {
      long middle = (earlier + inTerm) / 2;
      if (from(log.getTermIndex(middle)).getTerm() < term) {
        earlier = middle;
      } else {
        inTerm = middle;
      }
    }
    SnapshotInfo store = division.getStateMachine().getLatestSnapshot();
    if (store != null && store.getIndex() == earlier && store.getTerm() < term) {
      return from(store.getTermIndex());
    }
    return from(earlier < 0 ? null : log.getTermIndex(earlier));
  }

  /** Returns the last entry of a log, or of the snapshot that has replaced the log. */
  public static LastEntry of(RaftServer.Division division) {
    RaftLog log = division.getRaftLog();
    TermIndex last = log.getLastEntryTermIndex();
    long installed = log.getSnapshotIndex();
    if (installed <= (last == null ? RaftLog.INVALID_LOG_INDEX : last.getIndex())) {
      return from(last);
    }
    // The store may be that of before the snapshot for a moment; its term is not too high.
    SnapshotInfo store = division.getStateMachine().getLatestSnapshot();
    return from(TermIndex.valueOf(store == null ? 1 : store.getTerm(), installed));
  }
}
