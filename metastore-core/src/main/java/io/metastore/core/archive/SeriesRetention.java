package io.metastore.core.archive;

import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Removal of old files from an archive. Stateless. */
public final class SeriesRetention {
  private SeriesRetention() {}

  /**
   * Removes what is not needed to restore any time within the retention. Series of other clusters
   * stay, because they may be the only copies of lost ones.
   *
   * <p>The retention ends with the last snapshot but one, not with the present time: a clock that
   * jumps ahead for a while must not remove everything.
   *
   * @param current the series that is being written
   * @return the number of removed files
   */
  public static int removeOld(Path archive, ArchiveSeries current, Duration retention)
      throws IOException {
    List<LogPosition> snapshots = current.files().places();
    if (snapshots.size() < 2) {
      return 0;
    }
    long kept = snapshots.get(snapshots.size() - 2).getTimeMillis() - retention.toMillis();
    int removed = shorten(current.files(), kept);
    for (ArchiveSeries series : ArchiveSeries.of(archive, current.clusterId())) {
      Optional<LogPosition> end = series.complete();
      if (!series.equals(current) && end.isPresent() && end.get().getTimeMillis() < kept) {
        List<Path> all = SeriesFiles.paths(series.folder());
        removed += remove(all);
        Files.deleteIfExists(series.folder());
      }
    }
    return removed;
  }

  private static int shorten(SeriesFiles files, long keptMillis) throws IOException {
    long base = 0;
    for (SeriesFiles.Snapshot snapshot : files.snapshots()) {
      if (snapshot.place().filter(at -> at.getTimeMillis() <= keptMillis).isPresent()) {
        base = snapshot.index();
      }
    }
    long kept = base;
    List<Path> old =
        Stream.concat(
                files.snapshots().stream()
                    .filter(snapshot -> snapshot.index() < kept)
                    .map(SeriesFiles.Snapshot::path),
                files.pieces().stream()
                    .filter(piece -> piece.last() <= kept)
                    .map(SeriesFiles.Piece::path))
            .toList();
    if (!old.isEmpty()) {
      // What remains must be good before anything goes. A mount may have kept half of a file.
      for (SeriesFiles.Snapshot snapshot : files.snapshots()) {
        if (snapshot.index() == kept) {
          var unused = snapshot.intact();
        }
      }
    }
    return remove(old);
  }

  private static int remove(List<Path> files) throws IOException {
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
    return files.size();
  }
}
