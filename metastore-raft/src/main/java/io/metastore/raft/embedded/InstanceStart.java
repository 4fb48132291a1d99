package io.metastore.raft.embedded;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.core.task.Failures;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Start of an embedded instance, which returns when the instance is ready. Stateless. */
final class InstanceStart {
  private InstanceStart() {}

  /** Leaves nothing running if it fails. */
  static Node run(NodeOptions options, EmbeddedSetup setup)
      throws StartException, InterruptedException {
    AutoCluster settings = setup.options().cluster().orElseThrow();
    long began = System.nanoTime();
    while (true) {
      Node node = ProgramGate.start(options, setup);
      boolean ready = false;
      try {
        ProgramGate.of(node).awaitReady(began, settings.startTimeout());
        ready = true;
        return node;
      } catch (TimeoutException e) {
        throw StartException.unavailable(
            "this instance was not ready within %d s, because %s; see its log"
                .formatted(
                    settings.startTimeout().toSeconds(),
                    node.consensus().hasLeader()
                        ? "it or a voter has not caught up"
                        : "the cluster has no leader"));
      } catch (ExecutionException e) {
        Throwable cause = node.terminated().handle((done, end) -> end == null ? e : end).join();
        if (!(Failures.cause(cause) instanceof MisplacedException)) {
          throw new StartException(
              "this instance stopped during its start: " + Failures.cause(cause).getMessage(),
              cause);
        }
      } finally {
        if (!ready) {
          node.close();
        }
      }
    }
  }
}
