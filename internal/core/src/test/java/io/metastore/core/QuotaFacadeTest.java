package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.prefixquota.QuotaProposals.limits;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Keyspace;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Permission;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.version.ClusterVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests on quotas: who may make them, and from which cluster version on. */
final class QuotaFacadeTest {
  private static final QuotaRemoveRequest REMOVE =
      QuotaRemoveRequest.newBuilder().setPrefix(Texts.bytes("/a/")).build();

  private AuthRig users;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    users = new AuthRig(folder);
  }

  @AfterEach
  void close() {
    users.close();
  }

  private void finalizeUpgrade() {
    var raise = MemberCommand.newBuilder().setVersion(ClusterVersion.V8.record());
    users.done(
        users.rig.consensus.propose(Proposal.newBuilder().setMember(raise).build(), TIMEOUT));
  }

  private List<String> seenBy(String user) {
    return users
        .done(users.as(user).quotaList(QuotaListRequest.getDefaultInstance(), TIMEOUT))
        .getQuotasList()
        .stream()
        .map(quota -> quota.getPrefix().toStringUtf8())
        .toList();
  }

  @Test
  void nothingReachesTheLogBeforeTheUpgradeIsFinalized() {
    MetadataStore store = users.rig.store;

    var refused =
        assertThrows(
            MetastoreException.class,
            () -> users.done(store.quotaSet(limits("/a/", 1, 1), TIMEOUT)));

    assertEquals(ErrorCode.NOT_CAPABLE, ErrorCode.ofText(String.valueOf(refused.getMessage())));
    assertTrue(String.valueOf(refused.getMessage()).contains("metastore upgrade finalize"));
    assertEquals(
        Optional.of(ErrorCode.NOT_CAPABLE), users.refusal(store.quotaRemove(REMOVE, TIMEOUT)));
    assertEquals(0, users.rig.machine.state().appliedIndex());
  }

  @Test
  void quotaNeedsAPrefixAndALimit() {
    finalizeUpgrade();

    for (QuotaSetRequest wrong :
        List.of(
            limits("", 1, 1),
            limits("p".repeat(257), 1, 1),
            limits("/a/", 0, 0),
            limits("/a/", -1, 1),
            limits("/a/", 1, -1))) {
      assertEquals(
          Optional.of(ErrorCode.QUOTA_INVALID),
          users.refusal(users.rig.store.quotaSet(wrong, TIMEOUT)),
          wrong::toString);
    }
  }

  @Test
  void settingAQuotaReadsNoKeyOnTheApplyThread() throws Exception {
    finalizeUpgrade();
    users.rig.put("/a/1");
    var _ = users.rig.engine.takeScans(Keyspace.CURRENT);

    QuotaResponse set = users.done(users.rig.store.quotaSet(limits("/a/", 0, 9), TIMEOUT));

    assertFalse(set.getQuotas(0).getComplete());
    assertEquals(List.of(), users.rig.engine.takeScans(Keyspace.CURRENT));
  }

  @Test
  void rootSetsQuotasAndUsersSeeThoseOfTheirKeys() {
    finalizeUpgrade();
    users.user("writer", Permission.Type.WRITE, "/a/", "/a0");
    users.user("reader", Permission.Type.READ, "/b/key", "");
    users.enable();
    List<String> all = List.of("/", "/a/", "/a/x/", "/a0", "/b/", "/b/key/");
    for (String prefix : all) {
      users.done(users.as("root").quotaSet(limits(prefix, 0, 1), TIMEOUT));
    }

    assertEquals(all, seenBy("root"));
    assertEquals(List.of("/", "/a/", "/a/x/"), seenBy("writer"));
    assertEquals(List.of("/", "/b/"), seenBy("reader"));
    Optional<ErrorCode> denied = Optional.of(ErrorCode.PERMISSION_DENIED);
    assertEquals(denied, users.refusal(users.as("writer").quotaSet(limits("/a/", 0, 9), TIMEOUT)));
    assertEquals(denied, users.refusal(users.as("writer").quotaRemove(REMOVE, TIMEOUT)));
    assertEquals(
        Optional.of(ErrorCode.USER_EMPTY),
        users.refusal(users.asNobody().quotaList(QuotaListRequest.getDefaultInstance(), TIMEOUT)));
  }
}
