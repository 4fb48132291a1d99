package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Codec;
import io.metastore.api.Compare;
import io.metastore.api.Metastore;
import io.metastore.api.Transaction;
import io.metastore.api.TxnResult;
import io.metastore.api.TypedKeys;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of transactions as functions, with failures at chosen calls. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TransactionFailuresTest {
  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore real = SHARED.store();
  private final ScriptedStore script = new ScriptedStore(real);
  private final Metastore store = script.store();
  private final AtomicInteger runs = new AtomicInteger();

  private static ScriptedStore.Step failing(ErrorCode code) {
    return call -> {
      throw MetastoreException.of(code);
    };
  }

  private void loseNextAnswer() {
    script.next(
        "txn",
        call -> {
          var _ = call.call();
          throw MetastoreException.of(ErrorCode.TIMEOUT);
        });
  }

  private void append(Transaction tx) {
    runs.incrementAndGet();
    tx.put("/text", tx.get("/text").orElse("") + "+");
  }

  private String text() {
    return real.get("/text").orElseThrow().valueText();
  }

  @Test
  void commitWhoseAnswerIsLostIsReportedAndNotRepeated() {
    for (int call = 1; call <= 2; call++) {
      loseNextAnswer();
      assertThrows(UnknownOutcomeException.class, () -> store.transactWithoutResult(this::append));
      assertEquals("+".repeat(call), text());
      assertEquals(call, runs.get());
    }
    loseNextAnswer();
    assertThrows(
        UnknownOutcomeException.class,
        () -> store.transactWithoutResult(tx -> tx.put("/blind", "")));
    assertEquals(1, real.get("/blind").orElseThrow().version());
  }

  @Test
  void commitWhoseRequestIsLostHappensOnce() {
    real.put("/text", "");
    script.next("txn", failing(ErrorCode.TIMEOUT));
    store.transactWithoutResult(this::append);
    assertEquals("+", text());
    assertEquals(1, runs.get());
  }

  @Test
  void transactionOutlastsAnOutageButNoRefusal() {
    script.next("range", failing(ErrorCode.NO_LEADER));
    script.next("txn", failing(ErrorCode.NO_LEADER));
    store.transactWithoutResult(this::append);
    assertEquals("+", text());
    script.next("range", failing(ErrorCode.PERMISSION_DENIED));
    assertThrows(RefusedException.class, () -> store.transactWithoutResult(this::append));
    assertEquals(4, runs.get());
  }

  @Test
  void typedKeysOfAnotherStoreAreRefused() {
    try (Metastore another = Metastore.inMemory().open()) {
      TypedKeys<String> foreign = another.typed("/foreign/", Codec.TEXT);
      for (Consumer<Transaction> call :
          List.<Consumer<Transaction>>of(
              tx -> tx.put(foreign, "a", "1"),
              tx -> tx.get(foreign, "a"),
              tx -> tx.list(foreign),
              tx -> tx.prefetch(foreign, List.of("a")),
              tx -> tx.delete(foreign, "a"))) {
        assertThrows(IllegalArgumentException.class, () -> real.transactWithoutResult(call));
      }
    }
  }

  @Test
  void refusalOfTooManyReadsCountsThem() {
    Consumer<Transaction> reader =
        tx -> {
          for (int id = 0; id < 200; id++) {
            tx.get("/long/" + "k".repeat(8000) + id);
          }
          tx.put("/small", "");
        };
    String refusal =
        assertThrows(RefusedException.class, () -> real.transactWithoutResult(reader)).toString();
    assertTrue(refusal.contains("200 conditions"), refusal);
    assertTrue(refusal.contains("--max-request-bytes"), refusal);
  }

  @Test
  void runWhoseRevisionIsCompactedWritesNothingEvenIfItCatchesThat() {
    store.transactWithoutResult(
        tx -> {
          append(tx);
          if (runs.get() == 1) {
            real.put("/other", "");
            real.compact(real.put("/other", "").revision());
            assertThrows(RefusedException.class, () -> tx.get("/other"));
          }
        });
    assertEquals(2, runs.get());
    assertEquals("+", text());
  }

  @Test
  void readAtAMemberThatLagsWaitsForIt() {
    script.next("range", Callable::call);
    script.next("range", failing(ErrorCode.FUTURE_REV));
    store.transactWithoutResult(
        tx -> {
          append(tx);
          assertEquals(Optional.empty(), tx.get("/other"));
        });
    assertEquals(1, runs.get());
  }

  @Test
  void endlessConflictsEndWithTheTimeoutAndNameTheKey() {
    Metastore hasty = real.withTimeout(Duration.ofMillis(200));
    Consumer<Transaction> loser =
        tx -> {
          append(tx);
          TransactionContract.onAnotherThread(() -> real.put("/text", "rival"));
        };
    // Repeated, because a single request may time out on a busy machine.
    Await.until(
        "the conflicts are named",
        () -> {
          MetastoreException e =
              assertThrows(MetastoreException.class, () -> hasty.transactWithoutResult(loser));
          return e instanceof UnavailableException
              && String.valueOf(e.getMessage()).contains("the key /text");
        });
    assertEquals("rival", text());
  }

  /** Makes the transactions of the store take turns at the text, and holds the first turn. */
  private void holdTurn(Runnable meanwhile) {
    AtomicInteger own = new AtomicInteger();
    store.transactWithoutResult(
        tx -> {
          tx.put("/text", tx.get("/text").orElse("") + "+");
          switch (own.incrementAndGet()) {
            case 1 -> real.put("/text", "");
            case 2 -> meanwhile.run();
            default -> {}
          }
        });
  }

  @Test
  @Tag("long")
  void queueOfTransactionsLastsAsLongAsItAdvances() throws Exception {
    int callers = 60;
    Callable<Boolean> slow =
        () ->
            store.transact(
                tx -> {
                  append(tx);
                  LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                  return true;
                });
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(callers, slow))) {
        done.get();
      }
    }
    assertEquals(callers, text().length());
    assertTrue(runs.get() <= 4 * callers, runs + " runs");
  }

  @Test
  void functionThatHangsInItsTurnIsPassed() {
    holdTurn(
        () -> TransactionContract.onAnotherThread(() -> store.transactWithoutResult(this::append)));
    assertEquals("++", text());
  }

  @Test
  void otherTasksOfAForkJoinPoolDoNotRunInsideTheFunction() {
    int tasks = 50;
    try (ForkJoinPool pool = new ForkJoinPool(1)) {
      Runnable task = () -> real.transactWithoutResult(this::append);
      // Tasks that a thread of the pool starts are in that thread's own queue.
      CompletableFuture.supplyAsync(
              () ->
                  IntStream.range(0, tasks)
                      .mapToObj(_ -> CompletableFuture.runAsync(task, pool))
                      .toList(),
              pool)
          .join()
          .forEach(CompletableFuture::join);
    }
    assertEquals(tasks, text().length());
  }

  @Test
  void memberThatLagsDoesNotTurnAConflictOfALargeCommitIntoAFailedCondition() {
    real.put("/required", "");
    // A member answers a transaction without operations from its own state.
    script.answerAll(txn -> txn.success().isEmpty(), new TxnResult(1, false, List.of()));
    store.transactWithoutResult(
        tx -> {
          tx.require(Compare.exists("/required"));
          append(tx);
          IntStream.range(0, 200).forEach(id -> tx.put("/many/" + id, ""));
          if (runs.get() == 1) {
            real.put("/text", "rival");
          }
        });
    assertEquals("rival+", text());
  }

  @Test
  void typedKeysWithAnEmptyPrefixDoNotDeleteTheWholeStore() {
    real.put("/text", "kept");
    real.put("/table/a", "");
    assertThrows(
        IllegalArgumentException.class,
        () -> real.transactWithoutResult(tx -> tx.deleteAll(real.typed("", Codec.TEXT))));
    real.transactWithoutResult(tx -> tx.deleteAll(real.namespace("/table/").typed("", Codec.TEXT)));
    assertEquals(Optional.empty(), real.get("/table/a"));
    assertEquals("kept", text());
  }

  @Test
  void largeCommitWithAConflictIsRefusedAsCompactedWhichEtcdDoesNotLog() {
    List<ErrorCode> refusals = new ArrayList<>();
    script.replaceAll(
        txn -> true,
        txn -> {
          try {
            return real.txn(txn);
          } catch (RefusedException e) {
            refusals.add(e.code());
            throw e;
          }
        });
    store.transactWithoutResult(
        tx -> {
          append(tx);
          IntStream.range(0, 200).forEach(id -> tx.put("/many/" + id, ""));
          if (runs.get() == 1) {
            real.put("/text", "rival");
          }
        });
    assertEquals(List.of(ErrorCode.COMPACTED), refusals);
    assertEquals("rival+", text());
  }

  @Test
  void transactionWithPrefetchNeedsTwoRequests() {
    AtomicInteger requests = new AtomicInteger();
    script.next("range", failing(ErrorCode.PERMISSION_DENIED));
    script.replaceAll(
        txn -> true,
        txn -> {
          requests.incrementAndGet();
          return real.txn(txn);
        });
    List<String> keys = List.of("/a", "/b", "/c", "/d");
    store.transactWithoutResult(
        tx -> {
          tx.prefetch(keys);
          keys.forEach(key -> tx.put(key, tx.get(key).orElse("new")));
        });
    assertEquals(2, requests.get());
  }
}
