package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.consensus.Reply;
import io.metastore.core.member.StoredSeal;
import io.metastore.core.message.Epoch;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Seal;
import io.metastore.core.message.SealChange;
import io.metastore.core.task.TaskScope;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.archive.Archiver;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task by which the leader takes the steps of the {@link EpochRules}. While a majority stays, it
 * keeps the cluster open. Before a stop ends the majority, it seals the cluster, and holds the
 * stopping members until a restore would have every write.
 *
 * <p>Thread-safe; one task calls {@link #look}.
 */
final class Sealer implements EpochRules.Leader {
  private static final Logger LOG = LoggerFactory.getLogger(Sealer.class);

  private static final Duration PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
  private static final Duration COMMIT_MAX = Duration.ofSeconds(5);

  /** A stop gives up after so many attempts if further ones would save no write. */
  private static final int FAILURES_MAX = 10;

  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  /** The rules of a bucket may move old files to cold storage. */
  private static final Duration EPOCH_AGE_MAX = Duration.ofDays(1);

  /** Members that may stop, and why the archive may lack writes; empty if it has all. */
  private record Release(long term, List<Long> members, String unsaved) {}

  private final PilotedMember own;
  private final ArchiveRecovery archive;
  private final Archiver archiver;
  private final EpochRules rules;
  private final Set<Long> told = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Release release;
  private volatile String obstacle = "";
  // The fields below belong to the task.
  private long term;
  private long openedNanos;
  // The last moment without a stop.
  private long calmNanos;
  // While this is true, no write was made since this member's start.
  private boolean sealedSinceStart = true;
  private int failures;
  private @Nullable Epoch sealed;

  Sealer(PilotedMember own, ArchiveRecovery archive, Archiver archiver, long cluster) {
    this.own = own;
    this.archive = archive;
    this.archiver = archiver;
    rules = new EpochRules(archive.epochs(), cluster);
  }

  /** Returns why the automatic restore would not work, as far as this member knows as a leader. */
  String obstacle() {
    return own.status().get().isLeader() ? obstacle : "";
  }

  /** Tells a stopping member whether it may go. */
  void answer(long member, long inTerm, boolean endsMajority, InstanceState.Builder answer) {
    Release now = release;
    if (now != null && now.term() == inTerm && now.members().contains(member)) {
      told.add(member);
      answer.setAllStop(true).setUnsaved(now.unsaved());
    } else {
      answer.setSaving(endsMajority);
    }
  }

  /** Returns true if each released member has asked. */
  boolean hasToldAll() {
    Release now = release;
    return now == null || told.containsAll(now.members());
  }

  /** Notices the end of a seal, also on a follower. The task calls this before each look. */
  void observe() {
    sealedSinceStart &= own.views().state().isSealed();
  }

  /** Takes the step that is due. Returns false if another cluster has replaced this one. */
  boolean look(Steering.Observed seen) throws InterruptedException {
    long now = System.nanoTime();
    boolean elected = seen.term() != term;
    term = seen.term();
    openedNanos = elected ? now - EPOCH_AGE_MAX.toNanos() : openedNanos;
    if (elected || seen.keepsMajority() || (seen.awaitingSeal().isEmpty() && sealed == null)) {
      release = null;
      told.clear();
      sealed = null;
      calmNanos = now;
    }
    failures = elected || seen.awaitingSeal().isEmpty() ? 0 : failures;
    Duration interval = own.views().state().isSealed() ? PAUSE_MAX : archive.interval();
    if (!seen.awaitingSeal().isEmpty()) {
      Release before = release;
      String unsaved = before == null ? save() : before.unsaved();
      release = unsaved == null ? null : new Release(term, seen.awaitingSeal(), unsaved);
    } else if (seen.keepsMajority() && now - openedNanos >= interval.toNanos()) {
      openedNanos = now;
      return open();
    }
    return true;
  }

  private boolean open() throws InterruptedException {
    try {
      archive.epochs().requireExclusive();
      Epoch last = rules.open(this);
      if (EpochRules.isReplaced(last, rules.cluster())) {
        archive.remember(last);
        return false;
      }
      if (last.getTimeMillis() < System.currentTimeMillis() - EPOCH_AGE_MAX.toMillis()) {
        var _ = rules.renew();
      }
      obstacle = "";
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      boolean known = !obstacle.isEmpty();
      obstacle = FileErrors.describe(e);
      if (!known) {
        log(
            LogLine.warn(LOG).addKeyValue("because", obstacle),
            seal().getSealed()
                ? "the cluster stays sealed until it can use its archive"
                : "the automatic restore would not work; clients are served");
      }
    }
    return true;
  }

  /** Returns why the archive lacks writes; empty if it has all, and null if that is still open. */
  private @Nullable String save() throws InterruptedException {
    long waited = System.nanoTime() - calmNanos;
    boolean late = waited > AutoCluster.SAVE_MAX.toNanos();
    try {
      Epoch needs = sealed == null ? rules.seal(this) : sealed;
      sealed = needs;
      archiver.hurry();
      TaskScope.pause(Math.clamp(waited / 4, PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos()));
      if (EpochRules.isWhole(needs, archive.epochs().newest().orElse(null))) {
        log(
            needs.getSealed() ? LogLine.info(LOG) : LogLine.warn(LOG),
            needs.getSealed()
                ? "most voters stop, and the archive has all writes"
                : "most voters stop without a seal, so keep their disks; a seal needs `metastore upgrade finalize`");
        return "";
      }
      archiver.requireWorking();
      return late ? "the upload takes too long" : null;
    } catch (IOException e) {
      archiver.retrySnapshot();
      TaskScope.pause(PAUSE_AFTER_FAILURE.toNanos());
      // An outage of the archive does not count, because the next attempt may save the writes.
      boolean inVain =
          e instanceof EpochRules.ReplacedException
              || (sealed == null && sealedSinceStart)
              || (!archive.epochs().isExclusive() && archiver.isCopying())
              || !archiver.unchosenSeries().isEmpty();
      failures = inVain ? failures + 1 : 0;
      return late || failures >= FAILURES_MAX ? FileErrors.describe(e) : null;
    }
  }

  private void log(LogLine line, String text) {
    line.asEvent().addKeyValue("name", own.name()).log(text);
  }

  @Override
  public Seal seal() {
    return own.views().query(StoredSeal::of);
  }

  @Override
  public long lastWrite() {
    return archiver.lastWrite();
  }

  @Override
  public boolean canSeal() {
    return own.membership().version().getNumber() >= ClusterVersion.V8.number();
  }

  @Override
  public boolean hasReplaced(long other) {
    return own.membership().isRemoved(other);
  }

  @Override
  public void commit(Seal expected, Seal next) throws IOException, InterruptedException {
    var change = SealChange.newBuilder().setExpected(expected).setNext(next);
    MemberCommand command = MemberCommand.newBuilder().setSeal(change).build();
    try {
      if (own.membership().propose(command, term, COMMIT_MAX).get() instanceof Reply.Refused) {
        throw new IOException("the leader or the seal has changed");
      }
    } catch (ExecutionException e) {
      throw new IOException("the seal was not changed: " + FileErrors.describeRootCause(e), e);
    }
    if (expected.getSealed() != next.getSealed()) {
      log(LogLine.info(LOG), next.getSealed() ? "cluster sealed" : "cluster takes writes again");
    }
  }
}
