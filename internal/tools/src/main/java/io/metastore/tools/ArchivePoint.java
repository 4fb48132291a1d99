package io.metastore.tools;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import io.metastore.protocol.history.TypedTime;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Points of an archive on the command line. Stateless. */
public final class ArchivePoint {
  private ArchivePoint() {}

  /**
   * Parses a revision or a time, and says how it has understood a time.
   *
   * @throws ParameterException if the text is neither
   */
  public static RestorePoint parse(CommandSpec spec, String text) {
    try {
      if (text.matches("\\d+")) {
        return RestorePoint.atRevision(Long.parseLong(text));
      }
      TypedTime time = TypedTime.parse(text);
      if (time.zoneAssumed() || !text.matches("\\d{4}-.*")) {
        spec.commandLine()
            .getErr()
            .println("The time is " + time.describe() + ". Give all members this same time.");
      }
      return RestorePoint.atTime(time.instant());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), "'" + text + "' must be a revision, or a time: " + e.getMessage(), e);
    }
  }

  /**
   * Opens what a user has typed, unless it is a path.
   *
   * @throws ParameterException if it is a URL that cannot be used
   */
  public static Optional<Location> remote(CommandSpec spec, String text) {
    try {
      if (!text.contains("://")) {
        return Optional.empty();
      }
      URI url = BackupPlan.parseTarget(text);
      return Optional.of(
          url.getRawPath().endsWith(".snapshot") ? Location.ofFile(url) : Location.of(url));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns the newest series of an archive that has a point.
   *
   * @throws ParameterException if there is none; the message says what there is
   * @throws BackupException if the point is the end, and another series may have a later one
   */
  public static ArchiveSeries series(CommandSpec spec, Location archive, RestorePoint point)
      throws IOException {
    StringJoiner known = new StringJoiner("; ");
    known.setEmptyValue("there is no complete snapshot in it");
    List<ArchiveSeries> found = ArchiveSeries.in(archive);
    for (ArchiveSeries series : found.reversed()) {
      Optional<Coverage> coverage = series.coverage();
      if (coverage.filter(all -> all.contains(point)).isPresent()) {
        if (point.equals(RestorePoint.NEWEST)) {
          requireLast(series, found);
        }
        return series;
      }
      coverage.ifPresent(all -> known.add(text(all)));
    }
    throw new ParameterException(
        spec.commandLine(), archive + " does not have that point: " + known);
  }

  /**
   * Refuses a series that may not have the end of the archive. A later one may lack its snapshot.
   * An earlier one of the same cluster is ahead if a clock was wrong, or the only member has lost
   * its data.
   */
  private static void requireLast(ArchiveSeries series, List<ArchiveSeries> all)
      throws IOException {
    long revision = series.newestRevision();
    for (ArchiveSeries other : all) {
      boolean later = other.name().compareTo(series.name()) > 0;
      if (other.equals(series) || (!later && other.clusterId() != series.clusterId())) {
        continue;
      }
      long reached = other.newestRevision();
      if (reached > revision || (later && reached != 0 && reached != revision)) {
        throw new BackupException(
            ("%s reaches revision %d%s, but %s reaches revision %d: give the directory of"
                    + " the series to restore")
                .formatted(
                    other.folder(),
                    reached,
                    later ? " without a snapshot" : "",
                    series.folder(),
                    revision));
      }
    }
  }

  /** Describes what can be restored, with times that can be given back. */
  static String text(Coverage coverage) {
    return "revision " + text(coverage.from()) + " to revision " + text(coverage.to());
  }

  private static String text(LogPosition place) {
    return place.getRevision() + " at " + Instant.ofEpochMilli(place.getTimeMillis());
  }
}
