package io.metastore.raft.embedded;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.Node;
import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.embedded.FrontEndProvider.FrontEnd;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.options.StartException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Node of an embedded store, with its port for clients. A node that began as a founder without data
 * is started again if the cluster turns out to know it by other ids, or not at all (ADR 61). So is
 * an instance that was removed (ADR 80). Calls fail meanwhile.
 *
 * <p>Thread-safe.
 */
final class EmbeddedNode implements AutoCloseable {
  /** Node that has started, and its port. */
  record Run(Node node, FrontEnd frontEnd, CompletableFuture<Node> successor)
      implements AutoCloseable {
    Run(Node node, FrontEnd frontEnd) {
      this(node, frontEnd, new CompletableFuture<>());
    }

    @Override
    public void close() {
      // In the reverse order: the node answers all waiting calls before the port closes.
      try (frontEnd;
          node) {
        frontEnd.drain();
      }
    }
  }

  /** Start of a run, which leaves nothing running if it fails. */
  @FunctionalInterface
  interface Start {
    Run run() throws StartException, InterruptedException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final NodeOptions options;
  private final Start start;
  private final TaskScope scope;
  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  // These two are written by the one task of the scope.
  private volatile Run run;
  private volatile boolean runClosed;

  private EmbeddedNode(NodeOptions options, Start start, Run first) {
    this.options = options;
    this.start = start;
    this.run = first;
    this.scope =
        TaskScope.open(options.member().name() + "/embedded", failure::completeExceptionally);
  }

  /** Starts the first run. */
  static EmbeddedNode start(NodeOptions options, Start start)
      throws StartException, InterruptedException {
    EmbeddedNode embedded = new EmbeddedNode(options, start, start.run());
    var unused =
        embedded.failure.whenComplete((done, failed) -> embedded.run.successor().cancel(false));
    embedded.scope.fork("restart", embedded::restartWhileMisplaced);
    return embedded;
  }

  /** Returns the present node. */
  Node node() {
    return run.node();
  }

  /** Returns the node that replaces one that has stopped. Fails if a failure ends the store. */
  CompletableFuture<Node> successorOf(Node stopped) {
    Run present = run;
    return present.node().equals(stopped)
        ? present.successor()
        : CompletableFuture.completedFuture(present.node());
  }

  /** Returns a future that fails if a failure ends the store. */
  CompletableFuture<Void> failure() {
    return failure.copy();
  }

  private void restartWhileMisplaced() throws InterruptedException {
    while (endsMisplaced()) {
      runClosed = true;
      run.close();
      Run ended = run;
      try {
        run = startAgain();
        runClosed = false;
        ended.successor().complete(run.node());
      } catch (StartException e) {
        failure.completeExceptionally(
            new RefusedException(ErrorCode.OTHER, String.valueOf(e.getMessage())));
        return;
      }
    }
  }

  /** The program runs already, so it waits for an unavailable cluster without a limit. */
  private Run startAgain() throws StartException, InterruptedException {
    while (true) {
      try {
        return start.run();
      } catch (StartException e) {
        if (e.kind() != StartException.Kind.UNAVAILABLE) {
          throw e;
        }
        LogLine.warn(LOG).addKeyValue("because", e.getMessage()).log("not joined, trying again");
        TaskScope.pause(RETRY_INTERVAL.toNanos());
      }
    }
  }

  /** Waits for the end of the run. Unless it must be repeated, that is the end of the store. */
  private boolean endsMisplaced() throws InterruptedException {
    try {
      run.node().terminated().get();
      return false;
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      boolean misplaced =
          cause instanceof MisplacedException
              || (cause instanceof RemovedException
                  && options.cluster().entry().addsItself()
                  && BlankDirectory.isOfFounder(options.member().dataDirectory()));
      if (!misplaced) {
        failure.completeExceptionally(cause);
      }
      return misplaced;
    }
  }

  @Override
  public void close() {
    scope.close();
    if (!runClosed) {
      run.close();
    }
  }
}
