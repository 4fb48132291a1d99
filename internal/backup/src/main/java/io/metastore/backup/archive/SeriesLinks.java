package io.metastore.backup.archive;

import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import java.util.Comparator;
import java.util.Optional;

/**
 * Rule for whether two series were written by one cluster. Their ids do not tell, because copies of
 * a data directory have the same ids. Pure.
 */
final class SeriesLinks {
  /** A series continues only those that are smaller in this order, so links form no cycle. */
  static final Comparator<SeriesSummary> FURTHER =
      Comparator.comparing((SeriesSummary one) -> one.mark().getEnd(), ArchiveSeries.LATER)
          .thenComparing(SeriesSummary::name);

  private SeriesLinks() {}

  /** Returns true if a series goes on with the log of an older one. */
  static boolean continues(SeriesSummary next, SeriesSummary old) {
    if (next.series().clusterId() != old.series().clusterId() || FURTHER.compare(next, old) <= 0) {
      return false;
    }
    Optional<SeriesMark> recorded = old.among(next.decision().getContinued().getMarksList());
    if (recorded.filter(old::isUnchangedSince).isPresent()) {
      return true;
    }
    if (!(next.sharesHistory(old) || old.sharesHistory(next)) || beganOnAnOlderCopy(old, next)) {
      return false;
    }
    if (next.log().holds().contains(old.name()) && next.revision() >= old.revision()) {
      return true;
    }
    // No entry can be compared across a gap.
    boolean raced = !next.beganAfter(old) && (!old.beganAfter(next) || beganTogether(old, next));
    return next.startsAfter(old)
        && (raced || recorded.filter(then -> isLate(old, then, next)).isPresent());
  }

  /** Returns true if the writer of a series saw another one that had entries which it lacked. */
  private static boolean beganOnAnOlderCopy(SeriesSummary one, SeriesSummary other) {
    long start = one.origin().getStart().getIndex();
    Optional<SeriesMark> seen = other.among(one.origin().getSeenList());
    // Members of 0.6.0 looked again after they had chosen to begin, and may have seen one another.
    boolean raced = one.decision().getNumber() == 0 && beganTogether(one, other);
    return seen.filter(
            then -> other.isUnchangedSince(then) || (then.getEnd().getIndex() > start && !raced))
        .isPresent();
  }

  /**
   * Returns true if a member has written an old series for a moment after the next one began. A
   * deposed leader may add its last entries, and a follower may have stood in. A cluster that runs
   * beside its copy goes on for longer, or adds no entries to a series that is not new.
   */
  private static boolean isLate(SeriesSummary old, SeriesMark then, SeriesSummary next) {
    LogPosition end = old.mark().getEnd();
    long laterMillis = end.getTimeMillis() - next.origin().getStart().getTimeMillis();
    return laterMillis <= SeriesWriter.SKEW_MILLIS_MAX
        && (end.getIndex() > then.getEnd().getIndex() || beganTogether(old, next));
  }

  private static boolean beganTogether(SeriesSummary one, SeriesSummary other) {
    long apart =
        one.origin().getStart().getTimeMillis() - other.origin().getStart().getTimeMillis();
    return Math.abs(apart) <= SeriesWriter.SKEW_MILLIS_MAX;
  }
}
