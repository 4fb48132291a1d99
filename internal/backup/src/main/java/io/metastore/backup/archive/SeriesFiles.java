package io.metastore.backup.archive;

import io.metastore.api.destination.BackupTarget;
import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.file.FileCopier;
import io.metastore.backup.location.Location;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names of the files in a series at one moment.
 *
 * @param snapshots the oldest first
 * @param pieces parts of the log, by their first entries
 * @param entries all files, by their names
 */
public record SeriesFiles(
    List<Snapshot> snapshots,
    List<Piece> pieces,
    List<Location> manifests,
    Map<String, BackupTarget.Entry> entries) {
  /**
   * End of the name of a snapshot that lists files. Releases before 0.5.0 overlook such a name.
   * They would otherwise refuse the whole series, also its points before the upgrade.
   */
  static final String LIST = "-list";

  private static final Pattern SNAPSHOT =
      Pattern.compile("snapshot-(0\\d{18})-[0-9a-f]{16}(" + LIST + ")?");
  private static final Pattern PIECE = Pattern.compile("log-(0\\d{18})-(0\\d{18})-[0-9a-f]{16}");
  private static final Pattern MANIFEST = Pattern.compile("manifest-[0-9a-f]{16}");

  private static final Pattern STAMPED =
      Pattern.compile(".*-fffff([0-9a-f]{8})[0-9a-f]{3}(" + LIST + ")?");

  /** Snapshot of the store after an entry. */
  public record Snapshot(long index, Location path) {
    /**
     * Opens the file; empty if its beginning is damaged, or it is in cold storage or just removed.
     */
    Optional<BackupFile> open() throws IOException {
      try {
        return Optional.of(BackupFile.open(path));
      } catch (BackupException | ColdFileException | NoSuchFileException e) {
        // A check of the archive reports it, and another snapshot is made in time.
        return Optional.empty();
      }
    }

    /**
     * Reads the snapshot to its end.
     *
     * @throws BackupException if it is damaged
     */
    public BackupFile intact() throws IOException {
      BackupFile file = BackupFile.open(path);
      file.verify();
      return file;
    }
  }

  /** Part of the log. */
  public record Piece(long first, long last, Location path) {}

  static String snapshot(long index, long seconds, long member) {
    return "snapshot-%019d-%s".formatted(index, stamp(seconds, member));
  }

  static String piece(long first, long last, long member) {
    return "log-%019d-%019d-%s".formatted(first, last, suffix(member));
  }

  /**
   * Returns the end of a new name, with the running time of the series. Earlier releases take it
   * for the id of a member.
   */
  static String stamp(long seconds, long member) {
    return "fffff%08x%03x".formatted(seconds, member & 0xfff);
  }

  /** Returns the running time in a name; 0 for a file of an earlier release. */
  static long seconds(Location file) {
    Matcher name = STAMPED.matcher(file.path());
    return name.matches() ? Long.parseLong(name.group(1), 16) : 0;
  }

  /** Returns the end of the names that a member writes. */
  static String suffix(long member) {
    return "%016x".formatted(member);
  }

  static SeriesFiles of(Location folder, List<BackupTarget.Entry> listing) {
    List<Snapshot> snapshots = new ArrayList<>();
    List<Piece> pieces = new ArrayList<>();
    List<Location> manifests = new ArrayList<>();
    Map<String, BackupTarget.Entry> entries = new LinkedHashMap<>();
    for (BackupTarget.Entry entry : listing) {
      String name = entry.name();
      Location path = folder.resolve(name);
      entries.put(name, entry);
      Matcher snapshot = SNAPSHOT.matcher(name);
      Matcher piece = PIECE.matcher(name);
      if (snapshot.matches()) {
        snapshots.add(new Snapshot(Long.parseLong(snapshot.group(1)), path));
      } else if (piece.matches()) {
        pieces.add(new Piece(Long.parseLong(piece.group(1)), Long.parseLong(piece.group(2)), path));
      } else if (MANIFEST.matcher(name).matches()) {
        manifests.add(path);
      }
    }
    snapshots.sort(Comparator.comparingLong(Snapshot::index));
    pieces.sort(Comparator.comparingLong(Piece::first));
    return new SeriesFiles(snapshots, pieces, manifests, entries);
  }

  /** Returns the place of the store in a snapshot. */
  public static LogPosition place(BackupFile snapshot) {
    BackupHeader header = snapshot.header();
    return LogPosition.newBuilder()
        .setIndex(header.getAppliedIndex())
        .setRevision(header.getRevision())
        .setTimeMillis(header.getTimeMillis())
        .build();
  }

  /** Returns the places of all snapshots whose beginning is intact, the oldest first. */
  public List<LogPosition> places() throws IOException {
    List<LogPosition> places = new ArrayList<>();
    for (Snapshot snapshot : snapshots) {
      snapshot.open().map(SeriesFiles::place).ifPresent(places::add);
    }
    return places;
  }

  /** Returns true if the series has all files of a snapshot, and the log from it up to an entry. */
  boolean reaches(BackupFile snapshot, long index) {
    long reached = snapshot.header().getAppliedIndex();
    for (Piece piece : pieces) {
      reached = piece.first() <= reached + 1 ? Math.max(reached, piece.last()) : reached;
    }
    return reached >= index && entries.keySet().containsAll(sharedBy(snapshot));
  }

  static List<String> sharedBy(BackupFile snapshot) {
    return snapshot.header().getFilesList().stream().map(FileCopier::sharedName).toList();
  }

  /** Returns the longest part of the log that continues after an entry; empty if there is none. */
  public static Optional<Piece> after(List<Piece> pieces, long index) {
    return pieces.stream()
        .filter(piece -> piece.first() <= index + 1 && piece.last() > index)
        .max(Comparator.comparingLong(Piece::last));
  }
}
