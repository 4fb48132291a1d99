package io.metastore.raft.archive;

import io.metastore.api.backup.BackupTarget;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Manifests;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A member's view of who else writes to its archive: the other members, other clusters, and copies
 * of its own cluster. Belongs to one thread.
 */
final class OtherWriters {
  /** Number of checks for which a second writer is reported after its last sign. */
  private static final int PATIENCE = 3;

  private final Location archive;
  private final Archiver.Source member;
  private final ArchiveAlarm alarm;
  // The manifests of the other series at the last check.
  private Map<ArchiveSeries, List<BackupTarget.Entry>> seen = Map.of();
  private String secondWriter = "";
  private int checksToReport;

  OtherWriters(Location archive, Archiver.Source member, ArchiveAlarm alarm) {
    this.archive = archive;
    this.member = member;
    this.alarm = alarm;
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

  /** Raises the alarm while another cluster writes, or a restore would not choose a series. */
  void check(ArchiveSeries own) {
    try {
      requireAlone(own);
      alarm.succeeded(ArchiveAlarm.Work.HISTORY);
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        alarm.failed(ArchiveAlarm.Work.HISTORY, e);
      }
    }
  }

  private void requireAlone(ArchiveSeries own) throws IOException {
    Map<ArchiveSeries, List<BackupTarget.Entry>> now = new HashMap<>();
    for (ArchiveSeries series : ArchiveSeries.in(archive)) {
      if (!series.equals(own)) {
        List<BackupTarget.Entry> manifests = series.folder().list(Manifests.PREFIX);
        now.put(series, manifests);
        if (!seen.getOrDefault(series, manifests).containsAll(manifests)
            && (series.clusterId() != member.clusterId() || !mayBeOwn(series.manifests()))) {
          secondWriter = "another cluster writes " + series.folder();
          checksToReport = PATIENCE;
        }
      }
    }
    boolean changed = !now.equals(seen);
    seen = now;
    if (checksToReport > 0) {
      checksToReport--;
      throw new BackupException(secondWriter);
    }
    if (!now.isEmpty() && (changed || alarm.isFailing(ArchiveAlarm.Work.HISTORY))) {
      ArchiveChoice.in(archive).requireChosen(own);
    }
  }

  /** Leaves the checks to the member that writes now. */
  void handOver() {
    seen = Map.of();
    checksToReport = 0;
    alarm.succeeded(ArchiveAlarm.Work.HISTORY);
  }
}
