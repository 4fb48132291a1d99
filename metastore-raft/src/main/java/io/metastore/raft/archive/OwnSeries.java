package io.metastore.raft.archive;

import io.metastore.api.backup.BackupTarget;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Manifests;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mvcc.StoreState;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds the series that a member may write, beside the other members, other clusters, and copies of
 * its own cluster. Belongs to one thread.
 */
final class OwnSeries {
  private static final Logger LOG = LoggerFactory.getLogger(OwnSeries.class);

  /**
   * Number of looks for which a member waits for a part that its log continues. It waits twice as
   * long for an entry to begin with, because an old cluster may write none for days.
   */
  private static final int LOOKS_MAX = 10;

  /** A file may be damaged, or move to cold storage, without a change in the listings. */
  private static final int CHECKS_PER_READING = 30;

  private final Location archive;
  private final Archiver.Source member;
  private final ArchiveAlarm alarm;
  private final Duration silence;
  // The manifests of the other series; null before a check.
  private @Nullable List<BackupTarget.Entry> seen;
  // True if a copy of the cluster has gone on with the series that this member was writing.
  private boolean displaced;
  private boolean isAwaitingEntry;
  private int looks;
  private int attemptsToBegin;
  private int checks;

  OwnSeries(Location archive, Archiver.Source member, ArchiveAlarm alarm, Duration silence) {
    this.archive = archive;
    this.member = member;
    this.alarm = alarm;
    this.silence = silence;
  }

  /**
   * Continues the newest series that has this member's history, or begins one.
   *
   * @return null if this member cannot decide yet
   */
  @Nullable SeriesWriter open(StoreState state, long now) throws IOException {
    isAwaitingEntry = false;
    long hash = member.hash(state.appliedIndex());
    List<ArchiveSeries> known = new ArrayList<>();
    for (ArchiveSeries series : ArchiveSeries.of(archive, member.clusterId())) {
      // The side branch of a copy may end with an entry of this log too, so it comes last.
      known.add(series.decision().getSide() ? known.size() : 0, series);
    }
    List<ArchiveSeries> behind = new ArrayList<>();
    for (ArchiveSeries series : known) {
      LogPosition end = series.complete().orElse(LogPosition.getDefaultInstance());
      boolean forked = hasForked(series, end, Long.MAX_VALUE, member.leads());
      // Only the entry tells: clusters that were restored from the same backup have the same id.
      if (!forked && end.getHash() != 0 && member.hash(end.getIndex()) == end.getHash()) {
        return new SeriesWriter(series, member.memberId(), end, member.temporary());
      }
      boolean ahead = end.getIndex() > state.appliedIndex();
      if (ahead && !member.leads() && mayBeOwn(series.manifests())) {
        return null;
      } else if (!ahead && !forked) {
        behind.add(series);
      }
    }
    isAwaitingEntry = (hash == 0 || !known.isEmpty()) && ++looks <= LOOKS_MAX * (hash == 0 ? 2 : 1);
    if (isAwaitingEntry) {
      return null;
    }
    // A series that stays unreadable must not stop the backups.
    var choice = ArchiveChoice.of(SeriesSummary.in(archive, ++attemptsToBegin > Archiver.PATIENCE));
    long id = member.clusterId();
    // Nothing tells a cluster from a copy that has displaced it, so both claim the main line.
    var claim = LineDecision.getDefaultInstance();
    var decision = displaced ? claim : choice.decide(id, member.descent(), behind);
    var place = LogPosition.newBuilder().setIndex(state.appliedIndex()).setHash(hash);
    LogPosition start = place.setRevision(state.revision()).setTimeMillis(now).build();
    SeriesWriter begun =
        SeriesWriter.begin(
            archive, id, member.descent(), member.memberId(), start, member.temporary(), decision);
    LogLine.at(LOG, known.isEmpty() ? Level.INFO : Level.WARN)
        .asEvent()
        .addKeyValue("name", member.name())
        .addKeyValue("series", begun.series().name())
        .addKeyValue("revision", state.revision())
        .log(
            known.isEmpty()
                ? "archive begins"
                : "the log does not continue the archive; a new series begins, after a gap");
    return begun;
  }

  /** Returns true while the member waits for an entry that links its log to the archive. */
  boolean isAwaitingEntry() {
    return isAwaitingEntry;
  }

  /** Completes a part, or throws if a copy of the cluster has written into the series. */
  void finishPart(SeriesWriter writer, StoreState state, long now) throws IOException {
    looks = 0;
    long written = writer.complete().getIndex();
    LogPosition end = writer.series().partAfter(written).orElse(writer.complete());
    displaced = hasForked(writer.series(), end, written, member.leads());
    if (displaced) {
      // Claim now, as this look may be the last. A leader that only lacks entries may be deposed.
      if (hasForked(writer.series(), end, written, /* leads= */ false)) {
        looks = 2 * LOOKS_MAX;
        var unused = open(state, now);
      }
      throw new IOException("a copy of this cluster writes " + writer.series().folder() + " too");
    }
    writer.identify(member.descent().getId(), silence);
    writer.finish(state.revision(), now);
  }

  /** Returns what the other members promise. It changes in each interval while one writes. */
  List<LogPosition> promisesOfOthers() throws IOException {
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
  private boolean mayBeOwn(Manifests manifests) {
    long id = manifests.origin().map(origin -> origin.getDescent().getId()).orElse(0L);
    long own = member.descent().getId();
    return id == 0 || own == 0 || id == own;
  }

  /**
   * Returns true if a cluster on copies of the data directories has written into a series.
   *
   * @param end of the last part, whose writer may have crashed before its manifest
   * @param written index up to which this member may have written it
   */
  private boolean hasForked(ArchiveSeries series, LogPosition end, long written, boolean leads)
      throws IOException {
    Map<Long, LogPosition> promises = series.manifests().promises();
    promises.put(0L, end);
    for (Map.Entry<Long, LogPosition> promise : promises.entrySet()) {
      LogPosition at = promise.getValue();
      long own = member.hash(at.getIndex());
      // A leader's log has every entry that a member of its cluster has applied.
      boolean applied = at.getIndex() <= member.views().state().appliedIndex();
      boolean mustHave = applied ? own != 0 : leads;
      if ((mustHave && at.getHash() != 0 && own != at.getHash())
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
      boolean due = ++checks % CHECKS_PER_READING == 0;
      if (due || !now.equals(seen) || alarm.isFailing(ArchiveAlarm.Work.HISTORY)) {
        seen = now;
        ArchiveChoice choice = ArchiveChoice.in(archive);
        boolean silent = true;
        for (SeriesSummary end : choice.ends()) {
          silent &= end.series().isSilentBeside(own, silence);
        }
        choice.review(own, silent);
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
    displaced = false;
    isAwaitingEntry = false;
    alarm.succeeded(ArchiveAlarm.Work.HISTORY);
  }
}
