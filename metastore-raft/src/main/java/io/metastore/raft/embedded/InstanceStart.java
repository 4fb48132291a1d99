package io.metastore.raft.embedded;

import io.metastore.api.EmbeddedSetup;
import io.metastore.core.task.Failures;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import io.metastore.raft.Supervisor;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Start of an embedded instance, which is supervised until the instance is ready. */
record InstanceStart(NodeOptions options, EmbeddedSetup setup, long beganNanos)
    implements Supervisor.Host<Node> {
  /** Leaves nothing running if it fails. */
  Node run(NextStep step) throws StartException, InterruptedException {
    return new Supervisor<>(this, null).follow(start(step));
  }

  @Override
  public Node start(NextStep step) throws StartException, InterruptedException {
    return ProgramGate.start(options, setup, step);
  }

  @Override
  public NextStep await(Node node) throws StartException, InterruptedException {
    try {
      return awaitReady(node);
    } catch (StartException | InterruptedException | RuntimeException | Error e) {
      try (node) {
        throw e;
      }
    }
  }

  private NextStep awaitReady(Node node) throws StartException, InterruptedException {
    Duration timeout = setup.options().cluster().orElseThrow().startTimeout();
    try {
      ProgramGate.of(node).awaitReady(beganNanos, timeout);
      return NextStep.END;
    } catch (TimeoutException e) {
      throw StartException.unavailable(
          "this instance was not ready within %d s, because %s; see its log"
              .formatted(timeout.toSeconds(), ProgramGate.of(node).whyNotReady()));
    } catch (ExecutionException e) {
      Throwable cause = node.terminated().handle((done, end) -> end == null ? e : end).join();
      if (node.nextStep() == NextStep.END || node.nextStep() == NextStep.RETRY) {
        throw new StartException(
            "this instance stopped during its start: " + Failures.cause(cause).getMessage(), cause);
      }
      return node.nextStep();
    }
  }

  @Override
  public void close(Node node) {
    node.close();
  }
}
