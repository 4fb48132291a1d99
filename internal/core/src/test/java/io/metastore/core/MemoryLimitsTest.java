package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.StoreRig.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.token.TokenTable;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmRequest.AlarmAction;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.AuthUserDeleteRequest;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.PutRequest;
import io.metastore.core.quota.MemoryGuard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

  private CompletableFuture<?> change(ReplicatedStore store, AuthCommand.Builder command) {
    TokenTable tokens = new TokenTable(TIMEOUT, HEAP_BYTES, () -> 0, () -> 0);
    return new AuthFacade(rig.published, rig.consensus.ports(), store, tokens)
        .change(Identity.TRUSTED, command.build(), Message.class, TIMEOUT);
  }

  private static AuthCommand.Builder addRole(String name) {
    return AuthCommand.newBuilder().setRoleAdd(AuthRoleAddRequest.newBuilder().setName(name));
  }

  @Test
  void usersAndRolesBeyondTheLimitCanBeDeletedButNotAdded() throws Exception {
    change(other, AuthRig.addUser(LONG)).get();
    change(small, AuthRig.addUser("ann")).get();
    change(small, addRole("team")).get();
    pass();
    var password =
        AuthUserChangePasswordRequest.newBuilder().setName("ann").setHashedPassword("aGFzaA==");

    for (AuthCommand.Builder more :
        List.of(
            AuthRig.addUser("bob"),
            addRole("other"),
            AuthRig.grantRole("ann", "team"),
            AuthRig.grant("team", Permission.Type.READ, "a", "b"),
            AuthCommand.newBuilder()
                .setUserChangePassword(password.clone().setHashedPassword("h".repeat(400))))) {
      assertRefused("users, roles or permissions", change(small, more));
    }
    change(small, AuthCommand.newBuilder().setUserChangePassword(password)).get();
    var delete = AuthUserDeleteRequest.newBuilder().setName(LONG);
    change(small, AuthCommand.newBuilder().setUserDelete(delete)).get();
    pass();
    change(small, AuthRig.addUser("bob")).get();
  }

  @Test
  void permissionsOfARoleCountForEachOfItsUsers() throws Exception {
    change(other, addRole("team")).get();
    for (int i = 0; i < 7; i++) {
      change(other, AuthRig.addUser("u" + i)).get();
      change(other, AuthRig.grant("team", Permission.Type.READ, "k" + i, "")).get();
    }
    change(small, AuthRig.grantRole("u0", "team")).get();
    for (int i = 1; i < 7; i++) {
      change(other, AuthRig.grantRole("u" + i, "team")).get();
    }
    pass();
    assertRefused("users, roles or permissions", change(small, addRole("other")));
  }

  @Test
  void alarmsOfClientsAreRefusedAtTheLimit() throws Exception {
    rig.memory = new MemoryGuard(512 << 10, null, rig.published::acquire, () -> nanos);
    ReplicatedStore member = rig.withKeyLimit(0);
    ReplicatedStore client = member.as(Identity.ANONYMOUS);
    var alarm =
        AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).setAlarm(AlarmType.NOSPACE);
    client.alarm(alarm.setMemberID(1).build(), TIMEOUT).get();
    member.alarm(alarm.setMemberID(2).build(), TIMEOUT).get();
    pass();

    assertRefused("2 alarms", client.alarm(alarm.setMemberID(3).build(), TIMEOUT));
    member.alarm(alarm.build(), TIMEOUT).get();
    client.alarm(alarm.setAction(AlarmAction.DEACTIVATE).build(), TIMEOUT).get();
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
