package io.metastore.backup.archive;

import com.google.protobuf.ByteString;
import io.metastore.api.destination.BackupTarget;
import io.metastore.api.file.PrivateFiles;
import io.metastore.backup.ContentHash;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPieceHeader;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writer of a cluster's log into a series, in parts. A part counts when the manifest of this member
 * says so, which is written after it.
 *
 * <p>After an exception the writer must be closed. Belongs to one thread.
 */
public final class SeriesWriter implements Closeable {
  /** Largest difference between two clocks that both count as right. */
  static final long SKEW_MILLIS_MAX = 60_000;

  /** Part of the log that is being written. It is collected locally, because its end names it. */
  private record OpenPiece(FileChannel file, LogPiece.Writer entries) {}

  private final Path temporary;
  private final ArchiveSeries series;
  private final long member;
  private LogPosition complete;
  private @Nullable OpenPiece piece;
  private @Nullable ArchivedEntry last;
  private final LogPieceHeader.Builder header = LogPieceHeader.newBuilder();
  private long historyId;
  // Running time of the series, and the reading of System.nanoTime() up to which it is counted.
  private long seconds;
  private long countedNanos = System.nanoTime();

  /**
   * Continues a series.
   *
   * @param complete the place up to which the series has the log
   * @param temporary local folder for the unfinished part
   */
  public SeriesWriter(ArchiveSeries series, long member, LogPosition complete, Path temporary) {
    this.temporary = temporary;
    this.series = series;
    this.member = member;
    this.complete = complete;
  }

  /**
   * Begins a series with its decision and a manifest. If that fails, nothing is left of it.
   *
   * @param start the place after which the series has the log
   * @param seen the other series, from the reading that the decision was made with
   */
  public static SeriesWriter begin(
      Location archive,
      long clusterId,
      Descent descent,
      long member,
      LogPosition start,
      Path temporary,
      LineDecision decision,
      List<SeriesMark> seen)
      throws IOException {
    ArchiveSeries series =
        ArchiveSeries.begin(
            archive, clusterId, member, Instant.ofEpochMilli(start.getTimeMillis()));
    SeriesWriter writer = new SeriesWriter(series, member, start, temporary);
    writer.header.getOriginBuilder().setDescent(descent).setStart(start).addAllSeen(seen);
    try {
      series.record(decision.toBuilder().setNumber(1).build());
      writer.writeManifest(start);
      return writer;
    } catch (IOException e) {
      try {
        var _ = SeriesRetention.removeWhole(series);
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  /** Returns the series. */
  public ArchiveSeries series() {
    return series;
  }

  /** Returns the place up to which the series is complete. */
  public LogPosition complete() {
    return complete;
  }

  /** Returns the index of the last entry that was added. */
  public long lastIndex() {
    return last == null ? complete.getIndex() : last.getIndex();
  }

  /** Sets the id of the history, which comes with its first entry, and the longest pause. */
  public void identify(long id, Duration silence) {
    historyId = id;
    header.setSilenceMillis(silence.toMillis());
  }

  /** Adds an entry. */
  public void add(ArchivedEntry entry) throws IOException {
    OpenPiece open = piece;
    if (open == null) {
      FileChannel file =
          PrivateFiles.open(
              temporary.resolve("archive-log.part"),
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      open =
          new OpenPiece(
              file,
              new LogPiece.Writer(
                  Channels.newOutputStream(file),
                  LogPieceHeader.newBuilder()
                      .setClusterId(series.clusterId())
                      .setAfter(complete)
                      .build()));
      piece = open;
    }
    open.entries().add(entry);
    last = entry;
  }

  /**
   * Completes the part, durably, and says so in the manifest. Without new entries only the manifest
   * is written, because the time up to which there was no change is worth knowing, too.
   *
   * @param revision the revision after the last entry
   * @param timeMillis a time at which that was still the last entry
   */
  public void finish(long revision, long timeMillis) throws IOException {
    LogPosition.Builder end =
        complete.toBuilder()
            .setRevision(Math.max(revision, complete.getRevision()))
            .setTimeMillis(endMillis(timeMillis));
    OpenPiece open = piece;
    if (open != null && last != null) {
      end.setIndex(last.getIndex()).setHash(hash(last.getGroup()));
      open.entries().finish(end.build());
      String name = SeriesFiles.piece(complete.getIndex() + 1, last.getIndex(), member);
      try (BackupTarget.Upload upload = series.folder().resolve(name).write()) {
        var _ = Channels.newInputStream(open.file().position(0)).transferTo(upload);
        upload.complete();
      }
      close();
    }
    writeManifest(end.build());
    complete = end.build();
    last = null;
  }

  /**
   * Returns a time that does not go back, unless the last one is from a clock that was ahead. That
   * one would end every restore to a time after its first part.
   */
  private long endMillis(long timeMillis) {
    long before = complete.getTimeMillis();
    return before - timeMillis > SKEW_MILLIS_MAX ? timeMillis : Math.max(timeMillis, before);
  }

  /** Returns the hash by which a member recognises an entry of its own log. */
  public static long hash(ByteString group) {
    return ContentHash.of(group.asReadOnlyByteBuffer());
  }

  private void writeManifest(LogPosition end) throws IOException {
    Manifests earlier = series.manifests().warm();
    // A series that has lost its snapshots or manifests must not look like a new one.
    boolean isNew =
        earlier.files().isEmpty() ? seconds == 0 && header.hasOrigin() : earlier.awaitsSnapshot();
    header.setAwaitsSnapshot(isNew && series.snapshots().isEmpty());
    long passed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - countedNanos);
    countedNanos += TimeUnit.SECONDS.toNanos(passed);
    seconds = Math.max(seconds + passed, earlier.seconds() + 1);
    header.setClusterId(series.clusterId()).setWriter(member);
    earlier.origin().ifPresent(header::setOrigin);
    if (header.hasOrigin() && historyId != 0) {
      header.getOriginBuilder().getDescentBuilder().setId(historyId);
    }
    String name = Manifests.PREFIX + SeriesFiles.stamp(seconds, member);
    Manifests.write(series.folder().resolve(name), header, end);
    earlier.removeUpTo(end.getIndex());
  }

  /** Gives up the unfinished part. */
  @Override
  public void close() throws IOException {
    OpenPiece open = piece;
    piece = null;
    if (open != null) {
      open.entries().close();
      open.file().close();
    }
  }
}
