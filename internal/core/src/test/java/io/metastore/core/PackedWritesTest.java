package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.StoreRig.put;
import static io.metastore.core.StoreRig.refusal;
import static io.metastore.core.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LogCommand;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MirrorClear;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.value.PackedPuts;
import io.metastore.core.value.PackedValue;
import io.metastore.core.value.ProposalPacking;
import io.metastore.core.version.ClusterVersion;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the log gets of a large value, and what clients see of it. */
class PackedWritesTest {
  private static final String LARGE = "large ".repeat(10_000);

  private StoreRig rig;
  private ReplicatedStore store;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    rig = new StoreRig(directory);
    store = rig.withKeyLimit(0);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  @Test
  void valuesArePackedOnlyFromVersion8On() throws Exception {
    PutRequest request = put("a", LARGE).build();
    Proposal plain = Proposal.newBuilder().setPut(request).build();
    raise(ClusterVersion.V7);
    store.put(request, TIMEOUT).get();
    assertEquals(plain, proposed());

    raise(ClusterVersion.V8);
    store.put(request, TIMEOUT).get();
    assertTrue(proposed().getSerializedSize() < 1000);
    assertEquals(LARGE, get("a"));
    assertEquals(LogCommand.cost(plain), LogCommand.cost(proposed()));
    assertEquals(plain.getSerializedSize(), ProposalPacking.unpackedSize(proposed()));
    assertEquals(proposed(), throughTheLog(proposed()));
  }

  @Test
  void shorterValuesStayAsTheyAre() throws Exception {
    raise(ClusterVersion.V8);
    String value = LARGE.substring(0, PackedValue.LENGTH_MIN - 1);
    TxnRequest txn = Ops.txn(Ops.put("a", value), Ops.put("b", value)).build();
    store.txn(txn, TIMEOUT).get();
    assertEquals(Proposal.newBuilder().setTxn(txn).build(), proposed());
  }

  @Test
  void putsInBothBranchesOfNestedTransactionsArePacked() throws Exception {
    raise(ClusterVersion.V8);
    TxnRequest.Builder inner =
        Ops.txn(Ops.put("b", LARGE + 1))
            .addCompare(Ops.hasValue("none", ""))
            .addFailure(Ops.put("b", LARGE + 2));
    TxnRequest txn =
        Ops.txn(Ops.put("a", LARGE), Ops.put("small", "1"), Ops.nested(inner), Ops.delete("x"))
            .build();
    store.txn(txn, TIMEOUT).get();
    assertTrue(proposed().getSerializedSize() < 3000);
    assertEquals(List.of(LARGE, "1", LARGE + 2), List.of(get("a"), get("small"), get("b")));
  }

  @Test
  void limitOfARequestGoesByTheUnpackedValue() {
    raise(ClusterVersion.V8);
    assertEquals(
        ErrorCode.REQUEST_TOO_LARGE,
        refusal(store.put(put("a", LARGE.repeat(20)).build(), TIMEOUT)));
  }

  @Test
  void clientCannotDeclareItsValuePacked() throws Exception {
    for (ClusterVersion version : List.of(ClusterVersion.V7, ClusterVersion.V8)) {
      raise(version);
      store.put(declaredPacked("a").build(), TIMEOUT).get();
      assertEquals("plain", get("a"));
      TxnRequest.Builder inner = Ops.txn(Ops.put(declaredPacked("b")), Ops.put("c", LARGE));
      store.txn(Ops.txn(Ops.nested(inner)).build(), TIMEOUT).get();
      assertEquals("plain", get("b"));
    }
  }

  @Test
  void declarationThatAnEarlierReleaseHasLoggedIsIgnored() {
    Proposal logged = throughTheLog(Texts.put(declaredPacked("a")));
    assertEquals(Optional.empty(), PackedPuts.packed(logged.getPut()));
  }

  @Test
  void versionsForAMirrorArePacked() throws Exception {
    raise(ClusterVersion.V8);
    MirrorCommand.Builder command = MirrorCommand.newBuilder().setSource(7);
    store.mirror(command.setClear(MirrorClear.getDefaultInstance()).build(), TIMEOUT).get();
    MirrorPiece.Builder piece =
        MirrorPiece.newBuilder()
            .setRevision(3)
            .addVersions(version("a", LARGE, 2))
            .addVersions(version("b", "plain", 3).setLength(100).setCodec(1));
    store.mirror(command.setAfter(1).setPiece(piece).build(), TIMEOUT).get();
    assertTrue(proposed().getSerializedSize() < 1000);
    assertEquals(List.of(LARGE, "plain"), List.of(get("a"), get("b")));
  }

  private static BackupVersion.Builder version(String key, String value, long revision) {
    return BackupVersion.newBuilder()
        .setKeyValue(
            KeyValue.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setVersion(1)
                .setCreateRevision(revision)
                .setModRevision(revision));
  }

  private static PutRequest.Builder declaredPacked(String key) {
    return put(key, "plain").setMetastoreLength(100).setMetastoreCodec(1);
  }

  private static Proposal throughTheLog(Proposal proposal) {
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, 1), List.of(proposal));
    return EntryCodec.proposals(ByteBuffer.wrap(entry)).getFirst();
  }

  private void raise(ClusterVersion version) {
    MemberCommand.Builder command = MemberCommand.newBuilder().setVersion(version.record());
    var _ = rig.consensus.propose(Proposal.newBuilder().setMember(command).build(), TIMEOUT);
  }

  private Proposal proposed() {
    return rig.consensus.proposals.getLast();
  }

  private String get(String key) throws Exception {
    return store
        .range(Texts.range(key).setSerializable(true).build(), TIMEOUT)
        .get()
        .getKvs(0)
        .getValue()
        .toStringUtf8();
  }
}
