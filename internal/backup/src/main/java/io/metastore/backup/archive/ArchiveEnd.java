package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Newest data of an archive, for a restore that nobody watches.
 *
 * @param restorable the end of the series
 * @param highestRevision of all series, also of those without a snapshot
 * @param written the last time that a manifest names
 */
public record ArchiveEnd(
    ArchiveSeries series, LogPosition restorable, long highestRevision, Instant written) {
  private static final Duration SKEW_MAX = Duration.ofMinutes(1);

  /**
   * Finds the end; empty if the archive has never seen a write.
   *
   * @throws BackupException if the newest data are damaged, or if a person must choose the series
   */
  public static Optional<ArchiveEnd> of(Location archive) throws IOException {
    List<ArchiveSeries> all = ArchiveSeries.in(archive);
    ArchiveSeries chosen = null;
    long chosenRevision = 0;
    long highest = 0;
    for (ArchiveSeries series : all) {
      long revision = series.newestRevision();
      highest = Math.max(highest, revision);
      SeriesFiles files = series.files();
      // Within one cluster the revisions are more reliable than the clocks. 0 stands for damage.
      boolean behind =
          chosen != null
              && chosen.clusterId() == series.clusterId()
              && revision != 0
              && revision < chosenRevision;
      if (!files.snapshots().isEmpty() && !behind) {
        chosen = series;
        chosenRevision = revision;
      }
    }
    if (chosen == null) {
      if (highest > 1) {
        throw new BackupException(
            archive + " has a log, but no snapshot; to begin without data, empty it");
      }
      return Optional.empty();
    }
    Optional<ArchiveSeries.Coverage> coverage = chosen.coverage();
    if (coverage.isEmpty()) {
      throw new BackupException(chosen.folder() + " has no snapshot that can be read");
    }
    return Optional.of(
        new ArchiveEnd(chosen, coverage.get().to(), highest, lastWritten(all, chosen)));
  }

  private static Instant lastWritten(List<ArchiveSeries> all, ArchiveSeries chosen)
      throws IOException {
    Instant last = Instant.EPOCH;
    Instant chosenEnd = end(chosen);
    for (ArchiveSeries series : all) {
      Instant end = end(series);
      if (series.clusterId() != chosen.clusterId()
          && end.isAfter(chosen.begun().plus(SKEW_MAX))
          && chosenEnd.isAfter(series.begun())) {
        throw new BackupException(
            "two clusters have written %s and %s at the same time; move the wrong one away"
                .formatted(series.folder(), chosen.folder()));
      }
      last = end.isAfter(last) ? end : last;
    }
    return last;
  }

  private static Instant end(ArchiveSeries series) throws IOException {
    return Instant.ofEpochMilli(series.complete().map(LogPosition::getTimeMillis).orElse(0L));
  }
}
