package io.metastore.backup.archive;

import static io.metastore.backup.archive.ArchiveChoice.where;

import io.metastore.backup.BackupException;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.SeriesMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decisions that make a cluster the end of the main line. The first one makes restores refuse, and
 * the last one ends that. So an interruption leaves no third state.
 *
 * @param chosen the last series of the promoted cluster
 */
public record Promotion(SeriesSummary chosen, List<Step> steps) {
  /** Decision to add to a series. */
  public record Step(ArchiveSeries series, LineDecision decision) {}

  /**
   * Plans the promotion of the cluster that has written a series. Pure.
   *
   * @throws BackupException if the name does not stand for one cluster
   */
  public static Promotion of(ArchiveChoice archive, String name) throws BackupException {
    ArchivedCluster cluster = clusterOf(archive, archive.series(name));
    SeriesSummary last = cluster.last();
    List<Step> steps = new ArrayList<>();
    LineDecision begun = WriterRules.after(cluster, SeriesRole.PROMOTING, List.of());
    steps.add(new Step(last.series(), begun));
    List<SeriesMark> others = new ArrayList<>();
    // The last series of a cluster comes last, or an interruption would split that cluster in two.
    for (SeriesSummary one : archive.all().stream().sorted(SeriesLinks.FURTHER).toList()) {
      if (cluster.isLast(one)) {
        continue;
      }
      others.add(one.mark());
      if (cluster.has(one)) {
        if (!one.role().claims() || one.role() == SeriesRole.PROMOTING) {
          steps.add(step(one, SeriesRole.PROMOTED, List.of()));
        }
      } else if (one.role() != SeriesRole.DEMOTED && !staysReplaced(archive, cluster, one)) {
        // Its own mark records that clients may have used it.
        boolean wasMain = one.role().claims();
        steps.add(step(one, SeriesRole.DEMOTED, wasMain ? List.of(one.mark()) : List.of()));
      }
    }
    var ended = WriterRules.after(cluster, SeriesRole.PROMOTED, others).toBuilder();
    steps.add(new Step(last.series(), ended.setNumber(begun.getNumber() + 1).build()));
    return new Promotion(last, List.copyOf(steps));
  }

  private static ArchivedCluster clusterOf(ArchiveChoice archive, SeriesSummary named)
      throws BackupException {
    if (named.series().folder().path().isEmpty()) {
      throw new BackupException("give the whole archive first, not the directory of one series");
    }
    var found = where(archive.clusters(), one -> one.isLast(named));
    found = found.isEmpty() ? where(archive.clusters(), one -> one.has(named)) : found;
    if (found.size() > 1) {
      throw new Choice.Refused("two clusters continue that series; name a later one", found)
          .exception();
    }
    return found.getFirst();
  }

  /**
   * Returns true for a series of the main line before the promoted cluster: that of an ancestor, or
   * of a cluster that had ended before the oldest ancestor began.
   */
  private static boolean staysReplaced(
      ArchiveChoice archive, ArchivedCluster promoted, SeriesSummary one) {
    var lineage =
        where(
            archive.clusters(),
            other -> promoted.sharesHistory(other) || promoted.descendsFrom(other));
    return one.role() != SeriesRole.PROMOTING
        && where(archive.clusters(), owner -> owner.has(one)).stream()
            .allMatch(
                owner ->
                    owner.role().claims()
                        && owner.last().role() != SeriesRole.PROMOTING
                        && archive.isSettled(owner.last())
                        && !owner.sharesHistory(promoted)
                        && !owner.replaces(promoted.last())
                        && (lineage.contains(owner)
                            || lineage.stream().noneMatch(owner::beganAfter)));
  }

  private static Step step(SeriesSummary one, SeriesRole role, List<SeriesMark> silent) {
    LineDecision last = one.decision();
    var next = role.decision().setNumber(last.getNumber() + 1).addAllSilent(silent);
    return new Step(one.series(), next.setContinued(last.getContinued()).build());
  }

  /** Writes the decisions. */
  public void write() throws IOException {
    for (Step step : steps) {
      step.series().record(step.decision(), "person");
    }
  }
}
