package io.metastore.app.rest;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.app.http.HttpReply;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.fair.Places;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runner of requests that take many calls, each on a thread that may block. Thread-safe. */
public final class Workers {
  /** Maximum number of such requests that run or wait. A quarter more is kept for other callers. */
  private static final int REQUESTS_MAX = 32;

  /** Part of the heap for each running request, which holds a page and a few pieces of ranges. */
  private static final long HEAP_BYTES_EACH = 64 << 20;

  /** Number of copies of a list while it becomes JSON. */
  private static final int LIST_COPIES = 4;

  // Both pools count requests instead of bytes.
  private final MemoryPool accepted = MemoryPool.of(REQUESTS_MAX * 5L / 4);
  private final Places running;
  private final Holdings holdings = new Holdings();
  private final long listBytesMax;
  private final Executor threads;
  private final Duration timeout;

  /**
   * Creates the runner.
   *
   * @param threads runs each task on a thread of its own
   * @param timeout longest time for the response to one call
   */
  public Workers(Executor threads, Duration timeout, MemoryBudget memory) {
    long places = Math.clamp(memory.bytes() / HEAP_BYTES_EACH, 2, REQUESTS_MAX);
    // Nothing is borrowed, because no place here waits for a client.
    this.running = new Places(MemoryPool.of(places), MemoryPool.of(0), 1);
    this.listBytesMax = memory.bytes(MemoryShare.REPLY) / LIST_COPIES;
    this.threads = threads;
    this.timeout = timeout;
  }

  /** Returns the size of the longest list that a request may read as a whole. */
  long listBytesMax() {
    return listBytesMax;
  }

  /** Starts the work for a request. The future fails with a {@link ProblemException}. */
  CompletableFuture<HttpReply> start(ApiRequest request, Function<CallerStore, HttpReply> work) {
    return start(
        request.flow(),
        () -> {
          request.requireRoom();
          // The first call fails if the client has left.
          try (CallerStore store =
              new CallerStore(new CallerPort(request), timeout, listBytesMax)) {
            return work.apply(store);
          } catch (MetastoreException e) {
            throw ProblemException.of(e, "");
          }
        });
  }

  <R> CompletableFuture<R> start(Flow flow, Supplier<R> work) {
    if (!accepted.hasRoom(1 + holdings.spared(flow)) || !accepted.tryAdd(1)) {
      throw ProblemException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
    }
    holdings.add(flow, 1);
    Places.Place place = running.request(flow, 1);
    return place
        .granted()
        .thenApplyAsync(granted -> work.get(), threads)
        .whenComplete(
            (reply, failure) -> {
              holdings.add(flow, -1);
              accepted.add(-1);
              place.close();
            });
  }
}
