package io.metastore.raft.autopilot;

import io.metastore.api.file.ClosedFolders;
import io.metastore.core.message.Epoch;
import io.metastore.core.message.LastEntry;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copies of the data in an instance's directory. None is given up before a better one is there.
 *
 * <p>An instance that joins its cluster again keeps its log and its store under the new id. To Raft
 * it is a new member that has received a part of the log. Other data are {@link SetAside set
 * aside}: those of another cluster, and those with which the last member never caught up, because
 * they may be damaged.
 */
record Copies(NodeOptions options) {
  private static final Logger LOG = LoggerFactory.getLogger(Copies.class);

  /** Data directory that was set aside, and the end of its log. */
  record Copy(Path folder, LastEntry last) {}

  /** Gives the directory to a new member, or empties it for that member. */
  void passOn(DataDirectory.Identity former, DataDirectory.Identity next)
      throws IOException, StartException {
    if (former.clusterId() == next.clusterId() && hasCaughtUp(directory())) {
      try (DataDirectory open = DataDirectory.open(directory(), options.member().log(), former)) {
        open.moveTo(next);
        Files.delete(directory().resolve(Startup.JOINED));
      }
    } else {
      setAside(former);
    }
  }

  /** Empties the directory, and keeps its data. */
  void setAside(DataDirectory.Identity former) throws IOException, StartException {
    Path folder = SetAside.folder(directory(), former.memberId());
    if (isOfNewcomer(directory())) {
      // First, because the next start completes an interrupted move without this step.
      markNewcomer(ClosedFolders.create(folder), former);
    }
    SetAside.move(directory(), former.memberId());
    LogLine.warn(LOG)
        .asEvent()
        .addKeyValue("name", options.member().name())
        .addKeyValue("former-data", folder)
        .log("this instance has set its data aside, and copies those of the cluster");
  }

  static void markNewcomer(Path directory, DataDirectory.Identity member) throws IOException {
    ClusterNote.NEWCOMER.write(directory, member.clusterId(), MemberIds.hex(member.memberId()));
  }

  /** Returns true if a directory's member began empty, and has never caught up. */
  static boolean isOfNewcomer(Path directory) throws StartException {
    Optional<String> marked = ClusterNote.NEWCOMER.read(directory);
    return marked.isPresent()
        && marked.equals(DataDirectory.owner(directory).map(own -> MemberIds.hex(own.memberId())))
        && !hasCaughtUp(directory);
  }

  /** Returns false if there are only beginnings of newcomers, and copies that the archive has. */
  boolean mayHaveWholeCopy(Epoch known) throws IOException, StartException {
    for (Path folder : SetAside.folders(directory())) {
      long cluster = DataDirectory.owner(folder).orElseThrow().clusterId();
      if (!isOfNewcomer(folder) && !EpochRules.isExpendable(known, cluster)) {
        return true;
      }
    }
    return DataDirectory.holdsMember(directory()) && !isOfNewcomer(directory());
  }

  /** Deletes the older copies of a cluster's data. The member must have caught up. */
  void deleteOlder(long cluster) throws IOException {
    for (Path folder : SetAside.folders(directory())) {
      try {
        if (DataDirectory.owner(folder).orElseThrow().clusterId() == cluster) {
          SetAside.delete(folder);
        }
      } catch (StartException e) {
        LOG.debug("former data of an unknown cluster stay", e);
      }
    }
  }

  static boolean hasCaughtUp(Path directory) {
    return Files.exists(directory.resolve(Startup.JOINED));
  }

  /** Returns the best readable copy that was set aside. Any copy of the given cluster is better. */
  Optional<Copy> bestAside(long cluster) throws IOException {
    List<Copy> all = new ArrayList<>();
    for (Path folder : SetAside.folders(directory())) {
      try {
        long owner = DataDirectory.owner(folder).orElseThrow().clusterId();
        LastEntry last = SetAside.lastEntry(folder, owner, options);
        all.add(new Copy(folder, owner == cluster ? last : last.toBuilder().setTerm(0).build()));
      } catch (IOException | StartException e) {
        LogLine.warn(LOG)
            .addKeyValue("folder", folder)
            .addKeyValue("because", e.getMessage())
            .log("a recovery could not use these former data");
      }
    }
    return all.stream().max(Comparator.comparing(Copy::last, RecoveryOffer.LOG_ORDER));
  }

  private Path directory() {
    return options.member().dataDirectory();
  }
}
