package io.metastore.raft.lifecycle;

import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Steps that close a node's parts. The planned steps run first, in their order. Then the parts that
 * were added when they were opened are closed, the last one first. Each step has a deadline and a
 * line at debug level. A step that fails or hangs is a warning, and does not keep the later ones
 * from running.
 *
 * <p>Belongs to one thread at a time.
 */
public final class CloseSequence {
  private static final Logger LOG = LoggerFactory.getLogger(CloseSequence.class);

  private record Step(String name, TaskScope.Task action) {}

  private final String node;
  private final Duration stepMax;
  private final Deque<Step> planned = new ArrayDeque<>();
  private final Deque<Step> opened = new ArrayDeque<>();
  private @Nullable Exception firstFailure;
  private Level failureLevel = Level.WARN;
  private boolean hangs;

  /**
   * Creates an empty sequence.
   *
   * @param node name of the node, for the log
   * @param stepMax longest time to wait for one step
   */
  public CloseSequence(String node, Duration stepMax) {
    this.node = node;
    this.stepMax = stepMax;
  }

  /**
   * Adds the step that closes a part. It runs before the steps that were added earlier.
   *
   * @param part name of the part, for the log
   */
  public void add(String part, TaskScope.Task action) {
    opened.push(new Step(part, () -> runForked(part, action)));
  }

  /** Adds the step that cancels a scope. The thread that runs the steps may be one of its tasks. */
  public void add(String part, TaskScope scope) {
    opened.push(new Step(part, () -> cancel(part, scope)));
  }

  /** Plans a step, which runs after the steps that were planned earlier. */
  public void plan(String part, TaskScope.Task action) {
    planned.add(new Step(part, () -> runForked(part, action)));
  }

  /** Plans the step that cancels a scope. */
  public void plan(String part, TaskScope scope) {
    planned.add(new Step(part, () -> cancel(part, scope)));
  }

  /** Runs a step ahead of the sequence. {@link #run()} returns its failure. */
  public void runNow(String part, TaskScope.Task action) {
    run(new Step(part, () -> runForked(part, action)));
  }

  private void cancel(String part, TaskScope scope) {
    scope.cancel();
    awaitEnd(part, scope);
  }

  /** Runs all steps. Returns the first failure, which has the later ones as suppressed. */
  public Optional<Exception> run() {
    while (!planned.isEmpty() || !opened.isEmpty()) {
      run(planned.isEmpty() ? opened.pop() : planned.pop());
    }
    return Optional.ofNullable(firstFailure);
  }

  /**
   * Runs all steps after a failed start. Logs even their failures at debug level, so that the
   * operator reads one line.
   *
   * @param cause the failure of the start; gets the failures of the steps as suppressed
   */
  public void abandon(Throwable cause) {
    failureLevel = Level.DEBUG;
    run().ifPresent(cause::addSuppressed);
  }

  /** Returns true if a step has failed or hung so far. */
  public boolean hasFailed() {
    return firstFailure != null;
  }

  /** Returns true if a step has missed its deadline. */
  public boolean hangs() {
    return hangs;
  }

  private void run(Step step) {
    long started = System.nanoTime();
    Exception failure = null;
    try {
      step.action().run();
    } catch (Exception | Error e) {
      // An Error in one part must not leave the others open.
      failure = asException(step.name(), e);
      note(failure);
    }
    LogLine.at(LOG, failure == null ? Level.DEBUG : failureLevel)
        .addKeyValue("name", node)
        .addKeyValue("step", step.name())
        .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
        .addKeyValue("outcome", failure == null ? "ok" : failure.toString())
        .log(failure == null ? "closed" : "not closed cleanly");
  }

  private void runForked(String part, TaskScope.Task action) throws Exception {
    TaskScope step = TaskScope.open(node);
    try {
      // A platform thread, because a stalled disk holds it in native code beyond the deadline.
      step.forkPlatform("close " + part, action);
    } catch (OutOfMemoryError noThread) {
      var _ = Thread.interrupted(); // that of a cancelled scope would cut the step short
      action.run();
    }
    awaitEnd(part, step);
    Optional<Throwable> failure = step.failure();
    if (failure.isPresent()) {
      throw asException(part, failure.get());
    }
  }

  private void awaitEnd(String part, TaskScope scope) {
    if (!scope.awaitEnd(stepMax)) {
      hangs = true;
      scope.cancel();
      throw new IllegalStateException(part + " did not end within " + stepMax.toMillis() + " ms");
    }
  }

  private static Exception asException(String part, Throwable failure) {
    return failure instanceof Exception e
        ? e
        : new IllegalStateException(part + " failed", failure);
  }

  private void note(Exception failure) {
    if (firstFailure == null) {
      firstFailure = failure;
    } else if (!firstFailure.equals(failure)) {
      // A failed engine may throw the same exception from every call.
      firstFailure.addSuppressed(failure);
    }
  }
}
