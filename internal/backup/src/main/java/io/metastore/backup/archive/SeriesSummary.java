package io.metastore.backup.archive;

import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.core.message.Ancestor;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Facts about a series, as {@link ArchiveReader} has found them. Immutable; no method reads a file.
 *
 * @param origin of a series of an earlier release, only the place of the oldest snapshot
 * @param mark its end has revision 0 if no file can be read
 * @param coverage empty without a snapshot, and after a brief reading
 */
public record SeriesSummary(
    ArchiveSeries series,
    SeriesOrigin origin,
    SeriesMark mark,
    Log log,
    Snapshots snapshots,
    Optional<Coverage> coverage,
    Standing standing) {

  /**
   * Role of a series, and the decision that gave it.
   *
   * @param decision the newest one; its number is 0 if a release before 0.7.0 has begun the series
   */
  public record Standing(SeriesRole role, LineDecision decision) {}

  /** State of the snapshots of a series. */
  public enum Snapshots {
    READABLE,
    /** The newest manifest says that the first one is not complete yet. */
    AWAITED,
    /** Deleted, damaged or in cold storage. */
    LOST
  }

  /**
   * Facts about the log of a series.
   *
   * @param end by the manifests. A snapshot may be ahead of it
   * @param lastEntry the same, or the end of a later part whose manifest is missing
   * @param promises the ends by the newest manifest of each member
   * @param holds names of the series whose last entry this log has too
   * @param intact false if a file that tells the end is damaged, or in cold storage
   * @param writtenMillis time of the last manifest, by the target's clock
   * @param silenceMillis time within which a running cluster writes the next manifest
   */
  public record Log(
      LogPosition end,
      LogPosition lastEntry,
      Map<Long, LogPosition> promises,
      Set<String> holds,
      boolean intact,
      long writtenMillis,
      long silenceMillis) {
    public Log {
      promises = Map.copyOf(promises);
      holds = Set.copyOf(holds);
    }

    /** Returns the places that a member compares with its own log. */
    public Stream<LogPosition> places() {
      return Stream.concat(Stream.of(lastEntry), promises.values().stream());
    }
  }

  public SeriesRole role() {
    return standing.role();
  }

  public LineDecision decision() {
    return standing.decision();
  }

  /** Returns the name of the folder. */
  public String name() {
    return series.name();
  }

  /** Returns the highest revision, whether or not it can be restored. */
  public long revision() {
    return mark.getEnd().getRevision();
  }

  /** Returns true if the beginning of a snapshot can be read. */
  public boolean hasSnapshot() {
    return snapshots == Snapshots.READABLE;
  }

  Descent descent() {
    return origin.getDescent();
  }

  SeriesSummary holding(Set<String> names) {
    Log other =
        new Log(
            log.end,
            log.lastEntry,
            log.promises,
            names,
            log.intact,
            log.writtenMillis,
            log.silenceMillis);
    return new SeriesSummary(series, origin, mark, other, snapshots, coverage, standing);
  }

  SeriesSummary withDecision(LineDecision other) {
    return new SeriesSummary(
        series, origin, mark, log, snapshots, coverage, new Standing(SeriesRole.of(other), other));
  }

  /** Returns true if the series belongs to a history. */
  public boolean isOf(long clusterId, long historyId) {
    boolean unwritten = revision() == descent().getFirstRevision() && log.end().getHash() == 0;
    boolean beforeFirstEntry = descent().getId() == 0 && unwritten;
    return series.clusterId() == clusterId && (descent().getId() == historyId || beforeFirstEntry);
  }

  /** Returns true if the series belongs to the history of an ancestor. */
  public boolean isOf(Ancestor ancestor) {
    return isOf(ancestor.getClusterId(), ancestor.getId());
  }

  boolean sharesHistory(SeriesSummary other) {
    return other.isOf(series.clusterId(), descent().getId());
  }

  /** Returns the history that a restore or recovery has made this one from. */
  public Optional<Ancestor> parent() {
    return descent().getAncestorsList().stream().findFirst();
  }

  /** Returns true if the data came from the history of another series. */
  public boolean descendsFrom(SeriesSummary other) {
    return descent().getAncestorsList().stream().anyMatch(other::isOf);
  }

  /** Returns the mark of this series in a list. */
  Optional<SeriesMark> among(List<SeriesMark> marks) {
    for (SeriesMark one : marks) {
      if (one.getName().equals(name())) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }

  /** Returns true if another series was in the archive when this one began. */
  boolean beganAfter(SeriesSummary other) {
    return other.among(origin.getSeenList()).isPresent();
  }

  /** Returns true if a list has a mark of this series, and nobody has written it since. */
  boolean isUnchangedIn(List<SeriesMark> marks) {
    return among(marks).filter(this::isUnchangedSince).isPresent();
  }

  /**
   * The running time is in the names of the manifests, so it needs no readable file. A series that
   * has lost files may end before its mark.
   */
  boolean isUnchangedSince(SeriesMark then) {
    if (mark.getSeconds() != then.getSeconds()) {
      return mark.getSeconds() < then.getSeconds() && (mark.getSeconds() > 0 || isWithin(then));
    }
    return isWithin(then) || (!log.intact() && mark.getSeconds() > 0);
  }

  private boolean isWithin(SeriesMark then) {
    return ArchiveSeries.LATER.compare(mark.getEnd(), then.getEnd()) <= 0;
  }

  boolean startsAfter(SeriesSummary other) {
    LogPosition start = origin.getStart();
    LogPosition end = other.mark.getEnd();
    boolean differs =
        start.getIndex() == end.getIndex()
            && start.getHash() != end.getHash()
            && start.getHash() != 0
            && end.getHash() != 0;
    return end.getRevision() != 0
        && start.getIndex() >= end.getIndex()
        && start.getRevision() >= end.getRevision()
        && !differs;
  }

  /** Returns true if a manifest is overdue. A series that was just written gives the time. */
  public boolean isSilentBeside(SeriesSummary running, Duration least) {
    long millis = Math.abs(running.log.writtenMillis() - log.writtenMillis());
    return millis > least.toMillis() && millis > log.silenceMillis();
  }

  /** Describes the series for a person who checks a choice. */
  public String text() {
    String address = series.folder().address();
    if (revision() == 0) {
      return address + " cannot be read";
    }
    String source = parent().map(at -> ", restored from revision " + at.getRevision()).orElse("");
    Instant time = Instant.ofEpochMilli(mark.getEnd().getTimeMillis());
    return "%s reaches revision %d at %s%s%s"
        .formatted(address, revision(), time, source, hasSnapshot() ? "" : ", no snapshot");
  }
}
