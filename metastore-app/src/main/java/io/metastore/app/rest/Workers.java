package io.metastore.app.rest;

import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.http.HttpReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Runner of requests that take many calls, each on a thread that may block. Thread-safe. */
public final class Workers {
  /** Maximum number of such requests at a time. Each holds a few pieces of a range at most. */
  private static final int RUNNING_MAX = 32;

  private final Semaphore free = new Semaphore(RUNNING_MAX);
  private final Executor threads;
  private final Duration timeout;

  /**
   * Creates the runner.
   *
   * @param threads starts a virtual thread for each task
   * @param timeout longest time for the response to one call
   */
  public Workers(Executor threads, Duration timeout) {
    this.threads = threads;
    this.timeout = timeout;
  }

  /** Starts the work for a request. The future fails with a {@link ProblemException}. */
  CompletableFuture<HttpReply> start(ApiRequest request, Function<CallerStore, HttpReply> work) {
    if (!free.tryAcquire()) {
      throw ProblemException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try (CallerStore store = new CallerStore(new CallerPort(request), timeout)) {
            return work.apply(store);
          } catch (MetastoreException e) {
            throw ProblemException.of(
                Status.fromCodeValue(e.code().status().value()).withDescription(e.getMessage()));
          } finally {
            free.release();
          }
        },
        threads);
  }
}
