package io.metastore.raft.explorer;

import java.util.Locale;

/** Kinds of steps of a schedule. Not all are faults in the strict sense. */
enum Fault {
  /** Messages between some members and the others are held. */
  ISOLATE,
  /** Isolates the next leader that sends entries, so that these are the first requests cut off. */
  DEPOSE,
  /**
   * Stops the next thread that appends for a leader until the next term, and isolates the leader.
   */
  SUSPEND,
  /**
   * A partition moves: the leader commits with a bare majority, and then one member of it changes
   * sides. That member is all that the old and the new majority have in common.
   */
  SHIFT,
  /**
   * A member is left behind: it has a fault, and is then isolated while the others begin a new
   * term. When it returns, their logs are purged or their entries are slow.
   */
  STRAND,
  /** Messages from one member to another are held. */
  CUT,
  /** The running leader looks dead to one or all others: connections are closed, and refused. */
  SEVER,
  /** Entries on their way to a member are held, while heartbeats and snapshots pass. */
  THROTTLE,
  /** New connections take long to set up, while open ones are fast. */
  SLOW_CONNECT,
  /** The address of one member leads to another. */
  MISROUTE,
  /** The threads of a member pause where they leave locks. */
  SHAKE,
  /** A member's disk syncs nothing. */
  STALL,
  /** A member applies nothing to its store, while its log goes on. */
  LAG,
  /** Members lose their power, and with it the part of the log that is not synced. */
  CRASH,
  /** The processes of members end at once; their files keep what was written. */
  KILL,
  /** A member is closed. */
  STOP,
  /** Members crash, and the first of them starts with an empty directory. */
  LOSE,
  /** Members crash, and the first of them starts with an earlier copy of its directory. */
  ROLL_BACK,
  /** A member is closed, and starts with the mark of a wrong store, which it must rebuild. */
  DIVERGE,
  ADD_VOTER,
  ADD_LEARNER,
  PROMOTE,
  REMOVE,
  /** A member that has ended because it was removed starts again. */
  REVIVE,
  /** The leader is asked to transfer its leadership. */
  TRANSFER,
  /** All members flush their stores and purge their logs, so that slow ones need snapshots. */
  PURGE,
  /** Nobody can connect to a member, whose own connections work. */
  BLOCK,
  /** Members crash, and start with their data at other addresses. */
  MOVE;

  String verb() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Fault of(String verb) {
    return valueOf(verb.toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
