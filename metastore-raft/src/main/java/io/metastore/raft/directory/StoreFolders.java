package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.core.backup.store.StoreCheckpoints;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Folders of a data directory with files of the storage engine.
 *
 * <pre>
 *   store/, store-2/, ...   stores; the file "current-store" names the one in use
 *   snapshots/1/, ...       snapshots that other members fetch
 *   incoming/               snapshot that this member fetches
 *   replaced-store/         last wrong or damaged store, while the disk has room for it
 *   backup-checkpoint-1/    checkpoint that a backup copies
 * </pre>
 *
 * <p>A store that was restored from a snapshot becomes the current one when the file names it, so a
 * partly received one never does. One thread at a time may add and choose stores.
 */
public final class StoreFolders {
  /** Name of the folder that keeps the last wrong or damaged store for its operator. */
  public static final String REPLACED = "replaced-store";

  private static final Logger LOG = LoggerFactory.getLogger(StoreFolders.class);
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

  static List<Path> named(Path folder, Pattern names) throws IOException {
    return entries(folder).stream()
        .filter(entry -> names.matcher(entry.getFileName().toString()).matches())
        .toList();
  }

  static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  /** Returns the folders beside the current store that have keys and values, except the log. */
  public List<Path> copies() throws IOException, StartException {
    Path current = current();
    return Stream.concat(MemberFiles.withValues(directory).stream(), all().stream())
        .filter(entry -> !entry.equals(current) && !entry.equals(snapshots()))
        .filter(entry -> children(entry.toFile()).findAny().isPresent())
        .distinct()
        .toList();
  }

  /** Removes other stores and snapshots, which a crash may have left. */
  public void removeOthers(Path current) throws IOException {
    for (Path entry : all()) {
      if (!entry.equals(current) && !entry.endsWith(CURRENT_FILE)) {
        FileTrees.delete(entry);
      }
    }
  }

  /** Keeps the files of a store that was replaced, in place of those of an earlier one. */
  public void keepReplaced(Path store) throws IOException {
    FileTrees.delete(directory.resolve(REPLACED));
    DurableFiles.rename(store, directory.resolve(REPLACED));
  }

  /** Deletes those files, because the member needs their room. A failure is only logged. */
  public void dropReplaced() {
    Path kept = directory.resolve(REPLACED);
    try {
      if (Files.isDirectory(kept, LinkOption.NOFOLLOW_LINKS)) {
        FileTrees.delete(kept);
        LogLine.warn(LOG)
            .asEvent()
            .addKeyValue("folder", kept)
            .log("replaced store deleted, because the disk needs its room");
      }
    } catch (IOException e) {
      LOG.debug("replaced store not deleted, trying again", e);
    }
  }

  /** Returns the size of the stores that come or go beside one. Files may change meanwhile. */
  public long bytesBeside(Path store) {
    return children(directory.toFile())
        .filter(entry -> entry.getName().matches(FIRST + "(-\\d{1,5})?|" + INCOMING))
        .filter(entry -> !store.endsWith(entry.getName()))
        .mapToLong(StoreFolders::bytes)
        .sum();
  }

  private static long bytes(File entry) {
    return entry.length() + children(entry).mapToLong(StoreFolders::bytes).sum();
  }

  private static Stream<File> children(File folder) {
    return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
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
    ClosedFolders.close(directory.resolve(CURRENT_FILE));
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
