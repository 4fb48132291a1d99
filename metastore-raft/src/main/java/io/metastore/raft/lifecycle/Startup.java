package io.metastore.raft.lifecycle;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.ClosedFolders;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.Member;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.quota.Alarms;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.lifecycle.ReadinessState.OwnStore;
import io.metastore.raft.lifecycle.ReadinessState.Stage;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.ratis.RatisLogReader;
import io.metastore.raft.ratis.RatisRaftLog;
import io.metastore.raft.ratis.RatisServer;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAnswers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that follows a member from its start until it is ready: it has caught up with a leader, and
 * the table of members has its name and client URLs (etcd {@code server/etcdserver/server.go},
 * publishV3).
 *
 * <p>A member that finds no leader may still serve what needs none, such as serializable reads and
 * snapshots. So until a barrier passes, this task recovers the member's {@link OwnStore}, and
 * reports on it to {@link Readiness}.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
public final class Startup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Startup.class);

  /** Name of the empty file that says that the member has caught up once with this directory. */
  public static final String JOINED = "joined";

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

  private final NodeOptions options;
  private final DataDirectory.Identity identity;
  private final Path joined;
  private final Readiness readiness;
  private final PublishedViews views;
  private final RatisServer ratis;
  private final RatisRaftLog log;
  private final long markedIndex;
  private final boolean caughtUpInEarlierRun;
  private final Duration leaderWait;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  // Written by its own task: true if no other founder ran at this member's first start.
  private volatile boolean firstFounder;

  // Only the task uses these. The last three keep it from repeating work on the disk.
  private boolean leaderHeard;
  private @Nullable Boolean recordedAsCurrent;
  private long checkedIndex = Long.MIN_VALUE;
  private boolean allApplied;

  /** Reads the traces of earlier runs. The log must not have started yet. */
  public Startup(
      NodeOptions options,
      DataDirectory directory,
      Readiness readiness,
      PublishedViews views,
      RatisServer ratis,
      RatisRaftLog log) {
    this.options = options;
    this.identity = directory.identity();
    this.joined = directory.path().resolve(JOINED);
    this.readiness = readiness;
    this.views = views;
    this.ratis = ratis;
    this.log = log;
    markedIndex = directory.logMark().index();
    caughtUpInEarlierRun = Files.exists(joined);
    // A call that needs no leader must not time out during this wait.
    Duration waitMax = options.tuning().requestTimeout().dividedBy(2);
    leaderWait = Collections.min(List.of(options.tuning().leaderMissedWithin(), waitMax));
  }

  /** Returns a future of the member's readiness; see {@code Node.ready}. */
  public CompletableFuture<Void> ready() {
    return ready.copy();
  }

  /** Runs until interrupted. */
  public void run() throws InterruptedException {
    long silentSince = System.nanoTime();
    while (!ready.isDone()) {
      ReadinessState state = readiness.state();
      recordJoin(state);
      if (state.hasLeader()) {
        leaderHeard = true;
        silentSince = System.nanoTime();
      }
      if (!state.last().exists()) {
        recover(System.nanoTime() - silentSince);
      } else if (state.isInStep() && !state.isFarBehind() && isPublished()) {
        ready.complete(null);
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
    while (true) {
      recordJoin(readiness.state());
      readiness.awaitNextStage();
    }
  }

  /** Spares a new founder the wait for a leader if no other founder runs. Blocks. */
  public void lookForFounders(LocalPeer own) throws InterruptedException {
    Map<Long, String> others = new HashMap<>(identity.founders());
    if (!caughtUpInEarlierRun && others.remove(identity.memberId()) != null && !others.isEmpty()) {
      ClusterProbe probe = new ClusterProbe(own.greeting(Greeting.STRANGER));
      String name = identity.name() + "/founders";
      var greeted = PeerAnswers.gather(name, others.values(), at -> probe.greet(at, leaderWait));
      firstFounder = greeted.answers().isEmpty();
    }
  }

  /**
   * After a crash the engine is back at its last flush, and Ratis does not know which later entries
   * are committed. A leader would tell it. Without one, this commits the log up to its mark.
   *
   * @param silentNanos time for which the member has heard no leader
   */
  private void recover(long silentNanos) {
    boolean leaderMissed = silentNanos > leaderWait.toNanos();
    boolean alone = leaderMissed || (firstFounder && !log.status().hasLeader());
    long applied = views.state().appliedIndex();
    boolean readable = applied >= markedIndex && (caughtUpInEarlierRun || (alone && reachesJoin()));
    var found = new OwnStore(readable, alone, isStoreComplete(applied, silentNanos));
    readiness.update(state -> state.with(found));
    // A voter waits, because its peers may yet find that its directory is an older copy.
    if (identity.replica() || (leaderMissed && ratis.isIntact())) {
      log.restoreCommit(markedIndex);
    }
  }

  private boolean reachesJoin() {
    try (PublishedView view = views.acquire()) {
      return identity.founders().containsKey(identity.memberId())
          || (!views.isDistrusted()
              && MemberTable.find(view.view(), identity.memberId()).isPresent());
    }
  }

  /**
   * Returns true if clients may be authorised without a leader: the member has caught up in an
   * earlier run, is not known to have lost entries, and has applied every command in its log.
   */
  private boolean isStoreComplete(long applied, long silentNanos) {
    // A leader that exists gets this time to show what the member has missed.
    boolean waited = silentNanos >= options.tuning().leaderMissedWithin().toNanos();
    if (!caughtUpInEarlierRun || leaderHeard || !waited || !ratis.isIntact()) {
      checkedIndex = Long.MIN_VALUE;
      return false;
    }
    if (applied != checkedIndex) {
      allApplied = hasNoCommandAfter(applied);
      checkedIndex = applied;
    }
    return allApplied;
  }

  /** Returns true if the rest of the log has only entries that the log made for itself. */
  private boolean hasNoCommandAfter(long applied) {
    var entries = new RatisLogReader(ratis);
    try {
      for (long index = applied + 1; index <= log.lastIndex(); index++) {
        if (entries.read(index).filter(entry -> entry.group().isEmpty()).isEmpty()) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("the end of the log cannot be read, clients wait for a leader", e);
      return false;
    }
  }

  /** Keeps {@link #JOINED} up to date, so that the next run does not trust an outdated store. */
  private void recordJoin(ReadinessState state) {
    if (state.stage() == Stage.STARTING || Objects.equals(recordedAsCurrent, state.isCurrent())) {
      return;
    }
    try {
      if (!state.isCurrent()) {
        Files.deleteIfExists(joined);
      } else if (Files.notExists(joined)) {
        // Not synced: without the file, the next start only waits for a leader.
        ClosedFolders.close(Files.createFile(joined));
      }
    } catch (IOException e) {
      LogLine.warn(LOG)
          .addKeyValue("name", options.member().name())
          .addKeyValue("because", e.toString())
          .log("cannot record whether this member has caught up");
    }
    recordedAsCurrent = state.isCurrent();
  }

  private boolean isPublished() {
    try (PublishedView view = views.acquire()) {
      // With this alarm no member can publish anything.
      return Alarms.isRaised(view.state().alarms(), AlarmType.CORRUPT)
          || MemberTable.find(view.view(), log.status().memberId())
              .filter(this::matchesOptions)
              .isPresent();
    }
  }

  private boolean matchesOptions(Member own) {
    return own.getName().equals(options.member().name())
        && own.getClientURLsList()
            .equals(options.member().advertiseClientUrls().stream().map(URI::toString).toList())
        // A new voter is ready only when it has its vote.
        && (own.getIsLearner() || !log.status().learner());
  }

  /** Fails the future of a member that is not ready yet. */
  @Override
  public void close() {
    ready.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
  }
}
