package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.StoreRig.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.quota.MemoryGuard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of a member with a tiny heap, beside a member without limits. */
final class MemoryLimitsTest {
  private static final int LEASES_MAX = 96;
  private static final int HEAP_BYTES = LEASES_MAX << 10;

  /** Three such keys fit. */
  private static final String LONG = "k".repeat(6000);

  private StoreRig rig;
  private ReplicatedStore other;
  private ReplicatedStore small;
  private long dataBytes;
  private long nanos;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    rig = new StoreRig(directory);
    other = rig.withKeyLimit(0);
    rig.memory = new MemoryGuard(HEAP_BYTES, () -> dataBytes, rig.published::acquire, () -> nanos);
    small = rig.withKeyLimit(0);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private static void assertRefused(String cause, CompletableFuture<?> call) {
    assertEquals(ErrorCode.NO_SPACE, refusal(call));
    String message = String.valueOf(call.exceptionNow().getMessage());
    assertTrue(message.contains(cause), message);
    assertEquals(ErrorCode.NO_SPACE, ErrorCode.ofText(message), "the code that a client finds");
  }

  private void pass() throws InterruptedException {
    nanos += Duration.ofMinutes(1).toNanos();
    rig.memory.count();
  }

  private static CompletableFuture<?> grant(ReplicatedStore store, long id) {
    return store.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(60).build(), TIMEOUT);
  }

  private CompletableFuture<?> revoke(long id) {
    return small.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build(), TIMEOUT);
  }

  private static CompletableFuture<?> put(ReplicatedStore store, String key) {
    return store.put(StoreRig.put(key, "").build(), TIMEOUT);
  }

  private long delete(String key) throws Exception {
    return small.deleteRange(Texts.delete(key).getDeleteRange(), TIMEOUT).get().getDeleted();
  }

  @Test
  void leasesAreRefusedAtTheLimitUntilOneHasEnded() throws Exception {
    for (int id = 1; id <= LEASES_MAX; id++) {
      grant(small, id).get();
    }
    assertRefused("96 leases", grant(small, 1000));
    assertEquals(LEASES_MAX, rig.consensus.timeouts.size(), "a refused request was proposed");
    put(small, "key").get();
    pass();
    revoke(1).get();
    pass();
    grant(small, 1000).get();
  }

  @Test
  void leasesThatComeAndGoAreNeverRefused() throws Exception {
    for (int id = 1; id <= 5 * LEASES_MAX; id++) {
      grant(small, id).get();
      revoke(id).get();
      pass();
    }
  }

  @Test
  void leasesOfOtherMembersAreAppliedAndCount() throws Exception {
    for (int id = 1; id <= 2 * LEASES_MAX; id++) {
      grant(other, id).get();
    }
    grant(small, 1000).get();
    pass();
    assertRefused("96 leases", grant(small, 1001));
    revoke(1).get();
  }

  @Test
  void longKeysAreRefusedAtTheLimitAndTheirHistoryCounts() throws Exception {
    for (int version = 1; version <= 3; version++) {
      put(small, LONG).get();
    }
    pass();
    PutRequest.Builder more = StoreRig.put(LONG, "");
    var nested = Ops.txn(Ops.nested(Ops.txn().addFailure(Ops.put(more))));
    assertRefused("keys above 4 KiB", put(small, LONG));
    assertRefused("keys above 4 KiB", small.txn(nested.build(), TIMEOUT));
    put(small, "k".repeat(4096)).get();
    put(other, LONG).get();
    assertEquals(1, delete(LONG));
  }

  @Test
  void aCompactionDirectlyAfterADeleteMakesRoomForLongKeys() throws Exception {
    for (int key = 1; key <= 3; key++) {
      put(small, key + LONG).get();
    }
    var delete = Ops.delete("1", "4").getRequestDeleteRange();
    long revision = small.deleteRange(delete, TIMEOUT).get().getHeader().getRevision();
    pass();
    assertRefused("keys above 4 KiB", put(small, LONG));
    small.compact(CompactionRequest.newBuilder().setRevision(revision).build(), TIMEOUT).get();
    pass();
    put(small, LONG).get();
  }

  @Test
  void dataOnTheHeapAreRefusedAtAThirdOfIt() throws Exception {
    put(small, "a").get();
    dataBytes = HEAP_BYTES / 3;
    pass();
    assertRefused("a third of the heap", put(small, "b"));
    assertEquals(0, rig.published.state().alarms());
    assertEquals(1, delete("a"));
    dataBytes = 0;
    put(small, "b").get();
  }
}
