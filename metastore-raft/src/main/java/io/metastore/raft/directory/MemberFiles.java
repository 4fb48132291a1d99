package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.FileTrees;
import io.metastore.api.file.LockFile;
import io.metastore.api.file.ShellWords;
import io.metastore.backup.etcd.AdoptionMark;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.backup.etcd.EtcdDirectory;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Entries of a data directory that a member writes, told from all others by their names. The
 * others, such as {@code lost+found} in the root of a volume, are never opened or removed.
 * Stateless.
 */
public final class MemberFiles {
  /** File that records {@code --force-new-cluster} until a start without it. */
  public static final String FORCED = "forced-new-cluster";

  /**
   * File that exists from the first change of {@code --force-new-cluster} to its last. It is empty
   * unless the revision is kept.
   */
  public static final String FORCING = "forcing-new-cluster";

  /** File that tells a start how the last run ended. */
  public static final String LAST_RUN = "last-run";

  /** File with what an instance must remember about recoveries. */
  public static final String RECOVERY = "recovery";

  /** File with the key that the members prove to each other. */
  static final String PEER_KEY = "peer-key";

  /** Entries that exist only while the directory has an identity, or is being restored. */
  static final Set<String> OF_MEMBER =
      Set.of(
          DataDirectory.LOG_MARK, "joined", FORCED, FORCING, PEER_KEY, RestoredDirectory.TEMPORARY);

  private static final Set<String> BEFORE_START =
      Set.of(
          "lost+found",
          "fixtures",
          "token",
          "member",
          "newcomer",
          RECOVERY,
          DataDirectory.LOCK_FILE);

  /** Entries that a start needs, beside the data and the log. */
  private static final Pattern NEEDED =
      Pattern.compile(
          "identity|lock|automatic-member|newcomer|history-limit|restored-from|client-certificates|recovery");

  /** Folders with keys and values, beside the stores and the log. */
  private static final Pattern WITH_VALUES =
      Pattern.compile("snapshots|set-aside|replaced-store|etcd-before-takeover(-\\d+)?");

  private static final Pattern OTHERS =
      Pattern.compile("log|last-run|fixtures|token|member|(wrong|damaged)-store|recovery-note");

  private MemberFiles() {}

  /**
   * Locks a directory, which must exist.
   *
   * @throws StartException if it is locked already
   */
  static LockFile lock(Path directory) throws IOException, StartException {
    String inUse = "is in use by a running node or restore: stop it or name another directory";
    Path file = directory.resolve(DataDirectory.LOCK_FILE);
    boolean isNew = Files.notExists(file);
    LockFile lock =
        LockFile.take(
            directory, DataDirectory.LOCK_FILE, holder -> DataDirectory.refused(directory, inUse));
    if (isNew) {
      ClosedFolders.close(file);
    }
    return lock;
  }

  /**
   * Checks that there is room for a file of the log. Each start creates one and preallocates it.
   *
   * @throws IOException if there is not enough room
   */
  static void requireRoom(Path path) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(1 << 20);
    // On Linux this deletes the file when it is opened, so no crash leaves it.
    try (SeekableByteChannel probe =
        Files.newByteChannel(
            path.resolve("room-probe"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      while (probe.position() < LogFiles.ROOM_BYTES) {
        var _ = probe.write(zeros.rewind());
      }
    }
  }

  /** Checks that a directory has a member, or can get a new one. */
  static void requireOurs(Path path) throws IOException, StartException {
    if (DataDirectory.holdsMember(path)) {
      return;
    }
    if (RestoredDirectory.isUnfinished(path)) {
      throw DataDirectory.refused(
          path, "holds a restore that was interrupted: run it again, or name another directory");
    }
    requireVacant(path);
    requireNoPlaceholder(path);
    requireNoneBelow(path);
  }

  /** Returns true if a directory has only what precedes a first start, so it is not shared. */
  static boolean isPrepared(Path directory, @Nullable Path logDirectory) throws IOException {
    Path log = (logDirectory == null ? directory : logDirectory).toAbsolutePath().normalize();
    return StoreFolders.entries(directory).stream()
        .allMatch(
            entry ->
                BEFORE_START.contains(String.valueOf(entry.getFileName()))
                    || log.startsWith(entry.toAbsolutePath().normalize()));
  }

  /** Closes a directory that the operator has prepared for a new member. */
  static void closeIfPrepared(Path directory, @Nullable Path logDirectory) throws IOException {
    if (isPrepared(directory, logDirectory)) {
      ClosedFolders.closeNamed(directory);
    }
  }

  /** Returns true if a directory, which must exist, has no data of a member or of etcd. */
  public static boolean isVacant(Path directory) throws IOException {
    return !DataDirectory.holdsMember(directory)
        && !RestoredDirectory.isUnfinished(directory)
        && !EtcdDirectory.isOne(directory)
        && !MemberFolder.hasMember(directory)
        && remnant(directory).isEmpty();
  }

  /**
   * Checks that a directory without an identity can become that of a new member.
   *
   * @throws StartException if it has data of etcd that are not adopted, or a part of a member's
   */
  static void requireVacant(Path directory) throws IOException, StartException {
    if (EtcdDirectory.isOne(directory) && !AdoptionMark.holds(directory)) {
      throw DataDirectory.refused(
          directory,
          "holds the data of etcd: convert the data into a new directory, and start with"
              + " that directory: metastore snapshot restore "
              + ShellWords.quoted(directory.toString())
              + " --data-dir=<new directory>");
    }
    if (DatabasePlaceholder.isWithData(directory.resolve(MemberFolder.NAME))) {
      throw DataDirectory.refused(
          directory, "has a member in its folder member: use that folder, or name a new directory");
    }
    Optional<Path> remnant = remnant(directory);
    if (remnant.isEmpty()) {
      return;
    }
    if (Files.exists(directory.resolve(DataDirectory.LOCK_FILE))
        && Files.exists(directory.resolve(DataDirectory.LOG))) {
      throw StartException.damaged(directory.resolve(DataDirectory.IDENTITY_FILE) + " is missing");
    }
    throw DataDirectory.refused(
        directory,
        "has no identity file, but contains "
            + directory.relativize(remnant.get())
            + ", where a member keeps data: if that does not come from a member, move it"
            + " away; otherwise name a new directory");
  }

  /** Refuses to begin empty where somebody has brought back only etcd's folder of a member. */
  static void requireNoPlaceholder(Path directory) throws StartException {
    if (DatabasePlaceholder.isIn(directory) && !SetAside.wasUsed(directory)) {
      throw DataDirectory.refused(
          directory,
          "has only the folder member of a former member, which holds no data: copy the whole"
              + " data directory, or restore a snapshot. To begin empty, delete that folder");
    }
    if (DatabasePlaceholder.isWithData(directory) && !SetAside.wasUsed(directory)) {
      throw DataDirectory.refused(
          directory,
          "has only the folder snap of a former member, which holds no data: copy the whole folder"
              + " member, or restore a snapshot. To begin empty, delete the folder member");
    }
  }

  /** Refuses to found a member in the folder above the data that its operator has meant. */
  static void requireNoneBelow(Path directory) throws IOException, StartException {
    List<Path> below = dataBelow(directory);
    if (!below.isEmpty()) {
      throw DataDirectory.refused(
          directory,
          "has no member, but "
              + below.getFirst()
              + " has data: use that directory, or name a new directory");
    }
  }

  /** Returns the entries that are data directories, of a member or of etcd. */
  static List<Path> dataBelow(Path directory) throws IOException {
    return StoreFolders.entries(directory).stream()
        .filter(
            child -> MemberFolder.hasMember(child) || Files.exists(child.resolve("member/snap/db")))
        .toList();
  }

  /** Returns an entry that no first start has left before it wrote the identity. */
  static Optional<Path> remnant(Path directory) throws IOException {
    Path log = directory.resolve(DataDirectory.LOG);
    return Files.exists(log, LinkOption.NOFOLLOW_LINKS) && !isUnusedLog(log)
        ? Optional.of(log)
        : data(directory).stream().sorted().findFirst();
  }

  private static boolean isUnusedLog(Path log) throws IOException {
    try {
      return Files.isDirectory(log) && LogFiles.isUnused(log.toRealPath());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Returns the entries with a member's data, except the identity and the log. */
  static List<Path> data(Path directory) throws IOException {
    List<Path> data = new ArrayList<>(new StoreFolders(directory).all());
    OF_MEMBER.stream()
        .map(directory::resolve)
        .filter(entry -> Files.exists(entry, LinkOption.NOFOLLOW_LINKS))
        .forEach(data::add);
    return data;
  }

  /** Returns the entries without which a member cannot start, except a linked log. */
  static List<Path> needed(Path directory) throws IOException {
    List<Path> needed = new ArrayList<>(StoreFolders.named(directory, NEEDED));
    needed.addAll(data(directory));
    if (!Files.isSymbolicLink(directory.resolve(DataDirectory.LOG))) {
      needed.add(directory.resolve(DataDirectory.LOG));
    }
    return needed;
  }

  /** Returns the entries that may have keys and values, except the log. */
  static List<Path> withValues(Path directory) throws IOException {
    List<Path> entries = new ArrayList<>(StoreFolders.named(directory, WITH_VALUES));
    data(directory).stream()
        .filter(entry -> directory.equals(entry.getParent()))
        .forEach(entries::add);
    return entries;
  }

  /** Returns all entries that a member writes. */
  static List<Path> all(Path directory) throws IOException {
    List<Path> all = withValues(directory);
    all.addAll(StoreFolders.named(directory, NEEDED));
    all.addAll(StoreFolders.named(directory, OTHERS));
    // An operator may keep backups beside the member's snapshots.
    Path snapshots = new StoreFolders(directory).snapshots();
    if (Files.isDirectory(snapshots, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(snapshots)) {
      List<Path> own = data(directory).stream().filter(one -> one.startsWith(snapshots)).toList();
      if (own.size() < StoreFolders.entries(snapshots).size()) {
        all.remove(snapshots);
        all.addAll(own);
      }
    }
    return all;
  }

  /**
   * Removes the data of a first start or a restore that did not finish. The token of an embedded
   * cluster and the certificates stay, because they are older.
   */
  static void removeData(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(MemberDeletion.MARK));
    DatabasePlaceholder.delete(directory);
    // The identity before the data: without it the other files have no owner.
    Files.deleteIfExists(directory.resolve(DataDirectory.IDENTITY_FILE));
    Files.deleteIfExists(directory.resolve(DataDirectory.IDENTITY_UNFINISHED));
    for (Path entry : data(directory)) {
      FileTrees.delete(entry);
    }
    LogPlace.delete(directory);
  }

  /**
   * Removes the data, the mark of a restore and the lock file. That ends the lock.
   *
   * @param created true to remove the directory too, unless it has other entries
   */
  static void remove(Path directory, boolean created, LockFile lock) throws IOException {
    removeData(directory);
    Files.deleteIfExists(directory.resolve(LAST_RUN));
    ClusterNote.HISTORY.delete(directory);
    Files.deleteIfExists(directory.resolve(RestoredDirectory.MARKER));
    lock.delete();
    if (created && StoreFolders.entries(directory).isEmpty()) {
      Files.delete(directory);
    }
  }
}
