package io.metastore.raft;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.task.Failures;
import io.metastore.raft.lifecycle.Readiness;
import io.metastore.raft.lifecycle.ReadinessState.Need;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Holds back the calls of the program that embeds a member, until the member can answer them.
 * Unlike a client, the program has no other member to try. A call that times out here has had no
 * effect.
 *
 * <p>For MetaStore's own use. Thread-safe; only the methods of a start block.
 */
public final class ProgramGate {
  private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  private final RaftNode node;
  private final Readiness readiness;

  ProgramGate(RaftNode node) {
    this.node = node;
    this.readiness = node.replication.readiness();
  }

  /** Returns the gate of a member that {@link Node#start} has returned. */
  public static ProgramGate of(Node node) {
    return ((RaftNode) node).programGate;
  }

  /** Does what {@link Node#startWith} does, with the further settings of a program. */
  public static Node start(NodeOptions options, EmbeddedSetup setup, NextStep step)
      throws StartException, InterruptedException {
    return NodeStart.run(
        options, setup.options().cluster().orElse(null), setup.options().backups(), setup, step);
  }

  /**
   * Runs a call when the member can answer it.
   *
   * @param local true for a serializable read, false for a call that needs the leader
   * @param call gets the rest of the timeout
   */
  public <T> CompletableFuture<T> pass(
      boolean local, Duration timeout, Function<Duration, CompletableFuture<T>> call) {
    return new Call<>(local ? Need.SERIALIZABLE_READ : Need.LEADER, timeout, call).start();
  }

  /** Waits until a watch from now on may begin. Cancelling the future ends the wait. */
  public CompletableFuture<Void> whenAtPresent() {
    return new Call<>(Need.WATCH_FROM_NOW, UNLIMITED, left -> CompletableFuture.allOf()).start();
  }

  /** Returns true if a part of the closed member may still write to its directory. */
  public boolean hangs() {
    return node.lifecycle.hangs();
  }

  /**
   * Waits until the member is ready.
   *
   * @param timeout counts from {@code beganNanos}, or from the last progress of a snapshot
   * @throws ExecutionException if the member stops
   */
  public void awaitReady(long beganNanos, Duration timeout)
      throws ExecutionException, InterruptedException, TimeoutException {
    CompletableFuture<Void> ready = node.ready();
    while (true) {
      long now = System.nanoTime();
      long idle = Math.min(now - beganNanos, node.upkeep.copy().idleNanos(now));
      long left = timeout.toNanos() - idle;
      try {
        ready.get(left, TimeUnit.NANOSECONDS);
        return;
      } catch (TimeoutException e) {
        if (left <= 0) {
          throw e;
        }
      }
    }
  }

  /** Returns what {@link Node#terminated} does, but a full heap cannot lose its completion. */
  public Future<Void> outcome() {
    return node.lifecycle.outcome();
  }

  /** Returns the newest revision of the member's store. */
  public long revision() {
    return node.views.state().revision();
  }

  /**
   * Returns true if the store has always been alone, although its options list other members. Until
   * the member is ready, a true result may turn false.
   */
  public boolean ignoresItsList() {
    return node.ignoredList.applies() && node.replication.ratis().isSoleVoter();
  }

  /** Stops the member because of a failure. Does not wait. */
  public void fail(Throwable cause) {
    node.lifecycle.fail(cause);
  }

  /** Returns true if the member has stopped in order to be started again. */
  public boolean restarts() {
    return node.nextStep() != NextStep.END;
  }

  /** Returns the failure of a call during such a restart. Unlike a stop, it is not final. */
  public static MetastoreException restarting() {
    return new UnavailableException(
        ErrorCode.NO_LEADER, ErrorCode.NO_LEADER.text() + ": this member starts again");
  }

  /** Returns the reason why an instance is not ready, for people. */
  public String whyNotReady() {
    if (!node.consensus().hasLeader()) {
      return "the cluster has no leader";
    }
    return node.views.state().isSealed()
        ? "the cluster is sealed until its leader can use the archive"
        : "it or a voter has not caught up";
  }

  /** Returns the reason why calls wait, for people. */
  public String obstacle() {
    if (node.views.isDistrusted()) {
      return "this member replaces its store";
    }
    return node.consensus().hasLeader()
        ? "this member has not caught up with its leader"
        : "this member hears no leader";
  }

  private final class Call<T> {
    private final Need need;
    private final Duration timeout;
    private final Function<Duration, CompletableFuture<T>> action;
    private final long beganNanos = System.nanoTime();
    private final CompletableFuture<T> result = new CompletableFuture<>();

    Call(Need need, Duration timeout, Function<Duration, CompletableFuture<T>> action) {
      this.need = need;
      this.timeout = timeout;
      this.action = action;
    }

    CompletableFuture<T> start() {
      attempt(timeout);
      return result;
    }

    private void attempt(Duration left) {
      if (restarts()) {
        end(restarting());
      } else if (readiness.allows(need)) {
        var _ =
            action
                .apply(left)
                .thenAccept(result::complete)
                .exceptionally(
                    failure -> {
                      failed(Failures.cause(failure));
                      return null;
                    });
      } else {
        attemptLater();
      }
    }

    private void failed(Throwable cause) {
      if (cause instanceof MetastoreException refused
          && refused.code() == ErrorCode.NO_LEADER
          && node.isReplica()) {
        attemptLater(); // it was cut off during the call, which has had no effect
      } else {
        end(cause);
      }
    }

    private void end(Throwable cause) {
      boolean stopped =
          cause instanceof MetastoreException known
              && known.code() == ErrorCode.STOPPED
              && !(cause instanceof UnknownOutcomeException);
      result.completeExceptionally(stopped && restarts() ? restarting() : cause);
    }

    private Duration timeLeft() {
      return timeout.minusNanos(System.nanoTime() - beganNanos);
    }

    private void attemptLater() {
      CompletableFuture<Void> wait = readiness.await(need, timeLeft());
      var _ = result.whenComplete((done, failure) -> wait.cancel(false));
      var _ =
          wait.handle((done, failure) -> failure == null)
              .thenAccept(this::attemptAgain)
              .exceptionally(
                  failure -> {
                    end(Failures.cause(failure));
                    return null;
                  });
    }

    private void attemptAgain(boolean becamePossible) {
      Duration left = timeLeft();
      if (node.lifecycle.isClosing()) {
        end(MetastoreException.of(ErrorCode.STOPPED));
      } else if (!becamePossible || !left.isPositive()) {
        ErrorCode code = readiness.state().isCutOff() ? ErrorCode.NO_LEADER : ErrorCode.TIMEOUT;
        end(new UnavailableException(code, code.text() + ": " + obstacle()));
      } else if (!result.isDone()) {
        attempt(left);
      }
    }
  }
}
