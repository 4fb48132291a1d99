package io.metastore.backup.archive;

import io.metastore.core.message.SeriesMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The series that one cluster has written. A series from before a copy of the data directories may
 * belong to both the original and the copy. Immutable.
 *
 * @param series the furthest first
 */
public record ArchivedCluster(List<SeriesSummary> series, SeriesRole role) {
  public ArchivedCluster {
    series = List.copyOf(series);
  }

  /** Groups the series of an archive. */
  static List<ArchivedCluster> among(List<SeriesSummary> all) {
    List<SeriesSummary> sorted = all.stream().sorted(SeriesLinks.FURTHER.reversed()).toList();
    List<ArchivedCluster> clusters = new ArrayList<>();
    for (SeriesSummary last : sorted) {
      if (clusters.stream().noneMatch(cluster -> cluster.speaksFor(last))) {
        List<SeriesSummary> own = new ArrayList<>(List.of(last));
        for (SeriesSummary old : sorted) {
          if (own.stream().anyMatch(next -> SeriesLinks.continues(next, old))) {
            own.add(old);
          }
        }
        clusters.add(new ArchivedCluster(own, role(own, all)));
      }
    }
    return all.stream()
        .flatMap(one -> clusters.stream().filter(cluster -> cluster.isLast(one)))
        .toList();
  }

  /** A person may have rejected a copy that continues the series of the original. */
  private boolean speaksFor(SeriesSummary one) {
    return has(one) && (role != SeriesRole.DEMOTED || !one.role().claims());
  }

  /** A member that has overlooked another one cannot make its own cluster a side branch. */
  private static SeriesRole role(List<SeriesSummary> own, List<SeriesSummary> all) {
    SeriesSummary last = own.getFirst();
    if (last.role().claims() || last.role() == SeriesRole.DEMOTED) {
      return last.role();
    }
    var claims =
        all.stream().filter(one -> one.role().claims() && last.sharesHistory(one)).toList();
    return !claims.isEmpty() && own.containsAll(claims) ? claims.getLast().role() : last.role();
  }

  /** Returns the series that goes furthest. */
  public SeriesSummary last() {
    return series.getFirst();
  }

  boolean isLast(SeriesSummary one) {
    return last().name().equals(one.name());
  }

  /** Returns true if the cluster has written a series. */
  public boolean has(SeriesSummary one) {
    for (SeriesSummary own : series) {
      if (own.name().equals(one.name())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the marks of the series before the last one. */
  List<SeriesMark> earlierMarks() {
    return series.stream().skip(1).map(SeriesSummary::mark).toList();
  }

  boolean hasKeys() {
    return last().revision() != 1;
  }

  /** Returns the series with the newest data that can be restored. */
  public Optional<SeriesSummary> restorable() {
    return series.stream().filter(SeriesSummary::hasSnapshot).findFirst();
  }

  /** Returns the furthest series that has a point. */
  public Optional<SeriesSummary> having(RestorePoint point) {
    return series.stream()
        .filter(one -> one.coverage().filter(range -> range.contains(point)).isPresent())
        .findFirst();
  }

  /** Returns true if a decision of this cluster says that a series was silent, and it still is. */
  boolean hasOutlived(SeriesSummary other) {
    // A slow copy of the archive lacks the last manifests of a cluster that has gone on.
    long seconds = other.mark().getSeconds();
    return series.stream()
        .filter(own -> own.role() != SeriesRole.DEMOTED)
        .flatMap(own -> other.among(own.decision().getSilentList()).stream())
        .anyMatch(then -> then.getSeconds() == seconds && other.isUnchangedSince(then));
  }

  /** Returns true if this cluster has taken the place of a series in the main line. */
  boolean replaces(SeriesSummary other) {
    for (SeriesSummary own : role.claims() ? series : List.<SeriesSummary>of()) {
      if (own.role().claims() && other.isUnchangedIn(own.decision().getSilentList())) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if the other cluster was in the archive when this one began. */
  boolean beganAfter(ArchivedCluster other) {
    return series.stream().allMatch(own -> other.series.stream().anyMatch(own::beganAfter));
  }

  /** Returns true if the other cluster is this one, or runs on copies of the same directories. */
  boolean sharesHistory(ArchivedCluster other) {
    return last().sharesHistory(other.last());
  }

  /** Returns true if the data came from a history of the other cluster. */
  boolean descendsFrom(ArchivedCluster other) {
    return last().descendsFrom(other.last());
  }

  /** Returns true if a person has taken the main line from this cluster. */
  boolean wasMainLine() {
    return series.stream()
        .anyMatch(
            one ->
                one.role() == SeriesRole.DEMOTED
                    && one.among(one.decision().getSilentList()).isPresent());
  }

  // The facts are large, and one reading has only one cluster for each last series.
  @Override
  public boolean equals(Object other) {
    return other instanceof ArchivedCluster cluster && isLast(cluster.last());
  }

  @Override
  public int hashCode() {
    return last().name().hashCode();
  }
}
