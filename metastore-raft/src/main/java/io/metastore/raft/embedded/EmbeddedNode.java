package io.metastore.raft.embedded;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.TaskErrors;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.protocol.logging.EventLog;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import io.metastore.raft.Supervisor;
import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.embedded.FrontEndProvider.FrontEnd;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.options.StartException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Node of an embedded store, with its port for clients. A {@link Supervisor} starts it again when
 * it needs another place (ADR 61, 80), and a few times after a failure (ADR 87). Calls fail
 * meanwhile.
 *
 * <p>Thread-safe.
 */
final class EmbeddedNode implements AutoCloseable, Supervisor.Host<EmbeddedNode.Run> {
  /** Node that has started, and its port. */
  record Run(Node node, NodeMonitor monitor, FrontEnd frontEnd, CompletableFuture<Node> successor)
      implements AutoCloseable {
    Run(Node node, NodeMonitor monitor, FrontEnd frontEnd) {
      this(node, monitor, frontEnd, new CompletableFuture<>());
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
    Run run(NextStep step) throws StartException, InterruptedException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** Pause before the first start after a failure. Each further pause is twice as long. */
  static final Duration FIRST_PAUSE = Duration.ofMillis(500);

  /** Watches that advance at one check. */
  private static final int PROGRESS_REQUESTS_MAX = 1000;

  private final NodeOptions options;
  private final Duration firstPause;
  private final Start start;
  private final TaskScope scope;
  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  private final AtomicReference<CompletableFuture<Node>> pause;
  private final Set<NodeFeed> feeds = ConcurrentHashMap.newKeySet();

  // These two are written by the one task of the scope.
  private volatile Run run;
  private volatile boolean runClosed;

  // Why the last run has ended, or null, and its next step. Only that task uses them.
  private @Nullable Throwable cause;
  private NextStep step = NextStep.END;
  // Watches that have not had their turn to advance. Only that task uses it.
  private Iterator<NodeFeed> unasked = feeds.iterator();

  private EmbeddedNode(NodeOptions options, Duration firstPause, Start start, Run first) {
    this.firstPause = firstPause;
    this.options = options;
    this.start = start;
    this.run = first;
    this.pause = new AtomicReference<>(CompletableFuture.completedFuture(first.node()));
    this.scope = TaskScope.open(options.member().name() + "/embedded", this::abandon);
  }

  /** Starts the first run. */
  static EmbeddedNode start(NodeOptions options, Duration firstPause, Start start)
      throws StartException, InterruptedException {
    // All runs share one list, so it tells why the member has started again.
    EventLog callers = EventLog.bind(EventLog.of(options.member().dataDirectory()));
    EmbeddedNode embedded;
    try {
      embedded = new EmbeddedNode(options, firstPause, start, start.run(NextStep.START));
    } finally {
      EventLog.bind(callers);
    }
    var _ = embedded.failure.whenComplete((done, failed) -> embedded.run.successor().cancel(false));
    embedded.scope.fork("restart", embedded::supervise);
    return embedded;
  }

  /** Returns the present node. */
  Node node() {
    return run.node();
  }

  /** Returns the monitor of the present node. */
  NodeMonitor monitor() {
    return run.monitor();
  }

  /** Returns the open watches. Each adds and removes itself. */
  Set<NodeFeed> feeds() {
    return feeds;
  }

  /** Returns the node that replaces one that has stopped. Fails if a failure ends the store. */
  CompletableFuture<Node> successorOf(Node stopped) {
    Run present = run;
    return present.node().equals(stopped)
        ? present.successor()
        : CompletableFuture.completedFuture(present.node());
  }

  /** Returns the present node after a pause. All callers during a pause share its task. */
  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
  CompletableFuture<Node> afterPause() {
    CompletableFuture<Node> own = new CompletableFuture<>();
    CompletableFuture<Node> shared = pause.updateAndGet(last -> last.isDone() ? own : last);
    if (own.equals(shared)) {
      try {
        scope.fork(
            "pause",
            () -> {
              try {
                TaskScope.pause(RETRY_INTERVAL.toNanos());
              } finally {
                own.complete(node());
              }
            });
      } catch (IllegalStateException closed) {
        own.completeExceptionally(closed);
      }
    }
    return shared;
  }

  /** Returns a future that fails if a failure ends the store. */
  CompletableFuture<Void> failure() {
    return failure.copy();
  }

  private void supervise() throws InterruptedException {
    Path directory = options.member().dataDirectory();
    try {
      Run last = new Supervisor<>(this, new Supervisor.Patience(directory, firstPause)).follow(run);
      if (cause == null) {
        last.successor().cancel(false);
      } else {
        abandon(cause);
      }
    } catch (StartException e) {
      String reason = String.valueOf(e.getMessage());
      LogLine.error(LOG)
          .addKeyValue("data-dir", directory)
          .addKeyValue("because", reason)
          .log("member cannot start again, the store has stopped");
      Objects.requireNonNull(cause).addSuppressed(e);
      failure.completeExceptionally(
          step == NextStep.RETRY ? cause : new RefusedException(ErrorCode.OTHER, reason));
    }
  }

  @Override
  public NextStep await(Run present) throws InterruptedException {
    cause = null;
    try {
      awaitEnd(ProgramGate.of(present.node()));
    } catch (ExecutionException e) {
      TaskErrors.awaitRoom();
      cause = Objects.requireNonNullElse(e.getCause(), e);
    }
    boolean joinsAnew =
        cause instanceof RemovedException
            && options.cluster().entry().addsItself()
            && BlankDirectory.isOfFounder(options.member().dataDirectory());
    step = joinsAnew ? NextStep.START : present.node().nextStep();
    return step;
  }

  @Override
  public Run start(NextStep next) throws StartException, InterruptedException {
    Run ended = run;
    run = start.run(next);
    runClosed = false;
    ended.successor().complete(run.node());
    return run;
  }

  /**
   * Waits for the end of a node, and ends it if the heap is full. Any callback may have been lost
   * then, so only a new node is sure to work.
   */
  private void awaitEnd(ProgramGate node) throws ExecutionException, InterruptedException {
    Consumer<Throwable> stop = node::fail;
    while (true) {
      try {
        if (hasEnded(node)) {
          return;
        }
        TaskErrors.probeHeap();
        advanceQuietWatches();
      } catch (Error e) {
        TaskErrors.handle(e, stop);
      }
    }
  }

  private void advanceQuietWatches() {
    if (!unasked.hasNext()) {
      unasked = feeds.iterator();
    }
    long revision = ProgramGate.of(run.node()).revision();
    for (int i = 0; i < PROGRESS_REQUESTS_MAX && unasked.hasNext(); i++) {
      unasked.next().requestProgressTo(revision);
    }
  }

  private static boolean hasEnded(ProgramGate node)
      throws ExecutionException, InterruptedException {
    try {
      node.outcome().get(Ticks.untilNext(CHECK_INTERVAL), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  /** Ends the store, its node and its watches. */
  private void abandon(Throwable reason) {
    failure.completeExceptionally(reason);
    closeEnded();
  }

  private void closeEnded() {
    runClosed = true;
    try {
      run.close();
    } catch (RuntimeException e) {
      LOG.debug("the next start recovers as after a crash", e);
    }
    // A failure may have cancelled the tasks that tell watches of their end.
    feeds.forEach(feed -> feed.end(ErrorCode.STOPPED));
  }

  @Override
  public void close(Run ended) throws StartException {
    closeEnded();
    if (ProgramGate.of(ended.node()).hangs()) {
      throw new StartException("a part of the member hangs, and may still write");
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
