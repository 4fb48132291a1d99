package io.metastore.raft.autopilot;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.archive.ArchiveEnd;
import io.metastore.backup.location.Location;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.RestoredDirectory;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovery of a cluster that has lost all disks. The instance that would found an empty cluster
 * restores the archive into its directory instead. It then starts like any restored instance.
 *
 * <p>Belongs to the thread that starts the member.
 */
final class ArchiveRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveRecovery.class);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

  private final NodeOptions options;
  private final Location archive;
  // Time in which a running cluster would have written to the archive.
  private final Duration silence;

  private boolean dataRequired;
  private String obstacle = "";
  private long retryNanos = System.nanoTime();

  ArchiveRecovery(NodeOptions options, BackupPlan plan) {
    this.options = options;
    archive = Location.of(plan.target());
    silence =
        Collections.min(
            List.of(plan.logInterval().multipliedBy(5).dividedBy(4).plus(RETRY), SILENCE_MAX));
  }

  /** Removes what a killed restore has left. */
  void undoIfInterrupted() throws IOException, StartException {
    Path directory = options.member().dataDirectory();
    if (RestoredDirectory.isUnfinished(directory) && !DataDirectory.holdsMember(directory)) {
      RestoredDirectory.begin(directory).close();
    }
  }

  /** Sets whether an empty archive is a reason to wait. */
  void requireData(boolean required) {
    dataRequired = required;
  }

  /** Restores the archive unless it is empty. Returns why the instance must wait; empty if not. */
  Optional<String> attempt() throws InterruptedException {
    long began = System.nanoTime();
    if (began - retryNanos >= 0) {
      try {
        restore();
        return Optional.empty();
      } catch (IOException | StartException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        obstacle =
            "the archive cannot be restored yet: "
                + (e instanceof IOException failure
                    ? FileErrors.describe(failure)
                    : e.getMessage());
        retryNanos = System.nanoTime() + RETRY.toNanos();
      }
    }
    return Optional.of(obstacle);
  }

  private void restore() throws IOException, StartException {
    Optional<ArchiveEnd> found = ArchiveEnd.of(archive);
    if (found.isEmpty()) {
      if (dataRequired) {
        throw new IOException(
            "it has no data. For an empty cluster, restart all instances with empty directories, and without join-only");
      }
      LogLine.warn(LOG)
          .addKeyValue("name", options.member().name())
          .addKeyValue("archive", archive)
          .log("the archive has no data, so the cluster begins empty");
      return;
    }
    ArchiveEnd end = found.get();
    if (Duration.between(end.written(), Instant.now()).abs().compareTo(silence) < 0) {
      throw new IOException(
          "it was written within the last %d s, so its cluster may still run"
              .formatted(silence.toSeconds()));
    }
    // A random token gives the member and the cluster new ids.
    var cluster =
        ClusterOptions.ofNew(options.cluster().initialCluster(), UUID.randomUUID().toString());
    long bump =
        end.highestRevision() - end.restorable().getRevision() + QuorumRecovery.REVISION_BUMP;
    LogLine.info(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("series", end.series().folder())
        .log("no instance has data, so this one restores the archive");
    MemberRestore.Restored restored =
        MemberRestore.of(options, cluster).recover(end.series(), bump);
    LogLine.warn(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("data-until", Instant.ofEpochMilli(end.restorable().getTimeMillis()))
        .addKeyValue("archived-revision", restored.revision() - bump)
        .addKeyValue("revision", restored.revision())
        .log("this instance has restored the cluster from its archive; later writes are lost");
  }
}
