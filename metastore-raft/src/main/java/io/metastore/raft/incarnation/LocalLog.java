package io.metastore.raft.incarnation;

import io.metastore.core.message.ConfirmedEntries;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.LogStanding;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/** Port to this member's Raft log. Thread-safe. */
public interface LocalLog {
  /** Returns the state of the log. The term is read after the last entry. */
  LogStanding standing() throws IOException;

  /**
   * Returns the index of the configuration if this member leads, no change is under way, and the
   * store has the log up to there. Only then are all removals known.
   */
  OptionalLong settledConfiguration() throws IOException;

  /**
   * Returns the entry before the first one of a term in which this member leads. Its term is 0 if
   * the log has no such entry.
   *
   * @return empty if the term has ended, or has no entry yet
   */
  Optional<LastEntry> entryBeforeLeadership(long term) throws IOException;

  /** Returns what a member has confirmed to this one as its leader; empty if there is nothing. */
  Optional<ConfirmedEntries> confirmedBy(long member);

  /**
   * Makes this member a follower without a leader in at least a term, durably, and introduces it
   * again to the others. Blocks.
   */
  void follow(long term) throws IOException;
}
