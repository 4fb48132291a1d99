package io.metastore.tools.operation;

import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchivedCluster;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.util.List;
import java.util.function.Consumer;

/**
 * Choice of the series from which keys are restored into a running cluster. It is that of {@code
 * snapshot restore}, unless that would pass over the running cluster's own past.
 *
 * @param clusterId id of the running cluster; 0 if unknown
 */
public record UndoSeries(Location archive, ArchiveChoice choice, long clusterId) {
  /**
   * Returns the series with a point.
   *
   * @param notes gets a comparison of the clusters if a person must choose
   * @throws CommandFailure if there is no such series
   * @throws BackupException if a person must choose
   */
  public SeriesSummary having(RestorePoint point, Consumer<String> notes) throws BackupException {
    if (choice.all().isEmpty()) {
      throw CommandFailure.usage(
          archive + " is not an archive, or is empty. For a snapshot, name its file");
    }
    if (point.equals(RestorePoint.NEWEST)) {
      throw CommandFailure.usage(
          "add --at or --rev. " + archive + " has: " + ArchivePoint.coverage(choice));
    }
    return switch (find(point)) {
      case Choice.Chosen found -> found.chosen();
      case Choice.Absent absent ->
          throw new CommandFailure(
              ExitCodes.NOT_FOUND,
              "%s does not have that point: %s. A write needs up to --archive-interval to get there"
                  .formatted(archive, ArchivePoint.coverage(choice)));
      case Choice.Refused refused -> {
        new RivalClusters(archive, choice, refused.rivals(), point)
            .linesForKeys(clusterId)
            .forEach(notes);
        throw new BackupException(refused.reason());
      }
    };
  }

  private Choice find(RestorePoint point) {
    Choice found = choice.findWhole(point);
    SeriesSummary chosen = found.series().orElse(null);
    if (chosen == null || isOwn(chosen)) {
      return found;
    }
    // An ancestor has the past of this cluster only before the cluster's own series begin.
    boolean passesOverOwn =
        choice.clusters().stream()
            .filter(one -> isOwn(one.last()))
            .anyMatch(own -> own.having(point).isPresent() || !own.last().descendsFrom(chosen));
    List<ArchivedCluster> rivals =
        choice.clusters().stream().filter(one -> one.has(chosen) || isOwn(one.last())).toList();
    return passesOverOwn
        ? new Choice.Refused("at that point the main line is another cluster than this one", rivals)
        : found;
  }

  private boolean isOwn(SeriesSummary one) {
    return one.series().clusterId() == clusterId;
  }
}
