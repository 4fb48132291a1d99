package io.metastore.raft.autopilot;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.target.BackupTarget;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.InstanceState;
import io.metastore.core.mvcc.StoreState;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.archive.Archiver;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovery of a cluster that has lost all disks. The instance that would found an empty cluster
 * restores the archive into its directory instead. It then starts like any restored instance. A
 * {@link Takeover} uses the archive too.
 *
 * <p>Belongs to one thread.
 */
final class ArchiveRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveRecovery.class);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final Duration REFUSED_RETRY_MAX = Duration.ofSeconds(30);
  private static final Duration DOWNLOAD_PAUSE_MAX = Duration.ofHours(1);
  private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

  private final NodeOptions options;
  private final Location archive;
  private final StopNotes stops;
  // Time in which a running cluster would have written to the archive.
  private final Duration silence;

  private boolean dataRequired;
  private String obstacle = "";
  private long retryNanos = System.nanoTime();
  // The last restore that has failed; null if none has.
  private @Nullable Failure failure;

  /** Restore of some files that is not tried again for some time, unless they change. */
  private record Failure(
      List<BackupTarget.Entry> files, String reason, long nanos, long pauseNanos) {}

  ArchiveRecovery(NodeOptions options, BackupPlan plan) {
    this.options = options;
    archive = Location.of(plan.target());
    stops = new StopNotes(options.member().dataDirectory(), plan);
    silence = Collections.min(List.of(Archiver.silence(plan), SILENCE_MAX));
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
                + (e instanceof IOException io ? FileErrors.describe(io) : e.getMessage());
        long refusedNanos = failure == null ? 0 : System.nanoTime() - failure.nanos();
        retryNanos =
            System.nanoTime()
                + Math.clamp(refusedNanos / 4, RETRY.toNanos(), REFUSED_RETRY_MAX.toNanos());
      }
    }
    return Optional.of(obstacle);
  }

  private void restore() throws IOException, StartException {
    ArchiveChoice choice = ArchiveChoice.in(archive);
    Optional<Choice.Chosen> found = choice.find(RestorePoint.NEWEST).unlessRefused();
    if (found.isEmpty()) {
      if (dataRequired) {
        throw new IOException(
            "it has no data. For an empty cluster, restart all instances with empty directories, and without join-only");
      }
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", options.member().name())
          .addKeyValue("archive", archive)
          .log("the archive has no data, so the cluster begins empty");
      return;
    }
    requireSilence(choice);
    SeriesSummary end = found.get().chosen();
    List<BackupTarget.Entry> files = end.series().folder().list();
    Failure last = failure != null && failure.files().equals(files) ? failure : null;
    if (last != null && System.nanoTime() - last.nanos() < last.pauseNanos()) {
      throw new IOException(last.reason());
    }
    try {
      restore(found.get(), highest(choice), /* lostCluster= */ null);
    } catch (BackupException | StartException e) {
      // Damage stays, but a disk or a network may recover.
      long pause = last == null ? RETRY.toNanos() : 3 * last.pauseNanos();
      long max = DOWNLOAD_PAUSE_MAX.toNanos();
      failure =
          new Failure(
              files,
              String.valueOf(e.getMessage()),
              System.nanoTime(),
              e instanceof BackupException ? max : Math.min(pause, max));
      throw e;
    }
  }

  /**
   * Returns what the archive shows to a member without a leader.
   *
   * @throws IOException if the archive cannot be restored, or its cluster may still run
   */
  Takeover.Evidence evidence(InstanceState self, StoreState store) throws IOException {
    SeriesSummary end = silentEnd(ArchiveChoice.in(archive)).chosen();
    long writer = end.series().clusterId();
    long cluster = end.revision() >= store.revision() ? writer : self.getCluster();
    return new Takeover.Evidence(
        cluster,
        cluster == writer ? end.mark().getEnd().getIndex() : 0,
        stops.of(cluster),
        stops.isClaimed(cluster, self.getMember()));
  }

  StopNotes stops() {
    return stops;
  }

  /** Restores the archive into the empty directory, for the successor of a cluster. */
  void replace(long lostCluster) throws IOException, StartException {
    ArchiveChoice choice = ArchiveChoice.in(archive);
    Choice.Chosen end = silentEnd(choice);
    restore(end, highest(choice), lostCluster);
  }

  private Choice.Chosen silentEnd(ArchiveChoice choice) throws IOException {
    requireSilence(choice);
    return choice
        .find(RestorePoint.NEWEST)
        .unlessRefused()
        .orElseThrow(() -> new IOException("it has no data"));
  }

  private void requireSilence(ArchiveChoice choice) throws IOException {
    for (SeriesSummary one : choice.all()) {
      Instant written = Instant.ofEpochMilli(one.log().end().getTimeMillis());
      if (Duration.between(written, Instant.now()).abs().compareTo(silence) < 0) {
        throw new IOException(
            "it was written within the last %d s, so its cluster may still run"
                .formatted(silence.toSeconds()));
      }
    }
  }

  private static long highest(ArchiveChoice choice) {
    return choice.all().stream().mapToLong(SeriesSummary::revision).max().orElseThrow();
  }

  private void restore(Choice.Chosen choice, long highest, @Nullable Long lostCluster)
      throws IOException, StartException {
    SeriesSummary end = choice.chosen();
    // A random token gives the member and the cluster new ids.
    var cluster =
        ClusterOptions.ofNew(options.cluster().initialCluster(), UUID.randomUUID().toString());
    LogLine.info(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("series", end.series().folder())
        .addKeyValue("chosen", end.text())
        .log(
            lostCluster == null
                ? "no instance has data, so this one restores the archive"
                : "no instance has later data, so this one restores the archive");
    MemberRestore.Restored restored =
        MemberRestore.of(options, cluster).recover(end.series(), highest, lostCluster);
    LogLine line = LogLine.warn(LOG).asEvent().addKeyValue("name", options.member().name());
    choice.lost().ifPresent(lost -> line.addKeyValue("lost-series", lost.text()));
    line.addKeyValue("data-until", Instant.ofEpochMilli(end.mark().getEnd().getTimeMillis()))
        .addKeyValue("archived-revision", restored.revision())
        .log("this instance has restored the cluster from its archive; later writes are lost");
  }
}
