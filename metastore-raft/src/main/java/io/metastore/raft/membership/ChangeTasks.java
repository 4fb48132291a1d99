package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each request for a change in a task of its own, so that its steps can block. A request that
 * waits for a slow member then holds up no other request.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
final class ChangeTasks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeTasks.class);

  static final int RUNNING_MAX = 64;

  /** Blocking steps of one request. */
  @FunctionalInterface
  interface Steps<T> {
    T run(Deadline deadline) throws InterruptedException;
  }

  private final Semaphore room = new Semaphore(RUNNING_MAX);
  private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();
  // Null before the start and after the close.
  private volatile @Nullable TaskScope scope;

  void start(TaskScope owner) {
    scope = owner;
  }

  /** Starts a request, and does not block. */
  <T> CompletableFuture<T> fork(Duration timeout, Steps<T> steps) {
    Deadline deadline = Deadline.after(timeout);
    TaskScope owner = scope;
    if (owner == null || !room.tryAcquire()) {
      return CompletableFuture.failedFuture(
          MetastoreException.of(
              owner == null ? ErrorCode.STOPPED : ErrorCode.REQUEST_TOO_MANY_REQUESTS));
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    unanswered.add(answer);
    try {
      owner.fork("member-change", () -> run(steps, deadline, answer));
    } catch (IllegalStateException stopping) {
      end(answer, ErrorCode.STOPPED);
    }
    return answer;
  }

  private <T> void run(Steps<T> steps, Deadline deadline, CompletableFuture<T> answer)
      throws InterruptedException {
    try {
      answer.complete(steps.run(deadline));
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
    } finally {
      // If the member stops in the middle of a change, the outcome is unknown.
      end(answer, ErrorCode.TIMEOUT);
    }
  }

  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
  private void end(CompletableFuture<?> answer, ErrorCode ifUnanswered) {
    answer.completeExceptionally(MetastoreException.of(ifUnanswered));
    unanswered.remove(answer);
    room.release();
  }

  /** Waits until the running requests are answered. Each has a deadline. */
  void awaitAnswered() throws InterruptedException {
    try {
      CompletableFuture.allOf(unanswered.toArray(CompletableFuture[]::new)).get();
    } catch (ExecutionException e) {
      LOG.debug("a change of the members was refused", e);
    }
  }

  /** Accepts no more requests. The running ones end with their scope at the latest. */
  @Override
  public void close() {
    scope = null;
  }
}
