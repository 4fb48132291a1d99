package io.metastore.raft.explorer;

/** What must hold on every schedule. */
enum Invariant {
  ONE_LEADER("a term has one leader"),
  ONE_VOTE("a member has one vote in a term"),
  VOTE_ON_DISK("a vote is on the disk before another member learns of it"),
  PRE_VOTE_FIRST("a candidate raises its term only after a pre-vote or a transfer"),
  ELECTION_QUORUM("a leader has the votes of a majority of its configuration"),
  NO_OLD_CONFIRMATION("a member confirms nothing to a leader of an earlier term than its vote"),
  NO_OLD_ENTRY("a member appends nothing for a leader of an earlier term than its vote"),
  NO_FORGOTTEN_ENTRY("a member that has lost committed entries votes for no log without them"),
  ADDRESSEE("a member accepts no request that is addressed to another"),
  REJECTED_CHANGES_NOTHING("a request of an earlier term changes nothing"),
  LOG_MATCHING("logs with an entry of the same term and index are equal up to it"),
  LEADER_COMPLETENESS("a leader has every entry that was committed in an earlier term"),
  ENTRY_ON_DISK("a follower confirms only entries that are on its disk"),
  COMMIT_QUORUM("a committed entry was synced and confirmed by a majority of the voters"),
  EQUAL_ENTRIES("members commit and apply only what a leader has committed"),
  CONFIGURATION_KEPT("the configuration that a running member has stored never goes back"),
  READ_QUORUM("a read without a lease waits for a majority of the voters"),
  FRESH_READ("a read has every revision that a client has seen before the read began"),
  LINEARIZABILITY("reads and writes are linearizable"),
  DURABILITY("every acknowledged write is applied once"),
  WATCH("a watch gets every revision once and in order, with the same events at each member"),
  LEASE("a lease exists from its grant to its revoke, which deletes its keys"),
  REPLICA_NO_VOTER("a replica is no voter, and neither asks for a vote nor gives one"),
  REPLICA_GETS_COMMITTED("a leader that knows a replica as one sends it only committed entries"),
  FORGOTTEN_REPLICA("a replica that has missed a restore stops, and harms no member or reader"),
  NO_ANONYMOUS("no anonymous client is served"),
  KEEPS_RUNNING("a member starts, and ends only if it is stopped or removed"),
  ELECTIONS_END("a leader that could be elected can lead, also if new connections are slow"),
  LISTED_MAJORITY("if a majority of the listed voters runs and is connected, writes commit"),
  WORKING_MAJORITY("if a majority of the voters has working disks, a write commits soon"),
  READS_GO_ON("a hung disk stops no read or renewal that its leader could have served"),
  SLOW_JOINER("a member that catches up holds up no change of the members"),
  STORE_WITHIN_LOG("a rebuilt store is not ahead of what its member's log has committed"),
  REBUILD("a member whose store is rebuilt serves again"),
  ONE_CLUSTER("all instances are in one cluster"),
  VOTERS_KEPT("silence alone never takes the voters below their wanted number"),
  THREE_VOTERS_KEPT("without min-voters, not even a stop takes three voters below three"),
  LIST_SETTLES("in the end the list has just the running instances, with the wanted voters"),
  CATCH_UP("all members have the same data soon after the faults end");

  private final String claim;

  Invariant(String claim) {
    this.claim = claim;
  }

  String claim() {
    return claim;
  }
}
