package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.Watch;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Part of the contract for requests at the limits, where a network could make a difference. */
abstract class LimitsContract extends MetastoreContract {
  @Test
  void deeplyNestedTransactionHasItsResult() {
    Txn txn = Txn.when().then(Range.of("/limits/a"));
    for (int depth = 0; depth < 60; depth++) {
      txn = Txn.when().then(txn);
    }
    assertTrue(store.txn(txn).succeeded());
  }

  @Test
  void largeWriteAndEmptyWatchAreRefused() {
    Put large = Put.of("/limits/a", "x".repeat(3 << 20));
    assertEquals(
        ErrorCode.REQUEST_TOO_LARGE,
        assertThrows(RefusedException.class, () -> store.put(large)).code());
    try (Watch watch = store.watch(Keys.between("/limits/b", "/limits/a"))) {
      assertInstanceOf(WatchOutcome.Failed.class, watch.outcome().orElseThrow());
    }
  }

  @Test
  void endlessTimeoutIsAccepted() {
    Duration forever = ChronoUnit.FOREVER.getDuration();
    Metastore patient = store.withTimeout(forever);
    try (Watch watch = patient.watch(Keys.prefix("/limits/"));
        Lease lease = patient.lease(Duration.ofMinutes(1))) {
      long revision = patient.put("/limits/a", "1").revision();
      assertEquals("1", patient.get("/limits/a").orElseThrow().valueText());
      assertEquals(revision, watch.poll(forever).orElseThrow().revision());
      assertTrue(watch.poll(forever.negated()).isEmpty());
      assertTrue(patient.renewLease(lease.id()).isPresent());
      patient.lock("/limits/lock").tryAcquire(forever).orElseThrow().close();
    }
    assertThrows(RefusedException.class, () -> store.lease(forever));
  }

  @Test
  void refusalsNameTheirKeyOrLimit() {
    List<Put> puts = IntStream.range(0, 129).mapToObj(id -> Put.of("/limits/" + id, "")).toList();
    Put one = puts.getFirst();
    assertNames("129 operations", () -> store.txn(Txn.when().then(puts.toArray(Put[]::new))));
    assertNames("--max-txn-ops", () -> store.txn(Txn.when().then(puts.toArray(Put[]::new))));
    String large = "x".repeat(3 << 20);
    assertNames(
        "--max-request-bytes", () -> store.transactWithoutResult(tx -> tx.put("/a", large)));
    assertNames("/limits/large", () -> store.put("/limits/large", large));
    assertNames("/limits/0", () -> store.txn(Txn.when().then(one, one)));
    assertNames("/limits/0", () -> store.put(one.keepingLease()));
    assertNames("lease 1267", () -> store.put(one.withLease(0x1267)));
    assertNames("revision 987654321", () -> store.range(Range.of("/a").at(987654321)));
    assertNames("revision 987654321", () -> store.stream(Range.of("/a").at(987654321)).toList());
  }

  private static void assertNames(String named, Executable call) {
    RefusedException refused = assertThrows(RefusedException.class, call);
    assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
  }

  @Test
  void secondThenAndOtherwiseAddTheirOperations() {
    Txn txn =
        Txn.when(Compare.missing("/limits/debit"))
            .then(Put.of("/limits/debit", "-5"))
            .otherwise(Delete.of("/limits/debit"))
            .then(Put.of("/limits/credit", "5"))
            .otherwise(Delete.of("/limits/credit"));
    assertEquals(2, store.txn(txn).results().size());
    assertEquals(2, store.txn(txn).results().size());
  }
}
