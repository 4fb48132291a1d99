package io.metastore.raft;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.join.PeerPoll;
import io.metastore.raft.options.StartException;
import java.time.Duration;
import java.util.Map;

/**
 * Keeps a member from its clients if its store has always been alone, while its options list other
 * members. Each such store would be a cluster of one, with its own value for a key.
 *
 * <p>For MetaStore's own use, by the thread that starts the member. The methods block.
 *
 * @param node a member with a fixed list, which has just started
 * @param refusal names the cause and the ways on, in the words of the caller's settings
 */
public record LoneStore(Node node, String refusal) {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(200);
  private static final Duration JOIN_MAX = Duration.ofMinutes(5);

  /**
   * Returns when the member may serve. If listed members may add themselves, it waits for the
   * first: those that do not answer may be such stores too.
   *
   * @throws StartException if the store stays alone
   */
  public void requireCompany() throws StartException, InterruptedException {
    long began = System.nanoTime();
    PeerPoll poll = new PeerPoll(list().name(), "a listed member to join. " + refusal);
    while (isLone()) {
      if (!list().awaitsJoins()) {
        throw new StartException(refusal);
      }
      if (System.nanoTime() - began > JOIN_MAX.toNanos()) {
        throw StartException.unavailable("no listed member has joined. " + refusal);
      }
      poll.logIfDue(Map.of());
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
  }

  /**
   * Does less, for installers of etcd. They may extend the list before they add the members.
   *
   * @throws StartException if the store is alone, and a listed member runs in another cluster
   */
  public void requireNoRival() throws StartException, InterruptedException {
    if (isLone() && list().hasAnotherCluster()) {
      throw new StartException(refusal);
    }
  }

  /** That is certain only when the member has replayed its log. It needs nobody for that. */
  private boolean isLone() throws InterruptedException {
    ProgramGate gate = ProgramGate.of(node);
    while (!node.isInstance() && !node.terminated().isDone() && gate.ignoresItsList()) {
      if (node.awaitReady(LOOK_INTERVAL)) {
        return gate.ignoresItsList();
      }
    }
    return false;
  }

  private IgnoredList list() {
    return ((RaftNode) node).ignoredList;
  }
}
