package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveReader;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.MemberLog;
import io.metastore.backup.archive.SeriesRetention;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.archive.WriterRules;
import io.metastore.backup.file.LogPiece;
import io.metastore.backup.location.Location;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPieceHeader;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mvcc.StoredDescent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Cluster without a store that writes an archive, one second at a time. Each entry makes a
 * revision.
 */
final class ArchivingCluster {
  /** Three intervals. */
  static final int SILENCE_SECONDS = 3;

  private final Location archive;
  private final Path temp;
  private final Random random;
  private final long clusterId;
  private final Descent descent;
  // The hashes of the entries in its log, by their indexes.
  private final Map<Long, Long> log = new HashMap<>();
  // A number that stands for the keys at each revision.
  final Map<Long, Long> contents = new HashMap<>();
  final List<ArchiveSeries> written = new ArrayList<>();
  // False for a cluster of an earlier release.
  boolean decides = true;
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

  /** Returns a cluster of 0.5.0 that begins with a revision, after the end of this one. */
  ArchivingCluster withoutDescent(long id, long revision) {
    var next = new ArchivingCluster(archive, temp, random, id, Descent.getDefaultInstance());
    next.end = next.end.toBuilder().setIndex(revision).setRevision(revision).build();
    next.clockMillis = clockMillis;
    next.decides = false;
    return next;
  }

  /** Replaces the manifests by one of 0.5.0, which has neither an origin nor a running time. */
  void writeOldManifest() throws IOException {
    for (Location manifest : series.files().manifests()) {
      manifest.delete();
    }
    var header = LogPieceHeader.newBuilder().setClusterId(clusterId).build();
    try (var file = series.folder().resolve("manifest-0000000000000001").write();
        var manifest = new LogPiece.Writer(file, header)) {
      manifest.finish(end);
      file.complete();
    }
  }

  /** Restores a revision of this cluster. Equal restores have the same cluster id. */
  ArchivingCluster restore(long revision, long bump) {
    return restore(StoredDescent.after(clusterId, descent, revision), revision, bump);
  }

  /** Restores a file in etcd's format, which names no cluster. */
  ArchivingCluster restoreFromEtcd() {
    return restore(StoredDescent.after(0, Descent.getDefaultInstance(), revision()), revision(), 0);
  }

  private ArchivingCluster restore(Descent.Builder next, long revision, long bump) {
    next.setFirstRevision(revision + bump).setId(random.nextLong());
    long id = 31 * clusterId + revision + bump;
    var restored = new ArchivingCluster(archive, temp, random, id, next.build());
    restored.contents.put(revision + bump, contents.getOrDefault(revision, 0L));
    return restored;
  }

  /** Returns a forced cluster whose store is at the present entry. */
  ArchivingCluster force() {
    var next = StoredDescent.after(clusterId, descent, revision()).setId(descent.getId());
    var forced = new ArchivingCluster(archive, temp, random, clusterId + 1, next.build());
    forced.end = end;
    return forced;
  }

  /** Returns a cluster on copies of the data directories. */
  ArchivingCluster copy() {
    var copy = new ArchivingCluster(archive, temp, random, clusterId, descent);
    copy.end = end;
    copy.log.putAll(log);
    copy.contents.putAll(contents);
    return copy;
  }

  long revision() {
    return end.getRevision();
  }

  boolean hasIdsOf(ArchivingCluster other) {
    return descent.equals(other.descent);
  }

  boolean descendsFrom(ArchivingCluster other) {
    return descent.getAncestorsList().stream()
        .anyMatch(
            at -> at.getClusterId() == other.clusterId && at.getId() == other.descent.getId());
  }

  boolean owns(SeriesSummary one) {
    return written.contains(one.series());
  }

  /** Makes a revision that the archive does not get. */
  ArchivedEntry write() {
    var group = ByteString.copyFromUtf8("entry " + random.nextLong());
    long hash = SeriesWriter.hash(group);
    end =
        end.toBuilder()
            .setIndex(end.getIndex() + 1)
            .setRevision(revision() + 1)
            .setHash(hash)
            .build();
    log.put(end.getIndex(), hash);
    contents.put(revision(), hash);
    return ArchivedEntry.newBuilder().setIndex(end.getIndex()).setGroup(group).build();
  }

  /** Drops the entries of its log, so that it cannot compare them with the archive. */
  void purgeLog() {
    log.clear();
  }

  /** Begins a series without a snapshot, after some entries that the archive lacks. */
  void begin(int gap) throws IOException {
    for (int i = 0; i < gap; i++) {
      var _ = write();
    }
    log.put(end.getIndex(), end.getHash());
    begin(
        WriterRules.decide(
            read(), new MemberLog(0, clusterId, descent, end.getIndex(), true, log)));
  }

  private ArchiveChoice read() throws IOException {
    return ArchiveChoice.of(ArchiveReader.WHOLE.read(archive, ArchiveReader.Refusals.PASS_OVER));
  }

  void begin(LineDecision decision) throws IOException {
    end = end.toBuilder().setTimeMillis(++clockMillis).build();
    try (var writer =
        SeriesWriter.begin(archive, clusterId, descent, 1, end, temp, decision, read().marks())) {
      series = writer.series();
      written.add(series);
    }
    for (var file : series.folder().list("manifest-decision-")) {
      if (!decides) {
        series.folder().resolve(file.name()).delete();
      }
    }
  }

  /**
   * Looks at the archive as a leader does. Returns true if its status reports a problem.
   *
   * @param alone true if nobody else has written for three intervals
   */
  boolean warns(boolean alone) throws IOException {
    var choice = ArchiveChoice.of(ArchiveReader.BRIEF.read(archive));
    SeriesSummary own = choice.series(series.name());
    Optional<LineDecision> next = WriterRules.review(choice, own, other -> alone);
    if (next.isPresent()) {
      series.record(next.get());
    }
    return WriterRules.obstacle(ArchiveChoice.in(archive), own).isPresent();
  }

  ArchivingCluster start() throws IOException {
    begin(0);
    snapshot();
    return this;
  }

  /** Starts when the main line has been silent for long. */
  ArchivingCluster takeMainLine() throws IOException {
    assertFalse(start().warns(true));
    return this;
  }

  /** Returns a member of this cluster that writes a series of its own. */
  ArchivingCluster member() {
    ArchivingCluster member = copy();
    member.decides = decides;
    member.clockMillis = clockMillis + 10;
    return member;
  }

  /** Archives some seconds, each under any of three leaders. */
  void run(int seconds, boolean writes) throws IOException {
    for (int i = 0; i < seconds; i++) {
      try (var writer = new SeriesWriter(series, random.nextInt(1, 4), end, temp)) {
        if (writes) {
          writer.add(write());
        }
        clockMillis += 1000;
        writer.finish(revision(), clockMillis);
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
    var _ = new SeriesSnapshots(series, 1).add(new Keyless(header.build()));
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
