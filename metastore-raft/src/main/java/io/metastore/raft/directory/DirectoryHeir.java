package io.metastore.raft.directory;

import io.metastore.api.file.UnixFile;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * User who gets the files that root creates in a data directory, so that the member can still use
 * them. It is found before the first file is created.
 *
 * @param real real path of the directory at that time
 * @param heir empty if the directory is root's own
 * @param created directories that did not exist, or that root has only prepared
 * @param fresh true if the directory had no log, so that its link is one of this process
 */
record DirectoryHeir(
    Path directory, Path real, Optional<UnixFile> heir, List<Path> created, boolean fresh) {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryHeir.class);

  /** Finds the owner of the member's files, or else that of the directory. */
  static DirectoryHeir of(Path directory, @Nullable Path logDirectory) throws IOException {
    Path seen = DirectoryAccess.nearest(directory);
    Path real = seen.toRealPath().resolve(seen.relativize(directory.toAbsolutePath())).normalize();
    List<Path> created = missing(directory);
    if (logDirectory != null) {
      created.addAll(missing(logDirectory));
    }
    Optional<UnixFile> heir =
        user(directory.resolve(DataDirectory.IDENTITY_FILE)).or(() -> user(directory));
    if (directory.endsWith(MemberFolder.NAME) && Files.notExists(directory)) {
      heir = user(directory.resolveSibling(""));
    }
    return new DirectoryHeir(directory, real, heir, created, !DataDirectory.holdsMember(directory));
  }

  /** As {@link #of}. A new or empty directory of root goes to the owner of the one above. */
  static DirectoryHeir ofRestore(Path directory, @Nullable Path logDirectory) throws IOException {
    DirectoryHeir found = of(directory, logDirectory);
    boolean exists = Files.exists(directory);
    if (found.heir.isPresent() || (exists && !MemberFiles.isPrepared(directory, logDirectory))) {
      return found;
    }
    Path above =
        exists ? directory.toRealPath().resolveSibling("") : DirectoryAccess.nearest(directory);
    List<Path> created = new ArrayList<>(found.created);
    if (exists) {
      created.add(directory.toRealPath());
    }
    return new DirectoryHeir(directory, found.real, user(above), created, true);
  }

  private static Optional<UnixFile> user(Path path) {
    return UnixFile.of(path).filter(file -> !file.isOfRoot() && !file.isSticky());
  }

  private static List<Path> missing(Path path) {
    List<Path> missing = new ArrayList<>();
    for (Path next = path.toAbsolutePath();
        next != null && Files.notExists(next, LinkOption.NOFOLLOW_LINKS);
        next = next.getParent()) {
      missing.add(next);
    }
    return missing;
  }

  /**
   * Gives the member's files of root to the heir. Does nothing in a process of another user.
   *
   * @param log real path that a linked log had when it was created or opened; null for none
   */
  void handOver(@Nullable Path log) throws IOException {
    UnixFile user = heir.orElse(null);
    if (user == null) {
      return;
    }
    int given = 0;
    if (isInPlace(real)) {
      for (Path entry : MemberFiles.all(real)) {
        given += give(user, entry);
      }
      if (real.endsWith(MemberFolder.NAME) && DatabasePlaceholder.isWithData(real)) {
        given += give(user, real.resolve("snap")) + give(user, real.resolve(MemberDeletion.MARK));
        // As with etcd, the member's own certificates are beside its folder.
        given += give(user, real.resolveSibling("fixtures"));
      }
      // The heir could have pointed an older link to any folder of root.
      if (log != null
          && isInPlace(log)
          && (fresh || UnixFile.of(log).filter(own -> own.user() == user.user()).isPresent())) {
        given += give(user, log);
      }
    }
    for (Path made : created) {
      given += user.takeFromRoot(made) ? 1 : 0;
    }
    if (given > 0) {
      LogLine.warn(LOG)
          .addKeyValue("data-dir", directory)
          .addKeyValue("uid", user.user())
          .log("files that root has created were given to the directory's user");
    }
  }

  /** Returns false if a folder is gone, or a link of the heir leads its real path elsewhere. */
  private static boolean isInPlace(Path real) throws IOException {
    return Files.isDirectory(real) && real.toRealPath().equals(real);
  }

  /** A folder comes after its entries, so that a new one stays closed to the heir until then. */
  private static int give(UnixFile user, Path entry) throws IOException {
    int given = 0;
    if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(entry)) {
      try (Stream<Path> entries = Files.list(entry)) {
        for (Path inner : entries.toList()) {
          given += give(user, inner);
        }
      }
    }
    return given + (user.takeFromRoot(entry) ? 1 : 0);
  }
}
