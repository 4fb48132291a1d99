package io.metastore.raft.directory;

import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Folders of a data directory with files of the storage engine.
 *
 * <pre>
 *   store/, store-2/, ...   stores; the file "current-store" names the one in use
 *   snapshots/              snapshots that other members fetch
 *   incoming/               snapshot that this member fetches
 * </pre>
 *
 * <p>A store that was restored from a snapshot becomes the current one when the file names it, so a
 * partly received one never does. Belongs to one thread at a time.
 */
public final class StoreFolders {
  private static final String FIRST = "store";
  private static final String CURRENT_FILE = "current-store";

  private final Path directory;

  public StoreFolders(Path directory) {
    this.directory = directory;
  }

  /**
   * Returns the folder of the current store. It does not exist before the first start.
   *
   * @throws StartException if the file that names it is missing or damaged
   */
  public Path current() throws IOException, StartException {
    Path file = directory.resolve(CURRENT_FILE);
    if (!Files.exists(file)) {
      Path first = directory.resolve(FIRST);
      if (!Files.exists(first) && Files.exists(directory.resolve(FIRST + "-2"))) {
        throw StartException.damaged(file + " is missing");
      }
      return first;
    }
    return directory.resolve(
        SealedFile.read(file)
            .map(name -> new String(name, StandardCharsets.UTF_8))
            .orElseThrow(() -> StartException.damaged(file + " is damaged")));
  }

  /**
   * Returns the folder of the current store in a directory of format 1, or during its migration.
   */
  public Path formerCurrent() throws IOException, StartException {
    Path file = directory.resolve(CURRENT_FILE);
    // That format has only the name in the file, without a checksum.
    String name = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    return name.matches(FIRST + "-\\d+") ? directory.resolve(name) : current();
  }

  /** Removes other stores and snapshots, which a crash may have left. */
  public void removeOthers(Path current) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        boolean otherStore = name.startsWith(FIRST) && !entry.equals(current);
        if (otherStore || entry.equals(snapshots()) || entry.equals(incoming())) {
          delete(entry);
        }
      }
    }
  }

  /** Returns a folder for a new store. It does not exist yet. */
  public Path next() {
    int number = 2;
    while (Files.exists(directory.resolve(FIRST + "-" + number))) {
      number++;
    }
    return directory.resolve(FIRST + "-" + number);
  }

  /** Makes another store the current one, durably. */
  public void makeCurrent(Path store) throws IOException {
    SealedFile.write(
        directory.resolve(CURRENT_FILE),
        store.getFileName().toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the folder of the snapshots for other members. */
  public Path snapshots() {
    return directory.resolve("snapshots");
  }

  /** Returns the folder of the snapshot that this member fetches. */
  public Path incoming() {
    return directory.resolve("incoming");
  }

  /** Removes a file, or a folder with its contents, if it exists. */
  public static void delete(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    List<Path> entries;
    try (Stream<Path> walk = Files.walk(path)) {
      entries = walk.sorted(Comparator.reverseOrder()).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    for (Path entry : entries) {
      Files.deleteIfExists(entry);
    }
  }
}
