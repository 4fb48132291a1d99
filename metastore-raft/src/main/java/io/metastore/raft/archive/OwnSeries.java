package io.metastore.raft.archive;

import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveReader;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.Manifests;
import io.metastore.backup.archive.MemberLog;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.archive.WriterRules;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mvcc.StoreState;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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
  // True until the decision of the own series says that all other series have ended.
  private boolean isUnsettled;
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
    Map<ArchiveSeries, IOException> refused = new HashMap<>();
    // One reading for all that follows, because other members may begin a series meanwhile.
    var choice = ArchiveChoice.of(ArchiveReader.WHOLE.read(archive, refused::put));
    for (Map.Entry<ArchiveSeries, IOException> failure : refused.entrySet()) {
      if (isOwn(failure.getKey())) {
        throw failure.getValue();
      }
    }
    var known = choice.all().stream().filter(one -> isOwn(one.series())).toList();
    MemberLog log = facts(state, known.stream().flatMap(one -> one.log().places()).toList());
    Optional<SeriesSummary> found = WriterRules.continuable(choice, log, displaced);
    if (found.isPresent()) {
      LogPosition end = found.get().log().lastEntry();
      return new SeriesWriter(found.get().series(), member.memberId(), end, member.temporary());
    } else if (WriterRules.mustWait(choice, log)) {
      return null;
    }
    isAwaitingEntry = (hash == 0 || !known.isEmpty()) && ++looks <= LOOKS_MAX * (hash == 0 ? 2 : 1);
    if (isAwaitingEntry) {
      return null;
    }
    // A stranger's series that stays unreadable must not stop the backups.
    if (!refused.isEmpty() && ++attemptsToBegin <= Archiver.PATIENCE) {
      throw refused.values().iterator().next();
    }
    var decision = displaced ? WriterRules.displaced() : WriterRules.decide(choice, log);
    var place = LogPosition.newBuilder().setIndex(state.appliedIndex()).setHash(hash);
    LogPosition start = place.setRevision(state.revision()).setTimeMillis(now).build();
    SeriesWriter begun =
        SeriesWriter.begin(
            archive,
            log.clusterId(),
            log.descent(),
            log.memberId(),
            start,
            member.temporary(),
            decision,
            choice.marks());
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
    Map<Long, LogPosition> promises = writer.series().manifests().promises();
    // The present state, because the log may have lost entries that came after the part.
    MemberLog log =
        facts(
            member.views().state(),
            Stream.concat(Stream.of(end), promises.values().stream()).toList());
    displaced = log.isForkedBy(promises, end, written);
    if (displaced) {
      // Claim now, as this look may be the last. A leader that only lacks entries may be deposed.
      if (log.asFollower().isForkedBy(promises, end, written)) {
        looks = 2 * LOOKS_MAX;
        var _ = open(state, now);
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

  private boolean isOwn(ArchiveSeries series) {
    return series.clusterId() == member.clusterId();
  }

  /** Looks up some places of the archive in the member's log. */
  private MemberLog facts(StoreState state, List<LogPosition> places) throws IOException {
    Map<Long, Long> hashes = new HashMap<>();
    for (LogPosition place : places) {
      member.loggedHash(place.getIndex()).ifPresent(hash -> hashes.put(place.getIndex(), hash));
    }
    return new MemberLog(
        member.memberId(),
        member.clusterId(),
        member.descent(),
        state.appliedIndex(),
        member.leads(),
        hashes);
  }

  /** Raises the alarm while a restore would not choose a series. */
  void check(ArchiveSeries own) {
    try {
      List<BackupTarget.Entry> now = new ArrayList<>();
      for (ArchiveSeries series : ArchiveSeries.in(archive)) {
        now.addAll(series.equals(own) ? List.of() : series.folder().list(Manifests.PREFIX));
      }
      boolean due = ++checks % CHECKS_PER_READING == 0;
      if (due || isUnsettled || !now.equals(seen) || alarm.isFailing(ArchiveAlarm.Work.HISTORY)) {
        seen = now;
        review(own);
      }
      alarm.succeeded(ArchiveAlarm.Work.HISTORY);
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        alarm.failed(ArchiveAlarm.Work.HISTORY, e);
      }
    }
  }

  private void review(ArchiveSeries series) throws IOException {
    var choice = ArchiveChoice.of(ArchiveReader.BRIEF.read(archive));
    SeriesSummary own = choice.series(series.name());
    Optional<LineDecision> next =
        WriterRules.review(choice, own, other -> other.isSilentBeside(own, silence));
    if (next.isPresent()) {
      series.record(next.get());
      choice = choice.with(own, next.get());
    }
    Optional<Choice.Refused> obstacle = WriterRules.obstacle(choice, own);
    if (obstacle.isPresent()) {
      throw obstacle.get().exception();
    }
    isUnsettled = !choice.isSettledBeside(own);
  }

  /** Leaves the checks to the member that writes now. */
  void handOver() {
    seen = null;
    displaced = false;
    isAwaitingEntry = false;
    alarm.succeeded(ArchiveAlarm.Work.HISTORY);
  }
}
