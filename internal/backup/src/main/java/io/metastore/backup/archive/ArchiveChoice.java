package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.SeriesMark;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The clusters of an archive, and its main line, from one reading (ADR 35). Immutable; only {@link
 * #in} reads files.
 *
 * <pre>
 *   A ──────┬────────────       B is a side branch, because A was still written
 *           └─ B ─     │
 *                      └─── C ───    replaces A. If A is written again, a person must choose
 * </pre>
 *
 * @param ends the clusters that claim the main line, and that no other one has replaced
 */
public record ArchiveChoice(
    List<SeriesSummary> all, List<ArchivedCluster> clusters, List<ArchivedCluster> ends) {

  /** Reads an archive, or one series that a person has named. */
  public static ArchiveChoice in(Location archive) throws IOException {
    return of(ArchiveReader.WHOLE.read(archive));
  }

  /** Finds the clusters and the main line among some series. */
  public static ArchiveChoice of(List<SeriesSummary> all) {
    List<ArchivedCluster> clusters = ArchivedCluster.among(all);
    // A cluster that never had a key does not count beside one with data.
    boolean hasData =
        clusters.stream().anyMatch(one -> one.hasKeys() && one.role() != SeriesRole.DEMOTED);
    var counted =
        where(clusters, one -> !hasData || one.hasKeys() || one.role() == SeriesRole.PROMOTED);
    var claims = where(counted, one -> one.role().claims());
    var ends =
        where(
            claims,
            old -> claims.stream().noneMatch(one -> !one.equals(old) && one.replaces(old.last())));
    // If a person has named a side branch, or has removed the main line, nothing else is left.
    return new ArchiveChoice(List.copyOf(all), clusters, claims.isEmpty() ? counted : ends);
  }

  /** Returns the archive after a series has got another decision. */
  public ArchiveChoice with(SeriesSummary series, LineDecision decision) {
    return of(
        all.stream().map(one -> one.equals(series) ? one.withDecision(decision) : one).toList());
  }

  static List<ArchivedCluster> where(List<ArchivedCluster> all, Predicate<ArchivedCluster> wanted) {
    return all.stream().filter(wanted).toList();
  }

  /** Returns how far each series has come. */
  public List<SeriesMark> marks() {
    return all.stream().map(SeriesSummary::mark).toList();
  }

  /**
   * Returns the series with a name.
   *
   * @throws BackupException if the archive lacks it
   */
  public SeriesSummary series(String name) throws BackupException {
    var found = all.stream().filter(one -> name.contains(one.name())).toList();
    if (found.size() != 1) {
      List<String> listed =
          (found.isEmpty() ? all : found).stream().map(SeriesSummary::text).toList();
      throw new BackupException(
          "the archive has no series " + name + ". It has: " + String.join("; ", listed));
    }
    return found.getFirst();
  }

  /** Returns true if a series of the main line has a mark of this one, which still holds. */
  boolean isSettled(SeriesSummary one) {
    return clusters.stream().anyMatch(cluster -> cluster.replaces(one));
  }

  /** Returns true if the main line has recorded the end of all series except one. */
  public boolean isSettledBeside(SeriesSummary own) {
    return all.stream().allMatch(one -> one.name().equals(own.name()) || isSettled(one));
  }

  /** Returns true for a side branch that has gone on after an end of the main line. */
  boolean outlasts(ArchivedCluster side) {
    return (side.role() == SeriesRole.SIDE || side.role() == SeriesRole.CANDIDATE)
        && !isSettled(side.last())
        && ends.stream().anyMatch(end -> !end.equals(side) && side.hasOutlived(end.last()));
  }

  /** Returns true if restores of earlier points may take a cluster. */
  public boolean isOnMainLine(ArchivedCluster cluster) {
    return ends.contains(cluster) || isKnownToClaim(cluster) || isAncestor(cluster);
  }

  private static boolean isKnownToClaim(ArchivedCluster cluster) {
    return cluster.role().claims() && cluster.role() != SeriesRole.UNKNOWN;
  }

  /** An ancestor is replaced, and never a side branch. But its copies have its ids too. */
  private boolean isAncestor(ArchivedCluster cluster) {
    return mayBeAnAncestor(cluster)
        && (cluster.role().claims() || cluster.wasMainLine() || !mayBeACopy(cluster));
  }

  /** Of the clusters with the ids of an ancestor, one that has been the main line comes first. */
  boolean mayBeAnAncestor(ArchivedCluster cluster) {
    return clusters.stream().anyMatch(one -> isKnownToClaim(one) && one.descendsFrom(cluster))
        && where(clusters, one -> !one.equals(cluster) && one.sharesHistory(cluster)).stream()
            .noneMatch(one -> one.role().claims() || one.wasMainLine());
  }

  /** The series of the original may have been deleted. */
  private boolean mayBeACopy(ArchivedCluster cluster) {
    SeriesSummary first = cluster.series().getLast();
    return where(clusters, cluster::sharesHistory).size() > 1
        || all.stream()
            .filter(one -> one.equals(first) || first.beganAfter(one))
            .anyMatch(one -> !deletedSince(one, first.series().clusterId()).isEmpty());
  }

  /** Returns the marks of the series with a cluster id that were deleted after one began. */
  List<SeriesMark> deletedSince(SeriesSummary witness, long clusterId) {
    String id = "-" + SeriesFiles.suffix(clusterId) + "-";
    return witness.origin().getSeenList().stream()
        .filter(seen -> seen.getName().contains(id))
        .filter(seen -> all.stream().noneMatch(one -> one.name().equals(seen.getName())))
        .toList();
  }

  /**
   * Returns the refusal of an unfinished promotion. A series that a person names is not refused.
   */
  Optional<Choice.Refused> promotion() {
    return all.stream()
        .filter(one -> one.role() == SeriesRole.PROMOTING && all.size() > 1)
        .findFirst()
        .map(
            one ->
                new Choice.Refused(
                    "the promotion of " + one.name() + " has not ended; repeat it", clusters));
  }

  /** Chooses the series for a point. */
  public Choice find(RestorePoint point) {
    return promotion()
        .map(Choice.class::cast)
        .orElseGet(
            () ->
                point.equals(RestorePoint.NEWEST)
                    ? new NewestData(this).find()
                    : new EarlierPoint(this, point).find());
  }

  /**
   * Chooses like {@link #find}, but lets no older data stand in. So a command that ends without an
   * error has restored all writes that the archive knows of.
   */
  public Choice findWhole(RestorePoint point) {
    Choice found = find(point);
    return found instanceof Choice.Chosen chosen && chosen.warning().isPresent()
        ? new Choice.Refused(chosen.warning().get(), clusters)
        : found;
  }

  /**
   * Returns the series for a point; empty if none has it, or if the archive has never seen a write.
   *
   * @throws BackupException if a person must choose; the message lists the candidates
   */
  public Optional<SeriesSummary> choose(RestorePoint point) throws BackupException {
    return find(point).unlessRefused().map(Choice.Chosen::chosen);
  }

  /** Returns true if a plain restore gives the same series without this one. */
  public boolean canSpare(SeriesSummary one) {
    Choice now = find(RestorePoint.NEWEST);
    var others = all.stream().filter(other -> !other.name().equals(one.name())).toList();
    return ends.stream().noneMatch(end -> end.isLast(one))
        && now.series().isPresent()
        && now.equals(of(others).find(RestorePoint.NEWEST));
  }
}
