package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.prefixquota.QuotaProposals.limits;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Refused writes stay out of the log, and a member that is behind refuses none wrongly. */
final class PrecheckTest {
  private static final String LARGE = "v".repeat(2000);
  private static final LeaseGrantRequest GRANT =
      LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build();

  private AuthRig users;
  private ReplicatedStore root;
  private ReplicatedStore ann;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    users = new AuthRig(folder);
    users.done(users.rig.consensus.propose(Texts.finalizeUpgrade(), TIMEOUT));
    users.user("ann", Permission.Type.READWRITE, "/a/", "/a0");
    users.enable();
    root = users.rig.withKeyLimit(0).as(AuthRig.ROOT);
    ann = root.as(Identity.of("ann"));
  }

  @AfterEach
  void close() {
    users.close();
  }

  private static PutRequest.Builder put(String key, String value) {
    return StoreRig.put(key, value);
  }

  private CompletableFuture<?> write(PutRequest.Builder put) {
    return ann.put(put.build(), TIMEOUT);
  }

  private CompletableFuture<?> write(TxnRequest.Builder txn) {
    return ann.txn(txn.build(), TIMEOUT);
  }

  private CompletableFuture<?> change(ReplicatedStore store, AuthCommand.Builder command) {
    return new AuthFacade(users.rig.published, users.rig.consensus.ports(), store, users.tokens)
        .change(
            store.writes().reads().caller().identity(), command.build(), Message.class, TIMEOUT);
  }

  private void setQuota(long bytes, long keys) {
    users.done(root.quotaSet(limits("/a/", bytes, keys), TIMEOUT));
  }

  private void assertKeptOut(ErrorCode code, Supplier<CompletableFuture<?>> write) {
    int logged = users.rig.consensus.proposals.size();
    assertEquals(Optional.of(code), users.refusal(write.get()));
    assertEquals(logged, users.rig.consensus.proposals.size(), "proposals");
  }

  /** The change stands for one that another member has acknowledged, and this one applies late. */
  private void assertAcceptedAfter(CompletableFuture<?> write, Runnable change) {
    assertFalse(write.isDone(), "refused before the barrier");
    CompletableFuture<Void> barrier = users.rig.consensus.barriers.remove();
    change.run();
    int logged = users.rig.consensus.proposals.size();
    barrier.complete(null);
    assertEquals(Optional.empty(), users.refusal(write));
    assertEquals(logged + 1, users.rig.consensus.proposals.size(), "proposals");
  }

  @Test
  void writesWithoutAUserOrAPermissionStayOut() {
    ReplicatedStore nobody = root.as(Identity.ANONYMOUS);
    var revoke = LeaseRevokeRequest.newBuilder().setID(7).build();
    var delete = Texts.delete("/b/x").getDeleteRange();

    assertKeptOut(ErrorCode.USER_EMPTY, () -> nobody.put(put("/a/x", "").build(), TIMEOUT));
    assertKeptOut(ErrorCode.USER_EMPTY, () -> nobody.leaseGrant(GRANT, TIMEOUT));
    assertKeptOut(ErrorCode.USER_EMPTY, () -> nobody.leaseRevoke(revoke, TIMEOUT));
    assertKeptOut(ErrorCode.PERMISSION_DENIED, () -> write(put("/b/x", "")));
    assertKeptOut(ErrorCode.PERMISSION_DENIED, () -> ann.deleteRange(delete, TIMEOUT));
    assertKeptOut(
        ErrorCode.PERMISSION_DENIED, () -> write(Ops.txn().addFailure(Ops.put("/b/x", ""))));
    assertKeptOut(ErrorCode.PERMISSION_DENIED, () -> change(ann, AuthRig.addUser("bob")));
  }

  /** Such a transaction needs no permission to write, and without keys not even a user. */
  @Test
  void nestedTransactionsWithoutAWriteStayOut() {
    users.done(write(put("/a/x", "")));
    int logged = users.rig.consensus.proposals.size();
    TxnRequest empty = Ops.txn(Ops.nested(Ops.txn())).build();
    TxnRequest.Builder inner =
        Ops.txn()
            .addCompare(Ops.hasValue("/a/x", LARGE))
            .addFailure(Ops.range(Texts.range("/a/x")));

    var ofNobody = root.as(Identity.ANONYMOUS).txn(empty, TIMEOUT);
    var ofAnn = ann.txn(Ops.txn(Ops.nested(inner)).build(), TIMEOUT);
    assertEquals(logged, users.rig.consensus.proposals.size(), "proposals");
    assertFalse(ofAnn.isDone(), "answered before the barrier");
    users.rig.consensus.barriers.forEach(barrier -> barrier.complete(null));

    assertTrue(ofNobody.resultNow().getResponses(0).getResponseTxn().getSucceeded());
    var nested = ofAnn.resultNow().getResponses(0).getResponseTxn();
    assertFalse(nested.getSucceeded());
    assertEquals(1, nested.getResponses(0).getResponseRange().getCount());
  }

  @Test
  void writesBeyondAQuotaStayOut() {
    setQuota(1000, 1);
    users.done(write(put("/a/x", "")));

    assertKeptOut(ErrorCode.QUOTA_EXCEEDED, () -> write(put("/a/x", LARGE)));
    assertKeptOut(ErrorCode.QUOTA_EXCEEDED, () -> write(put("/a/y", "")));
    assertKeptOut(
        ErrorCode.QUOTA_EXCEEDED, () -> write(Ops.txn(Ops.nested(Ops.txn(Ops.put("/a/y", ""))))));
  }

  @Test
  void largeWritesThatTheStoreRefusesStayOut() {
    var future = RangeRequest.newBuilder().setKey(Texts.bytes("/a/x")).setRevision(99);

    assertKeptOut(ErrorCode.LEASE_NOT_FOUND, () -> write(put("/a/x", LARGE).setLease(7)));
    assertKeptOut(ErrorCode.KEY_NOT_FOUND, () -> write(put("/a/x", LARGE).setIgnoreLease(true)));
    assertKeptOut(
        ErrorCode.FUTURE_REV, () -> write(Ops.txn(Ops.put("/a/x", LARGE), Ops.range(future))));
    assertKeptOut(ErrorCode.ROLE_NOT_FOUND, () -> change(root, AuthRig.grantRole("ann", LARGE)));
    users.done(root.leaseGrant(GRANT, TIMEOUT));
    users.done(root.put(put("/b/x", "").setLease(7).build(), TIMEOUT));
    assertKeptOut(ErrorCode.PERMISSION_DENIED, () -> write(put("/a/x", LARGE).setLease(7)));
  }

  @Test
  void aMemberThatIsBehindRefusesNothingWrongly() {
    assertAcceptedAfter(
        write(put("/b/x", "")),
        () -> users.change(AuthRig.grant("ann", Permission.Type.WRITE, "/b/", "/b0")));
    assertAcceptedAfter(
        write(put("/a/x", LARGE).setLease(7)), () -> users.done(root.leaseGrant(GRANT, TIMEOUT)));
    setQuota(1000, 0);
    assertAcceptedAfter(write(put("/a/z", LARGE)), () -> setQuota(0, 1));
    assertAcceptedAfter(
        write(put("/a/y", "")),
        () -> users.done(root.deleteRange(Texts.delete("/a/z").getDeleteRange(), TIMEOUT)));
  }

  @Test
  void acceptedWritesPassNoBarrier() {
    setQuota(0, 1);
    users.done(ann.leaseGrant(GRANT, TIMEOUT));
    TxnRequest.Builder otherBranch =
        Ops.txn(Ops.put("/a/y", LARGE))
            .addCompare(Ops.isAbsent("/a/x"))
            .addFailure(Ops.put("/a/x", LARGE));

    assertTrue(write(put("/a/x", "")).isDone());
    assertTrue(write(put("/a/x", LARGE).setLease(7)).isDone());
    assertTrue(write(otherBranch).isDone());
    assertEquals(4, users.rig.published.state().revision());
  }
}
