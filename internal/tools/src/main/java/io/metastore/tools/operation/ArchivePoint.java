package io.metastore.tools.operation;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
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
      return remote(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  /** Does the same, but throws an {@link IllegalArgumentException}. */
  public static Optional<Location> remote(String text) {
    if (!text.contains("://")) {
      return Optional.empty();
    }
    URI url = BackupPlan.parseTarget(text);
    return Optional.of(
        url.getRawPath().endsWith(".snapshot") ? Location.ofFile(url) : Location.of(url));
  }

  /**
   * Chooses the series for a point.
   *
   * @throws BackupException if a person must choose, after a comparison of the clusters is printed
   */
  public static Optional<Choice.Chosen> choose(
      CommandSpec spec, Location archive, ArchiveChoice choice, RestorePoint point)
      throws BackupException {
    PrintWriter err = spec.commandLine().getErr();
    Choice found = choice.findWhole(point);
    if (found instanceof Choice.Refused refused) {
      new RivalClusters(archive, choice, refused.rivals(), point)
          .lines()
          .forEach(line -> err.println(SafeText.of(line)));
      throw new BackupException(refused.reason());
    }
    return found.unlessRefused();
  }

  /**
   * Returns the series of an archive from which a point is restored, and prints that choice.
   *
   * @throws ParameterException if there is none; the message says what there is
   * @throws BackupException if a person must choose
   */
  public static ArchiveSeries series(CommandSpec spec, Location archive, RestorePoint point)
      throws IOException {
    ArchiveChoice choice = ArchiveChoice.in(archive);
    Optional<Choice.Chosen> found = choose(spec, archive, choice, point);
    if (found.isPresent()) {
      spec.commandLine().getErr().println("Chosen series: " + found.get().chosen().text());
      return found.get().chosen().series();
    }
    throw new ParameterException(
        spec.commandLine(), archive + " does not have that point: " + coverage(choice));
  }

  /** Says which points an archive has. */
  static String coverage(ArchiveChoice choice) {
    StringJoiner known = new StringJoiner("; ");
    known.setEmptyValue("there is no complete snapshot in it");
    for (SeriesSummary one : choice.all().reversed()) {
      if (one.revision() == 0) {
        known.add(one.text());
      }
      one.coverage().map(Coverage::text).ifPresent(known::add);
    }
    return known.toString();
  }
}
