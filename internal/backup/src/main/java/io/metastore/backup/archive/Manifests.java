package io.metastore.backup.archive;

import static java.util.Comparator.comparingLong;
import static java.util.function.BinaryOperator.maxBy;

import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPieceHeader;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesOrigin;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manifests of a series at one moment. Each is a part of the log without entries, which says how
 * far the log goes, and where the series came from.
 *
 * @param files all of them, the oldest first
 * @param intact contents of the newest ones, and of those of earlier releases
 * @param faults one line for each of those that is damaged
 * @param cold the newest one that is not damaged, if it is in cold storage
 * @param writtenMillis time at which the last one was written, by the target's clock
 */
public record Manifests(
    List<Location> files,
    Map<Location, LogPiece> intact,
    List<String> faults,
    Optional<Location> cold,
    long writtenMillis) {
  /** Beginning of their names. */
  public static final String PREFIX = "manifest-";

  private static final Logger LOG = LoggerFactory.getLogger(Manifests.class);

  /** A target that forbids deletions has thousands. */
  private static final int READ_MAX = 4;

  private static final int LISTINGS_MAX = 5;

  static Manifests of(ArchiveSeries series) throws IOException {
    for (int listings = 1; ; listings++) {
      try {
        return read(series.files(PREFIX));
      } catch (NoSuchFileException superseded) {
        if (listings == LISTINGS_MAX) {
          throw superseded;
        }
      }
    }
  }

  private static Manifests read(SeriesFiles listed) throws IOException {
    List<Location> files = listed.manifests();
    Optional<Location> cold = Optional.empty();
    Map<Location, LogPiece> intact = new LinkedHashMap<>();
    List<String> faults = new ArrayList<>();
    for (Location file : files.reversed()) {
      try {
        if ((intact.size() < READ_MAX && cold.isEmpty()) || SeriesFiles.seconds(file) == 0) {
          intact.put(file, LogPiece.read(file, entry -> {}));
        }
      } catch (BackupException e) {
        faults.add(String.valueOf(e.getMessage()));
      } catch (ColdFileException e) {
        cold = cold.isEmpty() && intact.isEmpty() ? Optional.of(file) : cold;
      } catch (NoSuchFileException e) {
        if (intact.isEmpty()) {
          throw e;
        }
      }
    }
    long writtenMillis =
        files.stream()
            .map(file -> Objects.requireNonNull(listed.entries().get(file.name())))
            .mapToLong(entry -> entry.modified().toEpochMilli())
            .max()
            .orElse(0);
    return new Manifests(files, intact, faults, cold, writtenMillis);
  }

  boolean isReadable() {
    return faults.isEmpty() && !isCold();
  }

  boolean isCold() {
    return cold.isPresent();
  }

  /**
   * Returns these manifests, for a caller that needs the end of the log.
   *
   * @throws ColdFileException if the newest one is in cold storage
   */
  public Manifests warm() throws ColdFileException {
    if (cold.isPresent()) {
      throw new ColdFileException(cold.get().toString());
    }
    return this;
  }

  /** Returns true if all manifests say that the first snapshot is not complete yet. */
  boolean awaitsSnapshot() {
    return isReadable()
        && !intact.isEmpty()
        && intact.values().stream().allMatch(one -> one.header().getAwaitsSnapshot());
  }

  /** Returns the longest time within which a writer has promised its next manifest. */
  long silenceMillis() {
    return intact.values().stream()
        .mapToLong(one -> one.header().getSilenceMillis())
        .max()
        .orElse(0);
  }

  static void write(Location file, LogPieceHeader.Builder header, LogPosition end)
      throws IOException {
    try (var upload = file.write();
        var manifest = new LogPiece.Writer(upload, header.build())) {
      manifest.finish(end);
      upload.complete();
    }
  }

  /**
   * Returns the places up to which the log is said to be complete, by the newest manifest of each
   * member.
   */
  public Map<Long, LogPosition> promises() {
    Map<Long, LogPosition> promises = new HashMap<>();
    for (Map.Entry<Location, LogPiece> one : intact.entrySet()) {
      long writer = one.getValue().header().getWriter();
      long named = Long.parseUnsignedLong(one.getKey().name().substring(PREFIX.length()), 16);
      var order = writer == 0 ? ArchiveSeries.LATER : comparingLong(LogPosition::getIndex);
      promises.merge(writer == 0 ? named : writer, one.getValue().end(), maxBy(order));
    }
    return promises;
  }

  Optional<LogPosition> end() {
    return promises().values().stream().max(ArchiveSeries.LATER);
  }

  /** Returns the beginning of the series; empty if an earlier release has begun it. */
  public Optional<SeriesOrigin> origin() {
    return intact.values().stream()
        .map(LogPiece::header)
        .filter(LogPieceHeader::hasOrigin)
        .map(LogPieceHeader::getOrigin)
        .findFirst();
  }

  /** Returns the time for which members have written the series. */
  long seconds() {
    return files.isEmpty() ? 0 : SeriesFiles.seconds(files.getLast());
  }

  /**
   * Removes those that a new manifest supersedes. The newest stays, in case that one is damaged.
   * Without damage, the first stays too. So a slow copy of the archive finds one that it listed.
   */
  void removeUpTo(long index) {
    try {
      for (int i = faults.isEmpty() ? 1 : 0; i < files.size() - 1; i++) {
        Location file = files.get(i);
        LogPiece read = intact.get(file);
        // A member of an earlier release may write its manifest again at any time.
        if (read == null
            || read.end().getIndex() < index
            || (read.end().getIndex() == index && SeriesFiles.seconds(file) != 0)) {
          file.delete();
        }
      }
    } catch (IOException e) {
      LOG.debug("an old manifest stays, as in a target that locks its files for some time", e);
    }
  }
}
