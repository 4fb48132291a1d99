package io.metastore.raft.autopilot;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Epoch;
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
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The automatic restore. The instance that would found an empty cluster restores the archive into
 * its directory instead. It starts like any restored instance, but runs only after it has claimed
 * the next epoch.
 *
 * <p>One thread restores. The other methods are thread-safe.
 */
final class ArchiveRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveRecovery.class);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final Duration REFUSED_RETRY_MAX = Duration.ofSeconds(30);
  private static final Duration DOWNLOAD_PAUSE_MAX = Duration.ofHours(1);
  private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

  private final NodeOptions options;
  private final Location archive;
  private final EpochFiles epochs;
  private final StateFile file;
  private final Duration interval;
  // Time in which a running cluster would have written to the archive.
  private final Duration silence;

  private boolean dataRequired;
  private String obstacle = "";
  private long retryNanos = System.nanoTime();
  // The last restore that has failed; null if none has.
  private @Nullable Failure failure;
  // What the directory was restored from; null before a restore.
  private @Nullable Source restored;

  /** Series that may be restored, the epoch before it was read, and the highest revision. */
  private record Source(Epoch epoch, Choice.Chosen choice, long highest) {}

  /** Restore of some files that is not tried again for some time, unless they change. */
  private record Failure(
      List<BackupTarget.Entry> files, String reason, long nanos, long pauseNanos) {}

  ArchiveRecovery(NodeOptions options, BackupPlan plan, StateFile file) {
    this.file = file;
    this.options = options;
    archive = Location.of(plan.target());
    epochs = new EpochFiles(archive);
    interval = plan.logInterval();
    silence = Collections.min(List.of(Archiver.silence(plan), SILENCE_MAX));
  }

  EpochFiles epochs() {
    return epochs;
  }

  Duration interval() {
    return interval;
  }

  /** Keeps an epoch for the starts during an outage. An empty mount point says nothing. */
  void remember(Epoch last) throws IOException {
    if (last.getNumber() > 0) {
      file.update(state -> state.setEpoch(last));
    }
  }

  /** Returns the last epoch for a start without a leader; during an outage, the remembered one. */
  Epoch renew(long cluster) throws IOException, InterruptedException {
    try {
      remember(new EpochRules(epochs, cluster).renew());
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LOG.debug("this start goes on without the archive", e);
    }
    return file.read().getEpoch();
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
    Optional<Source> found = source();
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
    SeriesSummary end = found.get().choice().chosen();
    List<BackupTarget.Entry> files = end.series().folder().list();
    Failure last = failure != null && failure.files().equals(files) ? failure : null;
    if (last != null && System.nanoTime() - last.nanos() < last.pauseNanos()) {
      throw new IOException(last.reason());
    }
    try {
      restore(found.get());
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

  /** Throws unless the archive could be restored now. */
  void requireRestorable() throws IOException {
    var _ = source().orElseThrow(() -> new IOException("it has no data"));
  }

  /** Returns the series to restore; empty if the archive has never had data. */
  private Optional<Source> source() throws IOException {
    Epoch last = epochs.last();
    ArchiveChoice choice = ArchiveChoice.in(archive);
    Optional<Choice.Chosen> found = choice.find(RestorePoint.NEWEST).unlessRefused();
    if (found.isPresent()) {
      requireSilence(last.getTimeMillis());
      for (SeriesSummary one : choice.all()) {
        requireSilence(one.log().end().getTimeMillis());
      }
      epochs.requireExclusive();
    }
    if (!EpochRules.isWhole(
        last, found.map(Choice.Chosen::chosen).map(EpochFiles::dataOf).orElse(null))) {
      throw new IOException(
          "it lacks writes from before the last orderly stop. Start the instances that have them, or restore a backup by hand");
    }
    long highest = choice.all().stream().mapToLong(SeriesSummary::revision).max().orElse(0);
    return found.map(chosen -> new Source(last, chosen, highest));
  }

  private void requireSilence(long writtenMillis) throws IOException {
    if (Math.abs(System.currentTimeMillis() - writtenMillis) < silence.toMillis()) {
      throw new IOException(
          "it was written within the last %d s, so its cluster may still run"
              .formatted(silence.toSeconds()));
    }
  }

  private void restore(Source source) throws IOException, StartException {
    SeriesSummary end = source.choice().chosen();
    // A random token gives the member and the cluster new ids.
    var cluster =
        ClusterOptions.ofNew(options.cluster().initialCluster(), UUID.randomUUID().toString());
    LogLine.info(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("series", end.series().folder())
        .addKeyValue("chosen", end.text())
        .log("no instance has data, so this one restores the archive");
    file.update(state -> state.setProvisional(true));
    long lost =
        source.epoch().getNumber() > 0 ? source.epoch().getCluster() : end.series().clusterId();
    var _ = MemberRestore.of(options, cluster).recover(end.series(), source.highest(), lost);
    restored = source;
  }

  /** Creates the epoch of the restored cluster. Returns false if the restore is outdated. */
  boolean claim(long cluster) throws IOException {
    Source source = Objects.requireNonNull(restored);
    SeriesSummary end = source.choice().chosen();
    if (!new EpochRules(epochs, cluster).claim(source.epoch(), EpochFiles.dataOf(end))) {
      return false;
    }
    LogLine line = LogLine.warn(LOG).asEvent().addKeyValue("name", options.member().name());
    source.choice().lost().ifPresent(lost -> line.addKeyValue("lost-series", lost.text()));
    line.addKeyValue("data-until", Instant.ofEpochMilli(end.mark().getEnd().getTimeMillis()))
        .addKeyValue("archived-revision", end.revision())
        .log(
            source.epoch().getSealed()
                ? "this instance has restored the cluster from its archive, with all writes"
                : "this instance has restored the cluster from its archive; later writes are lost");
    return true;
  }
}
