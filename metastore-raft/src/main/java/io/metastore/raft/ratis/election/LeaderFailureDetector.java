package io.metastore.raft.ratis.election;

import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects by this member's own evidence that its leader's process has ended (ADR 67). It needs
 * three facts, each of which rules out another cause:
 *
 * <pre>
 *   fact                                                 rules out
 *   all connections from the leader are closed           a proxy of the leader that restarts
 *   a connection from another member has outlived them   a proxy of this member that restarts
 *   a new connection to the leader is refused            connections that were only reset
 * </pre>
 *
 * <p>It also records whether the leader says that its disk stalls (ADR 41).
 *
 * <p>A wrong verdict costs an election at most; no promise of Raft depends on it. Thread-safe.
 */
public final class LeaderFailureDetector {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);

  /**
   * Leader of a term that has had no connection to this member since a time, or whose disk stalls.
   */
  record Absence(RaftPeerId leader, long term, long sinceNanos, boolean stalled) {}

  private static final long NO_TERM = -1;

  private final Peers peers;
  private final AtomicReference<@Nullable Absence> absence = new AtomicReference<>();
  // The term of the last heartbeat, if that had the mark of a stall.
  private volatile long stalledTerm = NO_TERM;

  public LeaderFailureDetector(Peers peers) {
    this.peers = peers;
  }

  /** Records a heartbeat of the leader. Returns true if it says that the leader's disk stalls. */
  public boolean heard(AppendEntriesRequestProto heartbeat) {
    boolean stalls = StallMark.isIn(heartbeat);
    stalledTerm = stalls ? heartbeat.getLeaderTerm() : NO_TERM;
    return stalls;
  }

  /** Returns true if the leader's disk stalls. The leader may be this member. */
  boolean isLeaderStalled() throws IOException {
    DivisionInfo info = peers.division().getInfo();
    return info.isLeader()
        ? peers.settings().disks().isBlocked()
        : info.getCurrentTerm() == stalledTerm;
  }

  /**
   * Returns the present absence of the leader. It begins with the first call that finds it, so this
   * is called whenever a connection begins or ends.
   */
  Optional<Absence> absence() throws IOException {
    DivisionInfo info = peers.division().getInfo();
    long term = info.getCurrentTerm();
    RaftPeerId leader = info.getLeaderId();
    boolean stalled = term == stalledTerm;
    if (leader == null
        || info.isLeader()
        || (!stalled && peers.connectedSince().containsKey(RatisIds.member(leader)))) {
      absence.set(null);
      return Optional.empty();
    }
    Absence begun = new Absence(leader, term, System.nanoTime(), stalled);
    return Optional.ofNullable(
        absence.updateAndGet(
            known ->
                known != null && known.term() == term && known.stalled() == stalled
                    ? known
                    : begun));
  }

  /**
   * Returns how long a sync takes on a disk of this member; empty unless a probe has just shown
   * that it takes less than an election timeout. A vote is two syncs, and a round lasts three
   * timeouts. Does not wait, but asks for the next probe.
   */
  Optional<Duration> syncTime(WatchedDisk disk) throws IOException {
    long timeoutMillis = peers.division().properties().minRpcTimeoutMs();
    // The time for the answers to a pre-vote, and the pause before the next one.
    return disk.recentProbe(answerMax().plus(peers.settings().heartbeatInterval()))
        .filter(took -> took.toMillis() < timeoutMillis);
  }

  /**
   * Returns the time for the answers to a pre-vote. A round trip may last several heartbeats, and
   * no timeout replaces a stalled leader if the answers are always late.
   */
  Duration answerMax() throws IOException {
    return Duration.ofMillis(peers.division().properties().minRpcTimeoutMs()).dividedBy(2);
  }

  /** Returns true if the leader is gone now. Blocks for two heartbeat intervals at most. */
  boolean isLeaderGone() throws IOException {
    Optional<Absence> before = absence();
    return before.isPresent()
        && isOutlived(before.get())
        && refuses(before.get().leader())
        && absence().equals(before);
  }

  private boolean isOutlived(Absence absent) {
    Map<Long, Long> callers = peers.connectedSince();
    return callers.values().stream().anyMatch(since -> since - absent.sinceNanos() < 0);
  }

  /** A proxy refuses by closing the connection before the greeting. */
  private boolean refuses(RaftPeerId leader) throws IOException {
    Duration max = peers.settings().heartbeatInterval();
    SerialConnection probe =
        new SerialConnection(peers.target(leader), peers.settings().own(), max, max);
    try (probe) {
      var _ = probe.peer();
      return false;
    } catch (IOException e) {
      LOG.debug("no greeting from the leader {}", leader, e);
      return !provesNothing(e) && !provesNothing(e.getCause());
    }
  }

  /** Returns true for silence, and for an attempt that has not reached the leader's port. */
  private static boolean provesNothing(@Nullable Throwable failure) {
    return failure instanceof InterruptedIOException
        || failure instanceof UnknownHostException
        || failure instanceof ProtocolException;
  }
}
