package io.metastore.raft.explorer;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Term and index of a log entry, in the order in which voters compare logs. */
record Position(long term, long index) implements Comparable<Position> {
  /** End of an empty log. */
  static final Position NONE = new Position(0, -1);

  static Position of(LogEntryProto entry) {
    return new Position(entry.getTerm(), entry.getIndex());
  }

  static Position of(@Nullable TermIndex entry) {
    return entry == null ? NONE : new Position(entry.getTerm(), entry.getIndex());
  }

  @Override
  public int compareTo(Position other) {
    return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
  }

  boolean isBefore(Position other) {
    return compareTo(other) < 0;
  }

  @Override
  public String toString() {
    return term + ":" + index;
  }
}
