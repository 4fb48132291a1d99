package io.metastore.raft.directory;

import io.metastore.api.file.FileTrees;
import io.metastore.core.backup.store.StoreCheckpoints;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Folders of a data directory with files of the storage engine.
 *
 * <pre>
 *   store/, store-2/, ...   stores; the file "current-store" names the one in use
 *   snapshots/1/, ...       snapshots that other members fetch
 *   incoming/               snapshot that this member fetches
 *   backup-checkpoint-1/    checkpoint that a backup copies
 * </pre>
 *
 * <p>A store that was restored from a snapshot becomes the current one when the file names it, so a
 * partly received one never does. Belongs to one thread at a time.
 */
public final class StoreFolders {
  private static final String FIRST = "store";
  private static final String CURRENT_FILE = "current-store";
  private static final String INCOMING = "incoming";
  // Longer numbers are dates in the names of an operator's copies.
  private static final Pattern OURS =
      Pattern.compile(
          FIRST
              + "(-\\d{1,5})?|"
              + CURRENT_FILE
              + "|"
              + INCOMING
              + "|"
              + StoreCheckpoints.FOLDER
              + "\\d+(\\.tmp)?");
  private static final Pattern SNAPSHOT = Pattern.compile("\\d{1,5}");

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

  /** Returns true if no snapshot has ever replaced the first store. */
  boolean isFirstCurrent() throws IOException, StartException {
    return current().endsWith(FIRST);
  }

  /** Returns all stores and snapshots that exist, and the file that names the current store. */
  List<Path> all() throws IOException {
    List<Path> all = new ArrayList<>(named(directory, OURS));
    // Only the numbered folders: an operator may keep backups under the same name.
    if (Files.isDirectory(snapshots()) && Files.isReadable(snapshots())) {
      all.addAll(named(snapshots(), SNAPSHOT));
    }
    return all;
  }

  private static List<Path> named(Path folder, Pattern names) throws IOException {
    return entries(folder).stream()
        .filter(entry -> names.matcher(entry.getFileName().toString()).matches())
        .toList();
  }

  static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  /** Removes other stores and snapshots, which a crash may have left. */
  public void removeOthers(Path current) throws IOException {
    for (Path entry : all()) {
      if (!entry.equals(current) && !entry.endsWith(CURRENT_FILE)) {
        FileTrees.delete(entry);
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
    return directory.resolve(INCOMING);
  }
}
