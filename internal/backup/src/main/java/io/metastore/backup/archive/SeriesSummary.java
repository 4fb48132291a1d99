package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Ancestor;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesOrigin;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a series records about its history, and how far it has come.
 *
 * @param origin of a series of an earlier release, only the place of the oldest snapshot
 * @param logEnd end of the log, which a snapshot may be ahead of
 * @param mark its end has revision 0 if no file can be read
 */
public record SeriesSummary(
    ArchiveSeries series,
    SeriesOrigin origin,
    LogPosition logEnd,
    SeriesMark mark,
    boolean hasSnapshot) {
  private static final Logger LOG = LoggerFactory.getLogger(SeriesSummary.class);

  /**
   * Reads the series that can be read. The files of a stranger must not stop a member's backups.
   */
  public static List<SeriesSummary> readable(Location archive) throws IOException {
    List<SeriesSummary> all = new ArrayList<>();
    for (ArchiveSeries series : ArchiveSeries.in(archive)) {
      try {
        unlessEmpty(series).ifPresent(all::add);
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LOG.warn("{} cannot be read, and is passed over: {}", series.folder(), e.toString());
      }
    }
    return all;
  }

  /** Returns how far each of those series has come. */
  public static List<SeriesMark> marks(Location archive) throws IOException {
    return readable(archive).stream().map(SeriesSummary::mark).toList();
  }

  static Optional<SeriesSummary> unlessEmpty(ArchiveSeries series) throws IOException {
    SeriesSummary one = of(series);
    return one.hasSnapshot || one.revision() != 0 || !series.files().pieces().isEmpty()
        ? Optional.of(one)
        : Optional.empty();
  }

  static SeriesSummary of(ArchiveSeries series) throws IOException {
    Manifests manifests = series.manifests();
    LogPosition log =
        (manifests.end().isPresent() && manifests.faults().isEmpty()
                ? manifests.end()
                : series.complete())
            .orElse(LogPosition.getDefaultInstance());
    List<SeriesFiles.Snapshot> snapshots = series.snapshots();
    LogPosition end =
        first(snapshots.reversed()).filter(at -> at.getIndex() > log.getIndex()).orElse(log);
    SeriesOrigin origin = manifests.origin().orElse(null);
    return new SeriesSummary(
        series,
        origin != null
            ? origin
            : SeriesOrigin.newBuilder().setStart(first(snapshots).orElse(end)).build(),
        log,
        SeriesMark.newBuilder()
            .setName(series.name())
            .setSeconds(manifests.seconds())
            .setEnd(end)
            .build(),
        !snapshots.isEmpty());
  }

  /** Returns the place of the first snapshot that can be opened. */
  static Optional<LogPosition> first(List<SeriesFiles.Snapshot> snapshots) throws IOException {
    for (SeriesFiles.Snapshot snapshot : snapshots) {
      Optional<LogPosition> place = snapshot.open().map(SeriesFiles::place);
      if (place.isPresent()) {
        return place;
      }
    }
    return Optional.empty();
  }

  /** Returns the highest revision, whether or not it can be restored. */
  public long revision() {
    return mark.getEnd().getRevision();
  }

  Descent descent() {
    return origin.getDescent();
  }

  /** Returns true if the history has made no revision since its restore. */
  boolean isUnchanged() {
    return descent().getAncestorsCount() > 0 && revision() == descent().getFirstRevision();
  }

  /** Returns true if the series belongs to a history. */
  public boolean isOf(long clusterId, long historyId) {
    boolean beforeFirstEntry = descent().getId() == 0 && isUnchanged() && logEnd.getHash() == 0;
    return series.clusterId() == clusterId && (descent().getId() == historyId || beforeFirstEntry);
  }

  /** Returns how far another series had come when this one began; empty if it did not exist. */
  Optional<SeriesMark> saw(SeriesSummary other) {
    return origin.getSeenList().stream()
        .filter(seen -> seen.getName().equals(other.series.name()))
        .findFirst();
  }

  /** Returns where this history has left that of another series; empty if it is no descendant. */
  Optional<Ancestor> left(SeriesSummary other) {
    return left(other.series.clusterId(), other.descent().getId());
  }

  private Optional<Ancestor> left(long clusterId, long id) {
    // A backup of etcd names no cluster. A forced cluster may learn its parent's id from the log.
    return descent().getAncestorsList().stream()
        .filter(one -> clusterId != 0 && one.getClusterId() == clusterId)
        .filter(one -> one.getId() == id || (id != 0 && id == descent().getId()))
        .findFirst();
  }

  /** Returns true if the data of two series go back to the same founding. */
  boolean isRelatedTo(SeriesSummary other) {
    return other.isOf(series.clusterId(), descent().getId())
        || left(other).isPresent()
        || other.left(this).isPresent()
        || other.descent().getAncestorsList().stream()
            .anyMatch(one -> left(one.getClusterId(), one.getId()).isPresent());
  }

  boolean startsAfter(SeriesSummary other) {
    return other.revision() != 0
        && origin.getStart().getIndex() >= other.mark.getEnd().getIndex()
        && origin.getStart().getRevision() >= other.revision();
  }

  /**
   * Returns true if this series goes on with the log of another one in the same history. Copies of
   * a data directory have the same ids, so two series that overlap must agree on an entry.
   */
  boolean continues(SeriesSummary other) throws IOException {
    Comparator<SeriesSummary> progress =
        Comparator.<SeriesSummary>comparingLong(one -> one.logEnd.getIndex())
            .thenComparingLong(one -> one.mark.getEnd().getIndex())
            .thenComparing(SeriesSummary::hasSnapshot)
            .thenComparingLong(one -> one.logEnd.getTimeMillis())
            .thenComparing(one -> one.series.name());
    if (!other.isOf(series.clusterId(), descent().getId())) {
      return false;
    }
    if (startsAfter(other) && !other.startsAfter(this)) {
      return true;
    }
    return progress.compare(this, other) > 0
        && (startsAfter(other) || (revision() >= other.revision() && hasEntry(other.logEnd)));
  }

  private boolean hasEntry(LogPosition place) throws IOException {
    Set<Long> hashes = new HashSet<>(List.of(origin.getStart().getHash(), logEnd.getHash()));
    Optional<SeriesFiles.Piece> piece = series.files().after(place.getIndex() - 1);
    try {
      if (piece.isPresent()) {
        var unused =
            LogPiece.read(
                piece.get().path(), entry -> hashes.add(SeriesWriter.hash(entry.getGroup())));
      }
    } catch (BackupException | NoSuchFileException noEvidence) {
      return false;
    }
    return place.getHash() != 0 && hashes.contains(place.getHash());
  }

  /** Describes the series for a person who must choose, or check a choice. */
  public String text() throws IOException {
    String parent =
        descent().getAncestorsList().stream()
            .findFirst()
            .map(
                one ->
                    ", from revision %d of history %x-%x"
                        .formatted(one.getRevision(), one.getClusterId(), one.getId()))
            .orElse("");
    return "%s reaches revision %d at %s (%s, history %x-%x%s)"
        .formatted(
            series.folder(),
            revision(),
            Instant.ofEpochMilli(mark.getEnd().getTimeMillis()),
            hasSnapshot
                ? series.files("file-").bytes()
                    + series.files("snapshot-").bytes()
                    + " bytes of snapshots"
                : "no snapshot",
            series.clusterId(),
            descent().getId(),
            parent);
  }
}
