package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Barrier;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of barriers, and of locks in namespaces, with failures at chosen calls. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WaiterFailuresTest {
  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore real = SHARED.store();
  private final ScriptedStore script = new ScriptedStore(real);
  private final Barrier scripted = script.store().barrier("/b", 2);
  private final Barrier other = real.barrier("/b", 2);

  @Test
  void partyWhoseJoinIsUnansweredPassesWithTheRoundThatCountedIt() {
    CompletableFuture<Long> round = new CompletableFuture<>();
    script.next(
        "txn",
        join -> {
          join.call();
          round.complete(other.await());
          throw MetastoreException.of(ErrorCode.TIMEOUT);
        });
    assertEquals(scripted.tryAwait(Duration.ofSeconds(30)), OptionalLong.of(round.join()));
  }

  @Test
  void partyThatIsCountedWhileItGivesUpPasses() {
    CompletableFuture<Long> round = new CompletableFuture<>();
    script.next("txn", Callable::call);
    script.next("txn", Callable::call);
    script.next(
        "txn",
        withdrawal -> {
          round.complete(other.await());
          return withdrawal.call();
        });
    assertEquals(scripted.tryAwait(Duration.ZERO), OptionalLong.of(round.join()));
  }

  @Test
  void partyThatLeavesBeforeTheMarkCompletesNoRound() {
    ForeignContender.join(real, "/b", 1, "2");
    script.next("txn", Callable::call);
    script.next("txn", Callable::call);
    script.next(
        "txn",
        mark -> {
          real.delete("/b/1");
          return mark.call();
        });
    assertEquals(OptionalLong.empty(), scripted.tryAwait(Duration.ZERO));
  }

  @Test
  void largestRoundFitsATransaction() {
    for (int i = 1; i < Barrier.PARTIES_MAX; i++) {
      ForeignContender.join(real, "/b", i, Integer.toString(Barrier.PARTIES_MAX));
    }
    assertTrue(real.barrier("/b", Barrier.PARTIES_MAX).tryAwait(Duration.ZERO).isPresent());
  }

  @Test
  void failedReleasesOfOneLeaseInTwoNamespacesAreBothRepeated() {
    try (Lease lease = real.lease(Duration.ofMinutes(20))) {
      List<Lock.Held> locks = new ArrayList<>();
      CountDownLatch closed = new CountDownLatch(1);
      for (String prefix : List.of("/a/", "/b/")) {
        ScriptedStore failing = new ScriptedStore(real);
        locks.add(failing.store().namespace(prefix).lock("lock").acquire(lease));
        failing.next(
            "txn",
            release -> {
              throw MetastoreException.of(ErrorCode.NO_LEADER);
            });
        failing.next(
            "txn",
            repetition -> {
              closed.await();
              return repetition.call();
            });
      }
      locks.forEach(Lock.Held::close);
      closed.countDown();
      Await.until("both are free", () -> real.range(Range.of(Keys.all())).count() == 0);
    }
  }
}
