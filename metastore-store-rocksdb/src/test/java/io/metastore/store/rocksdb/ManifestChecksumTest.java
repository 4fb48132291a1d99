package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManifestChecksumTest {
  @TempDir Path directory;

  @BeforeEach
  void writeChecksum() throws IOException {
    Files.writeString(directory.resolve("CURRENT"), "MANIFEST-000005\n");
    Files.writeString(directory.resolve("MANIFEST-000005"), "one edit, another edit");
    ManifestChecksum.write(directory);
  }

  @Test
  void everyChangedBitOfTheManifestIsFound() throws IOException {
    everyChangedBitIsFound("MANIFEST-000005");
  }

  @Test
  void everyChangedBitOfTheChecksumFileIsFound() throws IOException {
    everyChangedBitIsFound("FLUSHED");
  }

  private void everyChangedBitIsFound(String name) throws IOException {
    Path file = directory.resolve(name);
    byte[] content = Files.readAllBytes(file);
    for (int bit = 0; bit < content.length * 8; bit++) {
      byte[] changed = content.clone();
      changed[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(file, changed);
      String message =
          String.valueOf(
              assertThrows(StorageException.class, () -> ManifestChecksum.check(directory))
                  .getMessage());
      assertTrue(message.startsWith(file + " is damaged"), message);
    }
  }

  @Test
  @Tag("long")
  void aManifestLargerThanAnyArrayIsChecked() throws IOException {
    try (var manifest = new RandomAccessFile(directory.resolve("MANIFEST-000005").toFile(), "rw")) {
      manifest.setLength(1L << 31);
      ManifestChecksum.write(directory);
      manifest.seek(manifest.length() - 1);
      manifest.write(1);
    }
    assertThrows(StorageException.class, () -> ManifestChecksum.check(directory));
  }

  @Test
  void manifestMayGrowAfterItsChecksum() throws IOException {
    Path manifest = directory.resolve("MANIFEST-000005");
    Files.writeString(manifest, Files.readString(manifest) + ", and half an ed");
    ManifestChecksum.check(directory);
  }

  @Test
  void manifestBegunAfterTheChecksumPasses() throws IOException {
    Files.writeString(directory.resolve("CURRENT"), "MANIFEST-000009\n");
    Files.writeString(directory.resolve("MANIFEST-000009"), "all edits");
    ManifestChecksum.check(directory);
  }

  @Test
  void storeWithoutAChecksumPasses() throws IOException {
    Files.delete(directory.resolve("FLUSHED"));
    ManifestChecksum.check(directory);
  }
}
