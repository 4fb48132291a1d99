package io.metastore.raft.join;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.MemberIdentity.Probe;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.PeerAnswers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Check of an identity that a node has derived from its options. The other listed members may be in
 * a cluster with another id: they were restored from a backup, or founded without this node.
 * Immutable.
 */
public record FounderCheck(
    DataDirectory.Identity founder, Probe<Greeting> greeter, Probe<RunningCluster> probe) {
  private static final Logger LOG = LoggerFactory.getLogger(FounderCheck.class);

  /** Each first start takes this much longer if an address drops packets. */
  static final Duration GREETING_MAX = Duration.ofSeconds(1);

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Creates a check that asks through the network. */
  public FounderCheck(DataDirectory.Identity founder, ClusterProbe probe) {
    this(founder, probe::greet, probe::ask);
  }

  /**
   * Runs as long as the node's directory is blank.
   *
   * @throws MisplacedException as soon as another cluster can tell the node's place
   */
  public void run(Path directory) throws InterruptedException, MisplacedException {
    TaskScope.pause(INTERVAL.toNanos());
    while (BlankDirectory.isOfFounder(directory)) {
      for (String address : foreign().keySet()) {
        if (knowsItsMembers(address) && BlankDirectory.isOfFounder(directory)) {
          throw new MisplacedException(founder.name(), address);
        }
      }
      TaskScope.pause(INTERVAL.toNanos());
    }
  }

  /**
   * Returns the identity in the other founders' restored cluster if that has this member, and
   * otherwise the derived identity.
   *
   * @param strict true to fail if a listed member is in a cluster without this node
   */
  public DataDirectory.Identity identity(boolean strict)
      throws StartException, InterruptedException {
    Map<String, Greeting> foreign = foreign();
    if (foreign.entrySet().stream().anyMatch(at -> isRestored(at.getKey(), at.getValue()))) {
      // Also those that are down now: the one that returns may be unable to lead without this one.
      Map<String, PeerPoll.Question<RunningCluster>> questions = new HashMap<>();
      others().forEach(at -> questions.put(at, patience -> restoredCluster(at, patience)));
      String leader = "the leader of the restored cluster that other founders are in";
      RunningCluster cluster = new PeerPoll(founder.name(), leader).firstAnswer(questions);
      if (cluster.has(founder.memberId())) {
        return new DataDirectory.Identity(
            cluster.id(), founder.memberId(), founder.name(), founder.storage(), Map.of(), false);
      }
    }
    if (strict && !foreign.isEmpty()) {
      throw new StartException(
          ("member %s cannot found a cluster, because the members at %s are in a cluster"
                  + " that was founded with other members or another token: to join it, use"
                  + " Member.joining or Bootstrap.FoundOrJoin")
              .formatted(founder.name(), foreign.keySet()));
    }
    return founder;
  }

  private List<String> others() {
    String own = founder.founders().get(founder.memberId());
    return founder.founders().values().stream().filter(address -> !address.equals(own)).toList();
  }

  /** Greets the other founders. Returns the greetings from other clusters, by address. */
  private Map<String, Greeting> foreign() throws InterruptedException {
    String name = founder.name() + "/founders";
    var found = PeerAnswers.gather(name, others(), at -> greeter.ask(at, GREETING_MAX)).answers();
    found.values().removeIf(peer -> peer.cluster() == 0 || peer.cluster() == founder.clusterId());
    return found;
  }

  /** A restore keeps the ids of the members, and changes the id of the cluster. */
  private boolean isRestored(String address, Greeting peer) {
    return address.equals(founder.founders().get(peer.member()))
        && peer.cluster() != founder.clusterId();
  }

  /** Returns a founder's restored cluster, if its list shows whether this member belongs to it. */
  private Optional<RunningCluster> restoredCluster(String address, Duration patience)
      throws IOException {
    return isRestored(address, greeter.ask(address, patience))
        ? Optional.of(probe.ask(address, patience))
            .filter(cluster -> !cluster.partial() || cluster.has(founder.memberId()))
        : Optional.empty();
  }

  /** Returns true if the cluster at an address can tell whether it has this node. */
  boolean knowsItsMembers(String address) {
    try {
      RunningCluster cluster = probe.ask(address, ClusterProbe.STEP_MAX);
      String own = founder.founders().getOrDefault(founder.memberId(), "");
      return !cluster.partial() || !cluster.at(own).isEmpty();
    } catch (IOException e) {
      LOG.debug("the cluster at {} has no leader", address, e);
      return false;
    }
  }
}
