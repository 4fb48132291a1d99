package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.LockFile;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import io.metastore.raft.ratis.file.NewLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Directory with all files of a node. While it is open no other node can open it, in this process
 * or another.
 *
 * <pre>
 *   fixtures/  certificates that the member has made for itself, before it opens the directory
 *   identity   cluster, member, name and engine, and the format of the directory
 *   joined     the member has caught up once with this directory
 *   lock       locked by the running node
 *   token      token of an embedded cluster of one member; written before the first start
 *   log/       the Raft log; created before the identity. May be a link ({@link LogPlace})
 *   log-mark   index of an entry that the log has had ({@link LogMark})
 *   store/     files of the storage engine ({@link StoreFolders})
 * </pre>
 *
 * <p>Other entries are left alone ({@link MemberFiles}). Every folder is closed to other users
 * ({@link ClosedFolders}), and the close gives root's files to the owner ({@link DirectoryHeir}).
 * Closing twice is harmless. Thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
  private static final String SETTING = "data-dir";
  static final String IDENTITY_FILE = "identity";
  static final String IDENTITY_UNFINISHED = IDENTITY_FILE + ".tmp";
  static final String LOCK_FILE = "lock";
  static final String LOG = "log";
  static final String LOG_MARK = "log-mark";

  /**
   * Identity of the member that owns a data directory.
   *
   * @param clusterId unsigned
   * @param memberId unsigned
   * @param name name of the member
   * @param storage name of the storage engine
   * @param founders addresses of the first voters when the cluster was new, by member id; empty if
   *     the member joined a running cluster
   * @param learner true if the member joined as a learner; it may have been promoted since
   * @param replica true if the member is a replica
   */
  public record Identity(
      long clusterId,
      long memberId,
      String name,
      String storage,
      Map<Long, String> founders,
      boolean learner,
      boolean replica) {
    public Identity {
      founders = Map.copyOf(founders);
    }

    /** Creates the identity of a member that is no replica. */
    public Identity(
        long clusterId,
        long memberId,
        String name,
        String storage,
        Map<Long, String> founders,
        boolean learner) {
      this(clusterId, memberId, name, storage, founders, learner, false);
    }
  }

  private final Path path;
  private final Identity identity;
  private final LockFile lock;
  private final LogPlace place;
  private final DirectoryHeir heir;
  private final AtomicBoolean closed = new AtomicBoolean();
  // True if this start created the directory.
  private final boolean created;
  private final LogMark logMark;
  // True if the directory had no owner before.
  private final boolean fresh;
  private volatile boolean abandoned;
  private final ReentrantLock rewriting = new ReentrantLock();
  // Content of the identity file. Once the directory is open, it is written under that lock.
  private volatile IdentityFile stored;

  private DataDirectory(
      Identity identity, LogPlace place, DirectoryHeir heir, LockFile lock, LogMark logMark) {
    this.path = heir.directory();
    this.place = place;
    this.heir = heir;
    this.identity = identity;
    this.stored = IdentityFile.of(identity);
    this.fresh = !holdsMember(path);
    this.logMark = logMark;
    this.created = heir.created().contains(path.toAbsolutePath());
    this.lock = lock;
  }

  /** Opens a directory without a start: a linked log keeps its link and its owner. */
  public static DataDirectory open(Path path, Identity expected) throws StartException {
    return open(path, null, expected, /* claims= */ false);
  }

  /**
   * Opens the directory of a member. Creates it if it does not exist.
   *
   * @param log says whether the log has another directory
   * @throws StartException if the directory cannot be used, is in use or belongs to another member;
   *     it is then unchanged
   */
  public static DataDirectory open(Path path, RaftLogOptions log, Identity expected)
      throws StartException {
    return open(path, log.directory().orElse(null), expected, /* claims= */ true);
  }

  private static DataDirectory open(
      Path path, @Nullable Path logDirectory, Identity expected, boolean claims)
      throws StartException {
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw refused(path, "is a file, not a directory: name an empty or new directory");
    }
    DirectoryAccess.require(path);
    DirectoryHeir heir;
    try {
      heir = DirectoryHeir.of(path, logDirectory);
      ClosedFolders.createNamed(path);
    } catch (IOException e) {
      throw unusable(path, "cannot be made", e);
    }
    if (!Files.isWritable(path)) {
      throw refused(path, "cannot be written to: check its permissions");
    }
    try {
      // Before the lock, so that no lock file is left in a foreign directory.
      MemberFiles.requireOurs(path);
      MemberFiles.closeIfPrepared(path, logDirectory);
      DataDirectory directory = lock(expected, new LogPlace(path, logDirectory), heir);
      try {
        MemberFiles.requireRoom(path);
        directory.identify(expected, claims);
        return directory;
      } catch (IOException | StartException e) {
        directory.abandon();
        directory.close(e);
        throw e;
      }
    } catch (IOException e) {
      throw unusable(path, "cannot be read or written", e);
    }
  }

  /** Returns true if a directory belongs to a member. */
  public static boolean holdsMember(Path path) {
    return Files.exists(path.resolve(IDENTITY_FILE));
  }

  /** Returns true if the member of a directory has run, and has committed an entry. */
  public static boolean hasCommitted(Path path) {
    return Files.exists(path.resolve(LOG_MARK));
  }

  /**
   * Returns the identity of a directory's owner; empty if there is none. A member keeps its ids for
   * life, even if its options change.
   *
   * @throws StartException if the identity cannot be read
   */
  public static Optional<Identity> owner(Path path) throws StartException {
    Path file = path.resolve(IDENTITY_FILE);
    if (!Files.isReadable(file)) {
      DirectoryAccess.require(path);
    }
    try {
      return Files.exists(file)
          ? Optional.of(IdentityFile.read(file).identity())
          : Optional.empty();
    } catch (IOException e) {
      throw unusable(path, "cannot be read", e);
    }
  }

  private static DataDirectory lock(Identity identity, LogPlace place, DirectoryHeir heir)
      throws IOException, StartException {
    Path path = heir.directory();
    LockFile lock = MemberFiles.lock(path);
    try {
      return new DataDirectory(identity, place, heir, lock, LogMark.open(path.resolve(LOG_MARK)));
    } catch (IOException e) {
      lock.close();
      throw e;
    }
  }

  private void identify(Identity expected, boolean claims) throws IOException, StartException {
    Path file = path.resolve(IDENTITY_FILE);
    if (Files.exists(file)) {
      stored = IdentityFile.read(file);
      check(stored.identity(), expected);
      place.open(expected.clusterId(), logMark.index(), claims);
      rewrite(old -> old.named(expected.name()));
      // A crash at the end of a restore leaves this. If the identity were ever lost, it would let a
      // restore delete the member's data.
      Files.deleteIfExists(path.resolve(RestoredDirectory.MARKER));
    } else {
      // The log is created first: if there is an identity but no log, the log was lost.
      place.create(expected.memberId());
      NewLog.create(LogFiles.folder(log(), expected.clusterId()));
      stored.write(file);
      place.open(expected.clusterId(), logMark.index(), claims);
    }
  }

  /**
   * Makes {@link #close()} remove the files of a failed first start. No client has written to them.
   * A directory that had an owner before is not changed.
   */
  public void abandon() {
    abandoned = fresh;
  }

  /** Returns true if the directory had no member before this start. */
  public boolean isFresh() {
    return fresh;
  }

  /** Closes the directory after a failure, which gets the failure of the close as suppressed. */
  private void close(Exception failure) {
    try {
      close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private void check(Identity found, Identity expected) throws StartException {
    if (!found.storage().equals(expected.storage())) {
      throw new StartException(
          "storage",
          expected.storage(),
          path
              + " was made by engine "
              + found.storage()
              + ": use that engine, or another data directory");
    }
    require(
        found.memberId() == expected.memberId(),
        "member id",
        MemberIds.hex(found.memberId()),
        MemberIds.hex(expected.memberId())
            + " (made of initial-advertise-peer-urls and initial-cluster-token)");
    require(
        found.clusterId() == expected.clusterId(),
        "cluster",
        MemberIds.hex(found.clusterId()),
        MemberIds.hex(expected.clusterId())
            + " (made of initial-cluster and initial-cluster-token)");
  }

  private void require(boolean equal, String what, String found, String expected)
      throws StartException {
    if (!equal) {
      throw refused(path, "belongs to " + what + " " + found + ", not to " + expected);
    }
  }

  /** Returns the member that the directory belongs to. */
  public Identity identity() {
    return identity;
  }

  /**
   * Gives the directory to another member or cluster, durably. The log of that cluster must exist.
   * Until the directory is opened again, {@link #identity} returns the old identity.
   */
  public void moveTo(Identity moved) throws IOException {
    rewrite(old -> new IdentityFile(moved, old.format(), old.release()));
  }

  /** Returns the format of the directory. Releases that do not know it refuse the directory. */
  public int format() {
    return stored.format();
  }

  /**
   * Raises the format of the directory, durably. Does nothing if it is that high already.
   *
   * @param release first release that reads the format; older ones name it in their refusal
   * @throws IllegalArgumentException if this release does not read the format
   */
  public void raiseFormat(int format, String release) throws IOException {
    if (format > IdentityFile.FORMAT_MAX) {
      throw new IllegalArgumentException("format " + format + " > " + IdentityFile.FORMAT_MAX);
    }
    rewrite(old -> format > old.format() ? new IdentityFile(old.identity(), format, release) : old);
  }

  private void rewrite(UnaryOperator<IdentityFile> change) throws IOException {
    rewriting.lock();
    try {
      IdentityFile changed = change.apply(stored);
      if (!changed.equals(stored)) {
        changed.write(path.resolve(IDENTITY_FILE));
        stored = changed;
      }
    } finally {
      rewriting.unlock();
    }
  }

  /** Returns the path of the directory. */
  public Path path() {
    return path;
  }

  /** Returns the folder of the Raft log, which exists. */
  public Path log() {
    return place.path();
  }

  /** Returns the mark of an entry that the log has had. */
  public LogMark logMark() {
    return logMark;
  }

  /** Returns the folders of the storage engine. */
  public StoreFolders folders() {
    return new StoreFolders(path);
  }

  static StartException unusable(Path path, String how, IOException e) {
    String reason = how + " (" + FileErrors.describe(e) + ")";
    return FileErrors.isDiskFailure(e)
        ? new StartException(
            StartException.Kind.DISK,
            SETTING,
            path.toString(),
            reason + ": free space, or check the disk for faults",
            e)
        : new StartException(SETTING, path.toString(), reason, e);
  }

  static StartException refused(Path path, String reason) {
    return new StartException(SETTING, path.toString(), reason);
  }

  /** Unlocks the directory for other nodes. */
  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      try (lock) {
        try (place) {
          logMark.close();
        }
        if (abandoned) {
          MemberFiles.remove(path, created, lock);
        }
        heir.handOver(place.linked().orElse(null));
      }
    }
  }
}
