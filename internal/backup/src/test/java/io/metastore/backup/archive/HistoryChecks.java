package io.metastore.backup.archive;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The four invariants of ADR 35, checked against the truth of a history. Each exception is a case
 * in which two histories leave the same archive.
 */
final class HistoryChecks {
  private final History history;
  private final ModelCluster production;
  private final ArchiveChoice archive;
  private final Consumer<String> violated;

  private HistoryChecks(History history, Consumer<String> violated) {
    this.history = history;
    this.violated = violated;
    production = history.production();
    archive = history.archive.read();
  }

  /** Reports each invariant that does not hold. */
  static void check(History history, Consumer<String> violated) {
    var checks = new HistoryChecks(history, violated);
    checks.newest();
    long highest = history.clusters.stream().mapToLong(ModelCluster::revision).max().orElse(0);
    for (long revision = 2; revision <= highest; revision++) {
      checks.revision(revision);
    }
    history.moments.forEach(checks::time);
    checks.unneededSeries();
  }

  /**
   * Returns the series of other clusters than production, and its earlier ones, if not restored.
   */
  static List<ModelSeries> unneeded(History history) {
    Optional<SeriesSummary> chosen = history.archive.read().find(RestorePoint.NEWEST).series();
    if (chosen.isEmpty() || history.clusters.stream().anyMatch(one -> one.passes)) {
      return List.of();
    }
    ModelSeries taken = history.archive.named(chosen.get().name());
    ModelCluster.Open open = history.production().members[ModelCluster.LEADER];
    if (open == null || !open.series().equals(taken.name()) || !history.production().established) {
      return List.of();
    }
    return history.archive.series.stream().filter(one -> !one.equals(taken)).toList();
  }

  private Optional<ModelSeries> restore(RestorePoint point) {
    return archive.find(point).series().map(one -> history.archive.named(one.name()));
  }

  private void newest() {
    if (history.clusters.stream().anyMatch(one -> one.passes) && history.interrupted.isEmpty()) {
      return;
    }
    if (looksRejected()) {
      return;
    }
    Optional<ModelSeries> restored = restore(RestorePoint.NEWEST);
    long wanted = history.newestContents();
    if (restored.isPresent()) {
      ModelSeries one = restored.get();
      long contents = one.contents(one.end().getRevision());
      if (wanted != 0
          && contents != wanted
          && !isAllThatProductionHasSaved(contents)
          && !endsWithACopyBeforeAGap(one)) {
        violated.accept("1: a plain restore has wrong data, from " + one.name());
      }
    } else if (history.justPromoted && production.restorable != null && isArchivedWhole()) {
      violated.accept("3: a plain restore is refused after the promotion");
    } else if (history.orderly && wanted != 0 && history.interrupted.isEmpty() && canKnow()) {
      violated.accept("2: the only cluster needs a person");
    }
  }

  /**
   * A copy that continues a demoted series looks like the cluster that a person has rejected. If it
   * continues another side branch, it looks like that drill until it finds the main line silent.
   */
  private boolean looksRejected() {
    return production.isCopy
        && !production.established
        && history.archive.series.stream()
            .filter(one -> one.writer() == production.number)
            .map(one -> SeriesRole.of(one.decision()))
            .anyMatch(
                role ->
                    role == SeriesRole.DEMOTED
                        || (role == SeriesRole.SIDE
                            && history.hasContinuedAnother(production)
                            && !history.justReviewed));
  }

  /** Before its first snapshot, only keys that a cluster has brought along can be restored. */
  private boolean isAllThatProductionHasSaved(long contents) {
    return production.restorable == null
        && (production.isCopy
            ? production.log.contains(contents)
            : production.isRestored() && contents == production.log.getFirst());
  }

  /** After a gap, production cannot compare its log with the entries that a copy has added. */
  private boolean endsWithACopyBeforeAGap(ModelSeries restored) {
    ModelCluster writer = history.clusters.get(restored.writer());
    return !isArchivedWhole()
        && writer.number != production.number
        && (writer.passed || writer.served)
        && writer.descent.equals(production.descent)
        && restored.end().getIndex() < production.firstKept;
  }

  private boolean isArchivedWhole() {
    return history.archive.series.stream()
        .noneMatch(one -> one.writer() == production.number && one.snapshot() == null);
  }

  /**
   * A restored cluster that ends during its wait looks like a drill. If it ends before its first
   * snapshot, its parent stands in, unless the restore has gone back to an earlier revision.
   */
  private boolean canKnow() {
    if (production.restorable != null) {
      return production.established;
    }
    return production.isRestored()
        && production.tookNewest
        && history.clusters.get(production.source).established;
  }

  private void revision(long revision) {
    RestorePoint point = RestorePoint.atRevision(revision);
    List<ModelCluster> lineage = history.lineage();
    Optional<ModelSeries> restored = restore(point);
    if (restored.isEmpty()) {
      List<ModelCluster> having = history.clusters.stream().filter(c -> c.has(revision)).toList();
      if (having.size() == 1 && isSettled() && isKnownAncestor(having.getFirst())) {
        if (covers(having.getFirst(), point)) {
          violated.accept("3: a revision that only an ancestor has is refused: " + revision);
        }
      }
      return;
    }
    long contents = restored.get().contents(revision);
    if (history.clusters.stream()
        .filter(one -> one.served || one.passed || isAncestorOfUsed(one))
        .noneMatch(one -> one.has(revision) && one.contents(revision) == contents)) {
      violated.accept("1: a revision comes from a drill: " + revision);
    }
    for (ModelCluster one : isSettled() ? lineage : List.<ModelCluster>of()) {
      if (covers(one, point) && one.contents(revision) != contents) {
        violated.accept("3: a revision that an ancestor has too is not refused: " + revision);
      }
    }
  }

  /** After a deletion, an ancestor may look like a copy. */
  private boolean isKnownAncestor(ModelCluster cluster) {
    return history.lineage().contains(cluster)
        && (cluster.equals(production) || !history.archive.hasDeletions);
  }

  private boolean isAncestorOfUsed(ModelCluster cluster) {
    return history.clusters.stream()
        .anyMatch(
            child ->
                child.source == cluster.number
                    && (child.served || child.passed || isAncestorOfUsed(child)));
  }

  /** Returns true if production has the main line, and no cluster can be taken for another. */
  private boolean isSettled() {
    return production.established
        && history.interrupted.isEmpty()
        && history.clusters.stream().noneMatch(one -> one.isCopy || one.passes);
  }

  private boolean covers(ModelCluster cluster, RestorePoint point) {
    return history.archive.series.stream()
        .filter(one -> one.writer() == cluster.number)
        .anyMatch(one -> one.coverage().filter(range -> range.contains(point)).isPresent());
  }

  private void time(History.Moment moment) {
    RestorePoint point = RestorePoint.atTime(Instant.ofEpochMilli(moment.millis()));
    ModelCluster used = history.clusters.get(moment.cluster());
    if (!covers(used, point)) {
      return;
    }
    Optional<ModelSeries> restored = restore(point);
    if (restored.isPresent()) {
      ModelCluster writer = history.clusters.get(restored.get().writer());
      boolean passesForIt = writer.descent.equals(used.descent) && (writer.served || writer.passed);
      if (writer.number != used.number && !passesForIt) {
        violated.accept("1: a time comes from a cluster that clients did not use: " + moment);
      }
    } else if (isSettled()
        && isKnownAncestor(used)
        && history.clusters.stream().allMatch(one -> one.equals(used) || isApart(one, moment))) {
      violated.accept("3: a time that only an ancestor has is refused: " + moment);
    }
  }

  private boolean isApart(ModelCluster other, History.Moment moment) {
    // Clients may have moved to a descendant at any time after its start.
    boolean descends = other.number > moment.cluster() && (other.served || isAncestorOfUsed(other));
    return other.looked > moment.millis() || (other.wrote < moment.millis() && !descends);
  }

  /** Nobody knows the role of a cold series, until production has recorded that it is silent. */
  private void unneededSeries() {
    for (ModelSeries one : unneeded(history)) {
      List<ModelSeries> others = new ArrayList<>(history.archive.series);
      int at = others.indexOf(one);
      others.remove(at);
      List<SeriesSummary> facts = new ArrayList<>();
      others.forEach(other -> facts.add(other.facts(others)));
      String wanted = restore(RestorePoint.NEWEST).orElseThrow().name();
      boolean recorded = history.justReviewed || history.justPromoted;
      // A deletion may reveal a copy that runs on a part of the deleted log.
      boolean mayRefuse = !recorded && history.clusters.stream().anyMatch(any -> any.isCopy);
      String deleted = newestOf(facts);
      if (!deleted.equals(wanted) && !(mayRefuse && deleted.isEmpty())) {
        violated.accept("4: a plain restore changes with the deletion of " + one.name());
      }
      facts.add(at, one.coldFacts());
      String cold = newestOf(facts);
      if (!cold.equals(wanted) && (recorded || !cold.isEmpty())) {
        violated.accept("4: a plain restore changes with the cold storage of " + one.name());
      }
    }
  }

  private static String newestOf(List<SeriesSummary> facts) {
    var chosen = ArchiveChoice.of(facts).find(RestorePoint.NEWEST).series();
    return chosen.map(SeriesSummary::name).orElse("");
  }
}
