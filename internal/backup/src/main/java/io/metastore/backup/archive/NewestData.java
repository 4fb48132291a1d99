package io.metastore.backup.archive;

import static io.metastore.backup.archive.ArchiveChoice.where;

import io.metastore.backup.archive.SeriesSummary.Snapshots;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Rule for the series that a plain restore takes. Pure. */
record NewestData(ArchiveChoice archive) {
  /** A cluster that has run for longer without a snapshot has too much to lose unasked. */
  private static final Duration FIRST_SNAPSHOT_MAX = Duration.ofHours(1);

  Choice find() {
    if (archive.all().stream().noneMatch(one -> one.hasSnapshot() || one.revision() != 1)) {
      return new Choice.Absent();
    }
    Optional<Choice.Refused> doubt = doubt();
    if (doubt.isPresent()) {
      return doubt.get();
    }
    return source(archive.ends().getFirst())
        .map(Choice.class::cast)
        .orElseGet(
            () ->
                new Choice.Refused(
                    "the newest data have no snapshot that can be read", archive.clusters()));
  }

  /** Returns a refusal unless exactly one cluster may be the one that clients have used last. */
  Optional<Choice.Refused> doubt() {
    List<ArchivedCluster> ends = archive.ends();
    var rivals =
        where(
            archive.clusters(),
            one -> ends.contains(one) || (archive.outlasts(one) && hasOtherData(one)));
    return ends.size() == 1 && rivals.size() == 1
        ? Optional.empty()
        : Optional.of(
            new Choice.Refused(
                "the main line of the archive is in doubt",
                rivals.isEmpty() ? archive.clusters() : rivals));
  }

  /** Returns false if a side branch has no keys, or only those that the main line gives too. */
  private boolean hasOtherData(ArchivedCluster side) {
    Optional<SeriesSummary> parent = parentsData(side).map(Choice.Chosen::chosen);
    return side.hasKeys()
        && (parent.isEmpty()
            || archive.ends().stream()
                .noneMatch(end -> source(end).map(Choice.Chosen::chosen).equals(parent)));
  }

  /** Returns the series with the newest data of a cluster that anybody can restore. */
  private Optional<Choice.Chosen> source(ArchivedCluster cluster) {
    Optional<SeriesSummary> own = cluster.restorable();
    if (own.isEmpty()) {
      return parentsData(cluster);
    }
    SeriesSummary last = cluster.last();
    if (own.get().revision() == last.revision()) {
      return own.map(Choice.Chosen::whole);
    }
    var newer = cluster.series().stream().takeWhile(one -> one.revision() > own.get().revision());
    return newer.allMatch(NewestData::awaitsItsSnapshot)
        ? Optional.of(new Choice.Chosen(own.get(), Optional.of(last)))
            .filter(this::losesOnlyUnsavedWrites)
        : Optional.empty();
  }

  /** Returns the parent of a restored cluster that has changed nothing, or has saved nothing. */
  private Optional<Choice.Chosen> parentsData(ArchivedCluster cluster) {
    SeriesSummary last = cluster.last();
    boolean unchanged = last.revision() == last.descent().getFirstRevision();
    boolean unsaved = cluster.series().stream().allMatch(NewestData::awaitsItsSnapshot);
    if (last.parent().isEmpty() || !(unchanged || unsaved)) {
      return Optional.empty();
    }
    var parents = where(archive.clusters(), one -> one.last().isOf(last.parent().get()));
    long left = last.parent().get().getRevision();
    if (parents.size() > 1) {
      // Each copy that has reached the revision may be the parent.
      parents = where(parents, one -> one.role().claims() || one.last().revision() >= left);
    }
    Optional<SeriesSummary> from =
        parents.size() == 1 ? parents.getFirst().restorable() : Optional.empty();
    // A restore to an earlier revision has rejected the parent's newest data.
    return from.filter(one -> one.revision() == left || (unsaved && one.revision() < left))
        .map(
            one ->
                unchanged && one.revision() == left
                    ? Choice.Chosen.whole(one)
                    : new Choice.Chosen(one, Optional.of(last)))
        .filter(this::losesOnlyUnsavedWrites);
  }

  /**
   * Older data may stand in only for writes that nobody can restore. Newer ones may be in a series
   * of a copy of the data directories, or in one that is unreadable or deleted.
   */
  private boolean losesOnlyUnsavedWrites(Choice.Chosen choice) {
    SeriesSummary older = choice.chosen();
    if (choice.lost().isEmpty()) {
      return true;
    }
    SeriesSummary lost = choice.lost().get();
    boolean beganWithThem =
        lost.parent()
            .filter(at -> older.isOf(at) && at.getRevision() == older.revision())
            .isPresent();
    boolean newerAreDeleted =
        archive.deletedSince(lost, older.series().clusterId()).stream()
            .anyMatch(deleted -> deleted.getEnd().getRevision() > older.revision());
    return (beganWithThem || !newerAreDeleted)
        && archive.all().stream()
            .filter(one -> mayBeNewer(one, older, lost))
            .allMatch(NewestData::awaitsItsSnapshot);
  }

  private boolean mayBeNewer(SeriesSummary one, SeriesSummary older, SeriesSummary lost) {
    if (one.revision() == 0) {
      return !older.beganAfter(one);
    }
    return (older.sharesHistory(one) || lost.sharesHistory(one))
        && (one.revision() > older.revision()
            || archive.clusters().stream().noneMatch(both -> both.has(one) && both.has(older)));
  }

  private static boolean awaitsItsSnapshot(SeriesSummary one) {
    return one.snapshots() == Snapshots.AWAITED
        && one.mark().getSeconds() <= FIRST_SNAPSHOT_MAX.toSeconds();
  }
}
