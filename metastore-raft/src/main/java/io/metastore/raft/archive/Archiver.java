package io.metastore.raft.archive;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.location.Location;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.backup.store.StoreCheckpoints;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.Member;
import io.metastore.core.mvcc.RevisionJump;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.log.LogReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that copies this member's log into the archive. The leader does this; another member does it
 * if none does.
 *
 * <p>Members need no agreement about it: the log is the same on all, each writes its own files, and
 * files that overlap do no harm. A new leader continues where the manifests of the last one end. A
 * member whose log no longer has the entries after that begins a new series with a snapshot.
 *
 * <p>A new member's log begins at its join, and the member may lead soon after. So a part also ends
 * when the members or the leader change, and a member waits for that part before it accepts a gap.
 *
 * <p>Thread-safe.
 */
public final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

  /** Pause between two looks at the log, which is the precision of times in the archive. */
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(500);

  /**
   * Amount of log after which a part ends before its time, counted as for flushes. The log is kept
   * for several flushes, so another member can continue.
   */
  private static final long PART_BYTES_MAX = Flusher.FLUSH_BYTES / 2;

  /**
   * Number of entries after which the task pauses for as long as they took, so that clients do not
   * wait for a processor. A look that has copied a whole part is behind, and pauses no more.
   */
  private static final int ENTRIES_AT_ONCE = 64;

  /**
   * Number of intervals without a sign of another member after which this one stands in, and
   * without an answer of the archive after which there is an alarm.
   */
  static final int PATIENCE = 3;

  /** Longest time that a closing member spends on the last part. */
  private static final Duration LAST_PART_MAX = Duration.ofSeconds(3);

  /**
   * Member whose log is archived.
   *
   * @param temporary folder for temporary files, on the member's own disk
   * @param log the member's log
   * @param leader returns the id of the leader that the member knows; 0 for none
   */
  public record Source(
      String name,
      long clusterId,
      long memberId,
      Path temporary,
      LogReader log,
      PublishedViews views,
      LongSupplier leader) {
    public Source {
      log = new ReadableLog(log);
    }

    boolean leads() {
      return leader.getAsLong() == memberId;
    }

    Descent descent() {
      return views.query(StoredDescent::of);
    }

    /** Returns the hash of an entry with commands; 0 if the log has none at that index. */
    long hash(long index) throws IOException {
      return loggedHash(index).orElse(0L);
    }

    /** Returns the same, but empty if the log lacks that index. */
    Optional<Long> loggedHash(long index) throws IOException {
      return log.read(index)
          .map(logged -> logged.group().isEmpty() ? 0L : SeriesWriter.hash(logged.group()));
    }
  }

  private final BackupPlan plan;
  private final Source member;
  private final NodeMetrics metrics;
  private final ArchiveAlarm alarm;
  private final ArchiveProgress progress;
  private final AppliedTimes times;
  private final Location archive;
  private final Duration patience;
  private final Semaphore wake = new Semaphore(0);
  // The task that copies the log has the permit while it runs.
  private final Semaphore running = new Semaphore(1);
  private final AtomicBoolean hurried = new AtomicBoolean();
  private volatile boolean closing;
  private volatile long archivedIndex;
  // The series to which this member has just written a part; otherwise null.
  private volatile @Nullable ArchiveSeries written;
  // When the present look last advanced, on the clock of System.nanoTime(); null between looks.
  private volatile @Nullable Long lookSince;
  // Null unless this member writes the archive. Only the task uses the object.
  private volatile @Nullable SeriesWriter writer;
  // Null until the member has started its snapshots.
  private volatile @Nullable ArchiveSnapshots snapshots;

  // The fields below belong to the task.
  private final StandIn standIn;
  private final OwnSeries own;
  private boolean standsIn;
  // State of the store after the last entry that was copied.
  private StoreState copied = StoreState.empty();
  private long copiedMillis;
  // The members at the last look; null if this member did not lead then.
  private @Nullable List<Member> ledMembers;
  private long partBytes;
  private long partNanos;

  /**
   * Creates the task without starting it.
   *
   * @param clock gives the times in the archive
   */
  public Archiver(BackupPlan plan, Source member, InstantSource clock, NodeMetrics metrics) {
    this.plan = plan;
    archive = Location.of(plan.target());
    this.member = member;
    times = new AppliedTimes(member.views()::state, clock);
    this.metrics = metrics;
    alarm = new ArchiveAlarm(member.name(), metrics);
    progress = new ArchiveProgress(plan.logInterval(), alarm, metrics);
    patience = plan.logInterval().multipliedBy(PATIENCE);
    own = new OwnSeries(archive, member, alarm, silence(plan));
    // The first look is due at once.
    partNanos = System.nanoTime() - plan.logInterval().toNanos();
    standIn = new StandIn(patience, System.nanoTime());
  }

  /** Returns the time without a manifest after which another cluster may take this one's place. */
  public static Duration silence(BackupPlan plan) {
    Duration brief = plan.logInterval().multipliedBy(5).dividedBy(4).plusSeconds(2);
    return plan.restoresLostCluster() ? brief : plan.logInterval().multipliedBy(PATIENCE);
  }

  public BackupPlan plan() {
    return plan;
  }

  /** Starts the threads. */
  public void start(TaskScope scope) {
    // A platform thread, because calls of the file system may hang.
    scope.forkPlatformRetrying("archive", alarm.watching(ArchiveAlarm.Work.LOG, this::run));
    scope.forkEvery("archive-watch", plan.logInterval(), this::alarmIfStuck);
    scope.forkEvery("archive-times", LOOK_INTERVAL, this::observeDuringLook);
  }

  /** Returns the layout of the snapshots that belong to this log. */
  public SnapshotLayout snapshots(StoreCheckpoints checkpoints) {
    var layout =
        new ArchiveSnapshots(
            plan, member, () -> Optional.ofNullable(written), checkpoints, metrics, alarm);
    snapshots = layout;
    return layout;
  }

  /**
   * Returns the log index up to which the archive is complete, as far as this member knows. The log
   * after it should be kept.
   */
  public long archivedIndex() {
    return archivedIndex;
  }

  /** Returns true while this member writes the log into an archive that takes it. */
  public boolean isCopying() {
    return writer != null && !alarm.isFailing(ArchiveAlarm.Work.LOG);
  }

  /** Returns an index after which this member has applied no commands. */
  public long lastWrite() {
    long index = member.views().state().appliedIndex();
    try {
      while (index > 0 && member.loggedHash(index).equals(Optional.of(0L))) {
        index--;
      }
    } catch (IOException e) {
      LOG.debug("an entry that cannot be read may have commands", e);
    }
    return index;
  }

  /** Makes the next part due at once. */
  public void hurry() {
    hurried.set(true);
    wake.release();
  }

  /** Throws while the archive does not get what a restore of this cluster needs. */
  public void requireWorking() throws IOException {
    if (!alarm.failingFor().isZero() || alarm.isFailing(ArchiveAlarm.Work.HISTORY)) {
      throw new IOException(archive + " cannot be written, or a restore would not choose it");
    }
  }

  /** Ends the pause after a failed snapshot. */
  public void retrySnapshot() {
    Optional.ofNullable(snapshots).ifPresent(ArchiveSnapshots::retry);
  }

  /** Returns the name of the series that is written, if a restore would not choose it; else "". */
  public String unchosenSeries() {
    ArchiveSeries series = written;
    boolean inVain = alarm.isFailing(ArchiveAlarm.Work.HISTORY) && alarm.failingFor().isZero();
    return series != null && inVain ? series.name() : "";
  }

  private void run() throws InterruptedException {
    running.acquire();
    try {
      boolean last;
      do {
        var _ = wake.tryAcquire(LOOK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        last = closing;
        lookSince = System.nanoTime();
        look(last);
        lookSince = null;
      } while (!last);
    } finally {
      giveUpPart();
      running.release();
    }
  }

  /** Gives the entries that arrive during a long look their times, and places for parts to end. */
  private void observeDuringLook() {
    if (lookSince != null) {
      var _ = times.observe();
    }
  }

  /** Raises the alarm if a call of the file system does not return, as with a lost mount. */
  private void alarmIfStuck() {
    Long since = lookSince;
    if (since != null && System.nanoTime() - since > patience.toNanos()) {
      alarm.failed(ArchiveAlarm.Work.LOG, new IOException(archive + " does not answer"));
    }
    // Without a leader the archive rests on purpose, and the status names the lost quorum.
    boolean hasWork = member.views().state().appliedIndex() > 0 && member.leader().getAsLong() != 0;
    progress.check(hasWork, System.nanoTime());
  }

  private void look(boolean last) throws InterruptedException {
    if (member.views().query(RevisionJump::isAwaited)) {
      // A series that began before the jump would claim the revisions of the gap.
      return;
    }
    // Before the state, so that the state has the entry that changed the members.
    List<Member> members = member.leads() ? member.views().query(MemberTable::list) : null;
    boolean deposed = members == null && ledMembers != null;
    if (!Objects.equals(members, ledMembers)) {
      ledMembers = members;
      partNanos = System.nanoTime() - plan.logInterval().toNanos();
    }
    AppliedTimes.Observation present = times.observe();
    StoreState state = present.state();
    long now = present.timeMillis();
    boolean due =
        hurried.getAndSet(false)
            || last
            || System.nanoTime() - partNanos >= plan.logInterval().toNanos();
    try {
      if (writer == null && !due) {
        // After a failure, and on a member that does not archive.
        return;
      }
      if (deposed && writer != null) {
        // Not up to now: the next leader may have entries that this member lacks.
        archive(state, Math.max(copiedMillis, times.at(state.appliedIndex())), due);
      } else if (members != null || standsIn(state, due)) {
        archive(state, now, due);
      } else {
        giveUpPart();
        // The snapshots are the work of another member now.
        alarm.succeeded(ArchiveAlarm.Work.SNAPSHOT);
        alarm.succeeded(ArchiveAlarm.Work.REMOVAL);
        own.handOver();
      }
      alarm.succeeded(ArchiveAlarm.Work.LOG);
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      alarm.failed(ArchiveAlarm.Work.LOG, e);
      giveUpPart();
    } finally {
      if (due && (!own.isAwaitingEntry() || alarm.isFailing(ArchiveAlarm.Work.LOG))) {
        partNanos = System.nanoTime();
      }
    }
  }

  /** Looks for signs of other members once in each interval. */
  private boolean standsIn(StoreState state, boolean due) throws IOException {
    if (state.appliedIndex() == 0) {
      // Or the members of a new cluster that waited long for one another would all begin a series.
      standIn.restart(System.nanoTime());
    } else if (due) {
      List<LogPosition> promises = own.promisesOfOthers();
      Optional<LogPosition> news = standIn.news(promises);
      standsIn = standIn.isNeeded(promises, System.nanoTime());
      if (news.isPresent()) {
        archivedIndex = news.get().getIndex();
        progress.archived(news.get().getTimeMillis());
      }
    }
    return standsIn;
  }

  private void archive(StoreState state, long now, boolean due)
      throws IOException, InterruptedException {
    SeriesWriter open = writer == null ? own.open(state, now) : writer;
    writer = open;
    if (open == null || state.appliedIndex() < open.lastIndex()) {
      // This member has not applied what is in the archive already.
      return;
    }
    if (!copy(open, state, now)) {
      if (open.lastIndex() == copied.appliedIndex()) {
        finishPart(open);
      }
      // The next part begins another series.
      giveUpPart();
      return;
    }
    // A cluster without a leader falls silent, so that a recovered one can take its place.
    boolean hasNews = member.leader().getAsLong() != 0 || partBytes > 0;
    if ((due && hasNews) || partBytes >= PART_BYTES_MAX) {
      finishPart(open);
      written = closing ? null : open.series();
      if (!closing) {
        own.check(open.series());
      }
    }
  }

  /**
   * Copies all applied entries, and completes the parts that they fill before the last one. Returns
   * false if the log no longer has the next entry.
   */
  private boolean copy(SeriesWriter open, StoreState state, long now)
      throws IOException, InterruptedException {
    long started = System.nanoTime();
    long lookBytes = 0;
    for (long index = open.lastIndex() + 1; index <= state.appliedIndex(); index++) {
      if (index % ENTRIES_AT_ONCE == 0 && !closing && lookBytes < PART_BYTES_MAX) {
        TaskScope.pause(System.nanoTime() - started);
        started = System.nanoTime();
      }
      Optional<LogReader.LoggedEntry> logged = member.log().read(index);
      if (logged.isEmpty()) {
        return false;
      }
      if (!logged.get().group().isEmpty()) {
        open.add(entry(logged.get()));
        long bytes = Flusher.ENTRY_BYTES + logged.get().group().size();
        partBytes += bytes;
        lookBytes += bytes;
        lookSince = System.nanoTime();
      }
      if (partBytes >= PART_BYTES_MAX && index < state.appliedIndex()) {
        finishPartIfObserved(open, index);
        started = System.nanoTime();
      }
    }
    copied = state;
    copiedMillis = now;
    return true;
  }

  private void finishPartIfObserved(SeriesWriter open, long index) throws IOException {
    Optional<AppliedTimes.Observation> end = times.after(index);
    if (end.isPresent()) {
      copied = end.get().state();
      copiedMillis = end.get().timeMillis();
      finishPart(open);
      alarm.succeeded(ArchiveAlarm.Work.LOG);
    }
  }

  private ArchivedEntry entry(LogReader.LoggedEntry logged) {
    return ArchivedEntry.newBuilder()
        .setIndex(logged.index())
        .setTerm(logged.term())
        .setTimeMillis(times.at(logged.index()))
        .setGroup(logged.group())
        .build();
  }

  private void finishPart(SeriesWriter open) throws IOException {
    own.finishPart(open, copied, copiedMillis);
    partBytes = 0;
    archivedIndex = open.complete().getIndex();
    progress.archived(open.complete().getTimeMillis());
  }

  private void giveUpPart() {
    SeriesWriter open = writer;
    written = null;
    writer = null;
    partBytes = 0;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.debug("unfinished part of the log not closed", e);
      }
    }
  }

  /** Completes the last part, unless that takes long, and ends the copying. */
  public void finish() throws InterruptedException {
    closing = true;
    wake.release();
    if (!running.tryAcquire(LAST_PART_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
      LogLine.warn(LOG)
          .addKeyValue("name", member.name())
          .log("stopping before the last part of the log is in the archive");
    }
  }
}
