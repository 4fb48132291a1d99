package io.metastore.core.prefixquota;

import static io.metastore.core.StoreUnderTest.put;
import static io.metastore.core.prefixquota.QuotaProposals.limits;
import static io.metastore.core.prefixquota.QuotaProposals.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.Ops;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.QuotaRecords;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.mvcc.PublishedView;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas in a state machine. QuotaModelTest has the random histories. */
final class QuotaLedgerTest {
  private StoreUnderTest store;

  @BeforeEach
  void open(@TempDir Path folder) {
    store = StoreUnderTest.open("memory", folder);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void count() throws InterruptedException {
    try (PublishedView view = store.view()) {
      store.done(QuotaRecounter.next(view).orElseThrow().toBuilder());
    }
  }

  private QuotaStatus quota() {
    try (PublishedView view = store.view()) {
      return QuotaRows.list(view).getFirst();
    }
  }

  private String refusal(Proposal.Builder proposal) {
    return assertInstanceOf(Reply.Refused.class, store.propose(proposal)).message();
  }

  @Test
  void refusalNamesPrefixLimitAndRemedy() throws Exception {
    store.done(set("/a/", 200, 1));
    count();
    store.done(put("/a/1", "x".repeat(14)));
    store.done(put("/a/1", "x".repeat(64)));

    assertEquals(
        "metastore: quota exceeded: the prefix \"/a/\" may hold 1 keys and has 1; delete keys"
            + " there, or ask an administrator to raise the quota (`metastore quota set`)",
        refusal(put("/a/2", "")));
    assertEquals(
        "metastore: quota exceeded: the prefix \"/a/\" may hold 200 bytes and has 150 (50 of them"
            + " history), and this write needs 51; ask an administrator to raise the quota"
            + " (`metastore quota set`), or delete keys and wait for a compaction. Only a"
            + " compaction frees bytes, and it removes the old history of all prefixes",
        refusal(put("/a/1", "x".repeat(15))));
    assertTrue(refusal(put("/a/1", "x".repeat(200))).contains("needs 236; write less, or ask"));
    store.done(put("/a/1", "x".repeat(14)));
    assertEquals(0, store.stateMachine().state().alarms());
  }

  @Test
  void deleteFreesAKeyForAPutBesideItUnlessTheKeyIsPutAgain() throws Exception {
    store.done(set("/a/", 0, 1));
    count();
    store.done(put("/a/1", ""));
    var again = Ops.txn(Ops.delete("/a/", Texts.NO_END), Ops.put("/a/1", ""), Ops.put("/a/2", ""));
    var moved = Ops.txn(Ops.put("/a/2", ""), Ops.delete("/a/1"));

    assertEquals(
        Optional.of(ErrorCode.QUOTA_EXCEEDED), store.refusal(Proposal.newBuilder().setTxn(again)));
    assertEquals(Optional.empty(), store.refusal(Proposal.newBuilder().setTxn(moved)));
    assertEquals(1, quota().getKeys());
  }

  @Test
  void newQuotaLimitsTheWritesSinceItWasSetUntilItIsCounted() throws Exception {
    store.done(put("/a/old", ""));
    store.done(set("/a/", 0, 1));

    store.done(put("/a/1", ""));

    assertTrue(refusal(put("/a/2", "")).endsWith("Its use is being counted, and may change"));
    assertEquals(List.of(false, 1L), List.of(quota().getComplete(), quota().getKeys()));
    count();
    assertEquals(List.of(true, 2L), List.of(quota().getComplete(), quota().getKeys()));
  }

  @Test
  void useOutlastsTheRewriteOfTheTableAndRestarts() throws Exception {
    store.done(set("/a/", 0, 10_000));
    count();
    for (int keys = 1; keys < 2 * QuotaLedger.UPDATES_MAX + 50; keys++) {
      store.done(put("/a/" + keys, ""));
      if (keys % 300 == 0) {
        store.engine().flush();
        store.restart();
      }
      assertEquals(keys, quota().getKeys());
    }
    assertTrue(store.stateMachine().query(QuotaRows::countUpdates) < 50);
  }

  @Test
  void storeWithoutQuotasHasNoRowOfThem() {
    store.done(put("/a/1", ""));
    store.done(QuotaProposals.remove("/a/"));

    assertFalse(store.stateMachine().query(QuotaRows::exist));
  }

  @Test
  void mirrorTakesAllOfItsSourceAndIsCountedAfterTheCutOver() throws Exception {
    store.done(set("/a/", 0, 1));
    count();
    MirrorCommand.Builder command = MirrorCommand.newBuilder().setSource(1);
    command.getClearBuilder();
    store.done(Proposal.newBuilder().setMirror(command));
    var piece = command.setAfter(1).getPieceBuilder().setRevision(3);
    for (int revision = 2; revision <= 3; revision++) {
      piece
          .addVersionsBuilder()
          .getKeyValueBuilder()
          .setKey(Texts.bytes("/a/" + revision))
          .setCreateRevision(revision)
          .setModRevision(revision)
          .setVersion(1);
    }
    store.done(Proposal.newBuilder().setMirror(command));
    assertFalse(quota().getComplete());
    command.setAfter(2).getEndBuilder();
    store.done(Proposal.newBuilder().setMirror(command));

    count();

    assertEquals(List.of(2L, 72L), List.of(quota().getKeys(), quota().getBytes()));
    assertEquals(Optional.of(ErrorCode.QUOTA_EXCEEDED), store.refusal(put("/a/4", "")));
  }

  @Test
  void salvagedStoreIsCountedAgain() throws Exception {
    store.done(set("/a/", 0, 5));
    count();
    store.done(put("/a/1", ""));

    QuotaRows.forgetUse(store.engine());
    store.stateMachine().reload();

    assertEquals(List.of(false, 0L), List.of(quota().getComplete(), quota().getKeys()));
    count();
    store.done(put("/a/2", ""));
    assertEquals(2, quota().getKeys());
  }

  @Test
  void fullTableTakesNewLimitsButNoNewPrefix() {
    QuotaRecords.Builder table = QuotaRecords.newBuilder();
    for (int i = 0; i < QuotaCommands.QUOTAS_MAX; i++) {
      table.addQuotasBuilder().setLimits(limits("/%04d/".formatted(i), 0, 1));
    }
    QuotaAccounts full = new QuotaAccounts(table.build());

    QuotaRecords changed = QuotaCommands.set(full, limits("/0007/", 9, 0));

    assertEquals(limits("/0007/", 9, 0), changed.getQuotas(7).getLimits());
    var refused =
        assertThrows(MetastoreException.class, () -> QuotaCommands.set(full, limits("/", 9, 0)));
    assertEquals(ErrorCode.QUOTA_INVALID, refused.code());
  }
}
