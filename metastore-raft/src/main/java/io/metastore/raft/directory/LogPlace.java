package io.metastore.raft.directory;

import io.metastore.api.file.FileTrees;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Place of a member's log: a folder of the data directory, or a link from there to a folder in
 * another directory. So the data directory alone says where the log is.
 *
 * @param log path of the folder or link in the data directory
 * @param directory directory that the operator named; empty for none
 */
record LogPlace(Path log, Optional<Path> directory) {
  private static final String SETTING = "wal-dir";

  /**
   * Removes what an unfinished first start has left, and creates the link if there is another
   * directory. The folder has the member's id for its name, so several members can share the
   * directory.
   */
  void create(long memberId) throws IOException, StartException {
    delete(log, false);
    if (directory.isEmpty()) {
      return;
    }
    Path folder = directory.get().resolve(MemberIds.hex(memberId));
    if (isTaken(folder)) {
      throw refused(
          "already has a log of this member, which belongs to another data directory: " + folder);
    }
    link(folder);
  }

  /**
   * Creates the folder for a restored member, which must have none. The member may have had a log
   * in the other directory before: it stays, and the new folder gets a number.
   */
  void createForRestore(long memberId) throws IOException, StartException {
    if (directory.isEmpty()) {
      Files.createDirectory(log);
      return;
    }
    String name = MemberIds.hex(memberId);
    Path folder = directory.get().resolve(name);
    for (int number = 2; isTaken(folder); number++) {
      folder = directory.get().resolve(name + "-" + number);
    }
    link(folder);
  }

  private static boolean isTaken(Path folder) throws IOException {
    return Files.exists(folder) && !LogFiles.isUnused(folder);
  }

  private void link(Path folder) throws IOException, StartException {
    FileTrees.delete(folder);
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw refused("cannot be made or written (" + FileErrors.describe(e) + ")");
    }
    Files.createSymbolicLink(log, folder.toRealPath());
  }

  /** Removes a log that belongs to no member, also from another directory. */
  static void delete(Path log) throws IOException {
    delete(log, true);
  }

  private static void delete(Path log, boolean linked) throws IOException {
    if (!Files.isSymbolicLink(log)) {
      FileTrees.delete(log);
      return;
    }
    if (linked && Files.exists(log)) {
      FileTrees.delete(log.toRealPath());
    }
    Files.delete(log);
  }

  /** Checks that the log is in the directory that the operator named. */
  void check() throws IOException, StartException {
    if (directory.isEmpty() || !Files.exists(log)) {
      return; // a missing log is reported with the other damage
    }
    Path actual = log.toRealPath();
    if (!Files.isSymbolicLink(log)
        || !Files.exists(directory.get())
        || !directory.get().toRealPath().equals(actual.getParent())) {
      throw refused("cannot move the log, which stays in " + actual + ": leave this setting out");
    }
  }

  private StartException refused(String reason) {
    return new StartException(SETTING, directory.map(Path::toString).orElse(""), reason);
  }
}
