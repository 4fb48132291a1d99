package io.metastore.backup.archive;

import io.metastore.api.destination.BackupTarget;
import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPieceHeader;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Folder with the history of a cluster from some moment on, without a gap. A new one begins when a
 * member cannot continue the last.
 *
 * @param name name of the folder. Names are in the order of the times at which the series began
 */
public record ArchiveSeries(Location folder, String name, long clusterId) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

  /** A member notices a decision in its listing of manifests. Earlier releases skip the name. */
  private static final String DECISION = Manifests.PREFIX + "decision-";

  private static final Pattern NAME =
      Pattern.compile("\\d{8}T\\d{6}\\.\\d{3}Z-([0-9a-f]{16})-[0-9a-f]{16}");

  /**
   * Times and revisions that can be restored. All between them can be, too.
   *
   * @param from place of the oldest snapshot
   */
  public record Coverage(LogPosition from, LogPosition to) {
    /** Returns the range of some snapshots and the end of their log; empty without a snapshot. */
    static Optional<Coverage> of(List<LogPosition> snapshots, LogPosition logEnd) {
      if (snapshots.isEmpty()) {
        return Optional.empty();
      }
      LogPosition last = snapshots.getLast();
      return Optional.of(
          new Coverage(snapshots.getFirst(), LATER.compare(logEnd, last) > 0 ? logEnd : last));
    }

    /**
     * Returns true if a point is covered. If the clock has gone back to before the beginning, only
     * a restore can tell whether a later time is covered.
     */
    public boolean contains(RestorePoint point) {
      return point.isWithin(
          from, endsBeforeItBegins() ? to.toBuilder().setTimeMillis(Long.MAX_VALUE).build() : to);
    }

    /** Returns true if the times show that the clock has gone back. */
    public boolean endsBeforeItBegins() {
      return to.getTimeMillis() < from.getTimeMillis();
    }

    /** Describes the range, with times that can be given to a restore. */
    public String text() {
      return "revision %d at %s to revision %d at %s"
          .formatted(
              from.getRevision(),
              Instant.ofEpochMilli(from.getTimeMillis()),
              to.getRevision(),
              Instant.ofEpochMilli(to.getTimeMillis()));
    }
  }

  /** Returns the series in an archive, or the one that is the given folder. The newest is last. */
  public static List<ArchiveSeries> in(Location archive) throws IOException {
    List<BackupTarget.Entry> entries = archive.list();
    return of(archive).isPresent() && !entries.isEmpty()
        ? of(archive).stream().toList()
        : entries.stream()
            .filter(BackupTarget.Entry::isFolder)
            .flatMap(entry -> of(archive.resolve(entry.name())).stream())
            .toList();
  }

  /** Returns the series of one cluster in an archive. The newest is last. */
  public static List<ArchiveSeries> of(Location archive, long clusterId) throws IOException {
    return in(archive).stream().filter(series -> series.clusterId() == clusterId).toList();
  }

  private static Optional<ArchiveSeries> of(Location folder) {
    String name = folder.name();
    Matcher matcher = NAME.matcher(name);
    return matcher.matches()
        ? Optional.of(new ArchiveSeries(folder, name, Long.parseUnsignedLong(matcher.group(1), 16)))
        : Optional.empty();
  }

  /** Names a new series, which exists when it has a file. */
  public static ArchiveSeries begin(Location archive, long clusterId, long member, Instant now) {
    String name =
        TIME.format(now) + "-" + SeriesFiles.suffix(clusterId) + "-" + SeriesFiles.suffix(member);
    return new ArchiveSeries(archive.resolve(name), name, clusterId);
  }

  /** Returns the time at which the series began. */
  public Instant begun() {
    return TIME.parse(name.substring(0, name.indexOf('-')), Instant::from);
  }

  /** Lists the files that the series has now. */
  public SeriesFiles files() throws IOException {
    return files("");
  }

  SeriesFiles files(String prefix) throws IOException {
    return SeriesFiles.of(folder, folder.list(prefix));
  }

  /** Lists the snapshots, without the long list of the log's parts. */
  public List<SeriesFiles.Snapshot> snapshots() throws IOException {
    return files("snapshot-").snapshots();
  }

  /** Reads the manifests, without that list too. */
  public Manifests manifests() throws IOException {
    return Manifests.of(this);
  }

  /** The newest decision. If it is damaged or in cold storage, only its number is known. */
  record StoredDecision(LineDecision decision, boolean isReadable) {}

  StoredDecision storedDecision() throws IOException {
    List<String> names = new ArrayList<>(files(DECISION).entries().keySet());
    names.removeIf(file -> !file.matches(DECISION + "0\\d{9}-(member|person)"));
    if (names.isEmpty()) {
      return new StoredDecision(LineDecision.getDefaultInstance(), true);
    }
    try {
      LogPiece file = LogPiece.read(folder.resolve(names.getLast()), entry -> {});
      return new StoredDecision(file.header().getDecision(), true);
    } catch (BackupException | ColdFileException unreadable) {
      int number = Integer.parseInt(names.getLast().replaceAll("\\D", ""));
      return new StoredDecision(LineDecision.newBuilder().setNumber(number).build(), false);
    }
  }

  /** Adds a decision of a member. Of two with the same number, that of a person counts. */
  public void record(LineDecision decision) throws IOException {
    record(decision, "member");
  }

  void record(LineDecision decision, String author) throws IOException {
    Manifests.write(
        folder.resolve("%s%010d-%s".formatted(DECISION, decision.getNumber(), author)),
        LogPieceHeader.newBuilder().setDecision(decision),
        LogPosition.getDefaultInstance());
  }

  /**
   * Returns the place up to which the log is complete; empty if no file says so. The last part
   * counts too, because its manifest may be lost.
   */
  public Optional<LogPosition> complete() throws IOException {
    Optional<LogPosition> promised = manifests().end();
    return lastPart("", promised.map(LogPosition::getIndex).orElse(0L)).or(() -> promised);
  }

  /** Returns the end of the longest part that begins just after an entry, promised or not. */
  public Optional<LogPosition> partAfter(long index) throws IOException {
    return lastPart("log-%019d-".formatted(index + 1), index);
  }

  Optional<LogPosition> lastPart(String prefix, long beyond) throws IOException {
    var last = files(prefix).pieces().stream().max(Comparator.comparingLong(part -> part.last()));
    try {
      return last.isEmpty() || last.get().last() <= beyond
          ? Optional.empty()
          : Optional.of(LogPiece.read(last.get().path(), entry -> {}).end());
    } catch (BackupException | NoSuchFileException halfWrittenOrRemoved) {
      return Optional.empty();
    }
  }

  /** Describes a gap in the log after an entry, at which the store has a revision. */
  public String lacksLog(long index, long revision) {
    return "%s lacks the log after entry %s: it can be restored up to revision %s"
        .formatted(folder, index, revision);
  }

  /** Order of places; of two with the same entry, the one that was looked at later is greater. */
  public static final Comparator<LogPosition> LATER =
      Comparator.comparingLong(LogPosition::getIndex).thenComparingLong(LogPosition::getTimeMillis);

  /**
   * Returns the time of the newest snapshot, in milliseconds since 1970; empty if there is none
   * from which the end of the log can be restored.
   */
  public Optional<Long> newestSnapshotMillis() throws IOException {
    long promised = manifests().end().map(LogPosition::getIndex).orElse(0L);
    SeriesFiles files = files();
    for (SeriesFiles.Snapshot snapshot : files.snapshots().reversed()) {
      Optional<BackupFile> usable = snapshot.open().filter(file -> files.reaches(file, promised));
      if (usable.isPresent()) {
        return Optional.of(usable.get().header().getTimeMillis());
      }
    }
    return Optional.empty();
  }

  /** Returns what can be restored, by the manifests; empty if there is no snapshot yet. */
  public Optional<Coverage> coverage() throws IOException {
    return Coverage.of(
        files("snapshot-").places(), complete().orElse(LogPosition.getDefaultInstance()));
  }
}
