package io.metastore.store.rocksdb;

import io.metastore.api.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fingerprints of a store's blob files, in its file {@code BLOBS}. A blob file names neither its
 * number nor its age. So RocksDB would take values from an intact file that a faulty copy has put
 * in another's place.
 *
 * <p>A fingerprint is taken once, and never changes. Each line of the list has a file's name, its
 * fingerprint, and its time of modification. A start reads only the files whose time has changed.
 *
 * <p>Thread-safe.
 */
final class BlobFingerprints {
  private static final Logger LOG = LoggerFactory.getLogger(BlobFingerprints.class);
  private static final String LIST = "BLOBS";
  private static final String NEW_LIST = "BLOBS.new";

  /** Limit of an update for the files of earlier runs, which the kernel may not have cached. */
  private static final long EARLIER_BYTES_MAX = 32L << 20;

  private record Entry(long fingerprint, long modifiedNanos) {}

  private final Path directory;
  private final Set<String> earlier;
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private final ReentrantLock updating = new ReentrantLock();
  // What the list on the disk has. Guarded by updating.
  private Map<String, Entry> saved = Map.of();

  private BlobFingerprints(Path directory) {
    this.directory = directory;
    String[] names = directory.toFile().list();
    this.earlier = names == null ? Set.of() : Set.copyOf(List.of(names));
  }

  /** Reads the list of a store or a checkpoint. A store without an intact list begins a new one. */
  static BlobFingerprints of(Path directory) throws IOException {
    BlobFingerprints all = new BlobFingerprints(directory);
    Path list = directory.resolve(LIST);
    if (Files.exists(list)) {
      Checksums.unseal(Files.readAllBytes(list))
          .ifPresentOrElse(
              all::parse,
              () -> LOG.warn("{} is damaged, so the blob files are accepted as they are", list));
    }
    return all;
  }

  private void parse(String text) {
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      entries.put(words[0], new Entry(Long.parseLong(words[1]), Long.parseLong(words[2])));
    }
    saved = Map.copyOf(entries);
  }

  /**
   * Renames each intact file that has the wrong fingerprint. Reads that need it then fail, and the
   * other members can repair the store. Called before the database opens.
   */
  void setAsideWrongFiles() throws IOException {
    for (Map.Entry<String, Entry> known : entries.entrySet()) {
      Path file = directory.resolve(known.getKey());
      Entry entry = known.getValue();
      if (Files.exists(file)
          && modifiedNanos(file) != entry.modifiedNanos()
          && isWrong(file, entry)) {
        Path aside = directory.resolve(known.getKey() + ".wrong");
        DurableFiles.replace(file, aside);
        LOG.error("{} is not the file that the store wrote; it is now named {}", file, aside);
      }
    }
  }

  private boolean isWrong(Path file, Entry entry) {
    try {
      if (matches(file, BlobFile.fingerprint(file, anyFamily -> true))) {
        return false;
      }
      return BlobFile.verify(file, anyFamily -> true) != entry.fingerprint();
    } catch (RocksDBException damaged) {
      // A damaged file stays, for its other values. Reads and the verification report the damage.
      return false;
    }
  }

  /** Checks all bytes of a blob file, and that it is the right one. */
  void verify(Path file, IntPredicate families) throws RocksDBException {
    if (!matches(file, BlobFile.verify(file, families))) {
      throw BlobFile.failure(
          Status.Code.Corruption, file + " is not the file that the store wrote");
    }
  }

  /** Compares a fingerprint with the known one. The first one of a file becomes the known one. */
  private boolean matches(Path file, long fingerprint) throws RocksDBException {
    Entry found;
    try {
      found = new Entry(fingerprint, modifiedNanos(file));
    } catch (IOException e) {
      throw BlobFile.failure(Status.Code.IOError, "cannot open " + file + " (" + e + ")");
    }
    return found.equals(
        entries.merge(
            String.valueOf(file.getFileName()),
            found,
            (known, same) -> known.fingerprint() == fingerprint ? same : known));
  }

  private static long modifiedNanos(Path file) throws IOException {
    return Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS);
  }

  /** Adds the database's new files, drops those that it no longer uses, and saves the list. */
  void update(Database database) throws IOException, RocksDBException {
    updating.lock();
    try {
      // Before the listing, because a verification may add a newer file at any time.
      Set<String> unused = new HashSet<>(entries.keySet());
      List<Path> files = FileChecks.dataFiles(directory, database);
      Set<Integer> families = database.blobFamilyIds();
      long earlierBytes = 0;
      for (Path path : files) {
        File file = path.toFile();
        unused.remove(file.getName());
        boolean isEarlier = earlier.contains(file.getName());
        if (BlobFile.isBlob(file.getName())
            && !entries.containsKey(file.getName())
            && (!isEarlier || earlierBytes < EARLIER_BYTES_MAX)) {
          earlierBytes += add(path, families) && isEarlier ? file.length() : 0;
        }
      }
      entries.keySet().removeAll(unused);
      Map<String, Entry> now = Map.copyOf(entries);
      if (!now.equals(saved)) {
        DurableFiles.write(directory.resolve(NEW_LIST), content());
        DurableFiles.replace(directory.resolve(NEW_LIST), directory.resolve(LIST));
        saved = now;
      }
    } finally {
      updating.unlock();
    }
  }

  private boolean add(Path file, Set<Integer> families) {
    try {
      return matches(file, BlobFile.fingerprint(file, families::contains));
    } catch (RocksDBException e) {
      // A merge has removed the file, or the verification will report it.
      return false;
    }
  }

  private byte[] content() {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(entries)
        .forEach(
            (name, entry) ->
                text.append(name + " " + entry.fingerprint() + " " + entry.modifiedNanos() + "\n"));
    return Checksums.seal(text.toString());
  }

  /** Writer of the fingerprints of one moment into a checkpoint. */
  interface Copy {
    void writeTo(Path checkpoint) throws IOException;
  }

  /** Returns the present list. It must not name a file that is newer than its checkpoint. */
  Copy copy() {
    byte[] content = content();
    return entries.isEmpty()
        ? checkpoint -> {}
        : checkpoint -> DurableFiles.write(checkpoint.resolve(LIST), content);
  }
}
