package io.metastore.raft.ratis.election;

import io.metastore.api.host.Backoff;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.ratis.election.LeaderFailureDetector.Absence;
import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.PeerListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Election without a timeout, when the process of the leader has ended (ADR 67), or its disk stalls
 * (ADR 41).
 *
 * <p>Each voter that finds its {@linkplain LeaderFailureDetector leader gone} asks the others for a
 * pre-vote, and stays a follower meanwhile. With a majority it waits one turn for each member that
 * comes {@linkplain PreVoteTally before it}, and then stands:
 *
 * <pre>
 *   n2, log 1:8   gone? yes   pre-vote: n3 refuses, n4 and n5 grant   waits a turn   votes for n3
 *   n3, log 1:9   gone? yes   pre-vote: all grant                     stands         leads
 * </pre>
 *
 * <p>If that elects no successor of a dead leader, the election timeout does. A stalled leader goes
 * on with its heartbeats, so the pre-votes go on as long as the stall lasts. Belongs to the thread
 * of {@link #run}.
 */
public final class Failover {
  private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

  /** First pause between two pre-votes. The others notice the loss at about the same time. */
  private static final Duration PAUSE_MIN = Duration.ofMillis(2);

  /** Syncs from a member's pre-vote until the others get its request, with a margin. */
  private static final int SYNCS_IN_TURN = 4;

  /** Election timeouts for which a follower bears a stall, if its own disk has just had one. */
  private static final int PATIENCE_TIMEOUTS = 3;

  private final Peers peers;
  private final LeaderFailureDetector detector;
  private final ElectionRequests requests;
  // A heartbeat interval is at least a round trip, and a request for a vote needs half of one.
  private final long turnNanos;

  public Failover(Peers peers, LeaderFailureDetector detector, ElectionRequests requests) {
    this.peers = peers;
    this.detector = detector;
    this.requests = requests;
    this.turnNanos = peers.settings().heartbeatInterval().toNanos() / 2;
  }

  /** Watches the connections to the peer port until interrupted. */
  public void run(PeerListener port) throws InterruptedException {
    while (true) {
      port.callers().awaitChange();
      try {
        Optional<Absence> absence = detector.absence();
        if (absence.isPresent()) {
          replace(peers.division(), absence.get());
        }
      } catch (IOException e) {
        LOG.debug("no early election, the election timeout applies", e);
      }
    }
  }

  /** Tries until the leader is back, another term has begun, or the election timeout has passed. */
  private void replace(RaftServer.Division division, Absence absence)
      throws IOException, InterruptedException {
    long end =
        absence.sinceNanos() + division.properties().minRpcTimeout().toLong(TimeUnit.NANOSECONDS);
    Backoff pauses = new Backoff(PAUSE_MIN, Duration.ofNanos(turnNanos));
    // Time of the first majority. Turns count from it: a member before this one may notice late.
    OptionalLong supported = OptionalLong.empty();
    while ((absence.stalled() || System.nanoTime() - end < 0)
        && detector.absence().equals(Optional.of(absence))) {
      long begun = System.nanoTime();
      Optional<Duration> wait = poll(division, absence);
      if (wait.isPresent()) {
        long waited = supported.isPresent() ? begun - supported.getAsLong() : 0;
        if (waited >= wait.get().toNanos() && stand(division, absence)) {
          return;
        }
        supported = OptionalLong.of(supported.orElse(System.nanoTime()));
      }
      TaskScope.pause(pauses.next().toNanos());
    }
  }

  /** Returns the time for the members before this one; empty if it would not be elected. */
  private Optional<Duration> poll(RaftServer.Division division, Absence absence)
      throws IOException, InterruptedException {
    // A leader whose store alone stalls can vote, so it is asked too.
    List<RequestVoteRequestProto> asked =
        Candidacy.preVotes(
            division, absence.term(), absence.stalled() ? division.getId() : absence.leader());
    if (asked.isEmpty() || !peers.settings().electable().getAsBoolean()) {
      return Optional.empty();
    }
    if (!absence.stalled()) {
      return detector.isLeaderGone() ? preVote(division, asked, turnNanos) : Optional.empty();
    }
    Optional<Duration> log = detector.syncTime(peers.settings().disks().log());
    Optional<Duration> store = detector.syncTime(peers.settings().disks().store());
    // A new leader serves no read before it has applied its log.
    if (log.isEmpty()
        || store.isEmpty()
        || division.getInfo().getLastAppliedIndex()
            < division.getRaftLog().getLastCommittedIndex()) {
      return Optional.empty();
    }
    // If all disks stall now and then, an election takes longer than the stall that it ends.
    long patience =
        PATIENCE_TIMEOUTS * division.properties().minRpcTimeout().toLong(TimeUnit.NANOSECONDS);
    if (peers.settings().disks().all().stream().anyMatch(WatchedDisk::hasStalledRecently)
        && System.nanoTime() - absence.sinceNanos() < patience) {
      return Optional.empty();
    }
    return preVote(
        division,
        asked.stream()
            .map(one -> one.toBuilder().mergeUnknownFields(StallMark.FIELD).build())
            .toList(),
        turnNanos + SYNCS_IN_TURN * log.get().toNanos());
  }

  private Optional<Duration> preVote(
      RaftServer.Division division, List<RequestVoteRequestProto> asked, long eachNanos)
      throws IOException, InterruptedException {
    Duration answerMax = detector.answerMax();
    // A silent member costs a turn, as one that comes before this one does.
    PreVoteTally tally =
        PreVoteTally.of(
            asked.getFirst(), requests.askAll(asked, answerMax, Duration.ofNanos(turnNanos)));
    return Candidacy.isMajority(division, tally.granted())
        ? Optional.of(Duration.ofNanos(tally.ahead() * eachNanos))
        : Optional.empty();
  }

  private boolean stand(RaftServer.Division division, Absence absence) throws IOException {
    if (!detector.absence().equals(Optional.of(absence))
        || !Candidacy.stand(division, absence.term())) {
      return false;
    }
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("name", peers.settings().member().identity().name())
        .addKeyValue("leader", MemberIds.hex(RatisIds.member(absence.leader())))
        .log(
            absence.stalled()
                ? "leader's disk stalls, standing for election"
                : "leader refuses connections, standing for election");
    return true;
  }
}
