package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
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
 */
public record SeriesCheck(List<Coverage> intervals, List<String> faults) {
  public SeriesCheck {
    intervals = List.copyOf(intervals);
    faults = List.copyOf(faults);
  }

  /** Reads a series through. */
  public static SeriesCheck of(ArchiveSeries series) throws IOException {
    // Before the files are listed, because a running member adds files, and then promises them.
    LogPosition promised = series.complete().orElse(LogPosition.getDefaultInstance());
    SeriesFiles files = series.files();
    List<String> faults = manifestFaults(series, files);
    if (files.snapshots().isEmpty() && !files.pieces().isEmpty()) {
      faults.add(series.folder() + " has no snapshot: its log cannot be restored");
    }
    Map<SeriesFiles.Piece, LogPosition> ends = new HashMap<>();
    for (SeriesFiles.Piece piece : files.pieces()) {
      try {
        ends.put(piece, LogPiece.read(piece.path(), entry -> {}).end());
      } catch (BackupException e) {
        faults.add(String.valueOf(e.getMessage()));
      }
    }
    List<SeriesFiles.Piece> intact = files.pieces().stream().filter(ends::containsKey).toList();
    SeriesFiles readable =
        new SeriesFiles(files.snapshots(), intact, files.manifests(), files.entries());
    List<Coverage> intervals = new ArrayList<>();
    for (SeriesFiles.Snapshot snapshot : files.snapshots()) {
      try {
        LogPosition from = SeriesFiles.place(snapshot.intact());
        if (intervals.isEmpty() || intervals.getLast().to().getIndex() < from.getIndex()) {
          intervals.add(new Coverage(from, end(readable, ends, from)));
        }
      } catch (BackupException e) {
        faults.add(String.valueOf(e.getMessage()));
      }
    }
    for (Coverage interval : intervals) {
      gap(series, interval.to(), files, promised).ifPresent(faults::add);
    }
    return new SeriesCheck(
        intervals.stream().map(interval -> upToManifest(interval, promised)).toList(), faults);
  }

  private static List<String> manifestFaults(ArchiveSeries series, SeriesFiles files)
      throws IOException {
    List<String> faults = new ArrayList<>();
    for (Location manifest : files.manifests()) {
      try {
        var unused = LogPiece.read(manifest, entry -> {});
      } catch (BackupException e) {
        faults.add(String.valueOf(e.getMessage()));
      }
    }
    if (files.manifests().isEmpty() && !files.pieces().isEmpty()) {
      faults.add(series.folder() + " has no manifest: the end of its log may be missing");
    }
    return faults;
  }

  /** Returns the end of the log that continues a snapshot without a gap. */
  private static LogPosition end(
      SeriesFiles files, Map<SeriesFiles.Piece, LogPosition> ends, LogPosition snapshot) {
    LogPosition end = snapshot;
    for (Optional<SeriesFiles.Piece> next = files.after(end.getIndex());
        next.isPresent();
        next = files.after(end.getIndex())) {
      end = ends.getOrDefault(next.get(), end);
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
