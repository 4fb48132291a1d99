package io.metastore.raft.lifecycle;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.MemberTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.options.TuningOptions;
import io.metastore.raft.ratis.KnownCommits;
import io.metastore.raft.ratis.RatisRaftLog;
import io.metastore.raft.ratis.RatisServer;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Says which calls a member's own store can answer, and recovers that store without a leader.
 *
 * <p>After a crash the engine is back at its last flush, and Ratis does not know which later
 * entries are committed. A leader would tell it. Without one, this class commits the log up to its
 * mark.
 *
 * <p>Thread-safe; one task runs {@link #recover}.
 */
public final class LocalStore {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

  private final DataDirectory.Identity identity;
  private final CatchUpGate catchUp;
  private final PublishedViews views;
  private final RatisRaftLog log;
  private final long markedIndex;
  private final boolean caughtUpInEarlierRun;
  private final long leaderWaitNanos;

  // Written by the task: true while the starting member has waited for a leader in vain.
  private volatile boolean leaderMissed;
  // Written by its task: true if no other founder ran at this member's first start.
  private volatile boolean firstFounder;

  /** Reads the traces of earlier runs. The log must not have started yet. */
  public LocalStore(
      DataDirectory directory,
      TuningOptions tuning,
      CatchUpGate catchUp,
      PublishedViews views,
      RatisRaftLog log) {
    this.identity = directory.identity();
    this.catchUp = catchUp;
    this.views = views;
    this.log = log;
    markedIndex = directory.logMark().index();
    caughtUpInEarlierRun = Files.exists(directory.path().resolve(Startup.JOINED));
    // A call that needs no leader must not time out during this wait.
    leaderWaitNanos =
        Math.min(tuning.leaderMissedWithin().toNanos(), tuning.requestTimeout().toNanos() / 2);
  }

  /** Runs until the member has caught up with a leader. */
  public void recover(RatisServer ratis) throws InterruptedException {
    long heardNanos = System.nanoTime();
    while (!catchUp.wasConfirmed()) {
      long now = System.nanoTime();
      if (log.status().hasLeader()) {
        heardNanos = now;
      }
      leaderMissed = now - heardNanos > leaderWaitNanos;
      // A voter waits, because its peers may yet find that its directory is an older copy.
      if (identity.replica() || (leaderMissed && ratis.isIntact())) {
        KnownCommits.restore(ratis, markedIndex);
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
  }

  /** Spares a new founder the wait for a leader if no other founder runs. Blocks. */
  public void lookForFounders(LocalPeer own) {
    Map<Long, String> others = new HashMap<>(identity.founders());
    if (!caughtUpInEarlierRun && others.remove(identity.memberId()) != null && !others.isEmpty()) {
      ClusterProbe probe = new ClusterProbe(own.greeting(Greeting.STRANGER));
      firstFounder = others.values().stream().noneMatch(address -> answers(probe, address));
    }
  }

  private boolean answers(ClusterProbe probe, String address) {
    try {
      probe.greet(PeerAddress.anyMemberAt(address), Duration.ofNanos(leaderWaitNanos));
      return true;
    } catch (IOException absent) {
      return false;
    }
  }

  private boolean expectsNoLeader() {
    return leaderMissed || (firstFounder && !log.status().hasLeader());
  }

  /** Returns true if the member has caught up since its start, and since its last snapshot. */
  public boolean hasCaughtUp() {
    return catchUp.isConfirmed();
  }

  /** Returns true if the store is older than neither the member's join nor its last run. */
  public boolean isReadable() {
    return catchUp.wasConfirmed()
        || (views.state().appliedIndex() >= markedIndex
            && (caughtUpInEarlierRun || (expectsNoLeader() && reachesJoin())));
  }

  private boolean reachesJoin() {
    try (PublishedView view = views.acquire()) {
      return identity.founders().containsKey(identity.memberId())
          || MemberTable.find(view.view(), identity.memberId()).isPresent();
    }
  }

  /**
   * Returns true if the store keeps up with the leader, or no leader can give it anything newer.
   */
  public boolean isAtPresent() {
    return log.status().hasLeader()
        ? hasCaughtUp() && !catchUp.isFarBehind()
        : catchUp.wasConfirmed() || (expectsNoLeader() && isReadable());
  }
}
