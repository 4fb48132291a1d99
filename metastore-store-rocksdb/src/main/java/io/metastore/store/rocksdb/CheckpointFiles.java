package io.metastore.store.rocksdb;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * List of a checkpoint's files, in its file {@code CHECKPOINT}. The list is written last: a
 * checkpoint without it is incomplete.
 *
 * <p>Each line has a file's name, length and CRC32C. Data files have no CRC32C here: computing it
 * would read gigabytes, which the hard links avoid. Each of their blocks or values has its own
 * checksum, which {@link CheckpointRestorer} verifies. The last line is the CRC32C of the lines
 * before. Stateless.
 */
final class CheckpointFiles {
  private static final String LIST = "CHECKPOINT";
  private static final String HEADER = "rocksdb checkpoint 1";
  private static final String TABLE = ".sst";
  private static final String UNCHECKED = "-";

  /** Format of a checkpoint, and the names of its files. */
  record Listed(DiskFormat format, List<String> names) {}

  private CheckpointFiles() {}

  static boolean isData(String name) {
    return name.endsWith(TABLE) || BlobFile.isBlob(name);
  }

  /** Writes the list of all files in the directory, which is a copy of a store of a format. */
  static void write(Path directory, DiskFormat ofStore) throws IOException {
    StringBuilder text = new StringBuilder(HEADER).append('\n');
    try (Stream<Path> files = Files.list(directory)) {
      // A list from an earlier call is not an entry of the new one.
      List<Path> listed = files.filter(file -> !file.endsWith(LIST)).sorted().toList();
      if (ofStore.includes(DiskFormat.VALUES)) {
        text.append(ofStore.checkpointEntry()).append('\n');
      } else if (listed.stream().map(Path::toString).anyMatch(BlobFile::isBlob)) {
        text.append(DiskFormat.BLOBS.checkpointEntry()).append('\n');
      }
      for (Path file : listed) {
        text.append(line(file)).append('\n');
      }
    }
    DurableFiles.write(directory.resolve(LIST), Checksums.seal(text.toString()));
    DurableFiles.syncDirectory(directory);
  }

  /**
   * Checks the lengths and checksums of all listed files.
   *
   * @throws StorageException when the list or a file is missing or damaged
   */
  static Listed verify(Path directory) {
    Path list = directory.resolve(LIST);
    if (!Files.isRegularFile(list)) {
      throw new StorageException(
          directory
              + " holds no complete checkpoint of storage engine rocksdb: "
              + list
              + " is missing; take another one");
    }
    List<String> names = new ArrayList<>();
    DiskFormat format = DiskFormat.TABLES;
    try {
      List<String> lines = new ArrayList<>(unseal(list));
      for (DiskFormat known : DiskFormat.values()) {
        format = lines.remove(known.checkpointEntry()) ? known : format;
      }
      for (String line : lines) {
        String name = line.substring(0, Math.max(0, line.indexOf(' ')));
        Path file = directory.resolve(name);
        if (!Files.isRegularFile(file) || !line(file).equals(line)) {
          throw new StorageException(
              file
                  + " is missing or damaged: "
                  + list
                  + " has it as "
                  + line
                  + "; take another checkpoint");
        }
        names.add(name);
      }
    } catch (IOException e) {
      throw new StorageException("cannot read " + directory + " (" + e + "); check the disk", e);
    }
    return new Listed(format, names);
  }

  private static String line(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    String checksum = isData(name) ? UNCHECKED : Checksums.of(file, Files.size(file));
    return name + " " + Files.size(file) + " " + checksum;
  }

  private static List<String> unseal(Path list) throws IOException {
    return Checksums.unseal(Files.readAllBytes(list))
        .filter(lines -> lines.startsWith(HEADER + "\n"))
        .orElseThrow(() -> new StorageException(list + " is damaged; take another checkpoint"))
        .lines()
        .skip(1)
        .toList();
  }
}
