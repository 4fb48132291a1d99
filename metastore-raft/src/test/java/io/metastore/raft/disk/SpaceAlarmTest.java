package io.metastore.raft.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.core.quota.DiskAlarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SpaceAlarmTest implements SpaceAlarm.Cluster {
  private static final long SELF = -1;
  private static final long ANSWERING = 2;
  private static final long GONE = 3;
  private static final AlarmMember OWN = DiskAlarm.of(SELF);

  // Free MiB on a disk with a reserve of 128, which accepts puts again from 192.
  private static final long EXHAUSTED = 3;
  private static final long FULL = 127;
  private static final long BETWEEN = 191;
  private static final long FREE = 192;

  private final SpaceAlarm alarm = new SpaceAlarm("n1", this);
  private final List<AlarmMember> raised = new ArrayList<>();
  private ConsensusStatus status = new ConsensusStatus(9, SELF, ANSWERING, 1, 0, 0, false);
  private CompletableFuture<?> outcome = CompletableFuture.completedFuture(null);
  private boolean canLoseMember = true;
  private long everywhere = Long.MAX_VALUE;
  private int proposals;
  private long now;

  @Override
  public ConsensusStatus status() {
    return status;
  }

  @Override
  public List<AlarmMember> alarms() {
    return List.copyOf(raised);
  }

  @Override
  public LongStream answering(Duration within) {
    return status.isLeader() ? LongStream.of(ANSWERING) : LongStream.empty();
  }

  @Override
  public boolean canLoseMember(long committedIndex) {
    return canLoseMember && committedIndex <= everywhere;
  }

  @Override
  public CompletableFuture<?> propose(AlarmRequest request) {
    proposals++;
    AlarmMember named = noSpace(request.getMemberID());
    return outcome.thenRun(
        () -> {
          raised.remove(named);
          if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
            raised.add(named);
          }
        });
  }

  private static AlarmMember noSpace(long member) {
    return AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).setMemberID(member).build();
  }

  private void assertAlarms(long freeMib, AlarmMember... expected) {
    for (int i = 0; i < 3; i++) {
      alarm.update(DiskSpaceTest.disk(1000, 0, freeMib), now);
    }
    assertEquals(List.of(expected), raised);
  }

  @Test
  void theAlarmLastsFromTheReserveUntilThereIsMoreThanThat() {
    assertAlarms(BETWEEN);
    assertAlarms(FULL, OWN);
    assertAlarms(BETWEEN, OWN);
    assertAlarms(FREE);
    assertEquals(2, proposals);
  }

  @Test
  void anAlarmOfTheQuotaOrOfAnOperatorStays() {
    assertAlarms(FULL, OWN);
    raised.add(noSpace(SELF));
    assertAlarms(FREE, noSpace(SELF));
  }

  @Test
  void anAlarmThatIsDisarmedTooEarlyReturns() {
    assertAlarms(FULL, OWN);
    raised.clear();
    assertAlarms(FULL, OWN);
  }

  @Test
  void aLearnerRaisesNone() {
    status = new ConsensusStatus(9, SELF, ANSWERING, 1, 0, 0, true);
    assertAlarms(FULL);
  }

  @Test
  void oneProposalIsUnderWayAndOneThatFailsIsRepeated() {
    outcome = new CompletableFuture<>();
    assertAlarms(FULL);
    assertEquals(1, proposals);
    outcome.completeExceptionally(new TimeoutException());
    outcome = CompletableFuture.completedFuture(null);
    assertAlarms(FULL, OWN);
  }

  @Test
  void aLeaderThatHasWaitedDisarmsTheAlarmOfAMemberThatIsGone() {
    AlarmMember[] all = {DiskAlarm.of(GONE), DiskAlarm.of(ANSWERING), noSpace(GONE), OWN};
    raised.addAll(List.of(all));
    now += SpaceAlarm.SILENCE_MAX.toNanos();
    assertAlarms(FULL, all);
    status = new ConsensusStatus(9, SELF, SELF, 2, 0, 0, false);
    assertAlarms(FULL, all);
    now += SpaceAlarm.SILENCE_MAX.toNanos();
    assertAlarms(FULL, DiskAlarm.of(ANSWERING), noSpace(GONE), OWN);
  }

  @Test
  void onlyANewEntryShowsThatTheOthersRun() {
    assertAlarms(FULL, OWN);
    everywhere = status.committedIndex();
    assertAlarms(EXHAUSTED, OWN);
    now += SpaceAlarm.ALONE_AFTER.toNanos();
    assertAlarms(EXHAUSTED, OWN);
    assertEquals(2, proposals);
    everywhere++;
    assertAlarms(EXHAUSTED);
  }

  @Test
  void oneExhaustedDiskDoesNotStopAClusterThatCanDoWithoutIt() {
    assertAlarms(EXHAUSTED, OWN);
    now += SpaceAlarm.ALONE_AFTER.toNanos();
    canLoseMember = false;
    assertAlarms(EXHAUSTED, OWN);
    canLoseMember = true;
    assertAlarms(EXHAUSTED);
    raised.add(DiskAlarm.of(ANSWERING));
    now += SpaceAlarm.ALONE_AFTER.toNanos();
    assertAlarms(EXHAUSTED, DiskAlarm.of(ANSWERING), OWN);
  }
}
