package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.PutRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows that are read to authorise a put with a lease, and the results of these checks. */
final class LeaseCheckCostTest {
  private static final int KEYS = 100;

  /** First letters of the keys that each user may write. */
  private static final Map<String, String> LETTERS =
      Map.of("alice", "ac", "bob", "bc", "carol", "ac", "root", "abcd");

  private AuthRig rig;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    rig = new AuthRig(folder);
    for (String user : List.of("alice", "carol")) {
      rig.user(user, Permission.Type.WRITE, "a", "b");
      rig.change(AuthRig.grant(user, Permission.Type.WRITE, "c", "d"));
    }
    for (int i = 0; i < KEYS; i++) {
      rig.change(AuthRig.grant("carol", Permission.Type.WRITE, (i % 2 == 0 ? "b-" : "x") + i, ""));
    }
    rig.user("bob", Permission.Type.WRITE, "b", "d");
    rig.enable();
    grant(1);
    grant(2);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private void grant(long lease) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build();
    rig.done(rig.as("root").leaseGrant(request, TIMEOUT));
  }

  private Optional<ErrorCode> attach(String user, String key, long lease) {
    return rig.refusal(rig.as(user).put(StoreRig.put(key, "").setLease(lease).build(), TIMEOUT));
  }

  private void fill(String... letters) {
    for (String letter : letters) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals(Optional.empty(), attach("root", letter + i, 1));
      }
    }
  }

  private void delete(String key, String end) {
    DeleteRangeRequest request = Texts.delete(key, end).getDeleteRange();
    rig.done(rig.as("root").deleteRange(request, TIMEOUT));
  }

  @Test
  void aFirstCheckPassesNoRowOfTheUsersPresentOrFormerKeys() {
    fill("a", "c");
    delete("a", "a5");
    rig.rig.engine.takeScans(Keyspace.LEASE);
    try (PublishedView view = rig.rig.published.acquire()) {
      Permissions.of(rig.rig.published.auth(), Identity.of("alice"))
          .checkLeaseWrite(1, view.view());
    }
    List<KeyRange> scans = rig.rig.engine.takeScans(Keyspace.LEASE);
    assertEquals(3, scans.size(), "one scan for each gap");
    for (String key : List.of("a0", "a9", "c0")) {
      ByteBuffer row = ByteBuffer.allocate(11).put((byte) 1).putLong(1);
      row.put(Texts.bytes(key).toByteArray());
      assertTrue(scans.stream().noneMatch(scan -> scan.contains(row.array())), key);
    }
  }

  @Test
  void manyPermissionsNeedFewSteps() {
    fill("a", "c");
    int before = rig.rig.engine.steps();
    assertEquals(Optional.empty(), attach("carol", "a", 1));
    assertTrue(rig.rig.engine.steps() - before <= 3);
  }

  @Test
  void laterPutsScanNothingWhoeverUsesTheLease() {
    fill("c");
    assertEquals(Optional.empty(), attach("alice", "c", 1));
    assertEquals(Optional.empty(), attach("bob", "c", 1));
    rig.rig.engine.takeScans(Keyspace.LEASE);
    assertEquals(Optional.empty(), attach("bob", "b", 1));
    assertEquals(Optional.of(ErrorCode.PERMISSION_DENIED), attach("alice", "a", 1));
    delete("b", "");
    PutRequest.Builder put = StoreRig.put("a", "").setLease(1);
    rig.done(rig.as("alice").txn(Ops.txn(Ops.put(put)).build(), TIMEOUT));
    assertEquals(List.of(), rig.rig.engine.takeScans(Keyspace.LEASE));
  }

  @Test
  void aPutIsRefusedExactlyIfItsLeaseHasAKeyOfOthers() {
    long seed = Seed.of("LeaseCheckCostTest");
    Random random = new Random(seed);
    Map<String, Long> leases = new TreeMap<>();
    for (int step = 0; step < 3000; step++) {
      String user = List.of("alice", "bob", "carol", "root").get(random.nextInt(4));
      String own = LETTERS.getOrDefault(user, "");
      String key = own.charAt(random.nextInt(own.length())) + "0".repeat(random.nextInt(2));
      long lease = random.nextInt(3);
      int action = random.nextInt(40);
      if (action < 14) {
        delete(key, "");
        leases.remove(key);
      } else if (action == 14 && lease != 0) {
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        rig.done(rig.as("root").leaseRevoke(revoke, TIMEOUT));
        grant(lease);
        leases.values().removeIf(id -> id == lease);
      } else if (action == 15) {
        rig.rig.machine.reload();
      } else {
        boolean permitted =
            lease == 0
                || leases.entrySet().stream()
                    .allMatch(e -> e.getValue() != lease || own.indexOf(e.getKey().charAt(0)) >= 0);
        assertEquals(permitted, attach(user, key, lease).isEmpty(), "seed " + seed);
        if (permitted) {
          leases.put(key, lease);
        }
      }
    }
  }
}
