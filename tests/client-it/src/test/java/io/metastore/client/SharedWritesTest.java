package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.Metastore;
import io.metastore.api.SharedCounter;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of additions to a counter that arrive during a write, and share the next one. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SharedWritesTest {

  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore real = SHARED.store();
  private final ScriptedStore script = new ScriptedStore(real);
  private final Metastore store = script.host();
  private final String key = "/" + UUID.randomUUID();
  private final List<Future<Long>> calls = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  /** Makes these calls arrive, in this order, during the next write. */
  private void duringTheWrite(long... deltas) {
    script.next(
        "txn",
        write -> {
          for (long delta : deltas) {
            FutureTask<Long> call = new FutureTask<>(() -> store.counter(key).add(delta));
            Thread thread = Thread.ofPlatform().daemon().start(call);
            calls.add(call);
            threads.add(thread);
            Await.until(
                "the call waits", () -> thread.getState() == Thread.State.WAITING || call.isDone());
          }
          return write.call();
        });
  }

  private void assertFails(Class<? extends Throwable> type, Future<Long> call) {
    assertInstanceOf(type, assertThrows(ExecutionException.class, call::get).getCause());
  }

  @Test
  void callsShareAWriteAndAnOverflowFailsAlone() throws Exception {
    duringTheWrite(10, Long.MAX_VALUE, 100);
    assertEquals(1, store.counter(key).increment());
    assertEquals(11, calls.get(0).get());
    assertFails(ArithmeticException.class, calls.get(1));
    assertEquals(111, calls.get(2).get());
    assertEquals(2, real.get(key).orElseThrow().version());
  }

  @Test
  void lostRaceIsComputedAgain() throws Exception {
    duringTheWrite(1, 1);
    script.next(
        "txn",
        write -> {
          real.put(key, "50");
          return write.call();
        });
    assertEquals(1, store.counter(key).increment());
    assertEquals(List.of(51L, 52L), List.of(calls.get(0).get(), calls.get(1).get()));
  }

  @Test
  void lostAnswerIsReportedToAllAndNotRepeated() {
    duringTheWrite(1, 1);
    script.next(
        "txn",
        write -> {
          write.call();
          throw MetastoreException.of(ErrorCode.TIMEOUT);
        });
    assertEquals(1, store.counter(key).increment());
    calls.forEach(call -> assertFails(UnknownOutcomeException.class, call));
    assertEquals(4, store.counter(key).increment());
  }

  @Test
  void interruptFailsOnlyItsOwnCall() throws Exception {
    duringTheWrite(1, 1);
    script.next(
        "txn",
        write -> {
          threads.getFirst().interrupt();
          threads.getFirst().join();
          return write.call();
        });
    assertEquals(1, store.counter(key).increment());
    assertFails(UnknownOutcomeException.class, calls.get(0));
    assertEquals(3, calls.get(1).get());
  }

  @Test
  void callBehindAnUnansweredWriteEndsAtItsOwnTimeoutWithoutAnEffect() {
    script.next("timeout", call -> Duration.ofMillis(50));
    SharedCounter counter = store.counter(key);
    FutureTask<Long> second = new FutureTask<>(() -> counter.add(10));
    script.next(
        "txn",
        write -> {
          Thread.ofPlatform().daemon().start(second);
          Await.until("the second call ends", second::isDone);
          return write.call();
        });
    assertEquals(1, counter.increment());
    assertFails(UnavailableException.class, second);
    assertEquals(2, store.counter(key).increment());
  }
}
