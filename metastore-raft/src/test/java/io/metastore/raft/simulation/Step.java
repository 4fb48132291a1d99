package io.metastore.raft.simulation;

/**
 * Step of a program: a request of a client, or a fault.
 *
 * @param number number in the complete program, which names the step in a replay and is its value
 * @param client client that makes the request; the steps of one client follow each other
 * @param member member that gets the request or the fault
 * @param key number of the key; for a fault, the number of log entries after which it comes
 * @param pauseMillis time before the step
 */
record Step(int number, Kind kind, int client, int member, int key, int pauseMillis) {
  /** Client that causes the faults. */
  static final int NATURE = -1;

  /** Client that changes the members. */
  static final int OPERATOR = -2;

  /** Kind of step. */
  enum Kind {
    PUT,
    /** A put of each of many keys at once. */
    PUTS,
    /** A put with a value that fills a log entry. */
    LARGE_PUT,
    GET,
    /** Reads one after the other. */
    GETS,
    /** A serializable read, which may be old. */
    LOOK,
    DELETE,
    SWAP,
    /** Watches all keys until the end of the run. */
    WATCH,
    /**
     * Waits for a lock with a lease, renews the lease some times, and gives it up or lets it end.
     */
    LOCK,
    /** Ends a member, and starts it again. */
    CRASH,
    /** Stops a member as an operator does, and starts it again. */
    STOP,
    ISOLATE,
    PAUSE,
    ELECT,
    /** Removes a member, and adds an empty one as a voter, or as a learner that is promoted. */
    REPLACE
  }

  private boolean isFault() {
    return client == NATURE;
  }

  /** Returns the step without a wait before it. */
  Step atOnce() {
    return new Step(number, kind, client, member, isFault() ? 0 : key, 0);
  }

  @Override
  public String toString() {
    String pause = pauseMillis == 0 ? "" : "after " + pauseMillis + " ms ";
    return isFault()
        ? "%3d  %safter %d log entries: %s member %d".formatted(number, pause, key, kind, member)
        : "%3d  client %d, member %d: %s%s k%d".formatted(number, client, member, pause, kind, key);
  }
}
