package io.metastore.core.mvcc;

import static io.metastore.core.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.Engines;
import io.metastore.core.Ops;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.backup.store.ReadableStore;
import io.metastore.core.compact.PurgeStep;
import io.metastore.core.compact.StoreHash;
import io.metastore.core.digest.ChangeDigests;
import io.metastore.core.message.Compare;
import io.metastore.core.message.KeySizesRequest;
import io.metastore.core.message.MirrorClear;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.txn.Txns;
import io.metastore.core.value.PackedValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of where large values are stored, and of who loads them. */
final class SeparateValuesTest {
  private static final String LARGE = "x".repeat(PackedValue.LENGTH_MIN);
  private static final String OTHER = "y".repeat(PackedValue.LENGTH_MIN);

  private final Path directory;
  private final DrainedStore store;

  SeparateValuesTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    store = new DrainedStore(folder("store"));
  }

  private Path folder(String name) throws IOException {
    return Files.createDirectory(directory.resolve(name));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private int values() {
    return ValueInvariant.check(store.view().view());
  }

  private int loads() {
    return store.engine().gets(Keyspace.VALUES);
  }

  private void compact() {
    store.drain(StoreUnderTest.compaction(store.state().revision()).build());
    store.maintain(PurgeStep.next(store.view(), 1000).orElseThrow().batch());
  }

  @Test
  void layoutChangesWithTheClusterVersionWithinADrain() {
    store.drain(
        Texts.put("a", LARGE),
        Texts.put("a", OTHER),
        Texts.finalizeUpgrade(),
        Texts.put("b", LARGE),
        Texts.put("c", LARGE.substring(1)));
    assertEquals(1, values());
    store.put("a", "small");
    assertEquals(2, values(), "the replaced value has left its record");
    assertEquals(bytes(OTHER), store.range(Texts.range("a").setRevision(3)).getKvs(0).getValue());
    compact();
    assertEquals(1, values());
  }

  @Test
  void whatNeedsNoValueLoadsNone() {
    store.drain(Texts.finalizeUpgrade(), Texts.put("a", LARGE), Texts.put("b", LARGE));
    store.put("a", OTHER);
    store.delete(Texts.delete("b"));
    store.range(Texts.everything().setKeysOnly(true));
    store.range(Texts.everything().setCountOnly(true).setRevision(3));
    store.range(Texts.everything().setMaxModRevision(1));
    assertFalse(store.txn(Ops.txn().addCompare(Ops.isAbsent("a"))).getSucceeded());
    assertFalse(store.txn(Ops.txn().addCompare(Ops.hasValue("a", "short"))).getSucceeded());
    Compare.Builder differs = Ops.hasValue("a", "short").setResult(Compare.CompareResult.NOT_EQUAL);
    assertTrue(store.txn(Ops.txn().addCompare(differs)).getSucceeded());
    var sizes =
        KeySizes.read(store.view(), KeySizesRequest.newBuilder().setKey(bytes("a")).build());
    assertEquals(1 + LARGE.length(), sizes.getSizes(0).getHistoryBytes());
    assertEquals(1 + LARGE.length(), sizes.getSizes(1).getBytes());
    ReplyRoom room = new ReplyRoom(LARGE.length() * 3L / 2);
    RangeReader.range(store.view(), Texts.everything().setRevision(3).build(), room);
    assertTrue(room.isExceeded());
    compact();
    assertEquals(0, loads());
    assertEquals(bytes(OTHER), store.get("a").getValue());
    assertEquals(1, loads());
  }

  @Test
  void scanOfLargeValuesIsNotShort() {
    store.drain(Texts.finalizeUpgrade(), Texts.put("a", LARGE.repeat(400)));
    assertFalse(new ScanProbe(store.view().view()).fits(List.of(Texts.everything().build())));
    assertTrue(
        new ScanProbe(store.view().view())
            .fits(List.of(Texts.everything().setKeysOnly(true).build())));
  }

  @Test
  void conditionOnARevisionOfLargeValuesIsShort() {
    store.drain(Texts.finalizeUpgrade(), Texts.put("a", LARGE.repeat(400)));
    assertTrue(isShort(Ops.txn().addCompare(Ops.isAbsent("a")).build()));
    assertFalse(isShort(Ops.txn().addCompare(Ops.hasValue("a", LARGE)).build()));
  }

  private boolean isShort(TxnRequest txn) {
    return new ScanProbe(store.view().view()).fits(Txns.reads(txn));
  }

  private void damage(long revision, String how) {
    byte[] key = new Revision(revision, 0).encoded();
    WriteBatch batch = new WriteBatch();
    switch (how) {
      case "missing" -> batch.delete(Keyspace.VALUES, key);
      case "empty" -> batch.put(Keyspace.VALUES, key, new byte[0]);
      case "codec" -> batch.put(Keyspace.VALUES, key, new byte[] {77});
      default ->
          batch.put(
              Keyspace.VALUES,
              key,
              SeparateValues.encode(
                  PackedValue.pack(bytes(how.equals("longer") ? LARGE + LARGE : OTHER))));
    }
    store.maintain(batch);
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "empty", "codec", "longer", "other"})
  void valueThatDoesNotMatchItsHeaderIsDamage(String how) throws IOException {
    store.drain(Texts.finalizeUpgrade(), Texts.put("a", LARGE), Texts.put("b", LARGE));
    damage(2, how);
    assertTrue(assertThrows(StorageException.class, () -> store.get("a")).isDamage());
    assertTrue(
        assertThrows(StorageException.class, () -> store.range(Texts.everything())).isDamage());
    assertTrue(
        assertThrows(StorageException.class, () -> StoreHash.kv(store.view(), 0, () -> false))
            .isDamage());
    assertTrue(
        assertThrows(StorageException.class, () -> SeparateValues.verify(store.view().view()))
            .isDamage());
    List<String> missing = new ArrayList<>();
    try (StorageEngine copy = Engines.open(folder("copy"))) {
      new ReadableStore(store.view(), DrainedStore::text, missing::add).copyTo(copy);
      try (PublishedView salvaged = StoreMeta.publish(copy)) {
        assertEquals(1, salvaged.keys());
        assertEquals(1, ValueInvariant.check(salvaged.view()));
      }
    }
    assertEquals(List.of("the key a"), missing);
  }

  @Test
  void membersWithDifferentLayoutsHaveEqualHashesAndDigests() throws IOException {
    try (StoreUnderTest old = StoreUnderTest.open("rocksdb", folder("old"));
        StoreUnderTest young = StoreUnderTest.open("memory", folder("young"))) {
      young.done(Texts.finalizeUpgrade().toBuilder());
      for (int i = 0; i < 2 * ChangeDigests.WINDOW_ENTRIES - 2; i++) {
        old.done(StoreUnderTest.put("k" + i % 100, LARGE + i));
        young.done(StoreUnderTest.put("k" + i % 100, LARGE + i));
      }
      old.done(Texts.finalizeUpgrade().toBuilder());
      for (int i = 0; i <= ChangeDigests.WINDOW_ENTRIES; i++) {
        Proposal.Builder write =
            i % 3 == 0 ? StoreUnderTest.delete("k" + i) : StoreUnderTest.put("k" + i, OTHER);
        old.done(write);
        young.done(write);
      }
      assertEquals(1, old.stateMachine().digests().windows(2).size());
      assertEquals(
          old.stateMachine().digests().windows(2), young.stateMachine().digests().windows(2));
      try (PublishedView one = old.view();
          PublishedView other = young.view()) {
        assertTrue(ValueInvariant.check(one.view()) < ValueInvariant.check(other.view()));
        assertEquals(
            StoreHash.all(one, () -> false).build(), StoreHash.all(other, () -> false).build());
      }
    }
  }

  @Test
  void mirrorThatBeginsAgainLeavesNoValue() {
    MirrorCommand.Builder clear =
        MirrorCommand.newBuilder().setClear(MirrorClear.getDefaultInstance());
    MirrorPiece.Builder piece = MirrorPiece.newBuilder().setRevision(3);
    for (int revision = 2; revision <= 3; revision++) {
      piece
          .addVersionsBuilder()
          .getKeyValueBuilder()
          .setKey(bytes("a"))
          .setValue(bytes(LARGE))
          .setCreateRevision(2)
          .setModRevision(revision)
          .setVersion(revision - 1);
    }
    store.drain(
        Texts.finalizeUpgrade(),
        mirror(0, clear),
        mirror(1, MirrorCommand.newBuilder().setPiece(piece)));
    assertEquals(2, values());
    store.drain(mirror(2, clear));
    assertEquals(0, values());
  }

  private static Proposal mirror(long after, MirrorCommand.Builder command) {
    return Proposal.newBuilder().setMirror(command.setSource(1).setAfter(after)).build();
  }

  @Test
  void eventLacksItsPreviousValueOnlyAfterThePurge() {
    store.drain(Texts.finalizeUpgrade(), Texts.put("a", LARGE));
    KeyRecord first = store.view().current(DrainedStore.key("a")).orElseThrow();
    store.delete(Texts.delete("a"));
    Change early = Change.delete(DrainedStore.key("a"), new Revision(3, 0), first);
    Change late = Change.delete(DrainedStore.key("a"), new Revision(3, 0), first);
    Change.loadPrevious(store.view(), List.of(early));
    compact();
    Change.loadPrevious(store.view(), List.of(late));
    assertEquals(bytes(LARGE), early.message(true).getPrevKv().getValue());
    assertFalse(late.message(true).hasPrevKv());
  }
}
