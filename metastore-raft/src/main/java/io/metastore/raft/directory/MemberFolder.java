package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.LockFile;
import io.metastore.api.file.UnixFile;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Folder {@code member} of the directory that an operator names. Runbooks for etcd delete, copy and
 * move that folder as the member. So under the name etcd a new member has all its files there.
 *
 * <pre>
 *   data/member/identity, log/, store/, snap/db     a member that began under the name etcd
 *   data/identity, log/, store/, member/snap/db     any other member
 * </pre>
 *
 * <p>A member that has run never moves, so the release that made its directory still opens it.
 * Earlier releases take the first form for etcd's data, and refuse it. Stateless.
 */
public final class MemberFolder {
  static final String NAME = "member";

  /** Folder that collects the files of a restore, and then becomes {@code member}. */
  private static final String COLLECTING = "member.new";

  /** Restores of earlier formats cannot be told from members that have run. */
  private static final int MOVABLE_FORMAT_MIN = 3;

  private MemberFolder() {}

  /** Returns true if a named directory has a member, in either form. */
  public static boolean hasMember(Path named) {
    return DataDirectory.holdsMember(named) || DataDirectory.holdsMember(named.resolve(NAME));
  }

  /**
   * Returns the directory of the member's files: the named one, or its folder {@code member}.
   * Changes nothing. A directory that no new member may use is returned itself, and refused later.
   *
   * @param asEtcd true for a server under the name etcd, which then calls {@link #moveIn}
   */
  public static Path home(Path named, boolean asEtcd) {
    Path folder = named.resolve(NAME);
    if (isUsed(named)) {
      return asEtcd && isUnusedRestore(named) ? folder : named;
    }
    boolean occupied =
        isUsed(folder)
            || DatabasePlaceholder.isWithData(folder)
            || Files.exists(folder.resolve(DataDirectory.LOG_MARK));
    return occupied || (asEtcd && (isCollecting(named) || isFree(named))) ? folder : named;
  }

  static boolean isUsed(Path directory) {
    return DataDirectory.holdsMember(directory)
        || SetAside.wasUsed(directory)
        || RestoredDirectory.isUnfinished(directory);
  }

  private static boolean isFree(Path named) {
    if (!Files.isDirectory(named)) {
      return Files.notExists(named);
    }
    try {
      // As for etcd, a folder "member" that was renamed in place does not count.
      return MemberFiles.remnant(named).isEmpty()
          && !DatabasePlaceholder.isIn(named)
          && MemberFiles.dataBelow(named).stream().allMatch(DatabasePlaceholder::isWithData);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns true for a directory that {@code snapshot restore} has filled, and nothing else. */
  private static boolean isUnusedRestore(Path named) {
    Stream<String> signsOfUse =
        Stream.concat(
            MemberFiles.OF_MEMBER.stream(),
            Stream.of(NAME, DatabasePlaceholder.FORMER_FILES, "automatic-member"));
    if (SetAside.wasUsed(named)
        || RestoredDirectory.isUnfinished(named)
        || !signsOfUse.map(named::resolve).allMatch(MemberFolder::isMissing)) {
      return false;
    }
    try {
      IdentityFile file = IdentityFile.in(named);
      DataDirectory.Identity owner = file.identity();
      return file.format() >= MOVABLE_FORMAT_MIN
          && !owner.founders().isEmpty()
          && owner.clusterId() != MemberIds.clusterId(owner.founders().keySet())
          // A copy must not take the log of its original, and a log may be found by its place.
          && !LogPlace.isOfAnother(named)
          // Neither a missing log nor one on a volume of its own can be moved.
          && Files.getFileStore(named.resolve(DataDirectory.LOG)).equals(Files.getFileStore(named));
    } catch (IOException | StartException e) {
      return false;
    }
  }

  private static boolean isMissing(Path entry) {
    return Files.notExists(entry, LinkOption.NOFOLLOW_LINKS);
  }

  private static boolean isCollecting(Path named) {
    return DataDirectory.holdsMember(named.resolve(COLLECTING));
  }

  /**
   * Moves a restore on which no member has run into the folder {@code member}, if there is one. The
   * identity moves first, so no release starts on a part. After a crash, another call completes it.
   */
  public static void moveIn(Path named) throws StartException {
    if (!isUnusedRestore(named) && !isCollecting(named)) {
      return;
    }
    try (LockFile lock = MemberFiles.lock(named)) {
      Path folder = named.resolve(COLLECTING);
      if (DataDirectory.holdsMember(named)) {
        if (!isUnusedRestore(named) || isCollecting(named)) {
          throw DataDirectory.refused(named, "was used by another process during this start");
        }
        UnixFile.leaveToOwner(ClosedFolders.create(folder));
        DurableFiles.syncName(folder);
        move(List.of(named.resolve(DataDirectory.IDENTITY_FILE)), folder);
      }
      move(MemberFiles.needed(named), folder);
      move(List.of(named.resolve(DataDirectory.LOG)), folder);
      DurableFiles.replace(folder, named.resolve(NAME));
      lock.delete();
    } catch (IOException e) {
      throw DataDirectory.unusable(named, "cannot be written", e);
    }
  }

  private static void move(List<Path> entries, Path folder) throws IOException {
    for (Path entry : entries) {
      if (!isMissing(entry) && !entry.endsWith(DataDirectory.LOCK_FILE)) {
        DurableFiles.rename(entry, folder.resolve(entry.getFileName()));
      }
    }
    DurableFiles.syncDirectory(folder);
    DurableFiles.syncName(folder);
  }

  /** Closes the named directory around a new member, as if it were the member's own. */
  public static void closeAround(Path named) throws IOException {
    MemberFiles.closeIfPrepared(named, null);
  }
}
