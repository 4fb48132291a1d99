package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Descent;
import io.metastore.core.message.SeriesMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Choice of the series that a restore uses. Side branches drop out first, and then each series that
 * another one replaces. Exactly one must remain.
 *
 * <pre>
 *   A ──────┬────────────┬──    B is a drill: A was written for much longer
 *           └─ B ─       │
 *                        └────── C ─────    replaces A, which had ended before the restore
 *                                  D ───    another founding: a person chooses between C and D
 * </pre>
 *
 * <p>The order of events comes from what each series has seen of the others, and durations from
 * monotonic clocks. Only histories of earlier releases are ordered by their times.
 */
public record ArchiveChoice(List<SeriesSummary> all) {
  /**
   * Time as the only writer after which a history counts, although it lacks writes of a relative.
   */
  private static final long ESTABLISHED_SECONDS = 3600;

  /** Reads an archive, or one series that a person has named. */
  public static ArchiveChoice in(Location archive) throws IOException {
    List<SeriesSummary> all = new ArrayList<>();
    for (ArchiveSeries series : ArchiveSeries.in(archive)) {
      SeriesSummary.unlessEmpty(series).ifPresent(all::add);
    }
    return new ArchiveChoice(all);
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
    List<SeriesSummary> needed = mainLines().stream().filter(one -> !addsNothing(one)).toList();
    SeriesSummary chosen = only(unreplaced(needed));
    if (SeriesSummary.first(chosen.series().snapshots()).isEmpty()) {
      throw refusal("the newest data have no snapshot that can be read", all);
    }
    return Optional.of(chosen);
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
    }
    having.retainAll(mainLines());
    SeriesSummary chosen = only(unreplaced(having));
    List<SeriesSummary> ends = unreplaced(mainLines());
    if (ends.stream()
        .anyMatch(
            rival ->
                chosen.saw(rival).isPresent()
                    && !chosen.isOf(rival.series().clusterId(), rival.descent().getId()))) {
      throw refusal("only a second history has that point", all);
    }
    return Optional.of(chosen);
  }

  /**
   * Checks that a restore would bring back the history of a series, once that has a snapshot.
   *
   * @throws BackupException if it would take another one, or refuse
   */
  public void requireChosen(ArchiveSeries series) throws IOException {
    SeriesSummary chosen = only(unreplaced(mainLines()));
    for (SeriesSummary own : all) {
      if (own.series().equals(series) && !own.equals(chosen) && !chosen.continues(own)) {
        throw refusal("a restore would take another history", List.of(chosen));
      }
    }
  }

  /** Returns true if a series is no candidate, and is not the evidence against another one. */
  boolean canSpare(SeriesSummary old) throws IOException {
    var rest = new ArchiveChoice(all.stream().filter(one -> !one.equals(old)).toList());
    return unreplaced(rest.mainLines()).equals(unreplaced(mainLines()));
  }

  private SeriesSummary only(List<SeriesSummary> candidates) throws IOException {
    if (candidates.size() != 1) {
      throw refusal(
          "two clusters or more have written the archive, and the right one is in doubt",
          candidates.isEmpty() ? all : candidates);
    }
    return candidates.getFirst();
  }

  private static BackupException refusal(String reason, List<SeriesSummary> candidates)
      throws IOException {
    List<String> lines = new ArrayList<>();
    for (SeriesSummary one : candidates) {
      lines.add(one.text());
    }
    return new BackupException(
        reason
            + ": "
            + String.join("; ", lines)
            + ". Give `metastore snapshot restore` the directory of the right series, or move the wrong ones out of the archive");
  }

  private List<SeriesSummary> mainLines() {
    return all.stream()
        .filter(one -> all.stream().noneMatch(main -> isSideBranch(one, main)))
        .toList();
  }

  /**
   * Returns true for a cluster that has never had a key, and for a copy that its original has
   * outlasted.
   */
  private static boolean isSideBranch(SeriesSummary side, SeriesSummary main) {
    if (!side.isRelatedTo(main)) {
      return side.revision() == 1 && main.revision() != 1;
    }
    if (side.saw(main).isEmpty() && (side.left(main).isEmpty() || main.saw(side).isEmpty())) {
      return false;
    }
    SeriesMark before =
        side.saw(main).orElse(SeriesMark.newBuilder().setEnd(main.origin().getStart()).build());
    long since = main.mark().getSeconds() - before.getSeconds();
    // A forgotten member of a replaced cluster writes manifests too, but makes no revisions.
    return side.isUnchanged()
        ? since > side.mark().getSeconds()
        : since > 2 * side.mark().getSeconds()
            && main.revision() > before.getEnd().getRevision()
            && !(side.descent().equals(main.descent()) && side.startsAfter(main));
  }

  /** Returns true if a series has ended before its first snapshot, and another one has its data. */
  private boolean addsNothing(SeriesSummary one) {
    return !one.hasSnapshot()
        && all.stream()
            .filter(SeriesSummary::hasSnapshot)
            .anyMatch(
                other ->
                    one.isOf(other.series().clusterId(), other.descent().getId())
                        ? one.revision() == other.revision()
                        : one.isUnchanged()
                            && one.left(other)
                                .filter(one.descent().getAncestors(0)::equals)
                                .filter(at -> at.getRevision() == other.revision())
                                .isPresent());
  }

  private static List<SeriesSummary> unreplaced(List<SeriesSummary> candidates) throws IOException {
    List<SeriesSummary> left = new ArrayList<>(candidates);
    for (SeriesSummary old : candidates) {
      for (SeriesSummary next : candidates.reversed()) {
        if (!next.equals(old)
            && (next.continues(old) || (succeeds(next, old) && !old.continues(next)))) {
          left.remove(old);
          break;
        }
      }
    }
    return left;
  }

  /** Returns true if a history has taken the place of another one. */
  private static boolean succeeds(SeriesSummary next, SeriesSummary old) {
    Optional<SeriesMark> seen = next.saw(old);
    if (seen.isEmpty() || !next.isRelatedTo(old)) {
      boolean unrecorded = next.descent().equals(Descent.getDefaultInstance());
      return (seen.isPresent() && old.revision() == 1)
          || (unrecorded
              && next.startsAfter(old)
              && next.series().begun().toEpochMilli() > old.mark().getEnd().getTimeMillis());
    }
    // A forced cluster keeps the id, and goes on with a log that may be ahead of its store.
    boolean keptLog =
        next.descent().getId() == old.descent().getId() && next.origin().getStart().getHash() != 0;
    boolean lacksNothing =
        next.left(old)
            .filter(at -> at.getRevision() >= old.revision() || (keptLog && next.startsAfter(old)))
            .isPresent();
    boolean onPurpose = next.descent().getSeenList().contains(old.mark());
    if (seen.get().equals(old.mark()) && (lacksNothing || onPurpose)) {
      return true;
    }
    long overlap = old.mark().getSeconds() - seen.get().getSeconds();
    return old.revision() == seen.get().getEnd().getRevision()
        && next.mark().getSeconds() > ESTABLISHED_SECONDS + 2 * overlap;
  }
}
