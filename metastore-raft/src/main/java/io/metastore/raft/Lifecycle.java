package io.metastore.raft;

import io.metastore.api.host.TaskErrors;
import io.metastore.core.task.Carriers;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.EventLog;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.autopilot.Autopilot;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.lifecycle.EndReason;
import io.metastore.raft.lifecycle.LastRun;
import io.metastore.raft.maintenance.DamageMark;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Owns the scope of a member: forks its stages, takes its first failure, and closes it once.
 *
 * <pre>
 * scope ─┬─ propose    makes one entry of the queued proposals, and sends it to the leader;
 *        │             on the leader, hands the entries of all members to Ratis
 *        │                 │  Ratis: log, replication, commit
 *        ├─ commit     ◀───┘  applies the committed entries, publishes them, answers the callers
 *        ├─ …          the tasks that are not on the way of a write
 *        └─ shutdown   waits for close() or the first failure, then closes all parts in order
 * </pre>
 *
 * <p>Thread-safe.
 */
final class Lifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

  private static final Duration CHECKPOINTS_MAX = Duration.ofSeconds(3);

  private final String name;
  private final Level routineLevel;
  private final Path directory;
  private final Replication replication;
  private final ApplyLoop applyLoop;
  private final StoreUpkeep upkeep;
  private final ClientServices clients;
  private final CloseSequence closing;
  private final TaskScope scope;
  private final @Nullable EventLog events = EventLog.current();
  private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
  private final AtomicBoolean outcomeDecided = new AtomicBoolean();
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  @SuppressWarnings("UnnecessaryLambda") // A full heap has no room for a new one.
  private final Consumer<Throwable> stopAgain = cause -> stop(cause, true);

  // Changes once, before any call fails for that reason.
  private volatile NextStep nextStep = NextStep.END;
  // Set once, at the end of a successful start.
  private volatile boolean begun;

  /**
   * Opens the scope.
   *
   * @param closing has the steps for what is open already: timer, store and directory
   */
  Lifecycle(
      MemberOptions member,
      Path directory,
      Replication replication,
      ApplyLoop applyLoop,
      StoreUpkeep upkeep,
      ClientServices clients,
      CloseSequence closing) {
    this.name = member.name();
    this.routineLevel = member.routineLevel();
    this.directory = directory;
    this.replication = replication;
    this.applyLoop = applyLoop;
    this.upkeep = upkeep;
    this.clients = clients;
    this.closing = closing;
    this.scope = TaskScope.open(name, this::fail);
  }

  /**
   * Starts the log and the stages. If this throws, the caller runs the close sequence.
   *
   * @param autopilot hands over the vote before the shutdown; null with a fixed list of members
   * @param forkTasks forks the tasks that are not on the way of a write
   * @param running called when all run, and before a failure can close them
   */
  void start(
      NodeLogListener listener, @Nullable Autopilot autopilot, Runnable forkTasks, Runnable running)
      throws IOException, StartException {
    planShutdown(listener);
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    try {
      scope.fork("shutdown", () -> shutdown(started, autopilot));
      scope.fork("commit", applyLoop::run);
      replication.startLog(applyLoop, upkeep.flusher(), listener);
      try {
        scope.forkRetrying("proposal-sweeper", replication.proposer().sweeper());
        scope.fork("propose", replication.proposer()::run);
        forkTasks.run();
      } catch (IllegalStateException e) {
        // A failure on the replayed log cancels the scope. That ends the member, not its start.
        if (scope.failure().isEmpty()) {
          throw e;
        }
      }
      running.run();
      LastRun.begin(name, directory, routineLevel);
      begun = true;
      started.complete(true);
    } finally {
      started.complete(false);
    }
  }

  /** Plans the steps of the shutdown, in the order in which they run. */
  private void planShutdown(NodeLogListener listener) {
    closing.plan("lease checkpoints", this::checkpointLeases);
    closing.plan(
        "leadership",
        () -> {
          listener.closing();
          replication.handOver();
        });
    closing.plan("watch streams", clients.watches()::close);
    closing.plan("members", replication.membership()::close);
    closing.plan("proposer", replication.proposer()::close);
    closing.plan("read barrier", replication::closeBarriers);
    closing.plan("commit stream", applyLoop::close);
    replication.archiver().ifPresent(archiver -> closing.plan("archive", archiver::finish));
    closing.plan("log", this::closeLog);
    closing.plan("tasks", scope);
    closing.plan("snapshots for clients", upkeep.clientSnapshots()::close);
    closing.plan("scans", clients.readers()::close);
    closing.plan("snapshots", upkeep.peerSnapshots()::close);
    closing.plan("flush", upkeep.flusher()::flushAtClose);
    closing.plan("end of the run", this::recordEnd);
    // Then follows what the start has opened, the last part first: an unfinished snapshot, the
    // timer, the state machine, the engine and the directory.
  }

  /**
   * The one way out for errors, of the scope's tasks and of Ratis' threads. Waits only for heap.
   */
  void fail(Throwable reported) {
    // A failed task interrupts the others. Their errors may arrive here first, and must not hide
    // it.
    Throwable cause = scope.failure().orElse(reported);
    boolean first = outcomeDecided.compareAndSet(false, true);
    try {
      stop(cause, first);
    } catch (OutOfMemoryError e) {
      // No later call completes the outcome, so the first one must outlast a full heap.
      if (first) {
        TaskErrors.handle(cause, stopAgain);
      }
    }
  }

  private void stop(Throwable cause, boolean first) {
    if (first) {
      boolean ends = cause instanceof RemovedException || cause instanceof StartException;
      NextStep otherwise = ends ? NextStep.END : NextStep.RETRY;
      nextStep = cause instanceof MisplacedException misplaced ? misplaced.step() : otherwise;
    }
    try {
      DamageMark.stoppedBy(cause, directory);
      EndReason reason = EndReason.of(cause, directory);
      if (!(cause instanceof RemovedException)) {
        replication.proposer().abandon(reason.forClients());
      }
      if (first) {
        // Before the outcome, at which a server's process ends.
        EventLog.runFor(events, () -> reason.log(name));
      }
    } finally {
      if (first) {
        outcome.completeExceptionally(cause);
      }
      stopRequested.complete(null);
    }
  }

  /** Runs the shutdown stage. Its waits ignore interrupts, so it outlasts a cancelled scope. */
  private void shutdown(CompletableFuture<Boolean> started, @Nullable Autopilot autopilot) {
    if (!started.join()) {
      return;
    }
    stopRequested.join();
    try {
      // On a full heap the steps would fail, or miss their deadlines.
      if (outcomeDecided.get()) {
        TaskErrors.awaitRoom();
      }
      if (autopilot != null) {
        // The leadership ends here, before the planned steps.
        if (!outcome.isDone()) {
          closing.runNow("lease checkpoints", this::checkpointLeases);
        }
        String unsaved = autopilot.leave(outcome::isDone);
        if (!unsaved.isEmpty()) {
          closing.runNow(
              "seal",
              () -> {
                throw new IOException(
                    "the archive may lack the latest writes, so keep this disk: " + unsaved);
              });
        }
      }
      Optional<Exception> failure = closing.run();
      LogLine.at(LOG, failure.isEmpty() ? routineLevel : Level.INFO)
          .addKeyValue("name", name)
          .addKeyValue("outcome", failure.map(Exception::toString).orElse("ok"))
          .log("member stopped");
      failure.ifPresentOrElse(closed::completeExceptionally, () -> closed.complete(null));
    } catch (RuntimeException | Error e) {
      closed.completeExceptionally(e);
    }
  }

  private void checkpointLeases() throws InterruptedException {
    if (replication.log().hasQuorum() && !clients.leaseExpirer().checkpointAll(CHECKPOINTS_MAX)) {
      LogLine.info(LOG)
          .addKeyValue("name", name)
          .log("stopping before the time left of all leases is recorded, some may end late");
    }
  }

  private void recordEnd() {
    if (begun) {
      LastRun.end(directory, outcome.isCompletedExceptionally() || closing.hasFailed());
    }
  }

  private void closeLog() throws IOException {
    // What fails from here on is a consequence of the close.
    if (outcomeDecided.compareAndSet(false, true)) {
      outcome.complete(null);
    }
    replication.ratis().close();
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

  /** Returns true if a part did not end in time at the close, and so may still write. */
  boolean hangs() {
    return closing.hangs();
  }

  /** See {@link Node#nextStep}. */
  NextStep nextStep() {
    return nextStep;
  }

  /** Returns the outcome itself, for a wait that needs no further thread. */
  Future<Void> outcome() {
    return outcome;
  }

  boolean isClosing() {
    return stopRequested.isDone();
  }

  TaskScope scope() {
    return scope;
  }

  /** See {@link Node#terminated}. */
  CompletableFuture<Void> terminated() {
    // The caller's dependent may close the member, which waits for the scope. So it runs outside.
    return outcome.whenCompleteAsync(
        (done, failure) -> {}, Carriers.threads().name(name + "/terminated")::start);
  }
}
