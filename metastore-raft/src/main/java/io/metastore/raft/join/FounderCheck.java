package io.metastore.raft.join;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.PeerUrls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Check of an identity that a node has derived from its options. The other listed members may have
 * been down then, and turn out to be in a cluster with another id. Immutable.
 */
public record FounderCheck(DataDirectory.Identity founder, ClusterProbe probe) {
  private static final Logger LOG = LoggerFactory.getLogger(FounderCheck.class);

  /** Each first start takes this much longer if an address drops packets. */
  static final Duration GREETING_MAX = Duration.ofSeconds(1);

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /**
   * Runs as long as the node's directory is blank.
   *
   * @throws MisplacedException as soon as another cluster can tell the node's place
   */
  public void run(Path directory) throws InterruptedException, MisplacedException {
    TaskScope.pause(INTERVAL.toNanos());
    while (BlankDirectory.isOfFounder(directory)) {
      for (String address : foreign()) {
        if (knowsItsMembers(address) && BlankDirectory.isOfFounder(directory)) {
          throw new MisplacedException(founder.name(), address);
        }
      }
      TaskScope.pause(INTERVAL.toNanos());
    }
  }

  /** Returns the addresses of the other founders at which a member of another cluster answers. */
  List<String> foreign() throws InterruptedException {
    Set<String> foreign = new ConcurrentSkipListSet<>();
    try (TaskScope scope = TaskScope.open(founder.name() + "/founders")) {
      founder
          .founders()
          .forEach(
              (id, address) -> {
                if (id != founder.memberId()) {
                  scope.fork(address, () -> addIfForeign(address, foreign));
                }
              });
      scope.join();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the other founders were not greeted", e.getCause());
    }
    return List.copyOf(foreign);
  }

  private void addIfForeign(String address, Set<String> foreign) {
    try {
      long cluster = probe.greet(address, GREETING_MAX).cluster();
      if (cluster != 0 && cluster != founder.clusterId()) {
        foreign.add(address);
      }
    } catch (IOException e) {
      LOG.debug("founder at {} does not run", address, e);
    }
  }

  /** Returns true if the cluster at an address can tell whether it has this node. */
  boolean knowsItsMembers(String address) {
    try {
      RunningCluster cluster = probe.ask(address, ClusterProbe.STEP_MAX);
      String own = founder.founders().get(founder.memberId());
      return !cluster.partial()
          || cluster.members().stream().anyMatch(member -> PeerUrls.address(member).equals(own));
    } catch (IOException e) {
      LOG.debug("the cluster at {} has no leader", address, e);
      return false;
    }
  }
}
