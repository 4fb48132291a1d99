package io.metastore.backup.archive;

import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.archive.SeriesSummary.Snapshots;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesOrigin;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Series in the search, without files. Immutable.
 *
 * @param writer number of the cluster that has added the last entry
 * @param log for each entry up to the end of the series, a number that stands for the keys after it
 * @param snapshot place of the snapshot; null before it is complete
 */
record ModelSeries(
    ArchiveSeries series,
    SeriesOrigin origin,
    int writer,
    List<Long> log,
    SeriesMark mark,
    @Nullable LogPosition snapshot,
    LineDecision decision) {

  String name() {
    return series.name();
  }

  LogPosition end() {
    return mark.getEnd();
  }

  /** Returns the series after one more manifest. */
  ModelSeries written(int cluster, List<Long> entries, LogPosition at) {
    var next = mark.toBuilder().setSeconds(mark.getSeconds() + 1);
    if (at.getIndex() < end().getIndex()) {
      return new ModelSeries(series, origin, writer, log, next.build(), snapshot, decision);
    }
    int last = at.getIndex() > end().getIndex() ? cluster : writer;
    return new ModelSeries(
        series, origin, last, entries, next.setEnd(at).build(), snapshot, decision);
  }

  ModelSeries withSnapshot() {
    return new ModelSeries(series, origin, writer, log, mark, end(), decision);
  }

  ModelSeries with(LineDecision next) {
    return new ModelSeries(series, origin, writer, log, mark, snapshot, next);
  }

  Optional<Coverage> coverage() {
    return Optional.ofNullable(snapshot).map(from -> new Coverage(from, end()));
  }

  /** Returns a number that stands for the keys at a revision. */
  long contents(long revision) {
    return log.get(log.size() - 1 - (int) (end().getRevision() - revision));
  }

  /** Returns what {@link ArchiveReader} finds. */
  SeriesSummary facts(List<ModelSeries> all) {
    Set<String> holds = new HashSet<>();
    for (ModelSeries other : all) {
      long index = other.end().getIndex();
      if (!other.name().equals(name())
          && other.series.clusterId() == series.clusterId()
          && index >= origin.getStart().getIndex()
          && index <= log.size()
          && hash(log, index) == other.end().getHash()) {
        holds.add(other.name());
      }
    }
    return new SeriesSummary(
        series,
        origin,
        mark,
        new SeriesSummary.Log(end(), end(), Map.of(), holds, true, 0, 0),
        snapshot == null ? Snapshots.AWAITED : Snapshots.READABLE,
        coverage(),
        new SeriesSummary.Standing(SeriesRole.of(decision), decision));
  }

  /** Returns what is left of the facts in cold storage: the names of the files. */
  SeriesSummary coldFacts() {
    LogPosition none = LogPosition.getDefaultInstance();
    return new SeriesSummary(
        series,
        SeriesOrigin.getDefaultInstance(),
        mark.toBuilder().setEnd(none).build(),
        new SeriesSummary.Log(none, none, Map.of(), Set.of(), false, 0, 0),
        Snapshots.LOST,
        Optional.empty(),
        new SeriesSummary.Standing(
            SeriesRole.UNKNOWN, LineDecision.newBuilder().setNumber(decision.getNumber()).build()));
  }

  /** Returns the hash of an entry. */
  static long hash(List<Long> log, long index) {
    return 31 * log.get((int) index - 1) + index;
  }
}
