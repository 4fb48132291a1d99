package io.metastore.backup.archive;

import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.archive.SeriesSummary.Snapshots;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesOrigin;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads an archive into facts. A file that is damaged or in cold storage is one of those facts, and
 * no failure: the rules decide whether it is needed.
 */
public enum ArchiveReader {
  /** Finds all facts. */
  WHOLE,
  /** Lists the log of a series only if it must, and finds no coverage. For a member's checks. */
  BRIEF;

  private static final Logger LOG = LoggerFactory.getLogger(ArchiveReader.class);

  /** Handler of a series that the target refuses. It passes over the series unless it throws. */
  @FunctionalInterface
  public interface Refusals {
    /** The files of a stranger must not stop a member's backups. */
    Refusals PASS_OVER =
        (series, failure) ->
            LOG.warn(
                "{} cannot be read, and is passed over: {}", series.folder(), failure.toString());

    /** Handles the failure of a listing or a read. */
    void refused(ArchiveSeries series, IOException failure) throws IOException;
  }

  /** Reads the series of an archive, except the empty ones. */
  public List<SeriesSummary> read(Location archive) throws IOException {
    return read(
        archive,
        (series, failure) -> {
          throw failure;
        });
  }

  /** Reads the same, but may pass over some series. */
  public List<SeriesSummary> read(Location archive, Refusals refusals) throws IOException {
    List<SeriesSummary> found = new ArrayList<>();
    for (ArchiveSeries series : ArchiveSeries.in(archive)) {
      try {
        read(series).ifPresent(found::add);
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        refusals.refused(series, e);
      }
    }
    List<SeriesSummary> all = new ArrayList<>();
    for (SeriesSummary one : found) {
      all.add(withOverlaps(EarlierReleases.translate(one, found), found));
    }
    return all;
  }

  private Optional<SeriesSummary> read(ArchiveSeries series) throws IOException {
    Manifests manifests = series.manifests();
    // A copy of a live archive may have only the first manifest.
    boolean whole = manifests.intact().size() > 1 && manifests.isReadable();
    LogPosition promised = manifests.end().orElse(LogPosition.getDefaultInstance());
    LogPosition lastEntry = whole && this == BRIEF ? promised : lastEntry(series, promised);
    LogPosition logEnd = whole ? promised : lastEntry;
    // Nobody can add a manifest without the origin in the last one.
    lastEntry = manifests.isCold() ? lastEntry.toBuilder().clearHash().build() : lastEntry;
    SeriesFiles files = series.files("snapshot-");
    List<LogPosition> places = places(files, this == WHOLE || manifests.origin().isEmpty());
    LogPosition end =
        places.isEmpty() || places.getLast().getIndex() <= logEnd.getIndex()
            ? logEnd
            : places.getLast();
    if (end.getRevision() == 0
        && !manifests.isCold()
        && files.snapshots().isEmpty()
        && series.files().pieces().isEmpty()) {
      return Optional.empty();
    }
    var start = SeriesOrigin.newBuilder().setStart(places.isEmpty() ? end : places.getFirst());
    var mark = SeriesMark.newBuilder().setName(series.name()).setSeconds(manifests.seconds());
    boolean awaited = files.snapshots().isEmpty() && manifests.awaitsSnapshot();
    ArchiveSeries.StoredDecision decision = series.storedDecision();
    return Optional.of(
        new SeriesSummary(
            series,
            manifests.origin().orElseGet(start::build),
            mark.setEnd(end).build(),
            new SeriesSummary.Log(
                logEnd,
                lastEntry,
                manifests.promises(),
                Set.of(),
                manifests.isReadable(),
                manifests.writtenMillis(),
                manifests.silenceMillis()),
            !places.isEmpty() ? Snapshots.READABLE : awaited ? Snapshots.AWAITED : Snapshots.LOST,
            this == WHOLE ? Coverage.of(places, lastEntry) : Optional.empty(),
            new SeriesSummary.Standing(
                decision.isReadable() ? SeriesRole.of(decision.decision()) : SeriesRole.UNKNOWN,
                decision.decision())));
  }

  /** Returns the places of all readable snapshots, or only that of the newest one. */
  private static List<LogPosition> places(SeriesFiles files, boolean all) throws IOException {
    if (all) {
      return files.places();
    }
    for (SeriesFiles.Snapshot snapshot : files.snapshots().reversed()) {
      Optional<LogPosition> place = snapshot.open().map(SeriesFiles::place);
      if (place.isPresent()) {
        return List.of(place.get());
      }
    }
    return List.of();
  }

  /** The last writer may have crashed between a part and its manifest. */
  private static LogPosition lastEntry(ArchiveSeries series, LogPosition promised)
      throws IOException {
    try {
      return series.lastPart("", promised.getIndex()).orElse(promised);
    } catch (ColdFileException unknown) {
      // Without a hash, nothing continues this series by mistake.
      return promised.toBuilder().clearHash().build();
    }
  }

  /** Compares the log of a series with the last entries of the series that end within it. */
  private SeriesSummary withOverlaps(SeriesSummary one, List<SeriesSummary> all)
      throws IOException {
    Set<String> holds = new HashSet<>();
    for (SeriesSummary other : all) {
      if (other.series().clusterId() == one.series().clusterId()
          && SeriesLinks.FURTHER.compare(one, other) > 0
          && other.log().end().getIndex() >= one.origin().getStart().getIndex()
          && (one.sharesHistory(other) || other.sharesHistory(one))
          && !other.isUnchangedIn(one.decision().getContinued().getMarksList())) {
        LogPosition known = other.log().lastEntry();
        if (hasEntry(one, this == WHOLE ? known : lastEntry(other.series(), known))) {
          holds.add(other.name());
        }
      }
    }
    return one.holding(holds);
  }

  private static boolean hasEntry(SeriesSummary one, LogPosition entry) throws IOException {
    List<Long> hashes =
        new ArrayList<>(List.of(one.origin().getStart().getHash(), one.log().end().getHash()));
    try {
      var piece = SeriesFiles.after(one.series().files().pieces(), entry.getIndex() - 1);
      if (piece.isPresent()) {
        var _ =
            LogPiece.read(piece.get().path(), own -> hashes.add(SeriesWriter.hash(own.getGroup())));
      }
    } catch (BackupException | NoSuchFileException | ColdFileException noEvidence) {
      LOG.debug("the logs of two series cannot be compared", noEvidence);
    }
    return entry.getHash() != 0 && hashes.contains(entry.getHash());
  }
}
