package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.ShellWords;
import io.metastore.api.file.UnixFile;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Notices that somebody has deleted what would be the member under etcd, while this member's data
 * are still there. Such a member must not return, because its cluster may have been replaced.
 * Stateless.
 */
public final class MemberDeletion {
  /** File beside the identity, which says that {@code member/snap} has existed. */
  static final String MARK = "has-member-folder";

  private MemberDeletion() {}

  /** Returns true if the member in a directory has had a placeholder under the name etcd. */
  public static boolean isWatched(Path home) {
    return Files.exists(home.resolve(MARK));
  }

  /** Records that a member has a placeholder. */
  public static void watch(Path home) throws IOException {
    Path mark = home.resolve(MARK);
    DurableFiles.write(mark, new byte[0]);
    DurableFiles.syncName(mark);
    ClosedFolders.close(mark);
    UnixFile.leaveToOwner(mark);
  }

  /**
   * Checks a server under the name etcd. Changes nothing.
   *
   * @param home directory of the member's files
   * @throws StartException if the member was meant to be gone
   */
  public static void requireNone(Path named, Path home) throws StartException {
    Path member = named.resolve(MemberFolder.NAME);
    Path snap = member.resolve("snap");
    if (!MemberFolder.isUsed(home) || Files.exists(snap)) {
      return;
    }
    if (isWatched(home) || (home.equals(named) && wasDeletedUnwatched(named))) {
      throw DataDirectory.refused(
          named,
          ("the folder %s is gone, but the member's data are still in %s. To begin as a new member,"
                  + " move everything out of %s. To start the old member again, run: mkdir -p %s")
              .formatted(
                  Files.exists(member) ? "member/snap" : "member",
                  home,
                  home,
                  ShellWords.quoted(snap.toString())));
    }
  }

  /**
   * Earlier releases left no mark, and a member of {@code metastore serve} never had the folder. So
   * only an adoption or an emptied folder shows a deletion.
   */
  private static boolean wasDeletedUnwatched(Path named) {
    Path member = named.resolve(MemberFolder.NAME);
    try {
      if (!DataDirectory.hasCommitted(named)) {
        return false;
      }
      return Files.exists(member)
          ? StoreFolders.entries(member).isEmpty()
          : Files.exists(named.resolve(DatabasePlaceholder.FORMER_FILES));
    } catch (IOException e) {
      return false; // the start reports files that cannot be read
    }
  }
}
