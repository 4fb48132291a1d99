package io.metastore.backup.archive;

import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesMarks;
import java.util.List;
import java.util.Optional;

/**
 * Translation of what earlier releases have recorded into today's decisions. The rules that choose
 * a series know no release. Pure.
 */
final class EarlierReleases {
  private EarlierReleases() {}

  /** Returns the facts of a series with the decision that this release would have recorded. */
  static SeriesSummary translate(SeriesSummary one, List<SeriesSummary> all) {
    LineDecision stored = one.decision();
    if (stored.hasContinued() || one.role() == SeriesRole.UNKNOWN) {
      return one;
    }
    LineDecision.Builder decision = stored.toBuilder();
    SeriesMarks.Builder continued = SeriesMarks.newBuilder();
    for (SeriesSummary old : all) {
      if (old.name().equals(one.name())) {
        continue;
      }
      if (stored.getNumber() == 0 && !one.sharesHistory(old)) {
        replaced(one, old).ifPresent(decision::addSilent);
      }
      // Release 0.7.0 lists the series before a gap as silent, and 0.6.0 only as seen.
      boolean accepted =
          stored.getNumber() == 0
              || (!stored.getSide() && old.among(stored.getSilentList()).isPresent());
      Optional<SeriesMark> seen = old.among(one.origin().getSeenList());
      if (accepted && seen.isPresent() && follows(one, old, seen.get())) {
        continued.addMarks(seen.get());
      }
    }
    return one.withDecision(decision.setContinued(continued).build());
  }

  private static boolean follows(SeriesSummary one, SeriesSummary old, SeriesMark seen) {
    // Of a series that cannot be read, only the name and the mark are left.
    boolean unreadable = old.revision() == 0;
    return (unreadable
            ? one.series().clusterId() == old.series().clusterId()
            : one.sharesHistory(old))
        && one.origin().getStart().getIndex() >= seen.getEnd().getIndex()
        && one.origin().getStart().getRevision() >= seen.getEnd().getRevision();
  }

  /** Returns the mark of another cluster's series, if a series without a decision replaces it. */
  private static Optional<SeriesMark> replaced(SeriesSummary one, SeriesSummary old) {
    if (!one.descent().equals(Descent.getDefaultInstance())) {
      // Release 0.6.0 records what it has seen.
      return old.among(one.origin().getSeenList())
          .filter(seen -> one.parent().isPresent() || seen.getEnd().getRevision() == 1);
    }
    // Earlier ones record nothing. A restore has most of the old revisions, and an empty start few.
    boolean beganWithData =
        old.descent().equals(one.descent())
            && one.origin().getStart().getRevision() > 1 + old.revision() / 2;
    boolean replaces =
        one.series().begun().toEpochMilli() > old.mark().getEnd().getTimeMillis()
            && old.revision() != 0
            && (one.startsAfter(old) || beganWithData);
    return replaces ? Optional.of(old.mark()) : Optional.empty();
  }
}
