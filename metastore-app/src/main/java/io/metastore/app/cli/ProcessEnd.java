package io.metastore.app.cli;

import io.metastore.app.server.Server;
import io.metastore.app.systemd.ServiceNotifier;
import io.metastore.raft.Supervisor;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.StartException;
import io.metastore.tools.ExitCodes;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * End of a server process. A signal stops the server cleanly, even while it starts, with exit code
 * 0. A failure of the node, which the member has logged, ends the process with exit code 1.
 *
 * <p>The JVM runs shutdown hooks on the first signal and ignores later ones. Its own exit code
 * would be 128 plus the number of the signal. The hook therefore halts the JVM, with exit code 0
 * after a clean stop, as in etcd.
 */
final class ProcessEnd implements Supervisor.Host<Server> {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessEnd.class);

  /**
   * Longest time from the signal to the end. A stop takes about 2 s, on a busy machine longer.
   * Service managers kill a process after 10 s or more.
   */
  static final Duration STOP_TIME_MAX = Duration.ofSeconds(9);

  private static final int STOP_STEPS = 18;

  /** Start of a server. */
  @FunctionalInterface
  interface Start {
    /** Starts the server. Returns soon after an interrupt. */
    Server run(NextStep step) throws StartException, InterruptedException;
  }

  private final Start start;
  private final ServiceNotifier notifier;
  private final Duration stopMax;
  private final Thread starting = Thread.currentThread();
  // The thread of a shutdown hook, which the JVM starts.
  private final Thread hook = Thread.ofPlatform().name("metastore-stop").unstarted(this::shutdown);
  // Replaced by the starting thread at a restart.
  private volatile CompletableFuture<Server> started = new CompletableFuture<>();
  private volatile boolean signalled;
  private volatile boolean failed; // never reset

  /**
   * Creates the end of a server that this thread will start.
   *
   * @param handoverMax additional time in which the member may hand over its vote and save its
   *     writes
   */
  ProcessEnd(Start start, ServiceNotifier notifier, Duration handoverMax) {
    this.start = start;
    this.stopMax = STOP_TIME_MAX.plus(handoverMax);
    this.notifier = notifier;
  }

  /** Starts the first server. From now on, a signal stops it. */
  Server begin() throws StartException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(hook);
    return start(NextStep.START);
  }

  @Override
  public Server start(NextStep step) throws StartException, InterruptedException {
    if (started.isDone()) {
      started = new CompletableFuture<>();
    }
    try {
      // A signal may have come too early to see this start.
      if (signalled) {
        throw new InterruptedException();
      }
      Server server = start.run(step);
      var _ = started.complete(server);
      notifier.listening(server.node());
      return server;
    } finally {
      if (started.cancel(false)) {
        forgetSignals();
      }
    }
  }

  @Override
  public NextStep await(Server server) throws InterruptedException {
    try {
      server.terminated().get();
      return NextStep.END;
    } catch (ExecutionException e) {
      return server.node().nextStep();
    }
  }

  /** Closes a server whose start has proved wrong. Returns the reason, for the caller to throw. */
  StartException refuse(Server server, StartException reason) {
    close(server);
    forgetSignals();
    return reason;
  }

  /** Removes the hook after a failed start. The caller then chooses the exit code. */
  private void forgetSignals() {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM runs the hooks already.
      signalled = true;
    }
  }

  /** Returns true if a signal ends the process. */
  boolean isSignalled() {
    return signalled;
  }

  /** Waits until the server has ended, closes it and returns the exit code. */
  int exitCode(Server server) throws InterruptedException {
    try {
      server.terminated().get();
    } catch (ExecutionException e) {
      failed = true;
    }
    notifier.stopping();
    close(server);
    return failed ? ExitCodes.FAILED : 0;
  }

  @Override
  public void close(Server server) {
    try {
      server.close();
    } catch (IllegalStateException e) {
      // The member has logged the reason with "member stopped".
      failed = true;
    }
  }

  private void stop() {
    notifier.stopping();
    if (!started.isDone()) {
      LOG.info("stopping during the start");
      starting.interrupt();
    }
    try {
      close(started.join());
    } catch (CancellationException e) {
      LOG.debug("start was cancelled", e);
    }
  }

  private void shutdown() {
    signalled = true;
    // A thread in no scope, because the process ends without it if the close hangs.
    Thread closing = Thread.ofPlatform().name("metastore-close").start(this::stop);
    boolean closed = false;
    try {
      // In steps, so that a pause of the whole process counts as one step only.
      for (int i = 0; i < STOP_STEPS && !closed; i++) {
        closed = closing.join(stopMax.dividedBy(STOP_STEPS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!closed) {
      LOG.atError()
          .addKeyValue("waited", stopMax)
          .log("server has not stopped in time, ending the process");
    }
    Runtime.getRuntime().halt(closed && !failed ? 0 : ExitCodes.FAILED);
  }
}
