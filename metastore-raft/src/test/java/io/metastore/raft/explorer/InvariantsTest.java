package io.metastore.raft.explorer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The explorer's invariants notice what they forbid, and allow what Raft allows. */
class InvariantsTest {
  private static final Voters THREE = new Voters(Set.of("n1", "n2", "n3"), Set.of());
  private static final Position FIRST = new Position(1, 0);
  private static final Position SECOND = new Position(1, 1);

  private final Trace trace = new Trace();
  private final LogInvariants logs = new LogInvariants(trace);
  private final ReplicaInvariants replicas = new ReplicaInvariants(trace, logs);
  private final Promises promises = new Promises("n2", trace);
  private final ElectionInvariants elections = new ElectionInvariants(trace, THREE::isQuorum);

  /** Makes n1 the leader of term 1, with two entries that only it has. */
  private void lead() {
    elect("n1", 1, Position.NONE, "n2");
    logs.appended("n1", FIRST, 0, Position.NONE, Optional.of(THREE));
    logs.appended("n1", SECOND, 1, FIRST, Optional.empty());
    logs.synced("n1", SECOND);
  }

  private void elect(String member, long term, Position last, String voter) {
    logs.voted(voter, term, member);
    logs.elected(member, term, last, THREE, 0);
  }

  private void commitWith(String follower) {
    logs.synced(follower, SECOND);
    logs.requireSynced(follower, SECOND);
    logs.confirmed(follower, 1, SECOND);
    logs.leaderCommits("n1", 1, List.of(FIRST, SECOND));
  }

  private void assertViolated(Invariant... expected) {
    assertEquals(Set.of(expected), trace.violations().keySet());
  }

  @Test
  void aChangeOfTheLeaderViolatesNothing() {
    lead();
    commitWith("n2");
    elect("n2", 2, SECOND, "n3");
    logs.requireCommitted("n3", "applies", SECOND);
    assertViolated();
  }

  @Test
  void aReplicaAmongTheVotersIsNoticed() {
    replicas.configured(THREE);
    assertViolated();
    replicas.configured(new Voters(Set.of("n1", "r1"), Set.of("n1")));
    assertViolated(Invariant.REPLICA_NO_VOTER);
  }

  @Test
  void theCopyOfAReplicaCommitsNothing() {
    lead();
    commitWith("r1");
    assertViolated(Invariant.COMMIT_QUORUM);
  }

  @Test
  void aKnownReplicaMayGetOnlyCommittedEntries() {
    lead();
    replicas.sent(1, "r1", false, FIRST);
    // The leader may have made this request before it knew the replica.
    replicas.sent(1, "r1", true, SECOND);
    Position third = new Position(1, 2);
    logs.appended("n1", third, 2, SECOND, Optional.empty());
    assertViolated();
    replicas.sent(1, "r1", true, third);
    assertViolated(Invariant.REPLICA_GETS_COMMITTED);
  }

  @Test
  void aSecondLeaderOfATermIsNoticed() {
    lead();
    elect("n3", 1, SECOND, "n2");
    assertViolated(Invariant.ONE_LEADER);
  }

  @Test
  void theVoteOfAStrangerElectsNobody() {
    elect("n1", 1, Position.NONE, "n4");
    assertViolated(Invariant.ELECTION_QUORUM);
  }

  @Test
  void anOnlyVoterNeedsNoVoteOfTheSecondOneThatItIsGetting() {
    logs.elected("n1", 2, SECOND, new Voters(Set.of("n1", "n2"), Set.of("n1")), 1);
    assertViolated();
  }

  @Test
  void aSecondVoterNeedsTheVoteOfTheFirst() {
    logs.elected("n2", 2, SECOND, new Voters(Set.of("n1", "n2"), Set.of("n1")), 1);
    assertViolated(Invariant.ELECTION_QUORUM);
  }

  @Test
  void theCopyOfALearnerCommitsNothing() {
    lead();
    commitWith("n4");
    assertViolated(Invariant.COMMIT_QUORUM);
  }

  @Test
  void aLeaderWithoutAnEntryIsNoticedAlsoIfTheCommitComesLater() {
    lead();
    elect("n3", 2, FIRST, "n2");
    assertViolated();
    commitWith("n2");
    assertViolated(Invariant.LEADER_COMPLETENESS);
  }

  @Test
  void aCopyThatTheLeaderDoesNotKnowOfCommitsNothing() {
    lead();
    logs.synced("n2", SECOND);
    logs.confirmed("n2", 1, FIRST);
    logs.leaderCommits("n1", 1, List.of(FIRST, SECOND));
    assertViolated(Invariant.COMMIT_QUORUM);
  }

  @Test
  void aConfirmationBeforeTheSyncIsNoticed() {
    lead();
    logs.requireSynced("n2", SECOND);
    assertViolated(Invariant.ENTRY_ON_DISK);
  }

  @Test
  void aLeaderWithoutACommittedEntryIsNoticed() {
    lead();
    commitWith("n2");
    elect("n3", 2, FIRST, "n2");
    assertViolated(Invariant.LEADER_COMPLETENESS);
  }

  @Test
  void anEntryWithAnotherPredecessorIsNoticed() {
    logs.appended("n1", new Position(3, 2), 7, SECOND, Optional.empty());
    logs.appended("n2", new Position(3, 2), 7, new Position(2, 1), Optional.empty());
    assertViolated(Invariant.LOG_MATCHING);
  }

  @Test
  void anEntryWithOtherContentsIsNoticed() {
    lead();
    logs.appended("n2", SECOND, 2, FIRST, Optional.empty());
    assertViolated(Invariant.LOG_MATCHING);
  }

  @Test
  void aFollowerThatCommitsFirstIsNoticed() {
    lead();
    logs.requireCommitted("n2", "commits", FIRST);
    assertViolated(Invariant.EQUAL_ENTRIES);
  }

  @Test
  void aConfirmationMayLeaveAfterAVoteThatRespectsIt() {
    promises.votes(2, "n3", SECOND);
    promises.confirms(1, 1, SECOND);
    assertViolated();
  }

  @Test
  void aVoteThatIgnoresAConfirmationIsNoticed() {
    promises.votes(2, "n3", FIRST);
    promises.hears(2);
    promises.confirms(1, 1, SECOND);
    assertViolated(Invariant.NO_OLD_CONFIRMATION);
  }

  @Test
  void aVoteMayIgnoreWhatALaterLeaderHasReplaced() {
    promises.confirms(1, 1, SECOND);
    promises.hears(2);
    promises.votes(3, "n3", FIRST);
    assertViolated();
  }

  @Test
  void aRequestThatArrivesAfterAVoteMustBeRefused() {
    promises.votes(2, "n3", SECOND);
    promises.confirms(1, promises.term(), Position.NONE);
    assertViolated(Invariant.NO_OLD_CONFIRMATION);
  }

  @Test
  void aVoteBindsTheNextDirectoryOnlyIfItHasElected() {
    lead();
    promises.votes(1, "n1", Position.NONE);
    promises.votes(2, "n2", FIRST);
    Promises next = promises.afterLoss(logs);
    next.votes(2, "n3", FIRST);
    assertViolated();
    next.votes(1, "n3", FIRST);
    assertViolated(Invariant.ONE_VOTE);
  }

  @Test
  void anEntryOfAnEarlierLeaderAfterAVoteIsNoticed() {
    promises.votes(2, "n3", FIRST);
    promises.appends(2, SECOND);
    assertViolated();
    promises.appends(1, SECOND);
    assertViolated(Invariant.NO_OLD_ENTRY);
  }

  @Test
  void aPreVoteOrATransferAllowsOneTerm() {
    for (long term = 1; term <= 3; term++) {
      elections.written("n1", term, "n1");
    }
    elections.preVoted("n2", 1, "n1");
    elections.stands(1, "n1");
    elections.transferred(2, "n1");
    elections.stands(2, "n1");
    assertViolated();
    elections.stands(3, "n1");
    assertViolated(Invariant.PRE_VOTE_FIRST);
  }

  @Test
  void aVoteThatIsNotWrittenIsNoticed() {
    elections.written("n2", 1, "n3");
    elections.votes("n2", 1, "n1");
    assertViolated(Invariant.VOTE_ON_DISK);
  }

  @Test
  void aCommittedEntryBindsTheNextDirectory() {
    lead();
    commitWith("n2");
    promises.afterLoss(logs).votes(2, "n3", FIRST);
    assertViolated(Invariant.NO_FORGOTTEN_ENTRY);
  }
}
