package io.metastore.core.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.member.StoredSeal;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.Seal;
import io.metastore.core.message.SealChange;
import io.metastore.core.mvcc.PublishedView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the expiry of leases, by a clock that the test moves. */
final class LeaseExpirerTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @TempDir Path directory;
  private LeaseRig rig;

  @BeforeEach
  void start() throws Exception {
    rig = new LeaseRig(directory.resolve("store"));
  }

  private void startWithCheckpoints() throws Exception {
    rig.close();
    rig = new LeaseRig(directory.resolve("checkpoints"), Duration.ofSeconds(10));
  }

  @AfterEach
  void stop() {
    rig.close();
  }

  private long revokes() {
    return rig.consensus.proposed().stream().filter(Proposal::hasLeaseRevoke).count();
  }

  @Test
  void leasesExpireAfterACheckHasFailed() throws Exception {
    rig.grant(1, 5);
    rig.grant(2, 5);
    rig.consensus.throwAtNextProposal();
    assertThrows(IllegalStateException.class, () -> rig.pass(Duration.ofSeconds(5)));
    rig.pass(Duration.ofSeconds(7));
    assertEquals(List.of(), rig.leases());
  }

  @Test
  void noLeaseExpiresWhileClientsCannotRenew() throws Exception {
    rig.grant(1, 5);
    rig.pass(Duration.ofSeconds(4));
    rig.hold(true);
    rig.pass(Duration.ofSeconds(20));
    assertTrue(rig.exists(1));
    rig.hold(false);
    rig.pass(Duration.ofMillis(5500));
    assertTrue(rig.exists(1), "a lease gets its TTL and an election timeout after the hold");
    rig.pass(Duration.ofSeconds(1));
    assertFalse(rig.exists(1));
  }

  @Test
  void aSealedClusterNeitherRenewsNorEndsLeases() throws Exception {
    rig.grant(1, 5);
    changeSeal(true);
    CompletableFuture<LeaseKeepAliveResponse> renewal = rig.startKeepAlive(1);
    rig.pass(Duration.ofSeconds(20));
    assertFalse(renewal.isDone(), "a successor may have given the lease's lock to another client");
    assertEquals(0, revokes());
    changeSeal(false);
    assertEquals(5, LeaseRig.soon(renewal).getTTL());
  }

  private void changeSeal(boolean sealed) throws InterruptedException {
    SealChange.Builder change =
        SealChange.newBuilder().setNext(Seal.newBuilder().setSealed(sealed));
    try (PublishedView view = rig.stateMachine().acquire()) {
      change.setExpected(StoredSeal.of(view.view()));
    }
    var command = Proposal.newBuilder().setMember(MemberCommand.newBuilder().setSeal(change));
    var _ = LeaseRig.now(rig.consensus.propose(command.build(), LeaseRig.TIMEOUT));
    rig.check();
  }

  @Test
  @DisplayName(
      "62: a lease and its keys are removed through the log, at the first check after its TTL")
  void leaseExpiresAfterItsTtl() throws Exception {
    rig.grant(1, 5);
    rig.put("k", 1);
    rig.pass(Duration.ofMillis(4500));
    assertTrue(rig.exists(1));
    rig.pass(Duration.ofMillis(500));
    assertFalse(rig.exists(1));
    assertEquals(List.of(), rig.leaseOf("k"));
    assertEquals(1, revokes());
  }

  @Test
  @DisplayName("62: at most 1000 leases are revoked each second")
  void revokesAreBoundedInRate() throws Exception {
    for (int i = 1; i <= 2600; i++) {
      rig.grant(i, 5);
    }
    rig.pass(Duration.ofSeconds(5));
    assertEquals(500, revokes());
    rig.pass(SECOND);
    assertEquals(1500, revokes());
    rig.pass(Duration.ofSeconds(2));
    assertEquals(2600, revokes());
    assertEquals(List.of(), rig.leases());
  }

  @Test
  @DisplayName("62: the number of revokes that wait for their outcome is bounded")
  void revokesPendingAreBounded() throws Exception {
    for (int i = 1; i <= 2600; i++) {
      rig.grant(i, 5);
    }
    rig.consensus.hold();
    rig.pass(Duration.ofSeconds(20));
    assertEquals(LeaseExpirer.REVOKES_PENDING_MAX, revokes());
    rig.consensus.release();
    rig.pass(Duration.ofSeconds(3));
    assertEquals(List.of(), rig.leases());
  }

  @Test
  @DisplayName("62: a failed revoke is repeated")
  void failedRevokeIsRetried() throws Exception {
    rig.grant(1, 5);
    rig.consensus.failProposals(true);
    rig.pass(Duration.ofSeconds(8));
    assertTrue(rig.exists(1));
    rig.consensus.failProposals(false);
    rig.pass(SECOND);
    assertFalse(rig.exists(1));
  }

  @Test
  @DisplayName("62: a follower revokes no lease")
  void followerExpiresNothing() throws Exception {
    rig.grant(1, 5);
    rig.consensus.follow();
    rig.pass(Duration.ofMinutes(1));
    assertEquals(0, revokes());
  }

  @Test
  @DisplayName("62: a new leader gives every lease its full TTL and the election timeout")
  void newLeaderExtends() throws Exception {
    rig.grant(1, 5);
    rig.pass(Duration.ofSeconds(4));
    rig.consensus.lead();
    rig.check();
    assertEquals(6, rig.timeToLive(1).getTTL());
    rig.pass(Duration.ofMillis(5500));
    assertTrue(rig.exists(1));
    rig.pass(Duration.ofMillis(500));
    assertFalse(rig.exists(1));
  }

  @Test
  @DisplayName("62: leases from before a restart are extended too, and then expire")
  void restartExtends() throws Exception {
    rig.grant(1, 5);
    rig.put("k", 1);
    rig.restart();
    assertEquals(List.of(1L), rig.leases());
    rig.pass(Duration.ofMillis(5500));
    assertTrue(rig.exists(1));
    rig.pass(Duration.ofMillis(500));
    assertFalse(rig.exists(1));
    assertEquals(List.of(), rig.leaseOf("k"));
  }

  @Test
  @DisplayName("62: a new leader uses the previous leader's checkpoint, if there is one")
  void checkpointSurvivesAChangeOfLeader() throws Exception {
    startWithCheckpoints();
    rig.grant(1, 60);
    rig.grant(2, 8);
    rig.pass(Duration.ofSeconds(45));
    rig.consensus.lead();
    rig.check();
    assertEquals(
        16, rig.timeToLive(1).getTTL(), "20 s at the checkpoint 5 s ago, and an election timeout");
    assertEquals(60, rig.timeToLive(1).getGrantedTTL());
  }

  @Test
  @DisplayName("62: without checkpoints the log has nothing about the age of a lease")
  void checkpointsAreOffUnlessAskedFor() throws Exception {
    rig.grant(1, 6000);
    rig.pass(Duration.ofMinutes(20));
    assertFalse(rig.consensus.proposed().stream().anyMatch(Proposal::hasLeaseCheckpoint));
  }

  @Test
  @DisplayName("63: a renewal removes the checkpoint before it is answered")
  void renewalTakesBackTheCheckpoint() throws Exception {
    startWithCheckpoints();
    rig.grant(1, 60);
    rig.pass(Duration.ofSeconds(45));
    rig.consensus.hold();
    CompletableFuture<LeaseKeepAliveResponse> renewal = rig.startKeepAlive(1);
    assertFalse(renewal.isDone());
    rig.consensus.release();
    assertEquals(60, LeaseRig.now(renewal).getTTL());
    int proposed = rig.consensus.proposed().size();
    assertEquals(60, rig.keepAlive(1));
    assertEquals(proposed, rig.consensus.proposed().size(), "the checkpoint is removed once");
    rig.consensus.lead();
    rig.check();
    assertEquals(61, rig.timeToLive(1).getTTL());
  }

  @Test
  @DisplayName("63: a renewed lease lives for its TTL from then on")
  void renewedLeaseLives() throws Exception {
    rig.grant(1, 5);
    for (int i = 0; i < 10; i++) {
      rig.pass(Duration.ofSeconds(4));
      assertEquals(5, rig.keepAlive(1));
    }
    rig.pass(Duration.ofMillis(4500));
    assertTrue(rig.exists(1));
    rig.pass(Duration.ofMillis(500));
    assertFalse(rig.exists(1));
  }

  @Test
  void leasesExpireHoweverShortTheTimeoutOfTheLeadersClientsIs() throws Exception {
    rig.grant(1, 5);
    rig.consensus.shortenRequestTimeout();
    rig.pass(Duration.ofSeconds(5));
    assertFalse(rig.exists(1));
  }

  @Test
  @DisplayName("63: a leader that cannot confirm its leadership revokes nothing")
  void noRevokeWithoutProofOfLeadership() throws Exception {
    rig.grant(1, 5);
    rig.consensus.failBarrier(true);
    rig.pass(Duration.ofSeconds(10));
    assertEquals(0, revokes());
    rig.consensus.failBarrier(false);
    rig.pass(Duration.ofMillis(500));
    assertEquals(1, revokes());
  }

  @Test
  @DisplayName("63: a revoke that reaches the log under another leader has no effect")
  void revokeOfADeposedLeaderIsVoid() throws Exception {
    rig.grant(1, 5);
    rig.put("k", 1);
    rig.consensus.hold();
    rig.pass(Duration.ofSeconds(5));
    assertEquals(1, revokes());
    rig.consensus.lead();
    rig.check();
    assertEquals(5, rig.keepAlive(1), "the new leadership renews it");
    rig.consensus.release();
    assertTrue(rig.exists(1));
    assertEquals(List.of(1L), rig.leaseOf("k"));
  }

  @Test
  @DisplayName("63: a checkpoint that reaches the log under another leader has no effect")
  void checkpointOfADeposedLeaderIsVoid() throws Exception {
    startWithCheckpoints();
    rig.grant(1, 60);
    rig.consensus.hold();
    rig.pass(Duration.ofSeconds(20));
    rig.consensus.lead();
    rig.check();
    assertEquals(60, rig.keepAlive(1));
    rig.consensus.release();
    rig.consensus.lead();
    rig.check();
    assertEquals(61, rig.timeToLive(1).getTTL());
  }

  @Test
  @DisplayName("63: leases do not age while this member does not run")
  void pauseOfTheMemberDoesNotCount() throws Exception {
    rig.grant(1, 5);
    rig.pass(Duration.ofSeconds(2));
    rig.clock.move(Duration.ofMinutes(10));
    rig.check();
    assertTrue(rig.exists(1));
    assertEquals(5, rig.keepAlive(1));
    rig.pass(Duration.ofSeconds(5));
    assertFalse(rig.exists(1));
  }

  @Test
  void renewalDoesNotOvertakeACheckpointThatIsRetried() throws Exception {
    startWithCheckpoints();
    rig.grant(1, 60);
    rig.consensus.hold();
    rig.pass(Duration.ofSeconds(45));
    rig.consensus.letOvertake();
    CompletableFuture<LeaseKeepAliveResponse> renewal = rig.startKeepAlive(1);
    rig.consensus.release();
    assertEquals(60, LeaseRig.soon(renewal).getTTL());
    rig.consensus.lead();
    rig.check();
    assertEquals(61, rig.timeToLive(1).getTTL());
  }

  @Test
  void leaseIsRenewedBetweenAPauseAndTheNextCheck() throws Exception {
    rig.grant(1, 5);
    rig.clock.move(Duration.ofMinutes(10));
    assertEquals(5, rig.keepAlive(1));
    rig.check();
    rig.pass(Duration.ofMillis(4500));
    assertTrue(rig.exists(1));
    rig.pass(Duration.ofMillis(500));
    assertFalse(rig.exists(1));
  }

  @Test
  void timeLeftIsRightBetweenAPauseAndTheNextCheck() throws Exception {
    rig.grant(1, 5);
    rig.clock.move(Duration.ofMinutes(10));
    assertEquals(4, rig.timeToLive(1).getTTL(), "only the first second of a pause counts");
  }

  @Test
  void leaseGrantedBetweenAPauseAndTheNextCheckDoesNotGainThePause() throws Exception {
    rig.clock.move(Duration.ofSeconds(12));
    rig.grant(1, 3600);
    rig.check();
    assertEquals(3600, rig.timeToLive(1).getTTL());
  }

  @Test
  void leasesAgeAgainAsSoonAsASlowConfirmationEnds() throws Exception {
    rig.grant(1, 5);
    rig.consensus.lead();
    rig.consensus.duringBarrier(() -> rig.clock.move(Duration.ofSeconds(12)));
    rig.check();
    rig.consensus.duringBarrier(() -> {});
    rig.clock.move(Duration.ofMillis(100));
    assertEquals(5, rig.timeToLive(1).getTTL(), "its TTL and an election timeout, less 100 ms");
  }

  @Test
  @DisplayName("59: a renewal that waits for an expired lease is answered by the next leader")
  void waitingRenewalSurvivesAChangeOfLeader() throws Exception {
    rig.grant(1, 5);
    rig.consensus.hold();
    rig.pass(Duration.ofSeconds(5));
    CompletableFuture<LeaseKeepAliveResponse> waiting = rig.startKeepAlive(1);
    assertFalse(waiting.isDone());
    rig.consensus.lead();
    rig.check();
    assertEquals(5, LeaseRig.soon(waiting).getTTL());
  }

  @Test
  @DisplayName("58: without a leader a renewal waits; with another it is forwarded")
  void renewalWaitsForALeader() throws Exception {
    rig.grant(1, 5);
    rig.consensus.loseLeader();
    rig.check();
    CompletableFuture<LeaseKeepAliveResponse> waiting = rig.startKeepAlive(1);
    assertFalse(waiting.isDone());
    rig.consensus.lead();
    rig.check();
    assertEquals(5, LeaseRig.soon(waiting).getTTL());
    rig.consensus.follow();
    rig.check();
    assertEquals(ErrorCode.NOT_LEADER, LeaseRig.refusal(rig.startKeepAlive(1)));
  }

  @Test
  void retriesWithoutALeaderDoNotPileUp() throws Exception {
    rig.grant(1, 5);
    rig.consensus.loseLeader();
    rig.check();
    CompletableFuture<Void> change = rig.nextChange();
    CompletableFuture<LeaseKeepAliveResponse> waiting = rig.startKeepAlive(1);
    assertTrue(change.getNumberOfDependents() > 0);
    rig.check();
    assertTrue(change.isDone(), "it keeps a dependent for each retry");
    assertFalse(waiting.isDone());
    rig.consensus.lead();
    rig.check();
    assertEquals(5, LeaseRig.soon(waiting).getTTL());
  }
}
