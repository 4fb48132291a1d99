package io.metastore.raft;

import io.metastore.core.task.Carriers;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.lifecycle.EndReason;
import io.metastore.raft.lifecycle.LeaderHandover;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.options.StartException;
import io.metastore.raft.snapshot.SnapshotInstaller;
import io.metastore.raft.snapshot.StoreReplacement;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the scope of a member: forks its stages, takes its first failure, and closes it once.
 *
 * <pre>
 * scope ─┬─ propose    makes one entry of the queued proposals, and sends it to the leader;
 *        │             on the leader, hands the entries of all members to Ratis
 *        │                 │  Ratis: log, replication, commit
 *        ├─ commit     ◀───┘  applies the queued commits, publishes them, answers the callers
 *        ├─ …          {@link BackgroundTasks}
 *        └─ shutdown   waits for close() or the first failure, then closes all parts in order
 * </pre>
 *
 * <p>Thread-safe.
 */
final class Lifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

  private final String name;
  private final NodeParts parts;
  private final CloseSequence closing;
  private final TaskScope scope;
  private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
  private final AtomicBoolean outcomeDecided = new AtomicBoolean();
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /**
   * Opens the scope.
   *
   * @param closing has the steps for what is open already: timer, store and directory
   */
  Lifecycle(NodeParts parts, CloseSequence closing) {
    this.name = parts.options.member().name();
    this.parts = parts;
    this.closing = closing;
    this.scope = TaskScope.open(name, this::fail);
  }

  /**
   * Starts the log and the stages. If this throws, the caller runs the close sequence.
   *
   * @param running called when all run, and before a failure can close them
   */
  void start(ClusterProbe probe, OwnReport report, Runnable running)
      throws IOException, StartException {
    StoreReplacement replacement = newReplacement();
    NodeLogListener listener = new NodeLogListener(parts, report, replacement, this::fail);
    planShutdown(listener);
    var unused = parts.timerFailure.thenAccept(this::fail);
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    try {
      scope.fork("shutdown", () -> shutdown(started));
      scope.fork("commit", parts.applyLoop::run);
      listener.startLog();
      try {
        scope.fork("proposal-sweeper", parts.proposer.sweeper());
        scope.fork("propose", () -> parts.proposer.run(parts.timer));
        BackgroundTasks.start(scope, parts, replacement, probe, this::fail);
      } catch (IllegalStateException e) {
        // A failure on the replayed log cancels the scope. That ends the member, not its start.
        if (scope.failure().isEmpty()) {
          throw e;
        }
      }
      running.run();
      started.complete(true);
    } finally {
      started.complete(false);
    }
  }

  /** Adds the steps of the shutdown, which run from the last line to the first. */
  private void planShutdown(NodeLogListener listener) {
    closing.add("flush", parts.flusher::flushAtClose);
    closing.add("snapshots", parts.storeSnapshots::close);
    closing.add("scans", parts.readers::close);
    closing.add("snapshots for clients", parts.snapshots::close);
    closing.add("tasks", scope);
    closing.add("log", this::closeLog);
    if (parts.archiver != null) {
      closing.add("archive", parts.archiver::finish);
    }
    closing.add("commit stream", parts.applyLoop::close);
    closing.add("read barrier", parts::closeBarriers);
    closing.add("proposer", parts.proposer::close);
    closing.add("members", parts.membership::close);
    closing.add("watch streams", parts.watches::close);
    closing.add(
        "leadership",
        () -> {
          listener.closing();
          LeaderHandover.run(
              parts.ratis, parts.log, parts.membership, parts.barrier, NodeParts.DRAIN_MAX);
        });
  }

  /** The one way out for errors, of the scope's tasks and of Ratis' threads. Does not wait. */
  private void fail(Throwable cause) {
    boolean first = outcomeDecided.compareAndSet(false, true);
    try {
      EndReason reason = EndReason.of(cause, parts.directory.path());
      if (!(cause instanceof RemovedException)) {
        parts.proposer.abandon(reason.forClients());
      }
      if (first) {
        reason.log(name); // before the outcome, at which a server's process ends
      }
    } finally {
      if (first) {
        outcome.completeExceptionally(cause);
      }
      stopRequested.complete(null);
    }
  }

  /** Runs the shutdown stage. Its waits ignore interrupts, so it outlasts a cancelled scope. */
  private void shutdown(CompletableFuture<Boolean> started) {
    if (!started.join()) {
      return;
    }
    stopRequested.join();
    try {
      Optional<Exception> failure = closing.run();
      LogLine.info(LOG)
          .addKeyValue("name", name)
          .addKeyValue("outcome", failure.map(Exception::toString).orElse("ok"))
          .log("member stopped");
      failure.ifPresentOrElse(closed::completeExceptionally, () -> closed.complete(null));
    } catch (RuntimeException | Error e) {
      closed.completeExceptionally(e);
    }
  }

  private void closeLog() throws IOException {
    // What fails from here on is a consequence of the close.
    if (outcomeDecided.compareAndSet(false, true)) {
      outcome.complete(null);
    }
    parts.ratis.close();
  }

  /**
   * Requests the shutdown, and waits for its end. Any number of threads may call this.
   *
   * @throws IllegalStateException if a part did not close cleanly
   */
  void close() {
    stopRequested.complete(null);
    Throwable failure = closed.handle((done, failed) -> failed).join();
    if (failure != null) {
      throw new IllegalStateException("member " + name + " did not close cleanly", failure);
    }
    scope.close(); // only the shutdown stage is left
  }

  boolean isClosing() {
    return stopRequested.isDone();
  }

  private StoreReplacement newReplacement() throws IOException, StartException {
    EngineOptions engine = parts.options.engine();
    StoreFolders folders = parts.directory.folders();
    SnapshotInstaller installer =
        new SnapshotInstaller(
            parts::askForSnapshot,
            folders,
            engine.provider(),
            engine.settings(),
            parts.memory,
            parts.metrics());
    closing.add("snapshot", installer::discard);
    var followers =
        new StoreReplacement.Parts(
            parts.engine, parts.stateMachine, parts.compactor, parts.flusher);
    return new StoreReplacement(installer, folders.current(), followers, parts.applyLoop, scope);
  }

  /** See {@link Node#terminated}. */
  CompletableFuture<Void> terminated() {
    // The caller's dependent may close the member, which waits for the scope. So it runs outside.
    return outcome.whenCompleteAsync(
        (done, failure) -> {}, Carriers.threads().name(name + "/terminated")::start);
  }
}
