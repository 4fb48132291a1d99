package io.metastore.backup.archive;

import io.metastore.api.backup.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesOrigin;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a series records about its history, and how far it has come.
 *
 * @param origin of a series of an earlier release, only the place of the oldest snapshot
 * @param logEnd end of the log, which a snapshot may be ahead of
 * @param mark its end has revision 0 if no file can be read
 * @param decision the newest one; its number is 0 if a release before 0.7.0 has begun the series
 */
public record SeriesSummary(
    ArchiveSeries series,
    SeriesOrigin origin,
    LogPosition logEnd,
    SeriesMark mark,
    boolean hasSnapshot,
    LineDecision decision) {
  private static final Logger LOG = LoggerFactory.getLogger(SeriesSummary.class);

  /**
   * Reads the series of an archive, except the empty ones.
   *
   * @param lenient true to pass over those that cannot be read. The files of a stranger must not
   *     stop a member's backups
   */
  public static List<SeriesSummary> in(Location archive, boolean lenient) throws IOException {
    List<SeriesSummary> all = new ArrayList<>();
    for (ArchiveSeries series : ArchiveSeries.in(archive)) {
      try {
        SeriesSummary one = of(series);
        if (one.revision() != 0
            || !series.snapshots().isEmpty()
            || !series.files().pieces().isEmpty()) {
          all.add(one);
        }
      } catch (IOException e) {
        if (!lenient || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LOG.warn("{} cannot be read, and is passed over: {}", series.folder(), e.toString());
      }
    }
    return all;
  }

  static SeriesSummary of(ArchiveSeries series) throws IOException {
    Manifests manifests = series.manifests();
    // A copy of a live archive may have only the first manifest.
    boolean whole = manifests.intact().size() > 1 && manifests.faults().isEmpty();
    var log =
        (whole ? manifests.end() : series.complete()).orElse(LogPosition.getDefaultInstance());
    Optional<LogPosition> newest = Optional.empty();
    for (SeriesFiles.Snapshot snapshot : series.snapshots().reversed()) {
      newest = newest.isPresent() ? newest : snapshot.open().map(SeriesFiles::place);
    }
    LogPosition end = newest.filter(at -> at.getIndex() > log.getIndex()).orElse(log);
    SeriesOrigin origin = manifests.origin().orElse(null);
    if (origin == null) {
      LogPosition oldest = series.files("snapshot-").places().stream().findFirst().orElse(end);
      origin = SeriesOrigin.newBuilder().setStart(oldest).build();
    }
    var name = SeriesMark.newBuilder().setName(series.name());
    SeriesMark mark = name.setSeconds(manifests.seconds()).setEnd(end).build();
    return new SeriesSummary(series, origin, log, mark, newest.isPresent(), series.decision());
  }

  /** Returns the highest revision, whether or not it can be restored. */
  public long revision() {
    return mark.getEnd().getRevision();
  }

  Descent descent() {
    return origin.getDescent();
  }

  /** Returns true if the series belongs to a history. */
  public boolean isOf(long clusterId, long historyId) {
    boolean unwritten = revision() == descent().getFirstRevision() && logEnd.getHash() == 0;
    boolean beforeFirstEntry = descent().getId() == 0 && unwritten;
    return series.clusterId() == clusterId && (descent().getId() == historyId || beforeFirstEntry);
  }

  boolean sharesHistory(SeriesSummary other) {
    return other.isOf(series.clusterId(), descent().getId());
  }

  private Optional<SeriesMark> among(List<SeriesMark> marks) {
    return marks.stream().filter(one -> one.getName().equals(series.name())).findFirst();
  }

  /** Returns true if another series was in the archive when this one began. */
  boolean beganAfter(SeriesSummary other) {
    return other.among(origin.getSeenList()).isPresent();
  }

  /** Returns true if another series belongs to this history, or to one of its ancestors. */
  boolean comesFrom(SeriesSummary other) {
    var ancestors = descent().getAncestorsList().stream();
    return sharesHistory(other)
        || ancestors.anyMatch(at -> other.isOf(at.getClusterId(), at.getId()));
  }

  /** Returns true if this history began at a revision, by a restore of another one's revision. */
  boolean inherits(long revision, SeriesSummary other, long itsRevision) {
    var parent = descent().getAncestorsList().stream().limit(1);
    return revision == descent().getFirstRevision()
        && parent.anyMatch(
            at -> other.isOf(at.getClusterId(), at.getId()) && at.getRevision() == itsRevision);
  }

  boolean isUnchangedRestoreOf(SeriesSummary other) {
    return inherits(revision(), other, other.revision());
  }

  /** Returns true if this history made a revision after its restore, and no series keeps that. */
  boolean hasLost(long revision, List<SeriesSummary> having) {
    return descent().getAncestorsCount() > 0
        && revision > descent().getFirstRevision()
        && revision <= revision()
        && having.stream().noneMatch(one -> one.descent().getId() == descent().getId());
  }

  /** Returns true if this series has taken the place of another one in the main line. */
  boolean replaces(SeriesSummary old) throws IOException {
    if (decision.getNumber() > 0 || sharesHistory(old)) {
      boolean demoted = decision.getSide() && decision.getByPerson();
      return (!demoted && decision.getSilentList().contains(old.mark)) || continues(old);
    } else if (!descent().equals(Descent.getDefaultInstance())) {
      // Release 0.6.0 records no decision, but what it has seen.
      return origin.getSeenList().contains(old.mark)
          && (descent().getAncestorsCount() > 0 || old.revision() == 1);
    }
    // Earlier ones record nothing. A restore has most of the old revisions, and an empty start few.
    return series.begun().toEpochMilli() > old.mark.getEnd().getTimeMillis()
        && old.revision() != 0
        && (startsAfter(old)
            || (old.descent().equals(descent())
                && origin.getStart().getRevision() > 1 + old.revision() / 2));
  }

  private boolean startsAfter(SeriesSummary other) {
    return other.revision() != 0
        && origin.getStart().getIndex() >= other.mark.getEnd().getIndex()
        && origin.getStart().getRevision() >= other.revision();
  }

  /**
   * Returns true if this series goes on with the log of another one in the same history. Copies of
   * a data directory have the same ids. So two series that overlap must agree on an entry, and
   * across a gap the decision counts.
   */
  boolean continues(SeriesSummary other) throws IOException {
    long otherStart = other.origin.getStart().getIndex();
    if (!sharesHistory(other)
        || among(other.origin.getSeenList())
            .filter(then -> then.equals(mark) || then.getEnd().getIndex() > otherStart)
            .isPresent()) {
      // The other one has outlasted this one, or has begun on an older copy.
      return false;
    }
    SeriesMark seen = other.among(origin.getSeenList()).orElse(null);
    boolean listed = !decision.getSide() && other.among(decision.getSilentList()).isPresent();
    // A deposed leader may add its last entries late. A running cluster adds none, or newer ones.
    LogPosition end = other.mark.getEnd();
    long newerMillis = end.getTimeMillis() - origin.getStart().getTimeMillis();
    boolean added = seen != null && seen.getEnd().getIndex() < end.getIndex();
    boolean late = added && newerMillis <= SeriesWriter.SKEW_MILLIS_MAX;
    boolean silent = (other.mark.equals(seen) || late) && (listed || decision.getNumber() == 0);
    boolean follows = startsAfter(other) && (seen == null || silent);
    return (follows && !other.startsAfter(this))
        || (ArchiveSeries.LATER.compare(logEnd, other.logEnd) > 0
            && (follows || (revision() >= other.revision() && hasLastEntryOf(other))));
  }

  private boolean hasLastEntryOf(SeriesSummary other) throws IOException {
    List<Long> hashes = new ArrayList<>(List.of(origin.getStart().getHash(), logEnd.getHash()));
    try {
      // Its last writer may have crashed between a part and the manifest.
      LogPosition place = other.series.complete().orElse(other.logEnd);
      var piece = SeriesFiles.after(series.files().pieces(), place.getIndex() - 1);
      if (piece.isPresent()) {
        var unused =
            LogPiece.read(
                piece.get().path(), entry -> hashes.add(SeriesWriter.hash(entry.getGroup())));
      }
      return place.getHash() != 0 && hashes.contains(place.getHash());
    } catch (BackupException | NoSuchFileException | ColdFileException noEvidence) {
      return false;
    }
  }

  /** Describes the series for a person who must choose, or check a choice. */
  public String text() {
    var parent = descent().getAncestorsList().stream().findFirst();
    String source = parent.map(at -> ", restored from revision " + at.getRevision()).orElse("");
    Instant time = Instant.ofEpochMilli(mark.getEnd().getTimeMillis());
    return "%s reaches revision %d at %s%s%s"
        .formatted(series.folder(), revision(), time, source, hasSnapshot ? "" : ", no snapshot");
  }
}
