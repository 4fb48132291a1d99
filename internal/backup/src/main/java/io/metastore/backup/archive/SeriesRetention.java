package io.metastore.backup.archive;

import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Removal of old files from an archive. Stateless. */
public final class SeriesRetention {
  /** Time without a write after which an unfinished file belongs to a member that is gone. */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  private SeriesRetention() {}

  /**
   * Removes what is not needed to restore any time within the retention. Series of other clusters
   * stay, because they may be the only copies of lost ones. So does a series with a higher revision
   * than the current one: the only member of a cluster that loses its data keeps its cluster's id.
   *
   * <p>No single time decides anything, because a clock may be wrong for a while. The retention
   * ends with the earlier of the last two snapshots, and a snapshot is old only if the one before
   * it is old too.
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
    long base = base(snapshots, kept);
    int removed =
        shorten(files, base)
            + remove(oldManifests(files, base))
            + remove(abandoned(current, files));
    if (files.snapshots().getFirst().index() < base) {
      removed += SeriesSnapshots.removeUnused(current, Set.of());
    }
    for (ArchiveSeries series : ArchiveSeries.of(archive, current.clusterId())) {
      if (!series.equals(current) && isReplaced(series, newest, kept)) {
        requireIntact(files, newest.getIndex());
        SeriesFiles old = series.files();
        // The manifests go last, because they say that the rest of the series is old.
        removed +=
            remove(
                old.entries().keySet().stream()
                    .map(series.folder()::resolve)
                    .sorted(Comparator.comparing(old.manifests()::contains))
                    .toList());
        series.folder().delete();
      }
    }
    return removed;
  }

  /** Returns true if a series ends before a time, and has nothing that is later than a snapshot. */
  private static boolean isReplaced(ArchiveSeries series, LogPosition snapshot, long keptMillis)
      throws IOException {
    Optional<LogPosition> end = series.complete().filter(at -> at.getTimeMillis() < keptMillis);
    if (end.isEmpty()) {
      return false;
    }
    // Changes of users and leases make no revision.
    long revision = series.newestRevision();
    return revision < snapshot.getRevision()
        || (revision == snapshot.getRevision() && end.get().getIndex() <= snapshot.getIndex());
  }

  /** Returns the index of the newest old snapshot; 0 if there is none. */
  private static long base(List<LogPosition> snapshots, long keptMillis) {
    long base = 0;
    boolean afterOld = true;
    for (LogPosition snapshot : snapshots) {
      boolean old = snapshot.getTimeMillis() <= keptMillis;
      if (old && afterOld) {
        base = snapshot.getIndex();
      }
      afterOld = old;
    }
    return base;
  }

  private static int shorten(SeriesFiles files, long kept) throws IOException {
    List<Location> old =
        Stream.concat(
                files.snapshots().stream()
                    .filter(snapshot -> snapshot.index() < kept)
                    .map(SeriesFiles.Snapshot::path),
                files.pieces().stream()
                    .filter(piece -> piece.last() <= kept)
                    .map(SeriesFiles.Piece::path))
            .toList();
    if (!old.isEmpty()) {
      requireIntact(files, kept);
    }
    return remove(old);
  }

  /** Returns the manifests that promise only removed parts. Each deployment leaves some. */
  private static List<Location> oldManifests(SeriesFiles files, long kept) throws IOException {
    List<Location> old = new ArrayList<>();
    boolean superseded = false;
    for (Location manifest : files.manifests()) {
      for (LogPosition end : ArchiveSeries.manifests(List.of(manifest))) {
        if (end.getIndex() < kept) {
          old.add(manifest);
        } else {
          superseded = true;
        }
      }
    }
    return superseded ? old : List.of();
  }

  /** Returns the unfinished files of members that were killed, and have not come back. */
  private static List<Location> abandoned(ArchiveSeries series, SeriesFiles files) {
    // By the clock of the target, which may differ from this member's.
    Instant newest =
        Objects.requireNonNull(files.entries().get(files.snapshots().getLast().path().name()))
            .modified();
    return files.entries().values().stream()
        .filter(file -> file.name().endsWith(Location.UNFINISHED))
        .filter(file -> file.modified().plus(ABANDONED_AFTER).isBefore(newest))
        .map(file -> series.folder().resolve(file.name()))
        .toList();
  }

  /** Checks a snapshot before older files go, because a mount may have kept half of a file. */
  private static void requireIntact(SeriesFiles files, long index) throws IOException {
    for (SeriesFiles.Snapshot snapshot : files.snapshots()) {
      if (snapshot.index() == index) {
        var unused = snapshot.intact();
      }
    }
  }

  private static int remove(List<Location> files) throws IOException {
    for (Location file : files) {
      file.delete();
    }
    return files.size();
  }
}
