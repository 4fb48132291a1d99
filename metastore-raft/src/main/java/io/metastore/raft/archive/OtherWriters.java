package io.metastore.raft.archive;

import io.metastore.api.backup.BackupTarget;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Manifests;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A member's view of who else writes to its archive: the other members, other clusters, and copies
 * of its own cluster. Belongs to one thread.
 */
final class OtherWriters {
  private final Location archive;
  private final Archiver.Source member;
  private final ArchiveAlarm alarm;
  private final Duration silence;
  // The manifests of the other series, null before a check. Since when, by System.nanoTime().
  private @Nullable List<BackupTarget.Entry> seen;
  private long seenNanos = System.nanoTime();

  OtherWriters(Location archive, Archiver.Source member, ArchiveAlarm alarm, Duration silence) {
    this.archive = archive;
    this.member = member;
    this.alarm = alarm;
    this.silence = silence;
  }

  /**
   * Returns what the other members promise. It changes in each interval while one of them writes.
   */
  List<LogPosition> promises() throws IOException {
    List<LogPosition> others = new ArrayList<>();
    for (ArchiveSeries series : ArchiveSeries.of(archive, member.clusterId())) {
      Manifests manifests = series.manifests();
      if (mayBeOwn(manifests)) {
        Map<Long, LogPosition> promises = manifests.promises();
        promises.remove(member.memberId());
        others.addAll(promises.values());
      }
    }
    return others;
  }

  /** Returns false if a series of this cluster's id is known to be of another history. */
  boolean mayBeOwn(Manifests manifests) {
    long id = manifests.origin().map(origin -> origin.getDescent().getId()).orElse(0L);
    long own = member.descent().getId();
    return id == 0 || own == 0 || id == own;
  }

  /**
   * Returns true if a cluster on copies of the data directories has written into a series.
   *
   * @param written index up to which this member may have written it
   */
  boolean hasForked(ArchiveSeries series, long written) throws IOException {
    for (Map.Entry<Long, LogPosition> promise : series.manifests().promises().entrySet()) {
      LogPosition at = promise.getValue();
      long own =
          at.getIndex() <= member.views().state().appliedIndex() ? member.hash(at.getIndex()) : 0;
      if ((own != 0 && at.getHash() != 0 && own != at.getHash())
          || (promise.getKey() == member.memberId() && at.getIndex() > written)) {
        return true;
      }
    }
    return false;
  }

  /** Raises the alarm while a restore would not choose a series. */
  void check(ArchiveSeries own) {
    try {
      List<BackupTarget.Entry> now = new ArrayList<>();
      for (ArchiveSeries series : ArchiveSeries.in(archive)) {
        now.addAll(series.equals(own) ? List.of() : series.folder().list(Manifests.PREFIX));
      }
      if (!now.equals(seen) || alarm.isFailing(ArchiveAlarm.Work.HISTORY)) {
        seenNanos = now.equals(seen) ? seenNanos : System.nanoTime();
        seen = now;
        ArchiveChoice.in(archive).review(own, System.nanoTime() - seenNanos > silence.toNanos());
      }
      alarm.succeeded(ArchiveAlarm.Work.HISTORY);
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        alarm.failed(ArchiveAlarm.Work.HISTORY, e);
      }
    }
  }

  /** Leaves the checks to the member that writes now. */
  void handOver() {
    seen = null;
    alarm.succeeded(ArchiveAlarm.Work.HISTORY);
  }
}
