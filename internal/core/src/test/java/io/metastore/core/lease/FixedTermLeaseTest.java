package io.metastore.core.lease;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.LeaseCheckpoint;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.Proposal;
import io.metastore.protocol.FixedTermGrants;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the time of a lease that nobody renews goes on. A new leader adds one second. */
final class FixedTermLeaseTest {
  @TempDir Path directory;
  private LeaseRig rig;

  @BeforeEach
  void start() throws Exception {
    rig = new LeaseRig(directory);
  }

  @AfterEach
  void stop() {
    rig.close();
  }

  private void grant(long id, long ttl) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
    LeaseRig.now(rig.store().leaseGrant(FixedTermGrants.mark(request), LeaseRig.TIMEOUT));
  }

  private void elect() throws InterruptedException {
    rig.consensus.lead();
    rig.check();
  }

  private long left(long id) {
    return rig.timeToLive(id).getTTL();
  }

  private int checkpoints() {
    return rig.consensus.proposed().stream()
        .mapToInt(proposal -> proposal.getLeaseCheckpoint().getCheckpointsCount())
        .sum();
  }

  /** Applies a checkpoint that this member has not planned. */
  private void applyCheckpoint(long id, long seconds) {
    var checkpoint = LeaseCheckpoint.newBuilder().setID(id).setRemainingTTL(seconds);
    var request = LeaseCheckpointRequest.newBuilder().addCheckpoints(checkpoint);
    Proposal proposal = Proposal.newBuilder().setLeaseCheckpoint(request).build();
    LeaseRig.now(rig.consensus.propose(proposal, LeaseRig.TIMEOUT));
  }

  @Test
  void electionsDoNotAddUp() throws Exception {
    grant(1, 30);
    rig.grant(2, 30);
    for (int i = 0; i < 20; i++) {
      rig.pass(ofMillis(1500));
      elect();
    }
    assertTrue(rig.exists(1));
    rig.pass(ofMillis(1500));
    assertFalse(rig.exists(1));
    assertEquals(29, left(2), "any other lease begins again");
  }

  @Test
  void followerCountsWhileItHasALeader() throws Exception {
    grant(1, 100);
    rig.check();
    rig.consensus.follow();
    rig.pass(ofSeconds(40));
    rig.consensus.loseLeader();
    rig.pass(ofSeconds(200));
    elect();
    assertEquals(60, left(1), "only the first second without a leader counts");
  }

  @Test
  void orderlyRestartKeepsTheTimeOfAllLeases() throws Exception {
    for (int id = 1; id <= 2500; id++) {
      grant(id, 1000);
    }
    rig.check();
    assertEquals(2500, checkpoints());
    rig.pass(ofSeconds(4));
    assertTrue(checkpoints() <= 2500 + 4 * 500, "routine checkpoints have a low rate");
    assertTrue(rig.checkpointAll(LeaseRig.TIMEOUT));
    rig.restart();
    for (int id = 1; id <= 2500; id += 49) {
      assertEquals(997, left(id));
    }
  }

  @Test
  void stopDoesNotWaitForALogThatIsStuck() throws Exception {
    grant(1, 100);
    rig.consensus.hold();
    assertFalse(rig.checkpointAll(Duration.ZERO));
  }

  @Test
  void leaseAgesAlthoughEachLeaderCrashesEarly() throws Exception {
    grant(1, 1000);
    for (int i = 0; i < 10; i++) {
      rig.pass(ofSeconds(5));
      rig.restart();
    }
    assertEquals(961, left(1));
  }

  @Test
  void renewedLeaseGetsItsFullTtlFromEachLeader() throws Exception {
    grant(1, 30);
    assertEquals(30, rig.keepAlive(1), "before its first checkpoint");
    grant(2, 30);
    rig.pass(ofSeconds(5));
    assertEquals(30, rig.keepAlive(2));
    int before = checkpoints();
    for (int i = 0; i < 2; i++) {
      rig.pass(ofSeconds(20));
      elect();
      assertEquals(31, left(1));
      assertEquals(31, left(2));
    }
    assertEquals(before, checkpoints());
  }

  @Test
  void timeUnderALeaderOfAnEarlierReleaseDoesNotCountWithoutACheckpoint() throws Exception {
    rig.consensus.follow();
    rig.check();
    grant(1, 30);
    rig.pass(ofSeconds(100));
    elect();
    assertEquals(31, left(1), "that leader may have renewed the lease");
    rig.pass(ofSeconds(10));
    elect();
    assertEquals(21, left(1));
  }

  @Test
  void countBeginsAgainAtASnapshot() throws Exception {
    grant(1, 100);
    rig.pass(ofSeconds(8));
    rig.consensus.follow();
    rig.pass(ofSeconds(50));
    rig.stateMachine().reload();
    rig.pass(ofSeconds(10));
    elect();
    assertEquals(83, left(1), "the snapshot may hide a renewal");
  }

  @Test
  void stalledLeaderGoesOnFromTheLastCheckpoint() throws Exception {
    grant(1, 100);
    rig.pass(ofSeconds(10));
    rig.hold(true);
    rig.pass(ofSeconds(200));
    rig.hold(false);
    rig.check();
    assertEquals(93, left(1));
  }

  @Test
  void checkpointForAnEarlierLeaseWithTheSameIdIsRemoved() throws Exception {
    grant(1, 100);
    rig.grant(2, 100);
    applyCheckpoint(1, 3);
    applyCheckpoint(2, 3);
    rig.check();
    elect();
    assertEquals(101, left(1));
    assertEquals(101, left(2));
  }

  @Test
  void noLeaseEndsEarly() throws Exception {
    long seed = 81;
    Random random = new Random(seed);
    long[] promised = new long[8];
    long now = 0;
    for (int step = 0; step < 1000; step++) {
      int id = random.nextInt(1, promised.length);
      if (!rig.exists(id)) {
        grant(id, 10);
        promised[id] = now + 10_000;
      } else if (random.nextInt(8) == 0 && now < promised[id]) {
        assertEquals(10, rig.keepAlive(id));
        promised[id] = now + 10_000;
      }
      switch (random.nextInt(100)) {
        case 0, 1 -> elect();
        case 2 -> rig.restart();
        case 3 -> rig.stateMachine().reload();
        case 4, 5 -> assertTrue(rig.checkpointAll(LeaseRig.TIMEOUT));
        default -> {}
      }
      int millis = random.nextInt(1000);
      now += millis;
      rig.clock.move(ofMillis(millis));
      rig.check();
      for (int each = 1; each < promised.length; each++) {
        assertTrue(now >= promised[each] || rig.exists(each), "seed " + seed + ", step " + step);
      }
    }
  }
}
