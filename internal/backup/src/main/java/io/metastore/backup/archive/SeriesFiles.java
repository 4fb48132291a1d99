package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names of the files in a series at one moment.
 *
 * @param snapshots the oldest first
 * @param pieces parts of the log, by their first entries
 */
public record SeriesFiles(List<Snapshot> snapshots, List<Piece> pieces, List<Path> manifests) {
  private static final Pattern SNAPSHOT = Pattern.compile("snapshot-(0\\d{18})-[0-9a-f]{16}");
  private static final Pattern PIECE = Pattern.compile("log-(0\\d{18})-(0\\d{18})-[0-9a-f]{16}");
  private static final Pattern MANIFEST = Pattern.compile("manifest-[0-9a-f]{16}");

  /** Snapshot of the store after an entry. */
  public record Snapshot(long index, Path path) {
    private static final BackupSink NOWHERE =
        new BackupSink() {
          @Override
          public void lease(BackupLease lease) {}

          @Override
          public void version(BackupVersion version) {}
        };

    /** Returns the place of the store; empty if the beginning of the file is damaged. */
    public Optional<LogPosition> place() throws IOException {
      try {
        return Optional.of(SeriesFiles.place(BackupFile.open(path)));
      } catch (BackupException e) {
        // A check of the archive reports it, and another snapshot is made in time.
        return Optional.empty();
      }
    }

    /**
     * Reads the file to its end.
     *
     * @throws BackupException if it is damaged
     */
    public BackupFile intact() throws IOException {
      BackupFile file = BackupFile.open(path);
      file.copyTo(NOWHERE);
      return file;
    }
  }

  /** Part of the log. */
  public record Piece(long first, long last, Path path) {}

  static String snapshot(long index, long member) {
    return "snapshot-%019d-%s".formatted(index, suffix(member));
  }

  static String piece(long first, long last, long member) {
    return "log-%019d-%019d-%s".formatted(first, last, suffix(member));
  }

  static String manifest(long member) {
    return "manifest-" + suffix(member);
  }

  /** Returns the end of the names that a member writes. */
  static String suffix(long member) {
    return "%016x".formatted(member);
  }

  static SeriesFiles list(Path folder) throws IOException {
    List<Snapshot> snapshots = new ArrayList<>();
    List<Piece> pieces = new ArrayList<>();
    List<Path> manifests = new ArrayList<>();
    for (Path path : paths(folder)) {
      String name = path.getFileName().toString();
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
    return new SeriesFiles(snapshots, pieces, manifests);
  }

  /** Returns all files of a folder, sorted. */
  public static List<Path> paths(Path folder) throws IOException {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Returns the place of the store in a snapshot. */
  static LogPosition place(BackupFile snapshot) {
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
      snapshot.place().ifPresent(places::add);
    }
    return places;
  }

  /** Returns the same files except for one part of the log. */
  public SeriesFiles without(Piece piece) {
    return new SeriesFiles(
        snapshots, pieces.stream().filter(other -> !other.equals(piece)).toList(), manifests);
  }

  /**
   * Returns the part of the log that continues after an entry; empty if there is none. Of several
   * it is the longest.
   */
  public Optional<Piece> after(long index) {
    return pieces.stream()
        .filter(piece -> piece.first() <= index + 1 && piece.last() > index)
        .max(Comparator.comparingLong(Piece::last));
  }
}
