package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Member;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.log.StageQueue;
import io.metastore.raft.log.Wakeup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queue of changes of the members, which are executed one at a time. Each is checked when the one
 * before it is in force, because two changes that are safe alone may not be safe together.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
final class MembershipQueue implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipQueue.class);

  private static final int WAITING_MAX = 64;

  private record Change(
      Supplier<CompletableFuture<List<Member>>> work,
      long deadlineNanos,
      CompletableFuture<List<Member>> outcome) {}

  private final Wakeup wakeup = new Wakeup(this::isDue);
  private final StageQueue<Change> queue =
      new StageQueue<>(WAITING_MAX, change -> 0, Long.MAX_VALUE, wakeup::check);

  /**
   * Queues a change.
   *
   * @param work checks and executes the change
   * @param deadlineNanos time after which the change fails, on the clock of {@link System#nanoTime}
   */
  CompletableFuture<List<Member>> add(
      Supplier<CompletableFuture<List<Member>>> work, long deadlineNanos) {
    Change change = new Change(work, deadlineNanos, new CompletableFuture<>());
    switch (queue.offer(change)) {
      case ACCEPTED -> {}
      case FULL -> fail(change, ErrorCode.REQUEST_TOO_MANY_REQUESTS);
      case CLOSED -> fail(change, ErrorCode.STOPPED);
    }
    return change.outcome();
  }

  private static void fail(Change change, ErrorCode code) {
    change.outcome().completeExceptionally(MetastoreException.of(code));
  }

  /** Executes changes until the queue is closed and empty. */
  void run() throws InterruptedException {
    Optional<Change> taken = Optional.empty();
    try {
      for (long number = 1; ; number++) {
        wakeup.await();
        taken = queue.poll();
        if (taken.isEmpty()) {
          return;
        }
        execute(number, taken.get());
      }
    } finally {
      taken.ifPresent(change -> fail(change, ErrorCode.STOPPED));
      queue.closeAndDrain().forEach(change -> fail(change, ErrorCode.STOPPED));
    }
  }

  private boolean isDue() {
    return queue.isReady() || queue.isClosed();
  }

  private static void execute(long number, Change change) throws InterruptedException {
    long left = change.deadlineNanos() - System.nanoTime();
    if (left <= 0) {
      fail(change, ErrorCode.TIMEOUT);
      return;
    }
    try {
      change.outcome().complete(change.work().get().get(left, TimeUnit.NANOSECONDS));
      LogLine.info(LOG).addKeyValue("change", number).log("members changed");
    } catch (ExecutionException e) {
      change.outcome().completeExceptionally(e.getCause());
    } catch (TimeoutException e) {
      fail(change, ErrorCode.TIMEOUT);
    } catch (RuntimeException e) {
      change.outcome().completeExceptionally(e);
    }
  }

  /** Accepts no more changes. {@link #run} returns when the queued ones are done. */
  @Override
  public void close() {
    queue.close();
  }
}
