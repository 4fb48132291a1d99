package io.metastore.raft.membership;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.transport.Greeting;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Search for the cluster of a founder without data, whose fellow founders were restored from a
 * backup. The id of that cluster cannot be derived from the options. Stateless.
 */
public final class RestoredCluster {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredCluster.class);

  /** Each first start takes this much longer if an address drops packets. */
  private static final Duration GREETING_MAX = Duration.ofSeconds(1);

  private RestoredCluster() {}

  /**
   * Greets the other founders. If one of them is in another cluster, waits for its members.
   *
   * @param derived identity by the options of a node whose directory has no member
   * @return the identity in that cluster if it has this member, otherwise the derived one
   */
  public static DataDirectory.Identity identity(DataDirectory.Identity derived, ClusterProbe probe)
      throws InterruptedException {
    Map<String, Inquiry.Question<RunningCluster>> elsewhere = new ConcurrentHashMap<>();
    try (TaskScope scope = TaskScope.open(derived.name() + "/founders")) {
      derived
          .founders()
          .forEach(
              (founder, address) ->
                  scope.fork(
                      address,
                      () -> {
                        if (founder != derived.memberId()
                            && isElsewhere(probe, founder, address, derived.clusterId())) {
                          elsewhere.put(
                              MemberIds.hex(founder),
                              patience -> Optional.of(probe.ask(address, patience)));
                        }
                      }));
      scope.join();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the other founders were not greeted", e.getCause());
    }
    if (elsewhere.isEmpty()) {
      return derived;
    }
    RunningCluster cluster =
        new Inquiry<RunningCluster>(
                derived.name(),
                "the leader of the restored cluster that other founders are in",
                new CompletableFuture<>())
            .put(elsewhere);
    return cluster.members().stream().anyMatch(member -> member.getID() == derived.memberId())
        ? new DataDirectory.Identity(
            cluster.id(), derived.memberId(), derived.name(), derived.storage(), Map.of(), false)
        : derived;
  }

  private static boolean isElsewhere(ClusterProbe probe, long founder, String at, long cluster) {
    try {
      Greeting greeting = probe.greet(at, GREETING_MAX);
      return greeting.member() == founder && greeting.cluster() != cluster;
    } catch (IOException e) {
      LOG.debug("founder at {} does not run", at, e);
      return false;
    }
  }
}
