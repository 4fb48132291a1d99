package io.metastore.app.cli;

import io.metastore.app.config.Dialect;
import io.metastore.protocol.Diagnosis;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import io.metastore.raft.options.StartException;
import java.time.Duration;

/**
 * Keeps a server from its clients if its store has always been alone, while its settings list other
 * members. Each such server would be a cluster of one, with its own value for a key. Stateless.
 */
final class LoneStore {
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

  private LoneStore() {}

  /**
   * Returns a member that has just started, if it may serve. Otherwise closes it.
   *
   * @throws StartException unless the listed members may yet join its store
   */
  static Node checked(Node node, String name, Dialect dialect)
      throws StartException, InterruptedException {
    try {
      ProgramGate gate = ProgramGate.of(node);
      // An installer of etcd may extend the list before it adds the members.
      if (isLone(node)
          && (dialect == Dialect.ETCD ? gate.listsAnotherCluster() : !gate.awaitsItsList())) {
        throw new StartException(
            Diagnosis.ignoredList(name).text()
                + " To start it alone, leave the others out of --initial-cluster.");
      }
      return node;
    } catch (StartException | InterruptedException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /** That is certain only when the member has replayed its log. It needs nobody for that. */
  private static boolean isLone(Node node) throws InterruptedException {
    ProgramGate gate = ProgramGate.of(node);
    while (!node.isInstance() && !node.terminated().isDone() && gate.ignoresItsList()) {
      if (node.awaitReady(LOOK_INTERVAL)) {
        return gate.ignoresItsList();
      }
    }
    return false;
  }
}
