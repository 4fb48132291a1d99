package io.metastore.protocol.typed;

import io.metastore.api.Administration;
import io.metastore.api.LeaderChange;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Callbacks;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Task that asks for the leader at intervals, and tells a listener of changes. Thread-safe. */
final class LeaderPoll implements Administration.Listening {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderPoll.class);
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
  private static final LeaderChange NONE = new LeaderChange(0, 0, false);

  private final BlockingCalls calls;
  private final Consumer<LeaderChange> listener;
  private final TaskScope own =
      TaskScope.open(
          "metastore",
          failure -> LOG.error("listener for leadership is not called again", failure));
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  // Belongs to the task.
  private @Nullable LeaderChange told;

  private LeaderPoll(BlockingCalls calls, Consumer<LeaderChange> listener) {
    this.calls = calls;
    this.listener = listener;
  }

  /** Starts the task, which is cancelled when the store's scope closes. */
  static LeaderPoll start(BlockingCalls calls, Consumer<LeaderChange> listener, TaskScope store) {
    LeaderPoll poll = new LeaderPoll(calls, listener);
    poll.own.forkRetrying("leader-listener", poll::run);
    // Not awaited: the listener may be the one that closes the store.
    var _ = poll.closed.thenRun(poll.own::cancel);
    try {
      store.completeAtCancel(poll.closed);
    } catch (IllegalStateException e) {
      poll.close();
      throw new RefusedException(ErrorCode.STOPPED, "the store is closed");
    }
    return poll;
  }

  private void run() throws InterruptedException {
    while (!closed.isDone()) {
      LeaderChange now = leader();
      if (!closed.isDone() && !now.equals(told)) {
        told = now;
        Callbacks.run(
            () -> listener.accept(now),
            failure ->
                LOG.warn("listener for leadership failed, it gets the next change", failure));
      }
      TaskScope.pause(INTERVAL.toNanos());
    }
  }

  private LeaderChange leader() {
    try {
      LeaderChange known = calls.read(port -> port.admin().leader(calls.timeout()));
      return known.hasLeader() ? known : NONE;
    } catch (MetastoreException e) {
      LOG.debug("the leader is unknown, asking again", e);
      return NONE;
    }
  }

  @Override
  public void close() {
    closed.complete(null);
    own.cancel();
    // With a limit: the listener may be in System.exit, which waits for the hook that calls this.
    if (!own.awaitEnd(CLOSE_MAX)) {
      LOG.warn("listener for leadership still runs after its close, it is not called again");
    }
  }
}
