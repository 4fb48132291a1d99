package io.metastore.core.backup.store;

import com.google.protobuf.ByteString;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesRetention;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.location.Location;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mvcc.StoredDescent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;

/**
 * Cluster without a store that writes an archive, one second at a time. Each entry makes a
 * revision.
 */
final class ArchivingCluster {
  private final Location archive;
  private final Path temp;
  private final Random random;
  private final long clusterId;
  private final Descent descent;
  private LogPosition end;
  ArchiveSeries series;
  // Unrelated to the clocks of other clusters.
  long clockMillis;

  private ArchivingCluster(
      Location archive, Path temp, Random random, long clusterId, Descent descent) {
    this.archive = archive;
    this.temp = temp;
    this.random = random;
    this.clusterId = clusterId;
    this.descent = descent;
    long revision = Math.max(1, descent.getFirstRevision());
    end =
        LogPosition.newBuilder()
            .setIndex(revision)
            .setRevision(revision)
            .setHash(random.nextLong())
            .build();
    clockMillis = random.nextLong(1L << 40);
    series = ArchiveSeries.begin(archive, clusterId, 1, Instant.EPOCH);
  }

  /** Founds a cluster. All have the same id, as with a fixed list of members. */
  static ArchivingCluster found(Location archive, Path temp, Random random) {
    return new ArchivingCluster(
        archive, temp, random, 1, Descent.newBuilder().setId(random.nextLong()).build());
  }

  /** Restores a revision of this cluster. Equal restores have the same cluster id. */
  ArchivingCluster restore(long revision, long bump) throws IOException {
    Descent next =
        StoredDescent.after(clusterId, descent, revision)
            .setFirstRevision(revision + bump)
            .setId(random.nextLong())
            .addAllSeen(SeriesSummary.marks(archive))
            .build();
    return new ArchivingCluster(archive, temp, random, 31 * clusterId + revision + bump, next);
  }

  /** Returns a cluster on copies of the data directories. */
  ArchivingCluster copy() {
    var copy = new ArchivingCluster(archive, temp, random, clusterId, descent);
    copy.end = end;
    return copy;
  }

  long revision() {
    return end.getRevision();
  }

  boolean owns(SeriesSummary one) {
    return one.origin().getDescent().getId() == descent.getId();
  }

  /** Begins a series without a snapshot, after some entries that the archive lacks. */
  void begin(int gap) throws IOException {
    end =
        end.toBuilder()
            .setIndex(end.getIndex() + gap)
            .setRevision(revision() + gap)
            .setTimeMillis(++clockMillis)
            .build();
    try (var writer = SeriesWriter.begin(archive, clusterId, descent, 1, end, temp)) {
      series = writer.series();
    }
  }

  ArchivingCluster start() throws IOException {
    begin(0);
    snapshot();
    return this;
  }

  /** Archives some seconds, each under any of three leaders. */
  void run(int seconds, boolean writes) throws IOException {
    for (int i = 0; i < seconds; i++) {
      try (var writer = new SeriesWriter(series, random.nextInt(1, 4), end, temp)) {
        if (writes) {
          writer.add(
              ArchivedEntry.newBuilder()
                  .setIndex(end.getIndex() + 1)
                  .setGroup(ByteString.copyFromUtf8("entry " + random.nextLong()))
                  .build());
        }
        clockMillis += 1000;
        writer.finish(revision() + (writes ? 1 : 0), clockMillis);
        end = writer.complete();
      }
    }
  }

  void snapshot() throws IOException {
    var header =
        BackupHeader.newBuilder()
            .setAppliedIndex(end.getIndex())
            .setRevision(revision())
            .setTimeMillis(clockMillis);
    var unused = new SeriesSnapshots(series, 1).add(new Keyless(header.build()));
  }

  int removeOld(long retentionSeconds) throws IOException {
    return SeriesRetention.removeOld(archive, series, Duration.ofSeconds(retentionSeconds));
  }

  private record Keyless(BackupHeader header) implements BackupSource {
    @Override
    public void copyTo(BackupSink sink) {
      // The header is all.
    }
  }
}
