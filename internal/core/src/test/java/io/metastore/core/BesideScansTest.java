package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that are answered while the threads for scans run nothing. */
final class BesideScansTest {
  private AuthRig rig;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    rig = new AuthRig(folder);
    rig.user("alice", Permission.Type.READWRITE, "a", "b");
    rig.enable();
    rig.done(rig.rig.store.leaseGrant(LeaseGrantRequest.newBuilder().setID(1).build(), TIMEOUT));
    rig.done(rig.rig.store.put(StoreRig.put("b", "").setLease(1).build(), TIMEOUT));
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private <R> R withoutScans(CompletableFuture<R> call) throws Exception {
    rig.rig.consensus.barriers.remove().complete(null);
    assertTrue(rig.rig.scans.isEmpty(), "the call waits for a thread for scans");
    return call.get(1, TimeUnit.MINUTES);
  }

  @Test
  void thePermissionForARenewalIsChecked() {
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(1).build();
    ExecutionException refused =
        assertThrows(
            ExecutionException.class,
            () -> withoutScans(rig.as("alice").leaseKeepAlive(renewal, TIMEOUT)));
    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        assertInstanceOf(MetastoreException.class, refused.getCause()).code());
  }

  @Test
  void theHolderOfALockChecksItsKey() throws Exception {
    TxnRequest held = Ops.txn(Ops.range(Texts.range("b"))).addCompare(Ops.isAbsent("b")).build();
    assertFalse(withoutScans(rig.as("root").txn(held, TIMEOUT)).getSucceeded());
  }

  @Test
  void aProbeReadsOneKey() throws Exception {
    assertEquals(
        1, withoutScans(rig.rig.store.range(Texts.range("b").build(), TIMEOUT)).getCount());
  }
}
