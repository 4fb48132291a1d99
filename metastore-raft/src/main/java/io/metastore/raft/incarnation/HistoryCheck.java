package io.metastore.raft.incarnation;

import io.metastore.core.message.LogStanding;
import io.metastore.core.message.MemberAddress;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerAnswers;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that stops this member if the cluster goes on with another {@link LogHistory}. It also saves
 * the {@link Leaderships}.
 *
 * <p>Two members with different histories refuse each other, but cannot tell who is right. So a
 * member that hears no leader asks its voters. It stops if most of them have another history, and
 * one of those leads. A member judges only itself, and deletes nothing.
 */
final class HistoryCheck {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryCheck.class);

  private final DataDirectory.Identity identity;
  private final PeerHandshake handshake;
  private final AdmissionRounds.Network network;

  HistoryCheck(
      DataDirectory.Identity identity, PeerHandshake handshake, AdmissionRounds.Network network) {
    this.identity = identity;
    this.handshake = handshake;
    this.network = network;
  }

  void run() throws InterruptedException, IOException, StartException {
    Leaderships leaderships = handshake.leaderships();
    while (true) {
      boolean changed = leaderships.awaitChange(network.timeout());
      // Also without a change, for the runs that this member has met while its disk stalled.
      leaderships.save();
      if (!changed && !leaderships.hasHeardLeaderWithin(network.timeout()) && isOutvoted()) {
        throw new StartException(
            "the cluster has another history than this member, because voters were started on"
                + " older copies of their data directories: empty this member's data directory,"
                + " and add the member again if `member list` lacks it; to read its data first,"
                + " start it with --force-new-cluster where clients cannot reach it");
      }
    }
  }

  private boolean isOutvoted() throws InterruptedException {
    LogStanding own;
    try {
      own = handshake.leaderships().own().log();
    } catch (IOException stopping) {
      LOG.debug("the log is closed", stopping);
      return false;
    }
    if (own.getLeads() || own.getBlank()) {
      return false;
    }
    // The id is part of the key, because a voter may have moved to the address of another.
    Map<String, MemberAddress> voters = new HashMap<>();
    own.getAddressesList().stream()
        .filter(voter -> voter.getMember() != identity.memberId())
        .forEach(voter -> voters.put(voter.getMember() + "@" + voter.getAddress(), voter));
    String name = identity.name() + "/history";
    var failures =
        PeerAnswers.gather(
                name, voters.keySet(), key -> greet(Objects.requireNonNull(voters.get(key))))
            .failures();
    voters.keySet().removeIf(key -> !(failures.get(key) instanceof OtherHistoryException));
    return areMost(voters.values(), own.getAddressesList())
        && failures.values().stream()
            .anyMatch(e -> e instanceof OtherHistoryException other && other.isLeader());
  }

  /** Returns true if some addresses belong to most voters. A voter that has moved has two. */
  static boolean areMost(Collection<MemberAddress> some, Collection<MemberAddress> all) {
    return 2 * some.stream().map(MemberAddress::getMember).distinct().count()
        > all.stream().map(MemberAddress::getMember).distinct().count();
  }

  private Greeting greet(MemberAddress voter) throws IOException {
    return new ClusterProbe(network.own().handshake(handshake))
        .greet(new PeerAddress(voter.getMember(), voter.getAddress()), network.timeout());
  }
}
