package io.metastore.core.lock;

import static io.metastore.core.lock.LockRig.bytes;
import static io.metastore.core.lock.LockRig.done;
import static io.metastore.core.lock.LockRig.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.TestTimer;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.LockResponse;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.UnlockRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocksTest {
  private LockRig rig;
  private Locks locks;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    rig = new LockRig(directory);
    locks = new Locks(rig.store, TestTimer.SHARED, LockRig.TIMEOUT);
    for (long lease = 1; lease <= 3; lease++) {
      rig.grant(lease);
    }
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private CompletableFuture<LockResponse> lock(long lease) {
    return locks.lock(LockRequest.newBuilder().setName(bytes("a")).setLease(lease).build());
  }

  private void unlock(String key) throws Exception {
    done(locks.unlock(UnlockRequest.newBuilder().setKey(bytes(key)).build()));
  }

  @Test
  @DisplayName("89: contenders get a lock in the order in which they came")
  void lockGoesToTheOldestContender() throws Exception {
    assertEquals("a/1", done(lock(1)).getKey().toStringUtf8());
    CompletableFuture<LockResponse> second = lock(2);
    CompletableFuture<LockResponse> third = lock(3);
    rig.awaitWatches(4);
    assertFalse(second.isDone() || third.isDone());
    unlock("a/1");
    LockResponse turn = done(second);
    assertEquals("a/2", turn.getKey().toStringUtf8());
    // The lock was free at revision 5, after three keys and a deletion.
    assertEquals(5, turn.getHeader().getRevision());
    assertFalse(third.isDone());
    unlock("a/2");
    done(third);
    rig.awaitWatches(0);
  }

  @Test
  void theApplyThreadReadsNoOtherContender() throws Exception {
    done(lock(1));
    assertFalse(lock(2).isDone());
    var applied = (TxnResponse.Builder) ((Reply.Done) rig.lastReply()).response();
    assertTrue(applied.getResponsesList().stream().allMatch(ResponseOp::hasResponsePut));
  }

  @Test
  void leaseThatHasTheLockGetsItAgain() throws Exception {
    assertEquals(done(lock(1)).getKey(), done(lock(1)).getKey());
  }

  @Test
  void lateCleanUpLeavesTheLockThatARetryHasGot() throws Exception {
    done(lock(1));
    CompletableFuture<LockResponse> first = lock(2);
    rig.awaitWatches(2);
    CompletableFuture<Void> cleanUp = rig.delayProposal();
    first.cancel(false);
    unlock("a/1");
    done(lock(2));

    cleanUp.complete(null);
    assertEquals(List.of("a/2"), rig.keys());
  }

  @Test
  void callThatArrivesAfterItsRetryLeavesTheLock() throws Exception {
    CompletableFuture<Void> arrival = rig.delayProposal();
    lock(1).cancel(false);
    done(lock(1));

    arrival.complete(null);
    assertEquals(List.of("a/1"), rig.keys());
  }

  @Test
  void callThatArrivesAfterItsRetryDoesNotEndTheWait() throws Exception {
    done(lock(1));
    CompletableFuture<Void> arrival = rig.delayProposal();
    lock(2).cancel(false);
    CompletableFuture<LockResponse> retry = lock(2);
    rig.awaitWatches(2);

    arrival.complete(null);
    rig.awaitKeys("a/1", "a/2");
    unlock("a/1");
    assertEquals("a/2", done(retry).getKey().toStringUtf8());
  }

  @Test
  void retryKeepsThePlaceUntilItGivesUpToo() throws Exception {
    done(lock(1));
    CompletableFuture<LockResponse> first = lock(2);
    assertFalse(lock(3).isDone());
    CompletableFuture<LockResponse> retry = lock(2);
    rig.awaitWatches(6);

    first.cancel(false);
    assertEquals(List.of("a/1", "a/2", "a/3"), rig.keys());
    retry.cancel(false);
    rig.awaitKeys("a/1", "a/3");
  }

  /** Waiter with lease 3 behind the holder, whose look at the queue waits for {@code caughtUp}. */
  private record Lagging(CompletableFuture<LockResponse> call, CompletableFuture<Void> caughtUp) {}

  private Lagging laggingWaiter() throws Exception {
    done(lock(1));
    done(rig.store.put(LockQueue.put(bytes("a/2"), bytes(""), 2).getRequestPut(), LockRig.TIMEOUT));
    CompletableFuture<LockResponse> call = lock(3);
    rig.awaitWatches(2);
    return new Lagging(call, rig.deleteBeforeLaggingWaiter("a/2"));
  }

  private void reuseAndGiveUp() {
    lock(3).cancel(false);
    rig.awaitKeys("a/1");
  }

  private void assertWaitsOn(Lagging waiter) throws Exception {
    waiter.caughtUp().complete(null);
    rig.awaitWatches(2);
    assertFalse(waiter.call().isDone());
    unlock("a/1");
    assertEquals("a/3", done(waiter.call()).getKey().toStringUtf8());
    assertEquals(List.of("a/3"), rig.keys());
  }

  @Test
  void laggingWaiterWaitsOnIfAnotherCallHasGivenItsPlaceUp() throws Exception {
    Lagging waiter = laggingWaiter();
    reuseAndGiveUp();
    assertWaitsOn(waiter);
  }

  @Test
  void laggingWaiterWaitsOnIfTheEndOfItsPlaceIsCompacted() throws Exception {
    Lagging waiter = laggingWaiter();
    reuseAndGiveUp();
    rig.compact();
    assertWaitsOn(waiter);
  }

  @Test
  void laggingWaiterSharesThePlaceThatAThirdCallHasTaken() throws Exception {
    Lagging waiter = laggingWaiter();
    reuseAndGiveUp();
    CompletableFuture<LockResponse> third = lock(3);
    waiter.caughtUp().complete(null);
    unlock("a/1");
    assertEquals(done(third).getKey(), done(waiter.call()).getKey());
  }

  @Test
  void laggingWaiterFailsIfItsLeaseHasEndedAfterItsPlace() throws Exception {
    Lagging waiter = laggingWaiter();
    reuseAndGiveUp();
    rig.revoke(3);
    waiter.caughtUp().complete(null);
    assertEquals(ErrorCode.SESSION_EXPIRED, refusal(waiter.call()));
  }

  @Test
  @DisplayName("89: a waiter whose key a client deletes does not get the lock")
  void waiterWhoseKeyIsDeletedFails() throws Exception {
    Lagging waiter = laggingWaiter();
    unlock("a/3");
    waiter.caughtUp().complete(null);
    assertEquals(ErrorCode.SESSION_EXPIRED, refusal(waiter.call()));
    assertEquals(List.of("a/1"), rig.keys());
  }

  @Test
  void twoAbandonedCallsLeaveTheLockToTheirLeaseUntilItUnlocks() throws Exception {
    CompletableFuture<Void> arrival = rig.delayProposal();
    lock(1).cancel(false);
    CompletableFuture<Void> secondArrival = rig.delayProposal();
    lock(1).cancel(false);
    CompletableFuture<Void> cleanUp = rig.delayProposal();
    arrival.complete(null);
    secondArrival.complete(null);
    cleanUp.complete(null);

    CompletableFuture<LockResponse> other = lock(2);
    assertEquals(List.of("a/1", "a/2"), rig.keys());
    unlock("a/1");
    assertEquals("a/2", done(other).getKey().toStringUtf8());
  }

  @Test
  void abandonedCallForAFreeLockLeavesNoKey() throws Exception {
    CompletableFuture<Void> arrival = rig.delayProposal();
    lock(1).cancel(false);
    arrival.complete(null);
    assertEquals("a/2", done(lock(2)).getKey().toStringUtf8());
  }

  @Test
  @DisplayName("89: without a lease, a contender gets one of 60 seconds")
  void lockWithoutLeaseHasOneOfSixtySeconds() throws Exception {
    String key = done(lock(0)).getKey().toStringUtf8();
    long lease = Long.parseLong(key.substring("a/".length()), 16);
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    assertEquals(60, done(rig.store.leaseTimeToLive(request, LockRig.TIMEOUT)).getGrantedTTL());
  }

  @Test
  void negativeLeaseHasAMinusSignInTheKey() throws Exception {
    rig.grant(-5);
    assertEquals("a/-5", done(lock(-5)).getKey().toStringUtf8());
  }

  @Test
  void unknownLeaseIsRefused() throws Exception {
    assertEquals(ErrorCode.LEASE_NOT_FOUND, refusal(lock(9)));
    assertEquals(List.of(), rig.keys());
  }

  @Test
  @DisplayName("89: unlocking an unknown key succeeds")
  void unlockingAnUnknownKeySucceeds() throws Exception {
    unlock("nothing");
    assertEquals(ErrorCode.EMPTY_KEY, refusal(locks.unlock(UnlockRequest.getDefaultInstance())));
  }

  @Test
  void contenderThatGivesUpLeavesNoKeyAndLetsTheNextOnePass() throws Exception {
    done(lock(1));
    CompletableFuture<LockResponse> second = lock(2);
    CompletableFuture<LockResponse> third = lock(3);
    rig.awaitWatches(4);
    second.cancel(false);
    rig.awaitKeys("a/1", "a/3");
    unlock("a/1");
    assertEquals("a/3", done(third).getKey().toStringUtf8());
    rig.awaitWatches(0);
  }

  @Test
  void placeIsGivenUpEvenIfTheFirstAttemptFails() throws Exception {
    done(lock(1));
    CompletableFuture<LockResponse> second = lock(2);
    rig.awaitWatches(2);
    rig.failProposal(ErrorCode.TIMEOUT);
    second.cancel(false);
    rig.awaitKeys("a/1");
  }

  @Test
  void leaseThatEndsDuringTheWaitEndsIt() throws Exception {
    done(lock(1));
    CompletableFuture<LockResponse> second = lock(2);
    rig.awaitWatches(2);
    rig.revoke(2);
    assertEquals(ErrorCode.SESSION_EXPIRED, refusal(second));
    assertEquals(List.of("a/1"), rig.keys());
  }

  @Test
  void manyContendersHaveTheLockOneAtATime() throws Exception {
    List<CompletableFuture<LockResponse>> waiting = new ArrayList<>();
    for (long lease = 100; lease < 150; lease++) {
      rig.grant(lease);
      waiting.add(lock(lease));
    }
    for (CompletableFuture<LockResponse> next : waiting) {
      String key = done(next).getKey().toStringUtf8();
      assertEquals(key, rig.keys().getFirst());
      assertEquals(rig.keys().size() - 1, waiting.stream().filter(w -> !w.isDone()).count());
      unlock(key);
    }
    assertTrue(rig.keys().isEmpty());
  }
}
