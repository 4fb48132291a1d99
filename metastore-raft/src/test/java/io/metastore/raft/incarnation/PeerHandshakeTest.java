package io.metastore.raft.incarnation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.ConfirmedEntries;
import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.LogStanding;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.disk.Stalls;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members with real records, which introduce themselves without a network. */
class PeerHandshakeTest {
  @TempDir private Path temp;

  /** A run of a member whose log ends at entry 10 of term 3. */
  private final class Run implements LocalLog, Removals {
    final long id;
    final Incarnation incarnation;
    final PeerHandshake handshake;
    final WatchedDisk disk = new WatchedDisk("log", temp);
    Executor saver = Runnable::run;
    Optional<ConfirmedEntries> confirmed = Optional.empty();
    VersionRecord version = ClusterVersion.V2.record();
    final LogStanding.Builder log =
        LogStanding.newBuilder().setTerm(3).setLast(LastEntry.newBuilder().setTerm(3).setIndex(10));
    final List<Long> removed = new ArrayList<>();
    final List<String> outdated = new ArrayList<>();

    Run(long id) throws IOException, StartException {
      this.id = id;
      incarnation =
          Incarnation.open(
              Files.createDirectories(file(id).getParent()),
              false,
              disk,
              task -> saver.execute(task));
      incarnation.begin(false, List.of(id));
      handshake =
          new PeerHandshake(
              id,
              incarnation,
              this,
              this,
              new PeerVersions(() -> version, outdated::add),
              heard -> {});
    }

    Run with(long lastIndex, Long... voters) {
      log.addAllVoters(List.of(voters)).getLastBuilder().setIndex(lastIndex);
      return this;
    }

    Run leading() {
      log.setLeads(true);
      return this;
    }

    long number() {
      return incarnation.state().getIncarnation();
    }

    void connect(Run other) throws IOException {
      PeerRequest question = PeerRequest.parseFrom(handshake.question(other.id));
      handshake.answered(other.id, other.handshake.answer(id, question));
    }

    byte[] vote() {
      return new Ballot(id, incarnation).witness();
    }

    @Override
    public LogStanding standing() {
      return log.build();
    }

    @Override
    public OptionalLong settledConfiguration() {
      return log.getLeads() ? OptionalLong.of(1) : OptionalLong.empty();
    }

    @Override
    public Optional<LastEntry> entryBeforeLeadership(long term) {
      return Optional.of(LastEntry.getDefaultInstance());
    }

    @Override
    public Optional<ConfirmedEntries> confirmedBy(long member) {
      return confirmed;
    }

    @Override
    public void follow(long term) {}

    @Override
    public boolean isRemoved(long member) {
      return log.getLeads() && removed.contains(member);
    }

    @Override
    public void removed() {
      removed.add(id);
    }
  }

  private Path file(long id) {
    return temp.resolve("n" + id).resolve("incarnation");
  }

  @Test
  void manyLaterMembersPushOutOnlyRemovedOnes() throws Exception {
    Incarnation own = Incarnation.open(temp, true, new WatchedDisk("log", temp), Runnable::run);
    for (long member = 1; member <= 200; member++) {
      var state = IncarnationState.newBuilder().setIncarnation(member).addRuns(member).build();
      own.recordRunOf(member, state, id -> id == 2);
    }
    assertEquals(1, own.of(1));
    assertEquals(0, own.of(2));
    assertEquals(200, own.of(200));
  }

  @Test
  void aDiskThatHangsInTheRecordHoldsUpOneThreadAndNoHandshake() throws Exception {
    Run stalled = new Run(1);
    List<Runnable> hung = new ArrayList<>();
    stalled.saver =
        write -> {
          hung.add(write);
          var _ = Stalls.begin(stalled.disk);
        };
    for (int restart = 0; restart < 5; restart++) {
      Run returning = new Run(2);
      returning.connect(stalled);
      stalled.connect(returning);
      assertEquals(returning.number(), stalled.incarnation.of(2));
    }
    assertEquals(1, hung.size());

    hung.getFirst().run();
    assertEquals(new Run(2).number(), new Run(1).incarnation.of(2));
  }

  @Test
  void aStalledMemberRefusesOneWhoseAdmissionWouldRelyOnItsRecord() throws Exception {
    Run renounced = new Run(2);
    renounced.incarnation.renounce(renounced.number(), 0);
    Run stalled = new Run(1);
    WatchedDisk.Call write = Stalls.begin(stalled.disk);
    assertThrows(IOException.class, () -> renounced.connect(stalled));

    write.close();
    renounced.connect(stalled);
    assertEquals(renounced.number(), new Run(1).incarnation.of(2));
  }

  @Test
  void aMemberStaysAdmittedOverAnyNumberOfRestarts() throws Exception {
    Run witness = new Run(2);
    new Run(1).connect(witness);
    for (int i = 0; i < 70; i++) {
      var _ = new Run(1);
    }
    Run again = new Run(1);
    again.connect(witness);
    assertTrue(again.incarnation.isAdmitted());
  }

  @Test
  void aCopyThatHasMissedARunBeginsANewIncarnationWhoeverConnects() throws Exception {
    long before = new Run(1).number();
    byte[] copy = Files.readAllBytes(file(1));
    new Run(1).connect(new Run(2));

    Files.write(file(1), copy);
    Run connecting = new Run(1);
    assertThrows(IOException.class, () -> connecting.connect(new Run(2)));
    assertFalse(new Run(1).incarnation.isAdmitted());

    Files.write(file(1), copy);
    Run accepting = new Run(1);
    new Run(2).connect(accepting);
    assertFalse(accepting.incarnation.isAdmitted());
    assertNotEquals(before, accepting.number());
  }

  @Test
  void aCopyWithoutARecordIsOlderThanAnyRunWithOne() throws Exception {
    new Run(1).connect(new Run(2));
    Files.delete(file(1));
    Run old = new Run(1);
    new Run(2).connect(old);
    assertFalse(old.incarnation.isAdmitted());
  }

  @Test
  void aLogWithoutAConfirmedEntryBeginsANewIncarnation() throws Exception {
    Run follower = new Run(1);
    Run leader = new Run(2);
    ConfirmedEntries.Builder eleven =
        ConfirmedEntries.newBuilder().setIncarnation(follower.number()).setTerm(3).setIndex(11);
    for (ConfirmedEntries.Builder harmless :
        List.of(
            eleven.clone().setIndex(10),
            eleven.clone().setTerm(2),
            eleven.clone().setIncarnation(1))) {
      leader.confirmed = Optional.of(harmless.build());
      leader.connect(follower);
      assertTrue(follower.incarnation.isAdmitted(), harmless::toString);
    }
    leader.confirmed = Optional.of(eleven.build());
    leader.connect(follower);
    assertFalse(follower.incarnation.isAdmitted());
  }

  @Test
  void aReleaseBeforeThePreviousOneIsRefusedWithBothWaysOut() throws Exception {
    Run run = new Run(1);
    PeerRequest.Builder question =
        PeerRequest.parseFrom(new Run(2).handshake.question(1)).toBuilder();
    question.getSupportBuilder().setMax(ClusterVersion.PREVIOUS.number() - 1);
    PeerResponse.Builder answer =
        PeerResponse.newBuilder()
            .setIntroduction(question.getIntroduction())
            .setSupport(question.getSupport());
    var before = run.incarnation.state();

    for (Executable meeting :
        List.<Executable>of(
            () -> run.handshake.answer(2, question.build()),
            () -> run.handshake.answered(2, answer.build().toByteArray()))) {
      assertEquals(
          "member 2 runs a release before MetaStore 0.9.0, which cannot work with this one: either upgrade all members to 0.9.0 first, or stop all members and start them on this release",
          assertThrows(ProtocolException.class, meeting).getMessage());
    }
    assertEquals(before, run.incarnation.state());
    assertEquals(List.of(), run.outdated);
  }

  @Test
  void thePreviousReleaseIsAcceptedUntilTheVersionIsRaised() throws Exception {
    Run run = new Run(1);
    PeerRequest.Builder question =
        PeerRequest.parseFrom(new Run(2).handshake.question(1)).toBuilder();
    question.getSupportBuilder().setMax(ClusterVersion.PREVIOUS.number());
    byte[] answer =
        PeerResponse.newBuilder()
            .setIntroduction(question.getIntroduction())
            .setSupport(question.getSupport())
            .build()
            .toByteArray();

    for (ClusterVersion version : List.of(ClusterVersion.OLDEST, ClusterVersion.PREVIOUS)) {
      run.version = version.record();
      var _ = run.handshake.answer(2, question.build());
      run.handshake.answered(2, answer);
    }
    run.version = run.version.toBuilder().setNumber(ClusterVersion.PREVIOUS.number() + 1).build();
    assertThrows(ProtocolException.class, () -> run.handshake.answered(2, answer));
  }

  @Test
  void aMemberStopsIfAnotherHasALaterVersion() throws Exception {
    Run run = new Run(1);
    PeerRequest.Builder question =
        PeerRequest.parseFrom(new Run(2).handshake.question(1)).toBuilder();
    question.getSupportBuilder().getCurrentBuilder().setNumber(99).setRelease("9.9");
    assertThrows(ProtocolException.class, () -> run.handshake.answer(2, question.build()));
    assertEquals(1, run.outdated.size());
    assertTrue(run.outdated.getFirst().contains("MetaStore 9.9 or later"), run.outdated::toString);
  }

  @Test
  void aClusterThatBeganWithoutRecordsRefusesASecondFounding() throws Exception {
    Run survivor = new Run(1);
    survivor.connect(new Run(2));
    PeerResponse.Builder answer = PeerResponse.newBuilder();
    answer.getIntroductionBuilder().getStateBuilder().addFounders(States.incarnation(2, 77));
    answer.setSupport(ClusterVersion.support(survivor.version));
    assertThrows(
        ProtocolException.class, () -> survivor.handshake.read(2, answer.build().toByteArray()));
  }

  @Test
  void aMemberWithoutAVoteThatKnowsALostRunIsRefusedUntilItVotes() throws Exception {
    var _ = new Run(1);
    byte[] copy = Files.readAllBytes(file(1));
    Run learner = new Run(4).with(10, 1L, 2L, 3L);
    learner.connect(new Run(1));
    Files.write(file(1), copy);
    Run voter = new Run(1).with(10, 1L, 2L, 3L);

    assertThrows(OtherHistoryException.class, () -> learner.connect(voter));
    assertThrows(OtherHistoryException.class, () -> voter.connect(learner));
    assertTrue(voter.incarnation.isAdmitted());
    learner.with(11, 4L).connect(voter);
    assertFalse(voter.incarnation.isAdmitted());
  }

  @Test
  void aReplicaStopsNoVoterByARemovalOrAVersion() throws Exception {
    Run voter = new Run(1).with(10, 1L);
    PeerRequest.Builder question =
        PeerRequest.parseFrom(new Run(4).with(10, 2L).handshake.question(1)).toBuilder();
    question.getIntroductionBuilder().setRemoved(true);
    var _ = voter.handshake.answer(4, question.build());
    question.getSupportBuilder().getCurrentBuilder().setNumber(99).setRelease("9.9");
    assertThrows(ProtocolException.class, () -> voter.handshake.answer(4, question.build()));
    assertEquals(List.of(), voter.removed);
    assertEquals(List.of(), voter.outdated);
  }

  @Test
  void aLeaderThatUsesATermAgainIsRefusedAlsoAfterARestart() throws Exception {
    Run replica = new Run(4).with(10, 1L, 2L, 3L);
    replica.connect(new Run(1).with(10, 1L, 2L, 3L).leading());
    replica.handshake.leaderships().save();

    Run restarted = new Run(4).with(10, 1L, 2L, 3L);
    Run other = new Run(2).with(10, 1L, 2L, 3L).leading();
    assertThrows(OtherHistoryException.class, () -> restarted.connect(other));
    byte[] announcement = other.handshake.leaderships().announcement();
    Leaderships known = restarted.handshake.leaderships();
    assertThrows(OtherHistoryException.class, () -> known.checkLeader(2, 3, announcement));
  }

  @Test
  void aLeaderThatHasRestartedIsNotFollowedUntilItCalls() throws Exception {
    Run replica = new Run(4).with(10, 1L);
    replica.handshake.leaderships().heard(1);
    assertTrue(replica.handshake.leaderships().follows(1));
    replica.connect(new Run(1).with(10, 1L));
    assertFalse(replica.handshake.leaderships().follows(1));
  }

  @Test
  void aDamagedRecordIsRefused() throws Exception {
    var _ = new Run(1);
    Files.write(file(1), new byte[] {1, 2, 3});
    assertThrows(StartException.class, () -> new Run(1));
  }

  @Test
  void theVoteOfAReplacedIncarnationDoesNotCountBesideThatOfAWitness() throws Exception {
    Ballot ballot = new Ballot(1, new Run(1).incarnation);
    byte[] forgotten = new Run(2).vote();
    Files.delete(file(2));
    Run second = new Run(2);
    Run witness = new Run(3);
    second.connect(witness);

    assertTrue(ballot.count(5, 2, forgotten));
    assertFalse(ballot.count(5, 3, witness.vote()));
    assertTrue(ballot.count(6, 3, witness.vote()));
    assertFalse(ballot.count(6, 2, forgotten));
    assertTrue(ballot.count(6, 2, second.vote()));
  }

  @Test
  void anOutgrownCopyRejoinsOnlyAtItsFirstStart() throws Exception {
    Run peer = new Run(2).with(20, 1L, 2L);
    peer.connect(new Run(1));
    byte[] copy = Files.readAllBytes(file(1));
    var _ = new Run(1);
    Run restarted = new Run(1).with(10, 1L);
    assertThrows(IOException.class, () -> peer.connect(restarted));
    assertThrows(StartException.class, () -> new Run(1));

    Files.delete(file(1).resolveSibling("forked"));
    Files.write(file(1), copy);
    Run first = new Run(1).with(10, 1L);
    peer.connect(first);
    assertFalse(first.incarnation.isAdmitted());
    assertFalse(first.incarnation.isForked());
  }

  @ParameterizedTest
  @CsvSource({"4, 10, true", "2, 30, true", "2, 10, false"})
  void aCopyOfAnOnlyVoterStopsIfItsLogGoesBeyondThatOfTheWitness(
      long term, long index, boolean forked) throws Exception {
    var _ = new Run(1);
    Run copy = new Run(1).with(index, 1L);
    copy.log.getLastBuilder().setTerm(term);
    IncarnationState own = copy.incarnation.state();
    // The original has restarted after the earlier run of the copy, so the runs prove nothing.
    long knownRun = own.getRunsList().getLast() - 1;
    LogStanding witness = new Run(2).with(20, 1L, 2L).standing();
    ForkGuard guard = copy.handshake.forks();

    if (forked) {
      assertThrows(IOException.class, () -> guard.renounce(own, knownRun, witness));
      // The call of a further peer does not announce a rejoin.
      assertThrows(IOException.class, () -> guard.renounce(own, knownRun, witness));
    } else {
      guard.renounce(own, knownRun, witness);
    }
    assertEquals(forked, copy.incarnation.isForked());
  }

  @Test
  void aVoterWithAnEarlierLogIsEvidenceUnlessItWasRemoved() throws Exception {
    Run sole = new Run(1).with(30, 1L);
    sole.removed.add(2L);
    Run removed = new Run(2).with(20, 1L, 2L).leading();
    removed.log.setTerm(2).getLastBuilder().setTerm(2);
    assertThrows(IOException.class, () -> removed.connect(sole), "the store is not current");
    removed.connect(sole.leading());
    sole.handshake.forks().checkLeader(2, 3);
    // A learner may have entries that its leader has lost in a crash.
    new Run(3).with(40, 1L).connect(sole);
    assertTrue(sole.incarnation.isAdmitted());

    assertThrows(IOException.class, () -> new Run(4).with(20, 1L, 4L).connect(sole));
    assertTrue(sole.incarnation.isForked());
  }

  @Test
  void ofTwoLeadersOfOneTermTheOneWithTheEarlierConfigurationStops() throws Exception {
    Run copy = new Run(1).with(30, 1L, 2L, 3L).leading();
    Run real = new Run(5).with(20, 1L, 2L, 3L, 4L, 5L).leading();
    assertThrows(IOException.class, () -> copy.connect(real));
    assertTrue(copy.incarnation.isForked());
    assertTrue(real.incarnation.isAdmitted());
  }

  @Test
  void anOnlyVoterStopsAtTheRequestOfAnotherLeaderUnlessItIsLate() throws Exception {
    Run sole = new Run(1).with(10, 1L).leading();
    sole.handshake.forks().checkLeader(2, 2);
    assertThrows(IOException.class, () -> sole.handshake.forks().checkLeader(2, 3));
    assertFalse(sole.incarnation.isAdmitted());
  }

  @Test
  void anOnlyVoterDoesNotStandWhileACallerHasNotIntroducedItself() throws Exception {
    ForkGuard guard = new Run(1).with(10, 1L).handshake.forks();
    List<Boolean> permits = new ArrayList<>();
    guard.listen(
        () -> {
          permits.add(guard.permitCandidacy());
          return permits.size() < 3;
        },
        Duration.ofMinutes(1));
    assertEquals(List.of(false, false, false), permits);
    assertTrue(guard.permitCandidacy());
  }
}
