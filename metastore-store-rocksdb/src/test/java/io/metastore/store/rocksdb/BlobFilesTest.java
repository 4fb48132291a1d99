package io.metastore.store.rocksdb;

import static io.metastore.store.rocksdb.BlobStores.blobFiles;
import static io.metastore.store.rocksdb.BlobStores.key;
import static io.metastore.store.rocksdb.BlobStores.put;
import static io.metastore.store.rocksdb.BlobStores.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.blob.BlobFileEngine;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the format, the checkpoints and the damage of a store with blob files. */
final class BlobFilesTest {
  private static final int BYTES = NativeOptions.BLOB_BYTES_MIN;
  private static final int COMPRESSION_AT = 13;

  private final RocksDbEngineProvider provider = new RocksDbEngineProvider();

  @TempDir Path store;
  @TempDir Path temp;

  /** Writes a blob file with two values. */
  private Path fill(StorageEngine engine) {
    put(engine, 1, value(1, BYTES));
    put(engine, 2, new byte[BYTES]);
    engine.flush();
    return blobFiles(store).getLast();
  }

  private static byte[] get(StorageEngine engine, int key) {
    try (StorageView view = engine.view()) {
      return view.get(Keyspace.CURRENT, key(key)).orElseThrow();
    }
  }

  private static String format(Path directory) throws IOException {
    return Files.readString(directory.resolve("ENGINE"));
  }

  private static void assertDamaged(Path file, Executable read) {
    StorageException failure = assertThrows(StorageException.class, read);
    assertTrue(failure.isDamage(), failure::toString);
    assertTrue(failure.toString().contains(String.valueOf(file.getFileName())), failure::toString);
  }

  private static Executable verification(StorageEngine engine) {
    return () -> engine.verifications().forEach(Runnable::run);
  }

  @Test
  void blobFilesBeginWhenTheyAreAllowedAndGoOnAfterARestart() throws IOException {
    try (var engine = (BlobFileEngine) provider.open(StorageOptions.of(store))) {
      put(engine, 0, value(0, 100_000));
      engine.flush();
      assertEquals(List.of(), blobFiles(store));
      assertEquals("rocksdb 1\n", format(store));

      engine.allowBlobFiles();
      assertEquals("rocksdb 2\nrelease=0.8.0\n", format(store));
      put(engine, 1, value(1, BYTES - 1));
      engine.flush();
      assertEquals(List.of(), blobFiles(store));
      put(engine, 2, value(2, BYTES));
      engine.flush();
      assertEquals(1, blobFiles(store).size());
    }
    try (StorageEngine engine = provider.open(StorageOptions.of(store))) {
      List<Path> before = blobFiles(store);
      put(engine, 3, value(3, BYTES));
      engine.flush();
      assertFalse(before.containsAll(blobFiles(store)));
      assertArrayEquals(value(0, 100_000), get(engine, 0));
      assertArrayEquals(value(2, BYTES), get(engine, 2));
    }
  }

  @Test
  void theFirstRowOfValuesRaisesTheFormatOfTheStoreAndOfItsCheckpoints() throws IOException {
    try (var engine = BlobStores.open(store)) {
      fill(engine);
      engine.checkpoint(temp.resolve("before"));
      assertEquals("rocksdb 2\nrelease=0.8.0\n", format(store));
      WriteBatch batch = new WriteBatch();
      batch.put(Keyspace.VALUES, key(1), new byte[BYTES]);
      engine.commit(batch);
      assertEquals("rocksdb 3\nrelease=0.9.0\n", format(store));
      engine.checkpoint(temp.resolve("after"));
    }
    assertTrue(Files.size(blobFiles(store).getLast()) > BYTES, "it is not compressed");
    provider.restore(temp.resolve("before"), temp.resolve("earlier"));
    provider.restore(temp.resolve("after"), temp.resolve("later"));
    assertEquals("rocksdb 2\nrelease=0.8.0\n", format(temp.resolve("earlier")));
    assertEquals(format(store), format(temp.resolve("later")));
  }

  @Test
  void aReadOfSeveralKeysReportsDamage() throws IOException {
    try (var engine = BlobStores.open(store)) {
      Path file = fill(engine);
      byte[] changed = Files.readAllBytes(file);
      changed[BYTES / 2] ^= 1;
      Files.write(file, changed);
      try (StorageView view = engine.view()) {
        Executable read = () -> view.getAll(Keyspace.CURRENT, List.of(key(2), key(1)));
        assertTrue(assertThrows(StorageException.class, read).isDamage());
      }
    }
  }

  @Test
  void aBatchOfValuesIsVerifiedUntilItWasFoundIntact() throws IOException {
    try (var engine = BlobStores.open(store)) {
      WriteBatch batch = new WriteBatch();
      batch.put(Keyspace.VALUES, key(1), value(1, BYTES));
      engine.commit(batch);
      engine.flush();
      Path file = blobFiles(store).getLast();
      byte[] intact = Files.readAllBytes(file);
      byte[] changed = intact.clone();
      changed[BYTES / 2] ^= 1;
      Files.write(file, changed);
      try (StorageView view = engine.view()) {
        Executable read = () -> view.getAll(Keyspace.VALUES, List.of(key(2), key(1)));
        assertTrue(assertThrows(StorageException.class, read).isDamage());
        assertTrue(
            assertThrows(StorageException.class, read).isDamage(), "a failure counts as no check");
        Files.write(file, intact);
        for (int round = 0; round < 2; round++) {
          var values = view.getAll(Keyspace.VALUES, List.of(key(2), key(1), key(3)));
          assertArrayEquals(
              new byte[][] {null, value(1, BYTES), null},
              values.stream().map(value -> value.orElse(null)).toArray());
        }
      }
    }
  }

  @Test
  void aTableThatWasReadWithoutItsChecksumsDoesNotServeLaterReads() throws IOException {
    List<byte[]> keys = IntStream.range(0, 2000).mapToObj(BlobStores::key).toList();
    byte[] value = value(1, NativeOptions.PACKED_BLOB_BYTES_MIN);
    try (var engine = BlobStores.open(store)) {
      WriteBatch batch = new WriteBatch();
      keys.forEach(key -> batch.put(Keyspace.VALUES, key, value));
      engine.commit(batch);
      try (StorageView view = engine.view()) {
        assertEquals(keys.size(), view.getAll(Keyspace.VALUES, keys).size());
      }
      engine.flush();
      Path table =
          Stream.of(store.toFile().listFiles((folder, name) -> name.endsWith(".sst")))
              .max(Comparator.comparingLong(File::length))
              .orElseThrow()
              .toPath();
      byte[] intact = Files.readAllBytes(table);
      byte[] changed = intact.clone();
      // The type of a row: 0x11 for a blob, followed by the sequence number 0x0671 in seven bytes.
      changed[new String(intact, StandardCharsets.ISO_8859_1).indexOf("\021\161\006\0\0\0\0\0")] ^=
          1;
      try (StorageView view = engine.view()) {
        Files.write(table, changed);
        assertThrows(StorageException.class, () -> view.getAll(Keyspace.VALUES, keys));
        Files.write(table, intact);
        keys.forEach(key -> assertArrayEquals(value, view.get(Keyspace.VALUES, key).orElseThrow()));
      }
    }
  }

  @Test
  void nearlyAllValuesOfALongListStayVerified() {
    VerifiedValues verified = new VerifiedValues(() -> 0);
    Random random = new Random(1);
    List<byte[]> keys = random.ints(20_000, 0, 100_000).mapToObj(BlobStores::key).toList();
    keys.forEach(verified::add);
    long lost = keys.stream().filter(key -> !verified.contains(key)).count();
    assertTrue(lost < 100, lost + " are lost");
  }

  @Test
  void aValueIsVerifiedAgainInTheNextMinute() {
    AtomicLong nanos = new AtomicLong();
    VerifiedValues verified = new VerifiedValues(nanos::get);
    verified.add(key(1));
    assertTrue(verified.contains(key(1)));
    assertFalse(verified.contains(key(2)));
    nanos.set(TimeUnit.MINUTES.toNanos(1));
    assertFalse(verified.contains(key(1)));
  }

  @Test
  void aFileThatACrashLeftUnfinishedIsDeleted() throws IOException {
    Path file;
    try (var engine = BlobStores.open(store)) {
      file = fill(engine);
    }
    Files.write(store.resolve("000999.blob"), Arrays.copyOf(Files.readAllBytes(file), BYTES));
    // A file of the store stays, even if it has lost its end too.
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), BYTES));
    BlobStores.open(store).close();
    assertEquals(List.of(file), blobFiles(store));
  }

  @Test
  void aLaterFormatIsRefused() throws IOException {
    BlobStores.open(store).close();
    Files.writeString(store.resolve("ENGINE"), "rocksdb 4\nrelease=9.0.0\n");
    assertTrue(assertThrows(StorageException.class, () -> BlobStores.open(store)).isNewerFormat());
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "lz4", "zstd"})
  void aCheckpointAndItsRestoreLinkTheFiles(String compression) throws IOException {
    Path checkpoint = temp.resolve("checkpoint");
    Path restored = temp.resolve("restored");
    Path file;
    try (var engine =
        BlobStores.open(new StorageOptions(store, Map.of("compression", compression)))) {
      file = fill(engine);
      engine.checkpoint(checkpoint);
    }
    assertEquals(compression.equals("none"), Files.size(file) > 2 * BYTES);
    provider.restore(checkpoint, restored);
    assertTrue(Files.isSameFile(file, restored.resolve(file.getFileName())));
    assertEquals(format(store), format(restored));
    try (StorageEngine engine = provider.open(StorageOptions.of(restored))) {
      assertArrayEquals(value(1, BYTES), get(engine, 1));
    }
  }

  @Test
  void aRestoreRefusesADamagedFile() throws IOException {
    Path checkpoint = temp.resolve("checkpoint");
    try (var engine = BlobStores.open(store)) {
      Path file = fill(engine);
      engine.checkpoint(checkpoint);
      byte[] content = Files.readAllBytes(file);
      content[content.length / 2] ^= 1;
      Files.write(file, content);
    }
    var refusal =
        assertThrows(
            StorageException.class, () -> provider.restore(checkpoint, temp.resolve("to")));
    assertTrue(refusal.toString().contains(".blob has a checksum mismatch"), refusal::toString);
  }

  @Test
  void theVerificationFindsEachChangedByteAndEachCut() throws Throwable {
    try (var engine = BlobStores.open(store)) {
      Path file = fill(engine);
      byte[] intact = Files.readAllBytes(file);
      Runnable step =
          engine.verifications().get(engine.verifications().size() - 1); // blob files come last
      for (int at = 0; at < intact.length; at += at < 100 || at > BYTES ? 1 : 97) {
        byte[] changed = intact.clone();
        changed[at] ^= (byte) (1 << (at % Byte.SIZE));
        Files.write(file, changed);
        assertDamaged(file, step::run);
        Files.write(file, Arrays.copyOf(intact, at));
        assertDamaged(file, step::run);
        assertTrue(engine.lacksBlobs());
      }
      Files.write(file, intact);
      verification(engine).execute();
      assertFalse(engine.lacksBlobs());
    }
  }

  @Test
  void aCollectionGivesADamagedValueNoNewChecksum() throws IOException {
    try (var engine = BlobStores.open(store)) {
      put(engine, 3, value(3, BYTES / 2 * 3));
      Path file = fill(engine);
      put(engine, 3, new byte[1]);
      byte[] changed = Files.readAllBytes(file);
      changed[BYTES / 2] ^= 1;
      Files.write(file, changed);
      var failure = assertThrows(ExecutionException.class, () -> engine.reclaimSpace().get());
      assertTrue(assertInstanceOf(StorageException.class, failure.getCause()).isDamage());
      assertDamaged(file, verification(engine));
    }
  }

  /** No checksum covers this byte. */
  @Test
  void aHeaderThatNamesAnotherCompressionGivesNoWrongValue() throws IOException {
    try (var engine = BlobStores.open(store)) {
      Path file = fill(engine);
      byte[] changed = Files.readAllBytes(file);
      changed[COMPRESSION_AT] = 0;
      Files.write(file, changed);
      assertTrue(assertThrows(StorageException.class, () -> get(engine, 1)).isDamage());
    }
  }

  @Test
  void aStoreWithoutABlobFileOpensAndEachUseOfTheFileIsDamage() throws IOException {
    Path file;
    try (var engine = BlobStores.open(store)) {
      put(engine, 0, value(0, 10));
      file = fill(engine);
    }
    Files.delete(file);
    try (var engine = BlobStores.open(store)) {
      assertTrue(engine.lacksBlobs());
      assertDamaged(file, () -> get(engine, 1));
      assertDamaged(file, verification(engine));
      assertArrayEquals(value(0, 10), get(engine, 0));
    }
  }
}
