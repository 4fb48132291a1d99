package io.metastore.store.rocksdb;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Marker files that tell whether a directory holds a store of this engine. {@code ENGINE} marks a
 * complete store, {@code ENGINE.new} one whose creation was begun and can be begun again. A
 * directory with other files but neither marker belongs to another program. Stateless.
 */
final class StoreMarkers {
  private static final String MARKER = "ENGINE";
  private static final String NEW_MARKER = "ENGINE.new";

  // A later format must name the first release that reads it in its second line.
  private static final Pattern NEWER =
      Pattern.compile("rocksdb ([4-9]|[1-9]\\d+)\n(?:release=(\\p{Graph}+)\n)?");

  private StoreMarkers() {}

  /**
   * Checks that the directory holds a store of this engine, or is free for one.
   *
   * @return true when a store must be created in it
   */
  static boolean isNew(Path directory) {
    if (!Files.isDirectory(directory)) {
      throw new StorageException(directory + " is not a directory; create it or name another");
    }
    try {
      if (Files.exists(directory.resolve(MARKER))) {
        var _ = format(directory);
        return false;
      }
      if (isEmpty(directory) || Files.exists(directory.resolve(NEW_MARKER))) {
        return true;
      }
    } catch (IOException e) {
      throw new StorageException("cannot read " + directory + " (" + e + "); make it readable", e);
    }
    throw new StorageException(
        directory
            + " is not empty and holds no store of storage engine rocksdb (file "
            + MARKER
            + " is missing); name the engine that wrote it, or an empty directory; if the file is lost"
            + RocksDbErrors.DAMAGE_ADVICE.substring(1));
  }

  private static StorageException unknown(Path marker, byte[] content) {
    Matcher newer = NEWER.matcher(new String(content, StandardCharsets.US_ASCII));
    return newer.lookingAt()
        ? StorageException.newerFormat(
            marker + " has format " + newer.group(1),
            Objects.requireNonNullElse(newer.group(2), ""))
        : new StorageException(marker + " is damaged" + RocksDbErrors.DAMAGE_ADVICE);
  }

  /**
   * Checks that RocksDB gets a directory's name as it is: its binding writes each half of a
   * character beyond U+FFFF as a character of its own, which is another file.
   */
  static void requireNative(Path directory) {
    if (directory.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
      throw new StorageException(
          "cannot use "
              + directory
              + ": RocksDB takes no characters beyond U+FFFF, such as emoji; name another directory");
    }
  }

  /** Marks the directory as a store in creation; called before anything else is written. */
  static void beginCreation(Path directory) throws IOException {
    DurableFiles.write(directory.resolve(NEW_MARKER), DiskFormat.TABLES.marker());
    DurableFiles.syncDirectory(directory);
  }

  /** Marks the store as complete. */
  static void endCreation(Path directory) throws IOException {
    DurableFiles.replace(directory.resolve(NEW_MARKER), directory.resolve(MARKER));
  }

  /** Returns the format of a complete store. */
  static DiskFormat format(Path directory) {
    try {
      byte[] content = Files.readAllBytes(directory.resolve(MARKER));
      return Stream.of(DiskFormat.values())
          .filter(format -> Arrays.equals(content, format.marker()))
          .findFirst()
          .orElseThrow(() -> unknown(directory.resolve(MARKER), content));
    } catch (IOException e) {
      throw new StorageException("cannot read " + directory + " (" + e + "); make it readable", e);
    }
  }

  /** Marks a store as complete, and as one of a format. */
  static void mark(Path directory, DiskFormat format) throws IOException {
    DurableFiles.write(directory.resolve(NEW_MARKER), format.marker());
    endCreation(directory);
  }

  static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }

  /** Deletes the content of a directory as far as possible, and if asked also the directory. */
  static void clear(Path directory, boolean directoryToo) {
    try {
      if (directoryToo) {
        FileTrees.delete(directory);
      } else {
        FileTrees.deleteContents(directory);
      }
    } catch (IOException e) {
      // Dropped: the caller reports the failure that led to this cleanup.
      return;
    }
  }
}
