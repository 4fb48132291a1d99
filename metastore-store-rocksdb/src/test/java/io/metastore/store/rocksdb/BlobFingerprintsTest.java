package io.metastore.store.rocksdb;

import static io.metastore.store.rocksdb.BlobStores.blobFiles;
import static io.metastore.store.rocksdb.BlobStores.key;
import static io.metastore.store.rocksdb.BlobStores.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with an intact blob file of another age, which differs only in its middle. */
final class BlobFingerprintsTest {
  private static final int BYTES = 20_000;

  private final RocksDbEngineProvider provider = new RocksDbEngineProvider();

  @TempDir Path store;
  @TempDir Path temp;

  private void writeTwoAges(StorageEngine engine, Keyspace keyspace) {
    for (int age = 1; age <= 2; age++) {
      WriteBatch batch = new WriteBatch();
      for (int n = 0; n < 3; n++) {
        batch.put(keyspace, key(n), value(n == 1 ? age : 0, BYTES));
      }
      engine.commit(batch);
      engine.flush();
    }
  }

  private Path replaceByTheOlder() throws IOException {
    List<Path> files = blobFiles(store);
    return rewrite(files.getLast(), Files.readAllBytes(files.getFirst()));
  }

  private static Path rewrite(Path file, byte[] content) throws IOException {
    return Files.setLastModifiedTime(Files.write(file, content), FileTime.fromMillis(1000));
  }

  private static byte[] get(StorageEngine engine, Keyspace keyspace, int key) {
    try (StorageView view = engine.view()) {
      return view.get(keyspace, key(key)).orElseThrow();
    }
  }

  private static void assertDamage(Executable read) {
    assertTrue(assertThrows(StorageException.class, read).isDamage());
  }

  @ParameterizedTest
  @EnumSource(names = {"CURRENT", "VERSIONS", "VALUES"})
  void aReadFailsUntilTheRightFileIsBack(Keyspace keyspace) throws IOException {
    try (var engine = BlobStores.open(store)) {
      writeTwoAges(engine, keyspace);
    }
    byte[] right = Files.readAllBytes(blobFiles(store).getLast());
    Path file = replaceByTheOlder();
    try (var engine = BlobStores.open(store)) {
      assertDamage(() -> get(engine, keyspace, 1));
      assertTrue(engine.lacksBlobs());
    }
    rewrite(file, right);
    try (var engine = BlobStores.open(store)) {
      assertArrayEquals(value(2, BYTES), get(engine, keyspace, 1));
    }
  }

  @Test
  void aSalvageGetsNoOlderValue() throws IOException {
    try (var engine = BlobStores.open(store)) {
      writeTwoAges(engine, Keyspace.CURRENT);
    }
    replaceByTheOlder();
    try (var engine =
        RocksDbEngine.openDamaged(store, RocksDbSettings.of(StorageOptions.of(store)))) {
      assertDamage(() -> get(engine, Keyspace.CURRENT, 1));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CURRENT", "VALUES"})
  void theVerificationAndTheRestoreOfALaterCheckpointFail(Keyspace keyspace) throws IOException {
    try (var engine = BlobStores.open(store)) {
      writeTwoAges(engine, keyspace);
      Path file = replaceByTheOlder();
      assertDamage(() -> engine.verifications().forEach(Runnable::run));
      engine.checkpoint(temp.resolve("checkpoint"));
      var refusal =
          assertThrows(
              StorageException.class,
              () -> provider.restore(temp.resolve("checkpoint"), temp.resolve("restored")));
      assertTrue(refusal.toString().contains(file.getFileName() + " is not"), refusal::toString);
    }
  }

  /** Earlier releases wrote no list. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoreWithoutAnIntactListGetsOne(boolean damaged) throws IOException {
    try (var engine = BlobStores.open(store)) {
      writeTwoAges(engine, Keyspace.CURRENT);
    }
    Files.delete(store.resolve("BLOBS"));
    if (damaged) {
      Files.writeString(store.resolve("BLOBS"), "damaged\n");
    }
    try (var engine = BlobStores.open(store)) {
      engine.flush();
    }
    replaceByTheOlder();
    try (var engine = BlobStores.open(store)) {
      assertDamage(() -> get(engine, Keyspace.CURRENT, 1));
    }
  }

  @Test
  void aDamagedFileKeepsItsOtherValues() throws IOException {
    try (var engine = BlobStores.open(store)) {
      writeTwoAges(engine, Keyspace.CURRENT);
    }
    Path file = blobFiles(store).getLast();
    byte[] content = Files.readAllBytes(file);
    content[60] ^= 1; // in the checksum of the first value
    rewrite(file, content);
    try (var engine = BlobStores.open(store)) {
      assertFalse(engine.lacksBlobs());
      assertDamage(() -> get(engine, Keyspace.CURRENT, 0));
      assertArrayEquals(value(2, BYTES), get(engine, Keyspace.CURRENT, 1));
    }
  }
}
