package io.metastore.raft.explorer;

/** What must hold on every schedule. */
enum Invariant {
  ONE_LEADER("a term has one leader"),
  ONE_VOTE("a member has one vote in a term"),
  ELECTION_QUORUM("a leader has the votes of a majority of its configuration"),
  NO_OLD_CONFIRMATION("a member confirms nothing to a leader of an earlier term than its vote"),
  NO_FORGOTTEN_ENTRY("a member that has lost committed entries votes for no log without them"),
  ADDRESSEE("a member accepts no request that is addressed to another"),
  REJECTED_CHANGES_NOTHING("a request of an earlier term changes nothing"),
  LOG_MATCHING("logs with an entry of the same term and index are equal up to it"),
  LEADER_COMPLETENESS("a leader has every entry that was committed in an earlier term"),
  COMMIT_QUORUM("a committed entry was synced by a majority of the voters"),
  EQUAL_ENTRIES("members commit and apply only what a leader has committed"),
  LINEARIZABILITY("reads and writes are linearizable"),
  DURABILITY("every acknowledged write is applied once"),
  NO_ANONYMOUS("no anonymous client is served"),
  KEEPS_RUNNING("a member starts, and ends only if it is stopped or removed"),
  CATCH_UP("all members have the same data soon after the faults end");

  private final String claim;

  Invariant(String claim) {
    this.claim = claim;
  }

  String claim() {
    return claim;
  }
}
