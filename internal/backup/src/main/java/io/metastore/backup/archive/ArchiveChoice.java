package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.SeriesMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Main line of an archive. The writer of a series decides whether it continues that line, and a
 * restore follows those decisions (ADR 99).
 *
 * <pre>
 *   A ──────┬────────────       B is a side branch, because A was still written
 *           └─ B ─     │
 *                      └─── C ───    replaces A. If A is written again, a person must choose
 * </pre>
 *
 * @param line all series except the side branches
 * @param ends those of the line that no other one replaces
 */
public record ArchiveChoice(
    List<SeriesSummary> all, List<SeriesSummary> line, List<SeriesSummary> ends) {
  private static final Predicate<SeriesSummary> CLAIMS = one -> !one.decision().getSide();

  /** Reads an archive, or one series that a person has named. */
  public static ArchiveChoice in(Location archive) throws IOException {
    return of(SeriesSummary.in(archive, /* lenient= */ false));
  }

  /** Finds the main line among some series. */
  public static ArchiveChoice of(List<SeriesSummary> all) throws IOException {
    // A cluster that never had a key does not count beside one with data.
    var counted = preferring(all, one -> one.revision() != 1 || one.decision().getByPerson());
    // If a person has named a side branch, or has removed the main line, nothing else is left.
    var line = preferring(counted, CLAIMS);
    List<SeriesSummary> ends = new ArrayList<>(line);
    for (SeriesSummary next : line.reversed()) {
      for (SeriesSummary old : List.copyOf(ends)) {
        if (!next.equals(old) && next.replaces(old)) {
          ends.remove(old);
        }
      }
    }
    return new ArchiveChoice(all, line, ends);
  }

  private static List<SeriesSummary> preferring(
      List<SeriesSummary> all, Predicate<SeriesSummary> wanted) {
    return all.stream().anyMatch(wanted) ? all.stream().filter(wanted).toList() : all;
  }

  /**
   * Decides about a new series.
   *
   * @param behind series with the cluster's id that have no entry which it is known to lack
   */
  public LineDecision decide(long clusterId, Descent descent, List<ArchiveSeries> behind) {
    Predicate<SeriesSummary> isOwn = one -> one.isOf(clusterId, descent.getId());
    var own = line.stream().filter(isOwn).map(SeriesSummary::series).toList();
    var decision = LineDecision.newBuilder();
    if (!own.isEmpty() && behind.containsAll(own)) {
      decision.addAllSilent(marks(CLAIMS.and(isOwn.or(one -> !ends.contains(one)))));
    } else if (line.stream().allMatch(one -> one.revision() == 1)) {
      decision.addAllSilent(marks(CLAIMS));
    } else {
      boolean restored = descent.getAncestorsCount() > 0;
      decision.setCandidate(restored && all.stream().filter(isOwn).allMatch(this::isCandidate));
      decision.setSide(true).addAllSilent(marks(ends::contains));
    }
    return decision.build();
  }

  /** Returns true for a restored cluster since whose start nobody has written the main line. */
  private boolean isCandidate(SeriesSummary one) {
    return one.decision().getCandidate()
        && one.decision().getSilentList().containsAll(marks(ends::contains));
  }

  /**
   * Records what the writer of a series finds later.
   *
   * @param silent true if the writers of all ends have fallen silent
   * @throws BackupException if a restore would not choose that series, once it has a snapshot
   */
  public void review(ArchiveSeries series, boolean silent) throws IOException {
    SeriesSummary own = named(series.name());
    var next = LineDecision.newBuilder();
    if (line.contains(own) ? own.decision().getSide() : silent && isCandidate(own)) {
      series.record(own.decision(), next.addAllSilent(marks(CLAIMS)));
    } else if (!line.contains(own) || !end().equals(own)) {
      if (!line.contains(own) && silent && !own.decision().getByPerson() && !outlasts(own)) {
        series.record(own.decision(), next.setSide(true).addAllSilent(marks(ends::contains)));
      }
      throw refusal(series.name() + " is a side branch; the main line ends with", ends);
    }
  }

  /** Makes a series the end of the main line, and its rivals side branches. */
  public SeriesSummary promote(String name) throws IOException {
    SeriesSummary chosen = named(name);
    if (chosen.series().folder().path().isEmpty()) {
      throw new BackupException("give the whole archive first, not the directory of one series");
    }
    List<SeriesSummary> forks = forks(chosen);
    List<SeriesSummary> lineage = all.stream().filter(chosen::comesFrom).toList();
    List<SeriesSummary> rivals = new ArrayList<>();
    for (SeriesSummary one : all) {
      if (!line.contains(one)
          || ends.contains(one)
          || forks.contains(one)
          || one.replaces(chosen)
          || (!lineage.contains(one) && lineage.stream().anyMatch(one::beganAfter))) {
        rivals.add(one);
      }
    }
    rivals.remove(chosen);
    // In this order, an interruption leaves a doubt, at least until a rival writes again.
    var earlier = marks(one -> !one.equals(chosen) && !rivals.contains(one));
    var decision = LineDecision.newBuilder().setByPerson(true);
    chosen.series().record(chosen.decision(), decision.clone().addAllSilent(earlier));
    decision.setSide(true).addAllSilent(marks(one -> line.contains(one) && !one.equals(chosen)));
    for (SeriesSummary rival : rivals) {
      rival.series().record(rival.decision(), decision);
    }
    return chosen;
  }

  private List<SeriesMark> marks(Predicate<SeriesSummary> wanted) {
    return all.stream().filter(wanted).map(SeriesSummary::mark).toList();
  }

  private SeriesSummary named(String name) throws BackupException {
    var found = all.stream().filter(one -> name.contains(one.series().name())).toList();
    return only(found, "the archive has no series " + name + ". It has");
  }

  /** Returns true for a side branch that has outlasted an end of the main line. */
  private boolean outlasts(SeriesSummary one) {
    return one.decision().getSide()
        && marks(ends::contains).stream().anyMatch(one.decision().getSilentList()::contains);
  }

  /** Returns the last series of a cluster and of its copies, if they claim the same history. */
  private List<SeriesSummary> forks(SeriesSummary one) throws IOException {
    var last = of(line.stream().filter(one::sharesHistory).toList()).ends();
    return last.size() > 1 ? last : List.of();
  }

  private SeriesSummary end() throws BackupException {
    var found = all.stream().filter(one -> ends.contains(one) || (outlasts(one) && differs(one)));
    return only(found.toList(), "the main line of the archive is in doubt");
  }

  private boolean differs(SeriesSummary side) {
    return side.revision() != 1 && ends.stream().noneMatch(side::isUnchangedRestoreOf);
  }

  /**
   * Returns the series for a point; empty if none has it, or if the archive has never seen a write.
   *
   * @throws BackupException if a person must choose; the message lists the candidates
   */
  public Optional<SeriesSummary> choose(RestorePoint point) throws IOException {
    if (!point.equals(RestorePoint.NEWEST)) {
      return chooseEarlier(point);
    }
    if (all.stream().noneMatch(one -> one.hasSnapshot() || one.revision() != 1)) {
      return Optional.empty();
    }
    SeriesSummary end = end();
    for (SeriesSummary one : end.hasSnapshot() ? List.of(end) : line.reversed()) {
      // A cluster may be lost before its first snapshot, and before its first write.
      boolean equal = end.sharesHistory(one) && end.revision() == one.revision();
      if (one.hasSnapshot() && (equal || end.isUnchangedRestoreOf(one))) {
        return Optional.of(one);
      }
    }
    throw refusal("the newest data have no snapshot that can be read", all);
  }

  private Optional<SeriesSummary> chooseEarlier(RestorePoint point) throws IOException {
    List<SeriesSummary> having = new ArrayList<>();
    for (SeriesSummary one : all) {
      if (one.series().coverage().filter(range -> range.contains(point)).isPresent()) {
        having.add(one);
      }
    }
    if (having.isEmpty()) {
      return Optional.empty();
    } else if (having.stream().noneMatch(line::contains)) {
      throw refusal("only a side branch has that point", having);
    }
    having.removeIf(one -> !line.contains(one) && !outlasts(one));
    List<SeriesSummary> different = new ArrayList<>(having);
    for (SeriesSummary main : having.stream().filter(line::contains).toList()) {
      for (SeriesSummary one : having) {
        if (main.continues(one) || one.inherits(point.revision(), main, point.revision())) {
          different.remove(one);
        }
      }
    }
    line.stream().filter(one -> one.hasLost(point.revision(), having)).forEach(different::add);
    SeriesSummary chosen = only(different, "more than one cluster has that point");
    if (!forks(chosen).isEmpty()) {
      throw refusal("a copy of the cluster may have written that point", forks(chosen));
    }
    return Optional.of(chosen);
  }

  private SeriesSummary only(List<SeriesSummary> found, String otherwise) throws BackupException {
    if (found.size() != 1) {
      throw refusal(otherwise, found.isEmpty() ? all : found);
    }
    return found.getFirst();
  }

  private static BackupException refusal(String reason, List<SeriesSummary> candidates) {
    return new BackupException(
        reason
            + ": "
            + String.join("; ", candidates.stream().map(SeriesSummary::text).toList())
            + ". Give `metastore snapshot restore` the directory of the right series, or choose the main line with `metastore snapshot promote`");
  }
}
