package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Waits for the store, which reads depend on. */
final class AppliedIndexTest {
  @Test
  void afterTheEndNoWaitPassesForAnEntryThatWasNotApplied() {
    AppliedIndex applied = new AppliedIndex(1);
    CompletableFuture<Void> earlier = applied.await(3);
    applied.advance(2);
    assertFalse(earlier.isDone());

    applied.end();
    assertStopped(earlier);
    assertStopped(applied.await(3));
    assertEquals(Future.State.SUCCESS, applied.await(2).state());
  }

  private static void assertStopped(CompletableFuture<Void> wait) {
    assertEquals(Future.State.FAILED, wait.state());
    assertEquals(
        ErrorCode.STOPPED, assertInstanceOf(MetastoreException.class, wait.exceptionNow()).code());
  }
}
