package io.metastore.raft.archive;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.NoRoomException;
import io.metastore.backup.archive.ArchiveReader;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesFiles;
import io.metastore.backup.archive.SeriesRetention;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.file.CheckpointBackup;
import io.metastore.backup.location.Location;
import io.metastore.core.backup.store.StoreCheckpoints;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Layout of the snapshots in an archive: they go into the series that has this member's log. */
final class ArchiveSnapshots implements SnapshotLayout {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveSnapshots.class);

  /** Least number of intervals between two listings of the whole series. */
  private static final int LOOKS_PER_LISTING = 30;

  /** A longer listing is made less often, so that the traffic does not grow with the archive. */
  private static final int FILES_PER_LOOK = 100;

  private final Location archive;
  private final BackupPlan plan;
  private final Archiver.Source member;
  private final Supplier<Optional<ArchiveSeries>> written;
  private final StoreCheckpoints checkpoints;
  private final NodeMetrics metrics;
  private final ArchiveAlarm alarm;

  private final AtomicBoolean retryWanted = new AtomicBoolean();

  // The series that the last call of folder() has found.
  private @Nullable ArchiveSeries series;
  private long lookNanos = System.nanoTime();
  private int looksUntilListing = LOOKS_PER_LISTING;

  /**
   * Creates the layout.
   *
   * @param written returns the series to which this member writes the log
   */
  ArchiveSnapshots(
      BackupPlan plan,
      Archiver.Source member,
      Supplier<Optional<ArchiveSeries>> written,
      StoreCheckpoints checkpoints,
      NodeMetrics metrics,
      ArchiveAlarm alarm) {
    this.plan = plan;
    archive = Location.of(plan.target());
    this.member = member;
    this.written = written;
    this.checkpoints = checkpoints;
    this.metrics = metrics;
    this.alarm = alarm;
  }

  @Override
  public Optional<Location> folder() {
    series = written.get().orElse(null);
    return Optional.ofNullable(series).map(ArchiveSeries::folder);
  }

  @Override
  public Optional<Instant> newest(Instant now) throws IOException {
    // A snapshot from the future was written with a wrong clock.
    return Objects.requireNonNull(series)
        .newestSnapshotMillis()
        .map(Instant::ofEpochMilli)
        .filter(time -> time.isBefore(now.plus(Duration.ofMinutes(1))));
  }

  @Override
  public boolean isLost() {
    if (alarm.isFailing(ArchiveAlarm.Work.SNAPSHOT)) {
      return retryWanted.getAndSet(false);
    }
    if (System.nanoTime() - lookNanos < plan.logInterval().toNanos()) {
      return false;
    }
    lookNanos = System.nanoTime();
    ArchiveSeries own = Objects.requireNonNull(series);
    try {
      boolean lost = own.snapshots().isEmpty();
      if (!lost && --looksUntilListing <= 0) {
        looksUntilListing = LOOKS_PER_LISTING + own.files().entries().size() / FILES_PER_LOOK;
        lost = own.newestSnapshotMillis().isEmpty();
      }
      if (lost) {
        var loss = new BackupException(own.folder() + " has lost files, and needs a new snapshot");
        metrics.archiveDamaged();
        alarm.failed(ArchiveAlarm.Work.SNAPSHOT, loss);
      }
      return lost;
    } catch (IOException e) {
      LOG.debug("the archive cannot be listed, which the writer of the log reports", e);
      return false;
    }
  }

  /** Ends the pause after a failed snapshot. Thread-safe. */
  void retry() {
    retryWanted.set(true);
  }

  @Override
  public void save(Instant now) throws IOException {
    long started = System.nanoTime();
    var snapshots = new SeriesSnapshots(Objects.requireNonNull(series), member.memberId());
    SeriesSnapshots.Sizes sizes;
    if (checkpoints.areUsable()) {
      try (CheckpointBackup checkpoint = checkpoints.take()) {
        try {
          sizes = snapshots.add(checkpoint, this::damaged);
        } catch (NoRoomException full) {
          if (!makeRoom(full.neededBytes())) {
            throw full;
          }
          sizes = snapshots.add(checkpoint, this::damaged);
        }
      }
    } else {
      try (PublishedView view = member.views().acquire()) {
        long timeMillis = now.plusNanos(System.nanoTime() - started).toEpochMilli();
        StoreSource store = new StoreSource(view, member.clusterId()).forArchive(timeMillis);
        try {
          sizes = snapshots.add(store);
        } catch (NoRoomException full) {
          if (!makeRoom(ByteCount.of(out -> BackupFile.write(store, out)))) {
            throw full;
          }
          sizes = snapshots.add(store);
        }
      }
    }
    metrics.archiveSnapshotWritten(sizes.bytes(), now.toEpochMilli());
    alarm.succeeded(ArchiveAlarm.Work.SNAPSHOT);
    LogLine.info(LOG)
        .addKeyValue("name", member.name())
        .addKeyValue("series", snapshots.series().name())
        .addKeyValue("bytes", sizes.bytes())
        .addKeyValue("sent-bytes", sizes.sentBytes())
        .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
        .log("snapshot archived");
  }

  /** New backups outrank the oldest ones. Returns false if no removal can make the bytes fit. */
  private boolean makeRoom(long bytes) throws IOException {
    long lacking = archive.lackingBytes(bytes);
    if (lacking == 0) {
      return true;
    }
    if (!SeriesRetention.free(ownSeries(), lacking)) {
      return false;
    }
    LogLine.warn(LOG)
        .asEvent()
        .addKeyValue("name", member.name())
        .addKeyValue("bytes", lacking)
        .log("oldest part of the archive deleted to make room; a larger disk would keep it");
    return true;
  }

  /** Returns the series from which this member may remove files. */
  private List<SeriesSummary> ownSeries() throws IOException {
    List<SeriesSummary> all = ArchiveReader.BRIEF.read(archive, ArchiveReader.Refusals.PASS_OVER);
    boolean isMain =
        all.stream().noneMatch(one -> one.series().equals(series) && one.decision().getSide());
    return all.stream()
        .filter(
            one ->
                one.series().equals(series)
                    || (isMain
                        && one.isOf(member.clusterId(), member.descent().getId())
                        && one.revision() <= member.views().state().revision()))
        .toList();
  }

  private void damaged(BackupException fault) {
    metrics.archiveDamaged();
    LogLine.warn(LOG)
        .asEvent()
        .addKeyValue("name", member.name())
        .addKeyValue("because", fault.getMessage())
        .log(
            "the archive has a damaged file, or one in cold storage; see what it can restore with `metastore snapshot verify`");
  }

  @Override
  public boolean removeOld(Instant now) {
    try {
      BackupException damage = null;
      for (SeriesSummary one : ownSeries().reversed()) {
        try {
          shorten(one.series(), now);
        } catch (BackupException e) {
          // The other series are shortened all the same.
          damaged(e);
          damage = e;
        }
      }
      long needed = alarm.logRoomBytes();
      if (needed > 0) {
        var _ = makeRoom(needed);
      }
      if (damage != null) {
        throw damage;
      }
      alarm.succeeded(ArchiveAlarm.Work.REMOVAL);
      return true;
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted() && alarm.failingFor().isZero()) {
        alarm.failed(ArchiveAlarm.Work.REMOVAL, e);
      }
      return false;
    }
  }

  /**
   * The retention ends at a snapshot. While none is written, it must move on all the same. But
   * another member may write them while this one fails.
   */
  private void shorten(ArchiveSeries one, Instant now) throws IOException {
    long ageMillis =
        one.files().places().stream()
            .mapToLong(at -> now.toEpochMilli() - at.getTimeMillis())
            .min()
            .orElse(0);
    long failingMillis = Math.clamp(ageMillis, 0, alarm.failingFor().toMillis());
    var _ = SeriesRetention.removeOld(archive, one, plan.retention().minusMillis(failingMillis));
    requireNoColdBase(one, plan.retention());
  }

  /**
   * Throws if the oldest snapshot stays only because the next one is in cold storage. The retention
   * passes over a snapshot that it cannot read, and later ones turn cold before they are old.
   */
  static void requireNoColdBase(ArchiveSeries one, Duration retention) throws IOException {
    SeriesFiles files = one.files();
    List<Instant> written =
        files.snapshots().stream()
            .map(file -> Objects.requireNonNull(files.entries().get(file.path().name())).modified())
            .toList();
    if (written.size() < 3
        || Duration.between(written.get(1), written.get(written.size() - 2)).compareTo(retention)
            <= 0) {
      return;
    }
    try {
      var _ = BackupFile.open(files.snapshots().get(1).path());
    } catch (ColdFileException e) {
      throw new BackupException(
          e.getMessage() + "; older files stay until then, so end the rule that moves files there",
          e);
    } catch (BackupException | NoSuchFileException e) {
      LOG.debug("a damaged snapshot goes when the next one is old", e);
    }
  }

  @Override
  public void nothingDue() {
    alarm.succeeded(ArchiveAlarm.Work.SNAPSHOT);
  }

  @Override
  public boolean needsRoom() {
    return alarm.isFailing(ArchiveAlarm.Work.LOG) && member.leads();
  }

  @Override
  public void failed(IOException cause, Instant nextTry) {
    alarm.failed(ArchiveAlarm.Work.SNAPSHOT, cause);
  }
}
