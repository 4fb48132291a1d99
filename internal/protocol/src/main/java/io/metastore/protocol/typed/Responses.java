package io.metastore.protocol.typed;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.storage.StorageException;
import io.metastore.core.task.Failures;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocking access to the futures that a {@link StorePort} returns: waits on the caller's thread and
 * turns every failure into a {@link MetastoreException}.
 */
final class Responses {
  private static final Logger LOG = LoggerFactory.getLogger(Responses.class);

  /**
   * Extra time to wait. The callee keeps the timeout itself; this covers a response that was lost.
   */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private Responses() {}

  /**
   * Waits for the response to a write. A failure that no request can cause, such as one of the
   * storage engine, leaves it unknown whether the write was done.
   */
  static <T> T awaitWrite(CompletableFuture<T> answer, Duration timeout) {
    try {
      return get(answer, timeout.plus(GRACE).toNanos());
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MetastoreException failure) {
        throw failure.withCallerTrace();
      }
      throw Failures.withCause(unexpected(e.getCause()), e.getCause());
    } catch (TimeoutException e) {
      throw MetastoreException.of(ErrorCode.TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failures.withCause(MetastoreException.of(ErrorCode.CANCELED), e);
    }
  }

  /**
   * Waits like {@link CompletableFuture#get}, which on a thread of a fork-join pool runs other
   * tasks meanwhile. Those would count as part of the caller's transaction, and would share its
   * locks.
   */
  private static <T> T get(CompletableFuture<T> answer, long nanos)
      throws ExecutionException, InterruptedException, TimeoutException {
    if (ForkJoinTask.inForkJoinPool()) {
      // Unlike a latch, a phaser lets the pool replace the waiting thread.
      Phaser done = new Phaser(1);
      var _ = answer.whenComplete((result, failure) -> done.arrive());
      done.awaitAdvanceInterruptibly(0, nanos, TimeUnit.NANOSECONDS);
    }
    return answer.get(nanos, TimeUnit.NANOSECONDS);
  }

  private static MetastoreException unexpected(@Nullable Throwable failure) {
    if (failure instanceof StorageException) {
      // The message names the file and the remedy; a stack trace would add nothing.
      LogLine.error(LOG)
          .addKeyValue("because", failure.getMessage())
          .log("call failed in the storage engine");
      return new UnknownOutcomeException(ErrorCode.OTHER, "storage: " + failure.getMessage());
    }
    LOG.error("call failed unexpectedly", failure);
    return new UnknownOutcomeException(ErrorCode.OTHER, "failed unexpectedly: " + failure);
  }

  /**
   * Waits for the response to a read. Its failures are known to have changed nothing, so the caller
   * may repeat it; an interrupt stays {@link ErrorCode#CANCELED}.
   */
  static <T> T awaitRead(CompletableFuture<T> answer, Duration timeout) {
    try {
      return awaitWrite(answer, timeout);
    } catch (UnknownOutcomeException e) {
      throw e.code() == ErrorCode.CANCELED
          ? e
          : Failures.withCause(
              new UnavailableException(e.code(), String.valueOf(e.getMessage())), e.getCause());
    }
  }
}
