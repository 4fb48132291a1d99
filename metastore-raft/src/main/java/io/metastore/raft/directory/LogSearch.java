package io.metastore.raft.directory;

import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Search for the linked log of a data directory that may have been moved or copied. It changes no
 * file, and refuses if it cannot tell which of two logs is the right one.
 *
 * @param data the data directory
 * @param linked folder that the directory's link names
 * @param markedIndex index that the log must have ({@link LogMark})
 */
record LogSearch(Path data, Path linked, long clusterId, long markedIndex) {
  /** Returns the reason for the refusal of a wal-dir that does not have the log. */
  static String stays(Path folder) {
    return "cannot move the log, which stays in " + folder + ": leave this setting out";
  }

  /**
   * Returns the real path of the log's folder; empty if the log is missing.
   *
   * @param named directory that the operator named; null for none
   */
  Optional<Path> find(@Nullable Path named) throws IOException, StartException {
    boolean exists = Files.isDirectory(linked);
    boolean usable = exists && Files.isExecutable(linked) && LogOwner.other(linked, data).isEmpty();
    Optional<Path> found;
    if (named != null) {
      found = in(named, usable);
    } else {
      found = usable ? Optional.empty() : inside();
    }
    if (found.isEmpty() && !exists) {
      DirectoryAccess.require(data, linked);
      return found;
    }
    Path folder = found.orElse(linked).toRealPath();
    requireOurs(folder);
    if (exists && !usable && isBehind(folder)) {
      throw DataDirectory.refused(
          data,
          ("its log %s lacks entries that it has had. It may have run on %s, which belongs to"
                  + " another data directory: if so, replace the first folder by a copy of the second")
              .formatted(folder, linked));
    }
    return Optional.of(folder);
  }

  /** Refuses a log that belongs to another data directory. */
  void requireOurs(Path folder) throws IOException, StartException {
    Optional<Path> owner = LogOwner.other(folder, data);
    if (owner.isPresent()) {
      String release =
          LogOwner.isHidden(owner.get())
              ? "delete " + folder.resolve(LogFiles.OWNER)
              : "move that one away";
      throw DataDirectory.refused(
          data,
          ("the log %s belongs to the data directory %s. A copy needs a copy of that folder, in a"
                  + " wal-dir of its own. If this directory replaces the other one, %s")
              .formatted(folder, owner.get(), release));
    }
  }

  /** Returns the log in the directory that the operator named; empty to stay with the link. */
  private Optional<Path> in(Path named, boolean usable) throws IOException, StartException {
    Path place = Files.exists(linked) ? linked.toRealPath() : linked;
    Path folder = named.resolve(String.valueOf(place.getFileName()));
    Path parent = place.resolveSibling("");
    if (Files.exists(named) && Files.exists(parent) && Files.isSameFile(named, parent)) {
      return Optional.empty();
    }
    String reason;
    if (isLog(folder)) {
      DirectoryAccess.require(data, folder);
      if (!usable || LogFiles.haveSameEnd(group(linked), group(folder))) {
        return Optional.of(folder);
      }
      reason =
          ("has the log %s, which differs from %s that the data directory links to: move the"
                  + " outdated one away, or leave this setting out")
              .formatted(folder, linked);
    } else if (usable) {
      reason = stays(place) + ", or move that folder here while the member is stopped";
    } else if (!Files.exists(parent) && inside().isEmpty()) {
      // The disk may be lost. An instance of an automatic cluster must get as far as joining anew.
      return Optional.empty();
    } else {
      reason =
          "lacks the folder %s with this member's log, which was in %s: %s"
              .formatted(
                  place.getFileName(),
                  parent,
                  inside()
                      .map(own -> "name " + own.getParent())
                      .orElse("mount its disk, bring the folder here, or name its directory"));
    }
    throw new StartException(LogPlace.SETTING, named.toString(), reason);
  }

  /** Returns the log that has come along, if the link names a folder within a former place. */
  private Optional<Path> inside() throws IOException {
    Path home = SetAside.home(data);
    for (int first = 0; first < linked.getNameCount(); first++) {
      Path folder = home.resolve(linked.subpath(first, linked.getNameCount()));
      // An owner that is not above the linked folder shows a spare copy of a log that is outside.
      if (isLog(folder) && LogOwner.recorded(folder).map(linked::startsWith).orElse(true)) {
        return Optional.of(folder);
      }
    }
    return Optional.empty();
  }

  private boolean isLog(Path folder) {
    // One that is closed to this user is refused later, with its owner.
    return Files.isDirectory(group(folder))
        || (Files.isDirectory(folder) && !Files.isExecutable(folder));
  }

  private boolean isBehind(Path folder) {
    try {
      return LogFiles.read(group(folder)).lastEntry().getIndex() < markedIndex;
    } catch (IOException | StartException e) {
      return false; // the start reports or repairs the damage
    }
  }

  private Path group(Path folder) {
    return LogFiles.folder(folder, clusterId);
  }
}
