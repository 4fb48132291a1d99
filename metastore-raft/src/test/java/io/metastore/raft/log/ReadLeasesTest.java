package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Read leases on clocks that the test moves. The simulation tries them between members. */
final class ReadLeasesTest {
  private static final long TERM = 3;
  private static final long INDEX = 7;
  private static final long HOLDER = 1;
  private static final long OTHER = 2;

  private final AtomicLong nanos = new AtomicLong(-5);
  private final AtomicLong millis = new AtomicLong();

  // Time that passes at each look at the monotonic clock.
  private long stepNanos;
  private final ReadLeases leases =
      new ReadLeases(true, () -> nanos.addAndGet(stepNanos), millis::get);

  private void round(boolean leased) {
    leases.end(leases.begin(), TERM, new ReadIndex(INDEX, leased));
  }

  /** Returns the time until a follower's copy of an entry counts, in steps of 5 ms. */
  private Duration delay(long follower, long term, long index) throws InterruptedException {
    long before = nanos.get();
    stepNanos = Duration.ofMillis(5).toNanos();
    leases.awaitHolders(follower, term, index);
    stepNanos = 0;
    return Duration.ofNanos(nanos.get() - before);
  }

  private void assertNoWait(long follower, long index) throws InterruptedException {
    assertEquals(Duration.ofMillis(5), delay(follower, TERM, index), "one look at the clock");
  }

  @Test
  void aLeaseCountsFromTheQuestionAndNotFromTheAnswer() {
    ReadLeases.Round round = leases.begin();
    nanos.addAndGet(ReadLeases.USED.toNanos() - 1);
    leases.end(round, TERM, new ReadIndex(INDEX, true));
    assertTrue(leases.isHeld());
    nanos.incrementAndGet();
    assertFalse(leases.isHeld());
  }

  @Test
  void aRoundWithoutALeaseServesNoLaterRead() {
    assertFalse(leases.isHeld());
    round(false);
    assertFalse(leases.isHeld());
  }

  @Test
  void aSuspendedMachineLosesItsLease() {
    round(true);
    millis.addAndGet(1000);
    assertFalse(leases.isHeld());
  }

  @Test
  void aLaterEntryEndsALeaseAlsoIfItOvertakesTheAnswer() {
    round(true);
    leases.see(TERM, INDEX);
    leases.see(TERM - 1, INDEX + 5);
    assertTrue(leases.isHeld());
    leases.see(TERM, INDEX + 1);
    assertFalse(leases.isHeld());
    round(true);
    assertFalse(leases.isHeld());
  }

  @Test
  void onlyAMemberThatReadsOftenBetweenWritesWantsALease() {
    assertFalse(leases.begin().wantsLease());
    round(false);
    assertTrue(leases.begin().wantsLease());
    nanos.addAndGet(ReadLeases.GAP_MAX.toNanos());
    assertFalse(leases.begin().wantsLease());
    round(false);
    leases.see(TERM, INDEX + 1);
    assertFalse(leases.begin().wantsLease());
  }

  @Test
  void noLeaseIsGrantedWhileAnEntryIsOnItsWay() {
    leases.see(TERM, INDEX + 1);
    assertFalse(leases.grant(HOLDER, TERM, INDEX));
  }

  @Test
  void anEntryWaitsUntilTheLeaseOfASilentHolderHasRunOut() throws Exception {
    assertTrue(leases.grant(HOLDER, TERM, INDEX));
    assertEquals(ReadLeases.RESPECTED, delay(OTHER, TERM, INDEX + 1));
    assertNoWait(OTHER, INDEX + 2);
  }

  @Test
  void anEntryDoesNotWaitForAHolderThatHasIt() throws Exception {
    assertTrue(leases.grant(HOLDER, TERM, INDEX));
    assertNoWait(HOLDER, INDEX + 1);
    assertNoWait(OTHER, INDEX + 1);
  }

  @Test
  void aLateAnswerOfAnEarlierTermEndsNoLease() throws Exception {
    assertTrue(leases.grant(HOLDER, TERM, INDEX));
    Duration late = delay(HOLDER, TERM - 1, INDEX + 5);
    assertEquals(ReadLeases.RESPECTED, late.plus(delay(OTHER, TERM, INDEX + 1)));
  }

  @Test
  void aNewLeaderWaitsOnceForTheLeasesOfEarlierTerms() throws Exception {
    leases.lead(TERM);
    assertEquals(ReadLeases.RESPECTED, delay(OTHER, TERM, INDEX));
    leases.lead(TERM);
    assertNoWait(OTHER, INDEX + 1);
  }

  @Test
  void aMemberWithoutLeasesWantsAndGrantsNone() {
    ReadLeases none = new ReadLeases(false, nanos::get, millis::get);
    none.end(none.begin(), TERM, new ReadIndex(INDEX, false));
    assertFalse(none.begin().wantsLease());
    assertFalse(none.grant(HOLDER, TERM, INDEX));
  }
}
