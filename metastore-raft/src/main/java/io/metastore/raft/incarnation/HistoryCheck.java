package io.metastore.raft.incarnation;

import io.metastore.core.message.LogStanding;
import io.metastore.core.message.MemberAddress;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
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
      if (leaderships.awaitChange(network.timeout())) {
        leaderships.save();
      } else if (!leaderships.hasHeardLeaderWithin(network.timeout()) && isOutvoted()) {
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
    Map<MemberAddress, OtherHistoryException> refusals = new ConcurrentHashMap<>();
    try (TaskScope scope = TaskScope.open(identity.name() + "/history")) {
      for (MemberAddress voter : Set.copyOf(own.getAddressesList())) {
        if (voter.getMember() != identity.memberId()) {
          scope.fork(
              voter.getAddress(),
              () -> ask(voter).ifPresent(refusal -> refusals.put(voter, refusal)));
        }
      }
      scope.join();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the voters were not asked", e.getCause());
    }
    return areMost(refusals.keySet(), own.getAddressesList())
        && refusals.values().stream().anyMatch(OtherHistoryException::isLeader);
  }

  /** Returns true if some addresses belong to most voters. A voter that has moved has two. */
  static boolean areMost(Collection<MemberAddress> some, Collection<MemberAddress> all) {
    return 2 * some.stream().map(MemberAddress::getMember).distinct().count()
        > all.stream().map(MemberAddress::getMember).distinct().count();
  }

  private Optional<OtherHistoryException> ask(MemberAddress voter) {
    try (SerialConnection connection =
        new SerialConnection(
            new PeerAddress(voter.getMember(), voter.getAddress()),
            network.own().handshake(handshake),
            network.timeout(),
            network.timeout())) {
      var unused = connection.peer();
    } catch (OtherHistoryException refusal) {
      return Optional.of(refusal);
    } catch (IOException e) {
      LOG.debug("no answer from {}", voter.getAddress(), e);
    }
    return Optional.empty();
  }
}
