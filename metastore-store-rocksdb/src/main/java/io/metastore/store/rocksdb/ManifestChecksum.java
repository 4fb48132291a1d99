package io.metastore.store.rocksdb;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Checksum of the manifest, RocksDB's list of its data files, as of the last flush. The file {@code
 * FLUSHED} holds the manifest's name, length and CRC32C.
 *
 * <p>RocksDB takes a manifest that ends within a record for one that a crash cut short, and uses
 * the records before. One damaged byte in a record's length therefore loses all later flushes, and
 * opening deletes their files. This checksum finds such damage before RocksDB opens the store. Not
 * thread-safe.
 */
final class ManifestChecksum {
  private static final String FILE = "FLUSHED";
  private static final String NEW_FILE = "FLUSHED.new";
  private static final String CURRENT = "CURRENT";
  // RocksDB rarely starts a new manifest, when the old one is large: a few attempts suffice.
  private static final int ATTEMPTS = 10;

  private ManifestChecksum() {}

  /** Writes the checksum of the current manifest, and flushes the manifest to the disk. */
  static void write(Path directory) throws IOException {
    DurableFiles.write(directory.resolve(NEW_FILE), describe(directory));
    DurableFiles.replace(directory.resolve(NEW_FILE), directory.resolve(FILE));
  }

  private static byte[] describe(Path directory) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        Path manifest = directory.resolve(current(directory));
        long length = Files.size(manifest);
        DurableFiles.syncContent(manifest);
        return seal(manifest.getFileName() + " " + length + " " + Checksums.of(manifest, length));
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Checks the manifest of a store that is not open yet. A store without a checksum passes, and so
   * does one whose manifest was begun after the checksum was written.
   *
   * @throws StorageException when the manifest or the file with its checksum is damaged
   */
  static void check(Path directory) throws IOException {
    Path checksumFile = directory.resolve(FILE);
    if (!Files.exists(checksumFile) || !Files.exists(directory.resolve(CURRENT))) {
      return;
    }
    byte[] found = Files.readAllBytes(checksumFile);
    List<String> words = List.of(new String(found, StandardCharsets.UTF_8).strip().split(" "));
    if (words.size() != 4 || !Arrays.equals(found, seal(String.join(" ", words.subList(0, 3))))) {
      throw damaged(checksumFile);
    }
    Path manifest = directory.resolve(words.get(0));
    if (!words.get(0).equals(current(directory)) || !Files.exists(manifest)) {
      return;
    }
    long length = Long.parseLong(words.get(1));
    if (Files.size(manifest) < length || !Checksums.of(manifest, length).equals(words.get(2))) {
      throw damaged(manifest);
    }
  }

  static StorageException damaged(Path file) {
    return StorageException.damage(file + " is damaged" + RocksDbErrors.DAMAGE_ADVICE, null);
  }

  static String current(Path directory) throws IOException {
    return Files.readString(directory.resolve(CURRENT), StandardCharsets.ISO_8859_1).strip();
  }

  private static byte[] seal(String text) {
    String checksum = Checksums.of(text.getBytes(StandardCharsets.UTF_8));
    return (text + " " + checksum + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
