package io.metastore.backup.archive;

import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.file.LogPiece;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Result of reading every file of a series to its end.
 *
 * @param intervals what can be restored: one interval if nothing is damaged or missing. While a
 *     series is written, its newest snapshot may be ahead of the log and be an interval of its own
 * @param faults one line for each damaged file, for each gap in the log, and for a log without a
 *     snapshot or a manifest
 * @param isOnlyCold true if some files are in cold storage, and all others are intact
 */
public record SeriesCheck(List<Coverage> intervals, List<String> faults, boolean isOnlyCold) {
  /** Number of new attempts after the retention has replaced all snapshots. */
  private static final int REPEATS_MAX = 3;

  public SeriesCheck {
    intervals = List.copyOf(intervals);
    faults = List.copyOf(faults);
  }

  /** Returns true if the series has a snapshot, and no fault. */
  public boolean isWhole() {
    return faults.isEmpty() && !intervals.isEmpty();
  }

  private static boolean isCold(IOException e) {
    return e instanceof ColdFileException || e.getCause() instanceof ColdFileException;
  }

  /** Reads a series through. Files that the retention removes meanwhile do not count. */
  public static SeriesCheck of(ArchiveSeries series) throws IOException {
    return of(series, REPEATS_MAX);
  }

  private static SeriesCheck of(ArchiveSeries series, int repeats) throws IOException {
    // Before the files are listed, because a running member adds files, and then promises them.
    LogPosition promised = promised(series);
    SeriesFiles listed = series.files();
    Map<String, IOException> damage = new LinkedHashMap<>();
    Map<SeriesFiles.Piece, LogPosition> ends = new HashMap<>();
    for (SeriesFiles.Piece piece : listed.pieces()) {
      try {
        ends.put(piece, LogPiece.read(piece.path(), entry -> {}).end());
      } catch (BackupException | NoSuchFileException | ColdFileException e) {
        damage.put(piece.path().name(), e);
      }
    }
    Map<SeriesFiles.Snapshot, LogPosition> starts = new LinkedHashMap<>();
    for (SeriesFiles.Snapshot snapshot : listed.snapshots()) {
      try {
        starts.put(snapshot, SeriesFiles.place(snapshot.intact()));
      } catch (BackupException | NoSuchFileException | ColdFileException e) {
        damage.put(snapshot.path().name(), e);
      }
    }
    SeriesFiles left = series.files();
    if (repeats > 0
        && !left.snapshots().isEmpty()
        && Collections.disjoint(left.snapshots(), listed.snapshots())) {
      return of(series, repeats - 1);
    }
    damage.keySet().retainAll(left.entries().keySet());
    starts.keySet().retainAll(left.snapshots());
    Manifests manifests = series.manifests();
    List<String> faults = new ArrayList<>(manifests.faults());
    boolean isOnlyCold =
        faults.isEmpty()
            && (manifests.isCold() || !damage.isEmpty())
            && damage.values().stream().allMatch(SeriesCheck::isCold);
    damage.values().forEach(fault -> faults.add(String.valueOf(fault.getMessage())));
    if (manifests.isCold()) {
      faults.add(series.folder() + " has its newest manifest in cold storage");
    }
    if (left.manifests().isEmpty() && !left.pieces().isEmpty()) {
      faults.add(series.folder() + " has no manifest: the end of its log may be missing");
    }
    if (left.snapshots().isEmpty() && !left.pieces().isEmpty()) {
      faults.add(series.folder() + " has no snapshot: its log cannot be restored");
    }
    List<SeriesFiles.Piece> intact = listed.pieces().stream().filter(ends::containsKey).toList();
    List<Coverage> intervals = new ArrayList<>();
    for (LogPosition from : starts.values()) {
      if (intervals.isEmpty() || intervals.getLast().to().getIndex() < from.getIndex()) {
        intervals.add(new Coverage(from, end(intact, ends, from)));
      }
    }
    for (Coverage interval : intervals) {
      gap(series, interval.to(), listed, promised).ifPresent(faults::add);
    }
    return new SeriesCheck(
        intervals.stream().map(interval -> upToManifest(interval, promised)).toList(),
        faults,
        isOnlyCold);
  }

  private static LogPosition promised(ArchiveSeries series) throws IOException {
    try {
      return series.complete().orElse(LogPosition.getDefaultInstance());
    } catch (ColdFileException reportedWithTheParts) {
      return LogPosition.getDefaultInstance();
    }
  }

  /** Returns the end of the log that continues a snapshot without a gap. */
  private static LogPosition end(
      List<SeriesFiles.Piece> log, Map<SeriesFiles.Piece, LogPosition> ends, LogPosition snapshot) {
    LogPosition end = snapshot;
    Optional<SeriesFiles.Piece> next = SeriesFiles.after(log, end.getIndex());
    while (next.isPresent()) {
      end = ends.getOrDefault(next.get(), end);
      next = SeriesFiles.after(log, end.getIndex());
    }
    return end;
  }

  /** Returns a line if there must be more of the log after an entry. */
  private static Optional<String> gap(
      ArchiveSeries series, LogPosition at, SeriesFiles files, LogPosition promised) {
    long end = at.getIndex();
    boolean continued =
        promised.getIndex() > end || files.pieces().stream().anyMatch(piece -> piece.last() > end);
    return continued ? Optional.of(series.lacksLog(end, at.getRevision())) : Optional.empty();
  }

  /** While nothing is written, only the manifest says up to when that was so. */
  private static Coverage upToManifest(Coverage interval, LogPosition promised) {
    return promised.getIndex() == interval.to().getIndex()
        ? new Coverage(interval.from(), promised)
        : interval;
  }
}
