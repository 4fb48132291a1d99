package io.metastore.backup.archive;

import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Removal of old files from an archive. Stateless. */
public final class SeriesRetention {
  private SeriesRetention() {}

  /**
   * Removes what is not needed to restore any time within the retention. Another series goes only
   * if this one {@linkplain SeriesLinks#continues continues} it. So those of other histories stay.
   *
   * <p>No single time decides anything, because a clock may be wrong for a while. The retention
   * ends with the earlier of the last two snapshots, and a snapshot is old only if the one before
   * it is old too. The running time of the series must confirm an age, because all clocks may jump.
   *
   * @param current the series that is shortened, and that may replace others
   * @param retention may be negative, which moves its end towards the present
   * @return the number of removed files
   */
  public static int removeOld(Location archive, ArchiveSeries current, Duration retention)
      throws IOException {
    SeriesFiles files = current.files();
    List<LogPosition> snapshots = files.places();
    if (snapshots.size() < 2) {
      return 0;
    }
    LogPosition newest = snapshots.getLast();
    long kept =
        Math.min(snapshots.get(snapshots.size() - 2).getTimeMillis(), newest.getTimeMillis())
            - retention.toMillis();
    Location folder = current.folder();
    int removed = remove(folder.abandoned().stream().map(at -> folder.resolve(at.name())).toList());
    List<SeriesSummary> all = ArchiveReader.BRIEF.read(archive, ArchiveReader.Refusals.PASS_OVER);
    SeriesSummary own = ArchiveChoice.of(all).series(current.name());
    for (SeriesSummary old : all) {
      if (!old.series().equals(current)
          && old.mark().getEnd().getTimeMillis() < kept
          && old.revision() != 0
          && SeriesLinks.continues(own, old)
          && (!old.origin().hasDescent() || secondsAfter(old, all) >= retention.toSeconds())) {
        // A mount may have kept half of a file.
        var _ = files.snapshots().getLast().intact();
        removed += removeWhole(old.series());
      }
    }
    long seconds =
        Math.max(own.mark().getSeconds(), SeriesFiles.seconds(files.snapshots().getLast().path()));
    return removed + shorten(current, files, base(files, kept, seconds - retention.toSeconds()));
  }

  /**
   * Removes the oldest files within the retention, to free some bytes. A series keeps its newest
   * snapshot and the log after it, unless a series with an intact snapshot continues it.
   *
   * @param own the series that may be shortened
   * @return false, with nothing removed, if all that may go would not free enough
   * @throws io.metastore.backup.BackupException if a snapshot that would stay is damaged
   */
  public static boolean free(List<SeriesSummary> own, long bytes) throws IOException {
    List<SeriesSummary> all = own.stream().sorted(SeriesLinks.FURTHER).toList();
    List<Removal> removals = new ArrayList<>();
    long lacking = bytes;
    for (int i = 0; i < all.size() && lacking > 0; i++) {
      SeriesSummary old = all.get(i);
      SeriesFiles files = old.series().files();
      int base = 0;
      long freed = 0;
      while (freed < lacking && base + 1 < files.snapshots().size()) {
        freed = bytesBefore(files, ++base);
      }
      SeriesFiles newest = all.getLast().series().files();
      if (freed < lacking
          && !newest.snapshots().isEmpty()
          && SeriesLinks.continues(all.getLast(), old)) {
        freed = files.entries().values().stream().mapToLong(BackupTarget.Entry::bytes).sum();
        removals.add(
            () -> {
              var _ = newest.snapshots().getLast().intact();
              return removeWhole(old.series());
            });
      } else if (base > 0) {
        int kept = base;
        removals.add(() -> shorten(old.series(), files, kept));
      }
      lacking -= freed;
    }
    if (lacking > 0) {
      return false;
    }
    for (Removal removal : removals) {
      var _ = removal.run();
    }
    return true;
  }

  private interface Removal {
    int run() throws IOException;
  }

  /** Returns the size of the files that only the points before a snapshot need. */
  private static long bytesBefore(SeriesFiles files, int base) throws IOException {
    Set<String> names = new HashSet<>();
    for (int i = 0; i < files.snapshots().size(); i++) {
      SeriesFiles.Snapshot snapshot = files.snapshots().get(i);
      List<String> shared = snapshot.open().map(SeriesFiles::sharedBy).orElse(List.of());
      if (i < base) {
        names.add(snapshot.path().name());
        names.addAll(shared);
      } else {
        shared.forEach(names::remove);
      }
    }
    files.pieces().stream()
        .filter(piece -> piece.last() <= files.snapshots().get(base).index())
        .forEach(piece -> names.add(piece.path().name()));
    return files.entries().values().stream()
        .filter(file -> names.contains(file.name()))
        .mapToLong(BackupTarget.Entry::bytes)
        .sum();
  }

  private static long secondsAfter(SeriesSummary old, List<SeriesSummary> all) {
    long seconds = 0;
    for (SeriesSummary later : all) {
      seconds += SeriesLinks.continues(later, old) ? later.mark().getSeconds() : 0;
    }
    return seconds;
  }

  static int removeWhole(ArchiveSeries series) throws IOException {
    // No snapshot outlives its files. The manifests go last, because they say that the rest is old.
    int removed = remove(series.snapshots().stream().map(SeriesFiles.Snapshot::path).toList());
    SeriesFiles rest = series.files();
    removed +=
        remove(
            rest.entries().keySet().stream()
                .map(series.folder()::resolve)
                .sorted(Comparator.comparing(rest.manifests()::contains))
                .toList());
    series.folder().delete();
    return removed;
  }

  /** Returns the position of the newest old snapshot in the list; -1 if there is none. */
  private static int base(SeriesFiles files, long keptMillis, long keptSeconds) throws IOException {
    int base = -1;
    boolean afterOld = true;
    for (int i = 0; i < files.snapshots().size(); i++) {
      SeriesFiles.Snapshot snapshot = files.snapshots().get(i);
      Optional<BackupFile> opened = snapshot.open();
      if (opened.isPresent()) {
        boolean old =
            opened.get().header().getTimeMillis() <= keptMillis
                && SeriesFiles.seconds(snapshot.path()) <= Math.max(0, keptSeconds);
        base = old && afterOld ? i : base;
        afterOld = old;
      }
    }
    return base;
  }

  private static int shorten(ArchiveSeries series, SeriesFiles files, int base) throws IOException {
    if (base < 0) {
      return 0;
    }
    SeriesFiles.Snapshot kept = files.snapshots().get(base);
    List<Location> old = new ArrayList<>();
    Set<String> released = new HashSet<>();
    for (SeriesFiles.Snapshot snapshot : files.snapshots().subList(0, base)) {
      old.add(snapshot.path());
      snapshot.open().map(SeriesFiles::sharedBy).ifPresent(released::addAll);
    }
    files.pieces().stream()
        .filter(piece -> piece.last() <= kept.index())
        .forEach(piece -> old.add(piece.path()));
    if (old.isEmpty()) {
      return 0;
    }
    released.removeAll(SeriesFiles.sharedBy(kept.intact()));
    return remove(old) + SeriesSnapshots.removeUnused(series, Set.of(), released::contains);
  }

  private static int remove(List<Location> files) throws IOException {
    for (Location file : files) {
      file.delete();
    }
    return files.size();
  }
}
